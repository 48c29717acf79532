/** The client side of every lock: lease times, retries and renewals. */
import {
  clockResolutionMs,
  type Host,
  isCallError,
  isTimedOut,
  Refused,
  TimedOut,
  type Timer,
} from '../host.ts';
import type { Backend } from './backend.ts';
import { assertTtl, clockMarginMs, retryDelayUs } from './lease.ts';
import type { Lock, LockClient, LockInfo, LockOptions } from './lock.ts';
import { notFair } from './lock.ts';
import type { AcquireRequest, OwnedKey } from './messages.ts';
import type { ClientOptions } from './options.ts';
import type { LockRules } from './rules.ts';

/** What a lock client needs of its machine. */
export type TaskHost = Pick<Host, 'id' | 'clock' | 'random' | 'log'>;

type ClientRules = Pick<
  LockRules,
  'leaseStartMs' | 'depthAfterRelease' | 'lockingOrder' | 'assertLockingOrder' | 'onLoss'
>;

class HeldLock implements Lock {
  readonly key: string;
  readonly owner: string;
  readonly token: number | null;
  readonly isShared: boolean;
  readonly acquiredAt: number;
  ttl: number;
  /** When the lease ends, by the monotonic clock of this machine. */
  untilMs: number;
  /** Number of releases that the lock needs. */
  depth = 1;
  /** When the latest renewal was requested. */
  renewalSentMs = Number.NEGATIVE_INFINITY;
  expiryTimer: Timer | undefined;
  renewalTimer: Timer | undefined;
  readonly #host: TaskHost;
  readonly #controller = new AbortController();

  constructor(
    host: TaskHost,
    { key, owner }: OwnedKey,
    token: number | null,
    isShared: boolean,
    ttlMs: number,
    untilMs: number,
  ) {
    this.#host = host;
    this.key = key;
    this.owner = owner;
    this.token = token;
    this.isShared = isShared;
    this.ttl = ttlMs;
    this.untilMs = untilMs;
    this.acquiredAt = host.clock.now();
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  remaining(): number {
    return Math.max(0, this.untilMs - this.#host.clock.elapsed());
  }

  end(): void {
    this.untilMs = Number.NEGATIVE_INFINITY;
    this.expiryTimer?.cancel();
    this.renewalTimer?.cancel();
  }

  abort(): void {
    this.#controller.abort(new TimedOut(`the lock on ${JSON.stringify(this.key)} was lost`));
  }
}

export class LeaseClient implements LockClient {
  readonly #host: TaskHost;
  readonly #backend: Backend;
  readonly #options: ClientOptions;
  readonly #rules: ClientRules;
  /** By owner. */
  readonly #held = new Map<string, HeldLock>();
  /** The keys that callers are waiting for, once per caller. */
  readonly #wanted: string[] = [];
  /** By key: settles when every fair caller so far has its lock or has given up. */
  readonly #queues = new Map<string, Promise<unknown>>();
  /** Unique to this incarnation of the client. */
  readonly #id: string;
  #owners = 0;

  /** @param name unique among all clients at any time; a machine with a single client can use its id */
  constructor(
    host: TaskHost,
    backend: Backend,
    options: ClientOptions,
    rules: ClientRules,
    name: string = host.id,
  ) {
    this.#host = host;
    this.#backend = backend;
    this.#options = options;
    this.#rules = rules;
    const nonce = host.random.below(2 ** 32, 'lock owner').toString(36);
    this.#id = `${name}-${Math.floor(host.clock.now() * 1000).toString(36)}-${nonce}`;
  }

  get canBeFair(): boolean {
    return this.#backend.hasQueue;
  }

  held(): readonly HeldLock[] {
    return [...this.#held.values()].filter((lock) => lock.remaining() > 0);
  }

  async acquire(key: string, options: LockOptions = {}): Promise<Lock> {
    this.#assertSupported(options);
    const held = this.#reenter(key, options);
    if (held !== undefined) return held;
    this.#assertOrder(key);
    const deadlineMs = this.#deadline(options);
    this.#wanted.push(key);
    try {
      return await this.#inTurn(key, options, deadlineMs);
    } finally {
      this.#wanted.splice(this.#wanted.indexOf(key), 1);
    }
  }

  async acquireAll(keys: readonly string[], options: LockOptions = {}): Promise<readonly Lock[]> {
    const deadlineMs = this.#deadline(options);
    const locks: Lock[] = [];
    try {
      for (const key of this.#rules.lockingOrder(keys)) {
        const acquireTimeout = Math.max(0, deadlineMs - this.#host.clock.elapsed());
        locks.push(await this.acquire(key, { ...options, acquireTimeout }));
      }
      const lost = locks.find((lock) => lock.remaining() === 0);
      if (lost === undefined) return locks;
      throw new Refused(
        `the lock on ${JSON.stringify(lost.key)} expired before all were acquired: use autoRenew or a longer ttl`,
      );
    } catch (error) {
      for (const lock of locks) void this.release(lock).catch(() => {});
      throw error;
    }
  }

  async tryAcquire(key: string, options: LockOptions = {}): Promise<Lock | null> {
    this.#assertSupported(options);
    const held = this.#reenter(key, options);
    if (held !== undefined) return held;
    this.#assertOrder(key);
    return this.#attempt(key, options, this.#newOwner(), false);
  }

  async release({ key, owner }: Lock): Promise<boolean> {
    const lock = this.#held.get(owner);
    if (lock !== undefined) {
      lock.depth = this.#rules.depthAfterRelease(lock.depth);
      if (lock.depth > 0) return true;
      // Before the request: another client may have the lock before the answer arrives.
      this.#held.delete(owner);
      lock.end();
    }
    // Even if the lock was lost: the backend may still have it, because this client allows for clock drift.
    return this.#backend.release({ key, owner });
  }

  async renew({ owner }: Lock, ttl?: number): Promise<boolean> {
    const lock = this.#held.get(owner);
    if (lock === undefined || this.#loseIfExpired(lock)) return false;
    const ttlMs = this.#checkedTtl(ttl ?? lock.ttl);
    const sentMs = this.#host.clock.elapsed();
    lock.renewalSentMs = sentMs;
    const isRenewed = await this.#backend.renew({ key: lock.key, owner, ttlMs });
    if (!isRenewed || lock.remaining() === 0) {
      this.#lose(lock);
      return false;
    }
    // Automatic renewals use the ttl of the latest request, even if an earlier one is answered last.
    if (lock.renewalSentMs === sentMs) lock.ttl = ttlMs;
    // A backend never shortens a lease.
    lock.untilMs = Math.max(lock.untilMs, this.#leaseEnd(sentMs, ttlMs));
    return true;
  }

  info(key: string): Promise<LockInfo | null> {
    return this.#backend.info(key);
  }

  forceUnlock(key: string): Promise<boolean> {
    return this.#backend.forceUnlock(key);
  }

  async using<T>(
    key: string,
    work: (signal: AbortSignal, lock: Lock) => Promise<T>,
    options: LockOptions = {},
  ): Promise<T> {
    const lock = await this.acquire(key, options);
    try {
      const result = await work(lock.signal, lock);
      // After a pause of the machine, `work` may finish before the expiry timer fires.
      const held = this.#held.get(lock.owner);
      if (held !== undefined) this.#loseIfExpired(held);
      lock.signal.throwIfAborted();
      return result;
    } finally {
      // If the release fails, the lock expires.
      await this.release(lock).catch(() => {});
    }
  }

  #reenter(key: string, options: LockOptions): HeldLock | undefined {
    if (options.reentrant !== true) return undefined;
    const lock = this.held().find((held) => held.key === key && held.isShared === isShared(options));
    if (lock !== undefined) lock.depth += 1;
    return lock;
  }

  #assertOrder(key: string): void {
    if (!this.#options.ordered) return;
    this.#rules.assertLockingOrder([...this.held().map((lock) => lock.key), ...this.#wanted], key);
  }

  #deadline({ acquireTimeout = this.#options.acquireTimeout }: LockOptions): number {
    return this.#host.clock.elapsed() + acquireTimeout;
  }

  #newOwner(): string {
    this.#owners += 1;
    return `${this.#id}-${this.#owners}`;
  }

  /** Fair callers of this client wait here for each other, so that only one of them is in the queue of the backend. */
  #inTurn(key: string, options: LockOptions, deadlineMs: number): Promise<Lock> {
    if (options.fair !== true) return this.#retry(key, options, deadlineMs);
    const earlier = this.#queues.get(key);
    const lock =
      earlier === undefined
        ? this.#retry(key, options, deadlineMs)
        : this.#settledBy(deadlineMs, earlier).then(() => this.#retry(key, options, deadlineMs));
    // When a caller gives up, those behind it still wait for those before it.
    const settled = Promise.all([earlier, lock.catch(() => {})]);
    this.#queues.set(key, settled);
    void settled.then(() => {
      if (this.#queues.get(key) === settled) this.#queues.delete(key);
    });
    return lock;
  }

  /** Resolves when the promise does, or at the deadline. */
  async #settledBy(deadlineMs: number, promise: Promise<unknown>): Promise<void> {
    const { clock } = this.#host;
    let timer: Timer | undefined;
    const timeout = new Promise<void>((resolve) => {
      timer = clock.after(Math.max(0, deadlineMs - clock.elapsed()), resolve);
    });
    await Promise.race([promise, timeout]);
    timer?.cancel();
  }

  #assertSupported({ fair }: LockOptions): void {
    if (fair === true && !this.canBeFair) throw new Refused(notFair);
  }

  async #retry(key: string, options: LockOptions, deadlineMs: number): Promise<Lock> {
    const { clock } = this.#host;
    const isQueued = options.fair === true;
    const retryCount = options.retryCount ?? this.#options.retryCount;
    const retryDelayMs = options.retryDelay ?? this.#options.retryDelay;
    // A place in the queue lasts for one ttl, so up to three consecutive requests may be lost.
    const delayMsMax = isQueued ? (options.ttl ?? this.#options.ttl) / 4 : Number.POSITIVE_INFINITY;
    const firstOwner = this.#newOwner();
    for (let attempt = 0; attempt <= retryCount && clock.elapsed() < deadlineMs; attempt += 1) {
      // The place in the queue belongs to the owner.
      const owner = isQueued || attempt === 0 ? firstOwner : this.#newOwner();
      const lock = await this.#attempt(key, options, owner, isQueued);
      if (lock !== null) return lock;
      const leftMs = Math.max(0, deadlineMs - clock.elapsed());
      const delayMs = Math.min(this.#retryDelayMs(isQueued, attempt, retryDelayMs), delayMsMax, leftMs);
      await (this.#backend.freed?.(key, delayMs) ?? clock.sleep(delayMs));
    }
    if (isQueued) this.#backend.abandon({ key, owner: firstOwner });
    throw new Refused(`could not acquire the lock on ${JSON.stringify(key)} in time`);
  }

  /** How long to wait before asking again, apart from the limits of the caller. */
  #retryDelayMs(isQueued: boolean, attempt: number, meanMs: number): number {
    // A client that is woken asks again only to keep its place.
    if (isQueued && this.#backend.freed !== undefined) return Number.POSITIVE_INFINITY;
    // No exponential backoff in the queue, where a rare request would delay everyone.
    const delayUs = retryDelayUs(isQueued ? 0 : attempt, meanMs, (limit) =>
      this.#host.random.below(limit, 'lock retry'),
    );
    return delayUs / 1000;
  }

  /** Asks the backend once; null if the key is locked, or the answer arrived too late to be useful. */
  async #attempt(key: string, options: LockOptions, owner: string, fair: boolean): Promise<HeldLock | null> {
    const ttlMs = this.#checkedTtl(options.ttl ?? this.#options.ttl);
    if (isShared(options) && this.#backend.canShare !== true) {
      throw new Refused(
        'this lock service has exclusive locks only: use locks/single-node, locks/raft or locks/coordination',
      );
    }
    const sentMs = this.#host.clock.elapsed();
    const ask = { key, owner, ttlMs, fair, ...wishIn(options) };
    const grant = await this.#backend.acquire(ask).catch((error: unknown) => {
      if (!isCallError(error)) throw error;
      // The key may be locked now, or soon. A queued owner finds out when it asks again.
      if (isTimedOut(error) && !fair) this.#backend.abandon({ key, owner });
      return null;
    });
    if (grant === null) return null;
    const untilMs = this.#leaseEnd(sentMs, ttlMs);
    if (untilMs <= this.#host.clock.elapsed()) {
      // A queued owner asks again under the same name. A delayed release might then take its lock away.
      if (!fair) this.#backend.abandon({ key, owner });
      return null;
    }
    const lock = new HeldLock(this.#host, { key, owner }, grant.token, isShared(options), ttlMs, untilMs);
    this.#held.set(owner, lock);
    this.#scheduleExpiry(lock);
    this.#backend.onLost?.(lock, () => this.#lose(lock));
    if (options.autoRenew === true) this.#scheduleRenewal(lock, options.renewInterval ?? ttlMs / 3);
    return lock;
  }

  /**
   * Until when the client relies on a lease: counted from before the request was sent, and shortened by the possible
   * clock drift (*Distributed Locks with Redis*, "The Redlock algorithm": MIN_VALIDITY).
   */
  #leaseEnd(sentMs: number, ttlMs: number): number {
    const startMs = this.#rules.leaseStartMs(sentMs, this.#host.clock.elapsed());
    return startMs + ttlMs - clockMarginMs(ttlMs, this.#options.driftPpm);
  }

  #scheduleExpiry(lock: HeldLock): void {
    lock.expiryTimer = this.#host.clock.after(lock.remaining() + clockResolutionMs, () => {
      // The lease may have been renewed.
      if (!this.#loseIfExpired(lock)) this.#scheduleExpiry(lock);
    });
  }

  #scheduleRenewal(lock: HeldLock, intervalMs: number): void {
    // Earlier if the lease is about to end, because the last renewal failed or its answer was late.
    const delayMs = Math.max(1, Math.min(intervalMs, lock.remaining() / 2));
    lock.renewalTimer = this.#host.clock.after(delayMs, () => {
      this.renew(lock).then(
        (isRenewed) => {
          if (isRenewed) this.#scheduleRenewal(lock, intervalMs);
        },
        (error) => {
          if (!isCallError(error)) throw error;
          if (lock.remaining() > 0) this.#scheduleRenewal(lock, intervalMs);
        },
      );
    });
  }

  #loseIfExpired(lock: HeldLock): boolean {
    if (lock.remaining() > 0) return false;
    this.#lose(lock);
    return true;
  }

  #lose(lock: HeldLock): void {
    if (!this.#held.delete(lock.owner)) return;
    this.#host.log('lock lost', { key: lock.key, owner: lock.owner });
    lock.end();
    this.#rules.onLoss(() => lock.abort());
  }

  #checkedTtl(ttlMs: number): number {
    assertTtl(ttlMs, this.#options.ttlMax);
    return ttlMs;
  }
}

/** Whether others may hold the key at the same time. */
const isShared = ({ shared, limit }: LockOptions): boolean => shared === true || limit !== undefined;

/** The options that the lock service needs to know, as far as they are given. */
const wishIn = ({
  shared,
  limit,
  metadata,
}: LockOptions): Pick<AcquireRequest, 'shared' | 'limit' | 'metadata'> => ({
  ...(shared !== undefined && { shared }),
  ...(limit !== undefined && { limit }),
  ...(metadata !== undefined && { metadata }),
});
