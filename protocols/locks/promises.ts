/** What the distributed locks promise. */
import {
  asDuration,
  exceeding,
  limitations,
  type OptionConflict,
  type PromisedCheck,
  type Promises,
} from '../promises.ts';
import type { ClientOptions, NodeOptions } from './options.ts';

const exclusionChecks = ({ ttlMax }: ClientOptions): PromisedCheck[] => [
  'mutual-exclusion',
  'lock-usable',
  { 'lock-freed': { within: asDuration(1.1 * ttlMax + 1000) } },
];

/** A crashed holder keeps its lock for a ttl. A server that has restarted without its locks then grants none for `restartMs`. */
const progress = ({ ttl, acquireTimeout }: ClientOptions, restartMs = 0): PromisedCheck => ({
  progress: { within: asDuration(ttl + acquireTimeout + restartMs) },
});

/** The promises of a lock with fencing tokens. */
export const fencedPromises = (options: ClientOptions): Promises => ({
  checks: [...exclusionChecks(options), 'fencing', 'fencing-tokens', 'tokens-unique', progress(options)],
  notPromised: limitations.drift,
});

const unfencedPromises = (options: NodeOptions): Promises => ({
  checks: [
    ...exclusionChecks(options),
    progress(options, options.persistence === 'always' ? 0 : 1.1 * options.ttlMax),
  ],
  notPromised: {
    'that a paused holder cannot write after the next one': 'checks: [fencing]',
    ...limitations.drift,
  },
});

export const singleServerPromises = (options: NodeOptions): Promises =>
  options.persistence === 'always' ? fencedPromises(options) : unfencedPromises(options);

export function redlockPromises(options: NodeOptions): Promises {
  const { notPromised, ...promises } = unfencedPromises(options);
  const inRedis = {
    'surviving clock jumps if keys expire by the wall clock, as they do in Redis':
      'protocol: zoo/redlock-by-wall-clock',
  };
  return { ...promises, notPromised: { ...notPromised, ...inRedis } };
}

export const lockConflict = (options: ClientOptions): OptionConflict | undefined =>
  exceeding(options, 'ttl', 'ttlMax', 'no lock could be granted');
