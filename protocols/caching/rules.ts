/** The rules that the guarantees of the caches depend on. Known-bad protocols replace some of them. */
import type { Clock } from '../host.ts';
import { type Lease, mayFill, mayLoad } from './leases.ts';
import type { Written } from './messages.ts';

export interface CachingRules {
  /** The clock for expiry. */
  readonly now: (clock: Clock) => number;
  readonly mayLoad: typeof mayLoad;
  readonly mayFill: typeof mayFill;
  /** From when the time to live of an entry counts. The value was read after the lease was granted. */
  readonly bornMs: (lease: Lease, nowMs: number) => number;
  /** Whether a cache informs the other owners of a key about a write through it. */
  readonly mustInform: (written: Written) => boolean;
  /** The oldest version that a client accepts from a cache after it has seen version `seen`. */
  readonly atLeast: (seen: number) => number;
}

export const soundRules: CachingRules = {
  now: (clock) => clock.elapsed(),
  mayLoad,
  mayFill,
  bornMs: ({ grantedMs }) => grantedMs,
  // Also if the write is repeated: the machine that received the first copy may have crashed before it informed the others.
  mustInform: ({ isDone }) => isDone,
  atLeast: (seen) => seen,
};
