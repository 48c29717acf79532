import { clientKind, type Value } from '../clients.ts';

/**
 * A client for a key-value store behind a cluster of caches. See `KvClient` for the errors that methods can reject with.
 *
 * Each client object is a session. Once it has read or written a key, it never sees an older value for that key.
 */
export interface CacheClient {
  /**
   * Resolves with the key's value, or `null` if it has none. The `invalidation` and `ttl` options determine how stale the value
   * can be.
   */
  get(key: string): Promise<Value>;
  /**
   * Writes a value, and resolves once it is durable in the store.
   *
   * @param options.ttl How long a cache serves this value after loading it, in milliseconds. This overrides the protocol's `ttl`
   *   option. The value does not expire from the store.
   * @throws RangeError if `ttl` is not a positive number.
   */
  set(key: string, value: Value, options?: { readonly ttl?: number }): Promise<void>;
  /** Deletes a key. Resolves with `true` if the key had a value. */
  delete(key: string): Promise<boolean>;
  /**
   * Resolves with details of a key's entry in the first cache that has one, or `null` if no cache does. This call does not count
   * as an access.
   *
   * @throws TimedOut if a cache that may hold the entry did not respond.
   */
  info(key: string): Promise<EntryInfo | null>;
  /**
   * Removes all cached entries for matching keys, and resolves with the number removed. Afterwards, no member of the latest view
   * serves an entry for these keys that was cached before the call.
   *
   * A cache that has left the cluster is not contacted. Until it learns that it has left, it may keep serving its entries for up
   * to `ttl` to clients that also have an outdated view.
   *
   * @param pattern A key pattern, in which `*` matches any sequence of characters and all other characters are literal.
   * @throws Refused if the members could not be determined.
   * @throws TimedOut if a member did not answer; others may have dropped their entries.
   */
  invalidateAll(pattern: string): Promise<number>;
  /** Resolves with statistics summed over all members. Each member counts from its last boot. */
  statistics(): Promise<Statistics>;
}

/**
 * Describes a cache entry. Times are wall-clock times in milliseconds. The cache measures them with its monotonic clock and
 * converts them on request, so they all shift if its wall clock jumps.
 */
export type EntryInfo = {
  readonly createdAt: number;
  /** `null` if the entry has no time to live. */
  readonly expiresAt: number | null;
  /** The number of times that the entry has been served. */
  readonly accessCount: number;
  /** When the entry was last served, or `null` if it has never been served. */
  readonly lastAccessedAt: number | null;
};

/** The client kind for a store behind caches. Use it with `sim.use` or in a workload to get a `CacheClient`. */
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
