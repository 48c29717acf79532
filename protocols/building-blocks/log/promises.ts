/** What the protocols with a replicated log promise. */
import { limitations, type PromisedCheck, type Promises } from '../../promises.ts';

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
 * The promises of a map on such a log, whose reads have the level `strong`, `causal` or `eventual`.
 * @param others checks that the protocol adds
 */
export function mapPromises(level: string, others: readonly PromisedCheck[]): Promises {
  const rest = [...logChecks, ...others, 'progress'];
  if (level === 'strong')
    return {
      checks: ['linearizable', ...rest],
      notPromised: { ...limitations.outages, ...limitations.lostDisks },
    };
  const sessions = level === 'causal' ? ['read-your-writes', 'monotonic-reads', 'causal'] : [];
  return {
    // These checks must be able to tell which write a read has returned.
    workload: { deletes: 0 },
    checks: [...sessions, 'fresh-at-rest', ...rest],
    notPromised: limitations.staleReads,
  };
}
