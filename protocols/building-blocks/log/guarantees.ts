/** What the protocols with a replicated log guarantee. */
import { type GuaranteedCheck, type Guarantees, limitations } from '../../guarantees.ts';

/** The checks that hold even if a failover may lose entries. */
export const leadershipChecks = ['election-safety', 'leader-append-only', 'log-matching'];

/** The checks of a log that keeps what it has committed. */
const logChecks = [
  'quorums-intersect',
  ...leadershipChecks,
  'leader-completeness',
  'state-machine-safety',
  'one-vote',
  'entries-stay',
];

/**
 * The guarantees of a map on such a log, whose reads have the level `strong`, `causal` or `eventual`.
 * @param others checks that the protocol adds
 */
export function mapGuarantees(level: string, others: readonly GuaranteedCheck[]): Guarantees {
  const rest = [...logChecks, ...others, 'progress'];
  if (level === 'strong')
    return {
      checks: ['linearizable', ...rest],
      notGuaranteed: { ...limitations.outages, ...limitations.lostDisks },
    };
  const sessions = level === 'causal' ? ['read-your-writes', 'monotonic-reads', 'causal'] : [];
  return {
    // These checks must be able to tell which write a read has returned.
    workload: { deletes: 0 },
    checks: [...sessions, 'fresh-at-rest', ...rest],
    notGuaranteed: limitations.staleReads,
  };
}
