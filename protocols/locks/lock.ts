/**
 * The client interface that all locks share. A lock with a time to live is a *lease*: a holder that is paused, or whose
 * packets are delayed, may act after its lock has expired (Kleppmann, *How to do distributed locking*, 2016). Only a
 * resource that rejects old fencing tokens is safe from such a holder.
 */
import { clientKind } from '../clients.ts';

/** Omitted durations and counts default to the options of the protocol (`options.ts`), omitted flags to false. */
export interface LockOptions {
  /** Time to live: milliseconds until the lock expires unless it is renewed. */
  readonly ttl?: number;
  /** Milliseconds after which `acquire` starts no new attempt. It still waits for the result of the current one. */
  readonly acquireTimeout?: number;
  /** Maximum number of retries after the first attempt. */
  readonly retryCount?: number;
  /**
   * Mean milliseconds before the first retry. The mean doubles with each retry, up to 16 times its initial value; the
   * actual delay is random, between half and one and a half times the mean.
   */
  readonly retryDelay?: number;
  /** Renews the lock automatically until it is released or lost. */
  readonly autoRenew?: boolean;
  /** Milliseconds between automatic renewals; a third of the ttl by default, less if the lock is about to expire. */
  readonly renewInterval?: number;
  /** If this client already holds the key, returns that lock again. It must be released once per `acquire`. */
  readonly reentrant?: boolean;
  /**
   * First come, first served. A waiting client keeps its place in the queue by asking again at least four times per
   * ttl, without increasing delays.
   * @throws Refused the lock service has no queue: see `LockClient.canBeFair`
   */
  readonly fair?: boolean;
  /**
   * A reader: shared locks on a key do not exclude each other, only exclusive ones. With `fair`, a reader waits for a writer that
   * came earlier. Without it, readers are preferred: as long as there are any, a waiting writer gets no turn. A shared lock cannot
   * be turned into an exclusive one; release it first.
   * @throws Refused the lock service has exclusive locks only
   */
  readonly shared?: boolean;
  /**
   * A semaphore: so many may hold the key at the same time. All who use the key must state the same limit.
   * @throws Refused the lock service has exclusive locks only
   */
  readonly limit?: number;
  /** A text for `info`, such as the purpose of the lock. */
  readonly metadata?: string;
}

/** Why `fair` is rejected. */
export const notFair =
  'Redlock cannot be fair, because its servers share no queue: remove fair, or use locks/single-node, locks/replicated, ' +
  'locks/raft or locks/coordination';

/** A lock that a client holds, or has held. */
export interface Lock {
  readonly key: string;
  /** Unique to this acquisition. */
  readonly owner: string;
  /**
   * The fencing token, to be sent with every request to the guarded resource. It increases with every acquisition of
   * the key. Null if the lock service cannot guarantee that.
   */
  readonly token: number | null;
  /** Whether others may hold the key at the same time. */
  readonly isShared: boolean;
  /** The time to live last granted, in milliseconds. */
  readonly ttl: number;
  /** Wall time of this client in milliseconds. */
  readonly acquiredAt: number;
  /** Milliseconds for which this client may still rely on the lock; 0 once it is lost or released. */
  remaining(): number;
  /** Aborts when the lock is lost: it expired, or turned out to belong to another owner. */
  readonly signal: AbortSignal;
}

/**
 * What the lock service knows about a locked key. Times are wall times in milliseconds, measured by the service or,
 * if the service keeps none, by the requesting client.
 */
export interface LockInfo {
  readonly key: string;
  readonly owner: string;
  readonly acquiredAt: number;
  /** Null if the lock never expires. */
  readonly expiresAt: number | null;
  /** Remaining milliseconds; null if the lock never expires. */
  readonly ttl: number | null;
  readonly token: number | null;
  /** What the holder stated when it acquired the lock. */
  readonly metadata: string | null;
}

/** Methods reject with `Refused` if nothing happened. After any other error the outcome is unknown. */
export interface LockClient {
  /** Whether it takes the option `fair`. Redlock does not, because its servers are independent and share no queue. */
  readonly canBeFair: boolean;
  /**
   * Waits for the lock and returns it. With the protocol option `ordered`, the call is refused immediately if this
   * client holds, or waits for, a key that comes later in the order of `acquireAll`.
   * @throws Refused the lock was not acquired. If the answer to an attempt was lost, the key may stay locked for up to
   *   the ttl.
   */
  acquire(key: string, options?: LockOptions): Promise<Lock>;
  /**
   * Acquires several locks without risking a deadlock: always in the same order (by UTF-16 code units), each key once.
   * `acquireTimeout` applies to all of them together, `retryCount` to each.
   * @throws Refused as for `acquire`, or because an earlier lock expired before the last was acquired. Locks already
   *   acquired are released.
   */
  acquireAll(keys: readonly string[], options?: LockOptions): Promise<readonly Lock[]>;
  /** Makes one attempt; null if the key is locked. Ignores the options for retries, and takes no place in a `fair` queue. */
  tryAcquire(key: string, options?: LockOptions): Promise<Lock | null>;
  /**
   * Releases the lock; the client stops relying on it immediately. Returns whether the lock service still had it. The
   * answer may also be false if the network duplicated the request and the copy was answered first.
   */
  release(lock: Lock): Promise<boolean>;
  /**
   * Extends the lock to `ttl` milliseconds from now; the last granted ttl by default. Returns false if the lock is
   * lost, in which case its signal has aborted.
   */
  renew(lock: Lock, ttl?: number): Promise<boolean>;
  /** The current holder of a key, or null. */
  info(key: string): Promise<LockInfo | null>;
  /**
   * For operators: unlocks the key regardless of its holder, who may not notice and continue to rely on the lock.
   * Returns whether the key was locked, with the same caveat as `release`.
   */
  forceUnlock(key: string): Promise<boolean>;
  /**
   * Runs `work` while holding the lock, then releases it even if `work` fails. `signal` aborts when the lock is lost:
   * `work` must then stop, because another client may hold the lock.
   * @throws Refused as for `acquire`
   * @throws TimedOut the lock was lost before `work` finished
   */
  using<T>(
    key: string,
    work: (signal: AbortSignal, lock: Lock) => Promise<T>,
    options?: LockOptions,
  ): Promise<T>;
  /** The locks on which this client currently relies. */
  held(): readonly Lock[];
}

/** A resource that only the holder of a lock may change. */
export interface GuardedResource {
  /**
   * Writes a value on behalf of a lock holder.
   * @throws Refused not written: the resource has already seen a newer token
   * @throws TimedOut outcome unknown: no answer in time, or `signal` aborted first
   */
  write(
    lock: Pick<Lock, 'key' | 'owner' | 'token'>,
    value: number,
    options?: { readonly signal?: AbortSignal },
  ): Promise<void>;
}

/** A lock service, and a resource whose writes show whether its locks exclude each other. */
export interface LockClients {
  readonly locks: LockClient;
  readonly resource: GuardedResource;
}

/** Clients of distributed locks, for `world.use` and workloads. `LockClients` has their methods and errors. */
export const lockClients = clientKind<LockClients>('lock');

/** A machine whose tasks share counters. */
export interface SectionClient {
  /**
   * Increments the counters of these keys in one critical section and returns their new values. Each increment takes
   * `ms` milliseconds.
   * @throws Refused the section was not entered
   */
  enter(keys: readonly string[], ms: number): Promise<readonly number[]>;
}

/**
 * Clients of `localLock`, which run critical sections, for `world.use` and workloads. `SectionClient` has their methods
 * and errors.
 */
export const sectionClients = clientKind<SectionClient>('sections');
