/**
 * The decisions on which the guarantees of locks depend. Only `soundRules` ship; tests and known-bad protocols
 * replace one of them.
 */
import type { Clock } from '../host.ts';
import { clockMarginMs } from './lease.ts';
import type { AcquireRequest, Grant, RenewRequest } from './messages.ts';
import type { NodeOptions } from './options.ts';
import { assertLockingOrder, lockingOrder } from './order.ts';
import { isAcknowledged } from './replicated/failover.ts';
import { admits } from './resource.ts';
import { firstWaiter, mayRelease } from './table.ts';

/** The requests that a client can send to one server. */
interface NodeRequests {
  acquire(ask: AcquireRequest): Promise<Grant>;
  renew(ask: RenewRequest): Promise<boolean>;
}

export interface LockRules {
  /** The clock that locks expire by, in milliseconds. It must never jump. */
  readonly now: (clock: Clock) => number;
  /** Whether an owner may delete a key (compare and delete). */
  readonly mayRelease: typeof mayRelease;
  /** Whether a primary may report a change that this many servers have stored. */
  readonly isAcknowledged: typeof isAcknowledged;
  /** Which waiting owner gets the key next. */
  readonly firstWaiter: typeof firstWaiter;
  /** From when a client counts its lease: from before it sent the request. */
  readonly leaseStartMs: (sentMs: number, answeredMs: number) => number;
  /** How many releases a lock still needs after one. */
  readonly depthAfterRelease: (depth: number) => number;
  readonly lockingOrder: typeof lockingOrder;
  readonly assertLockingOrder: typeof assertLockingOrder;
  /** What happens to the work under a lock that is lost. */
  readonly onLoss: (abort: () => void) => void;
  /** Sets a key together with its expiry: in one step, because the client may crash between two. */
  readonly acquire: (node: NodeRequests, ask: AcquireRequest & { readonly ttlMs: number }) => Promise<Grant>;
  /** Which tokens the guarded resource accepts. */
  readonly admits: typeof admits;
  /**
   * For how many milliseconds after a restart a server grants no locks: until every lock that it may have forgotten has
   * expired (*Distributed Locks with Redis*, "Performance, crash recovery and fsync": delayed restarts).
   */
  readonly restartDelayMs: (options: NodeOptions) => number;
}

export const soundRules: LockRules = {
  // Redis uses the wall clock, which may jump; antirez, *Is Redlock safe?* (2016), agrees that it should be monotonic.
  now: (clock) => clock.elapsed(),
  mayRelease,
  isAcknowledged,
  firstWaiter,
  leaseStartMs: (sentMs) => sentMs,
  depthAfterRelease: (depth) => depth - 1,
  lockingOrder,
  assertLockingOrder,
  onLoss: (abort) => abort(),
  acquire: (node, ask) => node.acquire(ask),
  admits,
  restartDelayMs: ({ persistence, ttlMax, driftPpm }) =>
    persistence === 'always' ? 0 : ttlMax + clockMarginMs(ttlMax, driftPpm),
};
