/**
 * The client interface that all locks share. A lock with a time to live is a *lease*: a holder that is paused, or whose
 * packets are delayed, may act after its lock has expired (Kleppmann, *How to do distributed locking*, 2016). Only a
 * resource that rejects old fencing tokens is safe from such a holder.
 */
import { clientKind } from '../clients.ts';

/** Options for acquiring a lock. Durations and counts default to the protocol's options, and flags default to `false`. */
export interface LockOptions {
  /** Time to live: milliseconds until the lock expires unless it is renewed. */
  readonly ttl?: number;
  /** The time in milliseconds after which `acquire` stops making new attempts. It still waits for the current attempt to finish. */
  readonly acquireTimeout?: number;
  /** Maximum number of retries after the first attempt. */
  readonly retryCount?: number;
  /**
   * The mean delay before the first retry, in milliseconds. The mean doubles with each retry, up to 16 times its initial value.
   * The actual delay is chosen at random, between 0.5 and 1.5 times the mean.
   */
  readonly retryDelay?: number;
  /** Renews the lock automatically until it is released or lost. */
  readonly autoRenew?: boolean;
  /** The time between automatic renewals, in milliseconds. Default: one third of `ttl`, or less if the lock is about to expire. */
  readonly renewInterval?: number;
  /** If this client already holds the key, returns that lock again. It must be released once per `acquire`. */
  readonly reentrant?: boolean;
  /**
   * Grants the lock to waiting clients in order of arrival. A client keeps its place in the queue by polling at least four times
   * per `ttl`, without backoff.
   *
   * @throws Refused if the lock service has no queue. See `LockClient.canBeFair`.
   */
  readonly fair?: boolean;
  /**
   * Acquires a shared (read) lock, which blocks exclusive locks on the key but not other shared locks.
   *
   * With `fair`, a reader waits for any writer that arrived earlier. Otherwise, readers take priority, and a writer waits for as
   * long as there are readers. You cannot upgrade a shared lock to an exclusive one, so release it first.
   *
   * @throws Refused if the lock service has exclusive locks only.
   */
  readonly shared?: boolean;
  /**
   * Turns the lock into a semaphore that allows this many holders at once. Every client that uses the key must pass the same
   * limit.
   *
   * @throws Refused if the lock service has exclusive locks only.
   */
  readonly limit?: number;
  /** A string for `info` to return, such as the purpose of the lock. */
  readonly metadata?: string;
}

/** Why `fair` is rejected. */
export const notFair =
  'Redlock cannot be fair, because its servers share no queue: remove fair, or use locks/single-node, locks/replicated, ' +
  'locks/raft or locks/coordination';

/** A lock that a client holds, or has held. */
export interface Lock {
  readonly key: string;
  /** An id that is unique to this acquisition. */
  readonly owner: string;
  /**
   * The fencing token, which increases each time the key is acquired. Send it with every request to the guarded resource. It is
   * `null` if the lock service cannot guarantee increasing tokens.
   */
  readonly token: number | null;
  /** Whether others may hold the key at the same time. */
  readonly isShared: boolean;
  /** The time to live last granted, in milliseconds. */
  readonly ttl: number;
  /** When the lock was acquired, in milliseconds on this client's wall clock. */
  readonly acquiredAt: number;
  /** Returns how many more milliseconds this client can rely on the lock, or 0 once it is lost or released. */
  remaining(): number;
  /** Aborts when the lock is lost: it expired, or turned out to belong to another owner. */
  readonly signal: AbortSignal;
}

/**
 * Describes a locked key. Times are wall-clock times in milliseconds. They are measured by the lock service or, if it does not
 * record them, by the requesting client.
 */
export interface LockInfo {
  readonly key: string;
  readonly owner: string;
  readonly acquiredAt: number;
  /** When the lock expires, or `null` if it never does. */
  readonly expiresAt: number | null;
  /** The remaining time to live in milliseconds, or `null` if the lock never expires. */
  readonly ttl: number | null;
  readonly token: number | null;
  /** The `metadata` that the holder passed when it acquired the lock. */
  readonly metadata: string | null;
}

/**
 * A client for a lock service. Methods reject with `Refused` if the operation had no effect. After any other error, the outcome
 * is unknown. A programming error, such as a `TypeError`, fails the run.
 */
export interface LockClient {
  /**
   * Whether the lock service supports the `fair` option. Redlock does not, because its servers are independent and do not share a
   * queue.
   */
  readonly canBeFair: boolean;
  /**
   * Waits for the lock and returns it. With the protocol option `ordered`, the call is refused immediately if this
   * client holds, or waits for, a key that comes later in the order of `acquireAll`.
   *
   * @throws Refused if the lock was not acquired. If the answer to an attempt was lost, the key may stay locked for up to the
   *   ttl.
   */
  acquire(key: string, options?: LockOptions): Promise<Lock>;
  /**
   * Acquires several locks without risking a deadlock. Keys are deduplicated and always acquired in the same order, sorted by
   * UTF-16 code unit. `acquireTimeout` applies to the whole call, and `retryCount` applies to each key.
   *
   * @throws Refused for the same reasons as `acquire`, or if an earlier lock expired before the last one was acquired. Any locks
   *   already acquired are released.
   */
  acquireAll(keys: readonly string[], options?: LockOptions): Promise<readonly Lock[]>;
  /**
   * Makes a single attempt to acquire the lock, and resolves with `null` if the key is already locked. It ignores the retry
   * options and does not join a `fair` queue.
   */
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
  /** Resolves with details of a key's current holder, or `null` if the key is not locked. */
  info(key: string): Promise<LockInfo | null>;
  /**
   * Unlocks a key no matter who holds it. This is intended for operators, and the holder may keep relying on the lock without
   * noticing. Resolves with `true` if the key was locked, with the same caveat as `release`.
   */
  forceUnlock(key: string): Promise<boolean>;
  /**
   * Runs `work` while holding the lock, then releases it even if `work` fails. `signal` aborts when the lock is lost:
   * `work` must then stop, because another client may hold the lock.
   *
   * @throws Refused for the same reasons as `acquire`.
   * @throws TimedOut if the lock was lost before `work` finished.
   */
  using<T>(
    key: string,
    work: (signal: AbortSignal, lock: Lock) => Promise<T>,
    options?: LockOptions,
  ): Promise<T>;
  /** Returns the locks that this client currently relies on. */
  held(): readonly Lock[];
}

/** A resource that only the holder of a lock may change. */
export interface GuardedResource {
  /**
   * Writes a value on behalf of a lock holder.
   *
   * @throws Refused if the resource has already seen a newer token. The value is not written.
   * @throws TimedOut if the request timed out or `signal` aborted first. The outcome is unknown.
   */
  write(
    lock: Pick<Lock, 'key' | 'owner' | 'token'>,
    value: number,
    options?: { readonly signal?: AbortSignal },
  ): Promise<void>;
}

/**
 * Clients for a lock service and for a guarded resource. Writes to the resource reveal whether the locks provide mutual
 * exclusion.
 */
export interface LockClients {
  readonly locks: LockClient;
  readonly resource: GuardedResource;
}

/** The client kind for distributed locks. Use it with `sim.use` or in a workload to get a `LockClients` object. */
export const lockClients = clientKind<LockClients>('lock');

/** A client for a machine whose tasks share counters. */
export interface SectionClient {
  /**
   * Increments the counters of these keys in one critical section and returns their new values. Each increment takes
   * `ms` milliseconds.
   *
   * @throws Refused if the section was not entered.
   */
  enter(keys: readonly string[], ms: number): Promise<readonly number[]>;
}

/**
 * The client kind for running critical sections with `localLock`. Use it with `sim.use` or in a workload to get a
 * `SectionClient`.
 */
export const sectionClients = clientKind<SectionClient>('sections');
