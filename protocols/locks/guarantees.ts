/** What the distributed locks guarantee. */
import {
  asDuration,
  exceeding,
  type GuaranteedCheck,
  type Guarantees,
  limitations,
  type OptionConflict,
} from '../guarantees.ts';
import type { ClientOptions, NodeOptions } from './options.ts';

const exclusionChecks = ({ ttlMax }: ClientOptions): GuaranteedCheck[] => [
  'mutual-exclusion',
  'lock-usable',
  { 'lock-freed': { within: asDuration(1.1 * ttlMax + 1000) } },
];

/** A crashed holder keeps its lock for a ttl. A server that has restarted without its locks then grants none for `restartMs`. */
const progress = ({ ttl, acquireTimeout }: ClientOptions, restartMs = 0): GuaranteedCheck => ({
  progress: { within: asDuration(ttl + acquireTimeout + restartMs) },
});

/** The guarantees of a lock with fencing tokens. */
export const fencedGuarantees = (options: ClientOptions): Guarantees => ({
  checks: [...exclusionChecks(options), 'fencing', 'fencing-tokens', 'tokens-unique', progress(options)],
  notGuaranteed: { ...limitations.outages, ...limitations.drift },
});

const unfencedGuarantees = (options: NodeOptions): Guarantees => ({
  checks: [
    ...exclusionChecks(options),
    progress(options, options.persistence === 'always' ? 0 : 1.1 * options.ttlMax),
  ],
  notGuaranteed: {
    'that a paused holder cannot write after the next one': 'checks: [fencing]',
    ...limitations.drift,
  },
});

export const singleServerGuarantees = (options: NodeOptions): Guarantees =>
  options.persistence === 'always' ? fencedGuarantees(options) : unfencedGuarantees(options);

export function redlockGuarantees(options: NodeOptions): Guarantees {
  const { notGuaranteed, ...guarantees } = unfencedGuarantees(options);
  const inRedis = {
    'surviving clock jumps if keys expire by the wall clock, as they do in Redis':
      'protocol: zoo/redlock-by-wall-clock',
  };
  return { ...guarantees, notGuaranteed: { ...notGuaranteed, ...inRedis } };
}

export const lockConflict = (options: ClientOptions): OptionConflict | undefined =>
  exceeding(options, 'ttl', 'ttlMax', 'no lock could be granted');
