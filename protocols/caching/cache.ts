import { clientKind, type Value } from '../clients.ts';

/**
 * A key-value store behind a cluster of caches. Errors are those of `KvClient`.
 *
 * Each client object is a session: it never sees an older value of a key than it has read or written before.
 */
export interface CacheClient {
  /** The value, or null if there is none. How stale it may be depends on the options `invalidation` and `ttl`. */
  get(key: string): Promise<Value>;
  /**
   * Resolves when the value is durable in the store.
   *
   * @param options.ttl milliseconds for which a cache serves this value after it has loaded it, in place of the option `ttl`.
   *   The store keeps the value regardless.
   * @throws RangeError `ttl` is not a positive number
   */
  set(key: string, value: Value, options?: { readonly ttl?: number }): Promise<void>;
  /** Resolves to whether the key had a value. */
  delete(key: string): Promise<boolean>;
  /**
   * What the first cache that has an entry for this key knows about it; null if none has one. Asking does not count as an access.
   *
   * @throws TimedOut a cache that may have the entry did not answer
   */
  info(key: string): Promise<EntryInfo | null>;
  /**
   * Drops everything that is cached for the matching keys, and resolves to the number of dropped entries. The members
   * of the latest view then serve nothing that was cached before the call.
   *
   * A cache that has left the cluster is not asked. Until it learns that it has left, it may serve its entries, for up
   * to `ttl`, to clients that do not know either.
   *
   * @param pattern `*` matches any sequence of characters, all other characters match themselves
   * @throws Refused the members could not be determined
   * @throws TimedOut a member did not answer; others may have dropped their entries
   */
  invalidateAll(pattern: string): Promise<number>;
  /** The sum over all members, each counting from its last boot. */
  statistics(): Promise<Statistics>;
}

/**
 * An entry in a cache. Times are wall times in milliseconds. The cache measures them with its monotonic clock and converts them when
 * it is asked, so they move together if its wall clock jumps.
 */
export type EntryInfo = {
  readonly createdAt: number;
  readonly expiresAt: number;
  /** How often the entry was served. */
  readonly accessCount: number;
  /** Null until it is served for the first time. */
  readonly lastAccessedAt: number | null;
};

/** Clients of a store behind caches, for `world.use` and workloads. `CacheClient` has their methods and errors. */
export const cacheClients = clientKind<CacheClient>('cache');

export type Statistics = {
  readonly hits: number;
  readonly misses: number;
  /** Entries dropped to make room. */
  readonly evictions: number;
  /** Entries dropped because their time to live was over. */
  readonly expirations: number;
  /** Leases to load a value from the store, granted to clients or used by the cache itself. */
  readonly loads: number;
  /** Entries dropped because of a newer value, a request to invalidate, or a change of the members. */
  readonly invalidations: number;
  /** Loaded values that were not cached, because the key had changed since the lease was granted. */
  readonly refusedFills: number;
};

export const noStatistics: Statistics = {
  hits: 0,
  misses: 0,
  evictions: 0,
  expirations: 0,
  loads: 0,
  invalidations: 0,
  refusedFills: 0,
};

export function sum(all: readonly Statistics[]): Statistics {
  const names = Object.keys(noStatistics) as (keyof Statistics)[];
  const total = (name: keyof Statistics) =>
    all.reduce((subtotal, statistics) => subtotal + statistics[name], 0);
  return Object.fromEntries(names.map((name) => [name, total(name)])) as Statistics;
}
