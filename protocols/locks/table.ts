/**
 * The locks of one server: `SET key owner NX PX ttl` and the two scripts of the Redis documentation (*Distributed Locks
 * with Redis*, "Correct implementation with a single instance"), plus a queue of waiting owners for fair requests. A
 * table reads no clock: `nowMs` is the current time of a clock that never goes back.
 */
import { viewKind } from '../building-blocks/view-kind.ts';
import type { LockInfo } from './lock.ts';
import type { AcquireRequest, Grant, OwnedKey, RenewRequest } from './messages.ts';

export type Lease = {
  readonly key: string;
  readonly owner: string;
  readonly token: number | null;
  /** The `wallMs` of the request. */
  readonly acquiredAt: number;
  /** The owner's ticket in the queue; null if it did not queue. */
  readonly ticket: number | null;
  /** The time to live last granted; null if the lease never expires. */
  readonly ttlMs: number | null;
  /** When the lease expires, by the clock of `nowMs`; null for never. */
  readonly untilMs: number | null;
  readonly renewals: number;
  readonly shared?: boolean;
  readonly metadata?: string;
};

/** An owner that waits for a key. */
export type Waiter = {
  readonly key: string;
  readonly owner: string;
  /** Tickets are numbered in order of arrival, for all keys together. */
  readonly ticket: number;
  /** The owner loses its place at this time unless it asks again; null for never. */
  readonly untilMs: number | null;
  readonly shared?: boolean;
};

/** A whole table as plain data. A new object after every change. */
export type TableState = {
  /** One counter for all keys, so that nothing has to be remembered about a key that is free. */
  readonly lastToken: number;
  readonly lastTicket: number;
  readonly locked: readonly Lease[];
  /** In order of arrival. */
  readonly waiting: readonly Waiter[];
};

export const lockTableView = viewKind<TableState>('lock-table');

/** Whether `owner` may delete the key that `holder` has locked. */
export const mayRelease = (holder: string, owner: string): boolean => holder === owner;

/** First come, first served. */
export const firstWaiter = (queue: readonly Waiter[]): Waiter | undefined => queue[0];

interface TableOptions {
  /** False if a restarted server might issue the same token twice. */
  readonly issuesTokens?: boolean;
  /** False if waiters cannot disappear without notice, and so need not ask again to keep their places. */
  readonly waitersExpire?: boolean;
}

/** The rules that decide about single keys (`rules.ts`). */
interface TableRules {
  readonly mayRelease: typeof mayRelease;
  readonly firstWaiter: typeof firstWaiter;
}

export class LockTable {
  readonly #rules: TableRules;
  readonly #issuesTokens: boolean;
  readonly #waitersExpire: boolean;
  #state: TableState = { lastToken: 0, lastTicket: 0, locked: [], waiting: [] };

  constructor(rules: TableRules, { issuesTokens = true, waitersExpire = true }: TableOptions = {}) {
    this.#rules = rules;
    this.#issuesTokens = issuesTokens;
    this.#waitersExpire = waitersExpire;
  }

  get state(): TableState {
    return this.#state;
  }

  /**
   * Continues from the state of an earlier incarnation or another server. It is unknown how much time has passed since,
   * so every lease gets its whole ttl again. Waiters have to queue again.
   */
  resume({ lastToken, lastTicket, locked }: TableState, nowMs: number): void {
    const extended = locked.map((lease) => ({ ...lease, untilMs: endOf(lease.ttlMs, nowMs) }));
    this.#state = { lastToken, lastTicket, locked: extended, waiting: [] };
  }

  /** Continues exactly where another table was, by the same clock. */
  restore(state: TableState): void {
    this.#state = state;
  }

  /** The lease of a key at this time; the oldest one if it is shared. */
  at(key: string, nowMs: number): Lease | undefined {
    return this.#leasesOf(key, nowMs)[0];
  }

  /** @param wallMs wall time at `nowMs` */
  info(key: string, nowMs: number, wallMs: number): LockInfo | null {
    const lease = this.at(key, nowMs);
    if (lease === undefined) return null;
    const { owner, acquiredAt, token, untilMs, metadata = null } = lease;
    const ttl = untilMs === null ? null : untilMs - nowMs;
    return { key, owner, acquiredAt, expiresAt: ttl === null ? null : wallMs + ttl, ttl, token, metadata };
  }

  /**
   * Grants the key if it is free, or shared and wanted as such, and it is the owner's turn. Otherwise a fair request takes, or
   * keeps, a place in the queue.
   * @param token issued instead of the table's own next one
   */
  acquire(
    { key, owner, ttlMs, fair, shared = false, limit, metadata }: AcquireRequest,
    nowMs: number,
    wallMs: number,
    token = this.#state.lastToken + 1,
  ): Grant {
    this.purge(nowMs);
    const leases = this.#leasesOf(key, nowMs);
    const held = leases.find((lease) => lease.owner === owner);
    if (held !== undefined) {
      // A fair client keeps asking, and counts its ttl from the request whose answer reaches it. An unfair request only
      // arrives twice if the network duplicated it, and then must not extend the lease.
      if (fair && ttlMs !== null) this.renew({ key, owner, ttlMs }, nowMs);
      return { token: held.token };
    }
    if (fair) this.#enqueue(key, owner, this.#waitersExpire ? endOf(ttlMs, nowMs) : null, shared);
    const queue = this.#state.waiting.filter((waiter) => waiter.key === key);
    const isJoining = shared && leases.length > 0 && leases.every((lease) => lease.shared === true);
    const hasRoom = leases.length < (limit ?? 1) || isJoining;
    // Without a fair queue, readers are preferred to a writer that waits.
    if (!hasRoom || !(this.#isNext(owner, shared, queue) || (isJoining && !fair))) return null;
    const granted: Lease = {
      key,
      owner,
      token: this.#issuesTokens ? token : null,
      acquiredAt: wallMs,
      ticket: queue.find((waiter) => waiter.owner === owner)?.ticket ?? null,
      ttlMs,
      untilMs: endOf(ttlMs, nowMs),
      renewals: 0,
      ...(shared && { shared }),
      ...(metadata !== undefined && { metadata }),
    };
    this.#dequeue(key, owner);
    this.#change({ lastToken: token, locked: [...this.#state.locked, granted] });
    return { token: granted.token };
  }

  /** Returns whether the owner held the key. Also removes the owner from the queue. */
  release({ key, owner }: OwnedKey, nowMs: number): boolean {
    this.#dequeue(key, owner);
    const released = this.#leasesOf(key, nowMs).find((lease) => this.#rules.mayRelease(lease.owner, owner));
    if (released === undefined) return false;
    this.#change({ locked: this.#state.locked.filter((lease) => lease !== released) });
    return true;
  }

  /** Returns whether the owner holds the key. */
  renew({ key, owner, ttlMs }: RenewRequest, nowMs: number): boolean {
    const lease = this.#leasesOf(key, nowMs).find((candidate) => candidate.owner === owner);
    if (lease === undefined) return false;
    const untilMs = nowMs + ttlMs;
    // A delayed request with a shorter ttl must not take back what a later one was granted.
    const isLonger = lease.untilMs === null || lease.untilMs <= untilMs;
    const renewed = { ...lease, renewals: lease.renewals + 1 };
    const locked = this.#state.locked.map((entry) => {
      if (entry !== lease) return entry;
      return isLonger ? { ...renewed, ttlMs, untilMs } : renewed;
    });
    this.#change({ locked });
    return true;
  }

  /** Returns whether the key was locked. */
  forceUnlock(key: string, nowMs: number): boolean {
    const isLocked = this.at(key, nowMs) !== undefined;
    if (isLocked) this.#change({ locked: this.#state.locked.filter((lease) => lease.key !== key) });
    return isLocked;
  }

  /** Removes expired leases and waiters. */
  purge(nowMs: number): void {
    const locked = this.#state.locked.filter((lease) => isValid(lease, nowMs));
    const waiting = this.#state.waiting.filter((waiter) => isValid(waiter, nowMs));
    const isChanged =
      locked.length < this.#state.locked.length || waiting.length < this.#state.waiting.length;
    if (isChanged) this.#change({ locked, waiting });
  }

  /** When the next lease or waiter expires; null if none does. */
  get dueMs(): number | null {
    const { locked, waiting } = this.#state;
    const due = Math.min(...[...locked, ...waiting].map(({ untilMs }) => untilMs ?? Infinity));
    return due === Infinity ? null : due;
  }

  #leasesOf(key: string, nowMs: number): readonly Lease[] {
    return this.#state.locked.filter((lease) => lease.key === key && isValid(lease, nowMs));
  }

  /** Whether an owner need not wait for another one in the queue. Readers that follow each other are served together. */
  #isNext(owner: string, shared: boolean, queue: readonly Waiter[]): boolean {
    const first = this.#rules.firstWaiter(queue);
    if (first === undefined || first.owner === owner) return true;
    const before = queue.slice(0, queue.findIndex((waiter) => waiter.owner === owner) + 1);
    return shared && before.length > 0 && before.every((waiter) => waiter.shared === true);
  }

  #enqueue(key: string, owner: string, untilMs: number | null, shared: boolean): void {
    const { lastTicket, waiting } = this.#state;
    const isWaiting = waiting.some((waiter) => waiter.key === key && waiter.owner === owner);
    if (isWaiting) {
      const kept = (waiter: Waiter) =>
        waiter.key === key && waiter.owner === owner ? { ...waiter, untilMs } : waiter;
      this.#change({ waiting: waiting.map(kept) });
      return;
    }
    const ticket = lastTicket + 1;
    this.#change({
      lastTicket: ticket,
      waiting: [...waiting, { key, owner, ticket, untilMs, ...(shared && { shared }) }],
    });
  }

  #dequeue(key: string, owner: string): void {
    const waiting = this.#state.waiting.filter((waiter) => waiter.key !== key || waiter.owner !== owner);
    if (waiting.length < this.#state.waiting.length) this.#change({ waiting });
  }

  #change(part: Partial<TableState>): void {
    this.#state = { ...this.#state, ...part };
  }
}

const endOf = (ttlMs: number | null, nowMs: number): number | null => (ttlMs === null ? null : nowMs + ttlMs);

const isValid = ({ untilMs }: Lease | Waiter, nowMs: number): boolean => untilMs === null || untilMs > nowMs;
