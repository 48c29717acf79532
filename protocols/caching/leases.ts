/**
 * Leases (Nishtala et al., *Scaling Memcache at Facebook*, NSDI 2013, §3.2.1). A client that misses gets a token, with
 * which it may set the value that it reads from the store. An invalidation voids the token, which prevents stale sets.
 * While a token is valid no other client gets one, which prevents thundering herds.
 *
 * Here an invalidation names a version, and values that are at least as new may still be set.
 */

export interface Lease {
  readonly key: string;
  readonly token: number;
  readonly grantedMs: number;
  /** When it expires, and another one may be granted. */
  readonly untilMs: number;
  /** Whether it is for a write through the cache instead of a load. */
  readonly isWrite: boolean;
  /** Older versions of the key must not be set. */
  floor: number;
}

/** Whether another load of a key may start while some are in progress. */
export const mayLoad = (inProgress: number): boolean => inProgress === 0;

/** Whether a version may be set with a lease, which is undefined if it has expired. */
export const mayFill = (lease: Lease | undefined, version: number): boolean =>
  lease !== undefined && version >= lease.floor;

export class Leases {
  readonly #mayLoad: typeof mayLoad;
  readonly #leases = new Map<string, Lease[]>();
  #token: number;

  /** @param firstToken differs after each boot, so that old tokens are void */
  constructor(firstToken: number, rule: typeof mayLoad) {
    this.#token = firstToken;
    this.#mayLoad = rule;
  }

  /** Returns null if another load of the key is in progress. */
  grant(key: string, nowMs: number, ttlMs: number): Lease | null {
    const valid = (this.#leases.get(key) ?? []).filter(({ untilMs }) => untilMs > nowMs);
    this.#set(key, valid);
    if (!this.#mayLoad(valid.filter(({ isWrite }) => !isWrite).length)) return null;
    return this.#add(key, nowMs, ttlMs, false);
  }

  /** A lease for a value that is being written to the store. It does not expire. */
  grantForWrite(key: string, nowMs: number): Lease {
    return this.#add(key, nowMs, Number.POSITIVE_INFINITY, true);
  }

  /** Ends a lease. Returns undefined if it has expired or is unknown. */
  redeem(key: string, token: number, nowMs: number): Lease | undefined {
    const leases = this.#leases.get(key) ?? [];
    const lease = leases.find((candidate) => candidate.token === token);
    this.#set(
      key,
      leases.filter((other) => other !== lease),
    );
    return lease !== undefined && lease.untilMs > nowMs ? lease : undefined;
  }

  /** Prevents older versions from being set. Returns whether this affects any lease. */
  invalidate(key: string, version: number): boolean {
    const older = (this.#leases.get(key) ?? []).filter(({ floor }) => floor < version);
    for (const lease of older) lease.floor = version;
    return older.length > 0;
  }

  /**
   * Voids all leases for keys that satisfy a condition. Still no other load of these keys may start before they end.
   */
  invalidateAll(isConcerned: (key: string) => boolean): void {
    for (const [key, leases] of this.#leases) {
      if (isConcerned(key)) for (const lease of leases) lease.floor = Number.POSITIVE_INFINITY;
    }
  }

  /** Drops expired leases. Returns whether there were any. */
  expire(nowMs: number): boolean {
    let wasAny = false;
    for (const [key, leases] of this.#leases) {
      const valid = leases.filter(({ untilMs }) => untilMs > nowMs);
      if (valid.length === leases.length) continue;
      wasAny = true;
      this.#set(key, valid);
    }
    return wasAny;
  }

  /** The keys that are being loaded, once for each load. */
  keys(): string[] {
    return [...this.#leases].flatMap(([key, leases]) =>
      leases.filter(({ isWrite }) => !isWrite).map(() => key),
    );
  }

  #add(key: string, nowMs: number, ttlMs: number, isWrite: boolean): Lease {
    this.#token += 1;
    const lease = { key, token: this.#token, grantedMs: nowMs, untilMs: nowMs + ttlMs, isWrite, floor: 0 };
    this.#set(key, [...(this.#leases.get(key) ?? []), lease]);
    return lease;
  }

  #set(key: string, leases: Lease[]): void {
    if (leases.length > 0) this.#leases.set(key, leases);
    else this.#leases.delete(key);
  }
}
