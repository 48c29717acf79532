/** The values in a cache. The least recently used one is evicted if there is no room. */
import type { Value } from '../clients.ts';

export interface Entry {
  readonly value: Value;
  /** The version of the key in the store. */
  readonly version: number;
  readonly untilMs: number;
}

/** An entry, and how it has been used. */
interface UsedEntry extends Entry {
  readonly createdMs: number;
  accessCount: number;
  accessedMs: number | null;
}

export class Entries {
  evictions = 0;
  expirations = 0;
  invalidations = 0;
  readonly #size: number;
  /** The least recently used first. */
  readonly #entries = new Map<string, UsedEntry>();

  /** @param size how many entries there is room for */
  constructor(size: number) {
    this.#size = size;
  }

  get(key: string, nowMs: number): Entry | undefined {
    const entry = this.#entries.get(key);
    if (entry === undefined) return undefined;
    this.#entries.delete(key);
    if (entry.untilMs <= nowMs) {
      this.expirations += 1;
      return undefined;
    }
    this.#entries.set(key, entry);
    return entry;
  }

  /** Notes that the entry of this key was served. */
  served(key: string, nowMs: number): void {
    const entry = this.#entries.get(key)!;
    entry.accessCount += 1;
    entry.accessedMs = nowMs;
  }

  /** Like `get`, but changes nothing. */
  peek(key: string, nowMs: number): Readonly<UsedEntry> | undefined {
    const entry = this.#entries.get(key);
    return entry !== undefined && entry.untilMs > nowMs ? entry : undefined;
  }

  /** Does nothing if there is a newer version. */
  put(key: string, entry: Entry, nowMs = 0): void {
    const known = this.#entries.get(key);
    if (known !== undefined && known.version > entry.version) return;
    this.#entries.delete(key);
    this.#entries.set(key, { ...entry, createdMs: nowMs, accessCount: 0, accessedMs: null });
    if (this.#entries.size <= this.#size) return;
    const [oldest] = this.#entries.keys();
    this.#entries.delete(oldest!);
    this.evictions += 1;
  }

  /** Drops the entry if it is older than `version`. Returns whether it was. */
  invalidate(key: string, version: number): boolean {
    const entry = this.#entries.get(key);
    if (entry === undefined || entry.version >= version) return false;
    this.invalidations += 1;
    return this.#entries.delete(key);
  }

  /** Drops all entries whose keys satisfy a condition, and returns their number. */
  invalidateAll(isConcerned: (key: string) => boolean): number {
    let dropped = 0;
    for (const key of this.#entries.keys()) {
      if (!isConcerned(key)) continue;
      this.#entries.delete(key);
      dropped += 1;
    }
    this.invalidations += dropped;
    return dropped;
  }

  /** Drops expired entries. Returns whether there were any. */
  expire(nowMs: number): boolean {
    const before = this.#entries.size;
    for (const [key, { untilMs }] of this.#entries) if (untilMs <= nowMs) this.#entries.delete(key);
    this.expirations += before - this.#entries.size;
    return this.#entries.size < before;
  }

  /** The least recently used first. */
  values(): (readonly [key: string, value: Value])[] {
    return [...this.#entries].map(([key, { value }]) => [key, value]);
  }
}
