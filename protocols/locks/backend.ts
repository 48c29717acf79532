import type { LockInfo } from './lock.ts';
import type { AcquireRequest, Grant, OwnedKey, RenewRequest } from './messages.ts';

/** What a lock client requires of the service that keeps the locks: a single server, or a majority of several. */
export interface Backend {
  /** Whether fair requests of all clients share a queue. */
  readonly hasQueue: boolean;
  /** Whether it has shared locks and semaphores. */
  readonly canShare?: boolean;
  /**
   * Attempts to lock the key; null if it is locked.
   * @throws Refused not locked
   * @throws TimedOut the key may be locked now, or soon
   */
  acquire(ask: AcquireRequest & { readonly ttlMs: number }): Promise<Grant>;
  /**
   * True: the lock lasts for at least `ttlMs` from the time of this call. False: it is lost.
   * @throws TimedOut outcome unknown; the lock still lasts for as long as granted before
   */
  renew(ask: RenewRequest): Promise<boolean>;
  /** Whether the owner held the key. */
  release(ask: OwnedKey): Promise<boolean>;
  /** Releases the key and leaves the queue without waiting for an answer. */
  abandon(ask: OwnedKey): void;
  /**
   * Calls `listener` if the lock is lost, before another owner is granted the key. Only a backend on the client's own
   * machine can guarantee that. With all others, the client has to watch its clock.
   */
  onLost?(held: OwnedKey, listener: () => void): void;
  /** Resolves when the key may be free, after `ms` milliseconds at the latest. Without it, clients poll. */
  freed?(key: string, ms: number): Promise<void>;
  info(key: string): Promise<LockInfo | null>;
  forceUnlock(key: string): Promise<boolean>;
}
