/** One server's copy of the map, without any I/O. */
import type { Value } from '../clients.ts';
import { type Entry, includes, merged, supersedes, type VersionVector } from './entries.ts';
import type { DigestLine } from './messages.ts';
import { soundRules, type TombstoneRules } from './tombstones.ts';

export class Replica {
  readonly #rules: TombstoneRules;
  readonly #entries = new Map<string, Entry>();
  /** When each tombstone was received, by key. */
  readonly #tombstones = new Map<string, number>();
  /** Entries of this server that are not part of the map yet. */
  readonly #created = new Set<Entry>();
  #seen: VersionVector = {};
  /** The highest version that was seen or assigned (Lamport 1978, IR2). */
  #version = 0;
  tombstonesDropped = 0;
  /** Increases with every change of the entries. */
  revision = 0;

  constructor(rules: TombstoneRules = soundRules) {
    this.#rules = rules;
  }

  /** Includes tombstones. */
  get entries(): ReadonlyMap<string, Entry> {
    return this.#entries;
  }

  get seen(): VersionVector {
    return this.#seen;
  }

  /** The logical clock: the next entry of this server gets a higher version. */
  get version(): number {
    return this.#version;
  }

  value(key: string): Value {
    return this.#entries.get(key)?.value ?? null;
  }

  /** Assigns the next timestamp. The entry is not part of the map until `apply`. */
  create(writer: string, key: string, value: Value): Entry {
    this.#version += 1;
    const entry = { key, value, version: this.#version, writer };
    this.#created.add(entry);
    return entry;
  }

  digest(): DigestLine[] {
    return [...this.#entries.values()].map(({ key, version, writer }) => ({ key, version, writer }));
  }

  /** Whether this entry is newer than what is here. */
  needs(line: DigestLine): boolean {
    const known = this.#entries.get(line.key);
    return known === undefined ? !this.#rules.isObsolete(line, this.#seen) : supersedes(line, known);
  }

  /** The entries that are newer than in `digest`, or missing there. */
  newerThan(digest: readonly DigestLine[]): Entry[] {
    const theirs = new Map(digest.map((line) => [line.key, line]));
    return [...this.#entries.values()].filter((entry) => supersedes(entry, theirs.get(entry.key)));
  }

  entriesOf(keys: readonly string[]): Entry[] {
    return keys.flatMap((key) => this.#entries.get(key) ?? []);
  }

  /** Merges entries, and the version vector that they complete. */
  apply(entries: readonly Entry[], seen: VersionVector, nowMs: number): void {
    for (const entry of entries) {
      this.#created.delete(entry);
      this.#version = Math.max(this.#version, entry.version);
      // It was needed when it arrived, but its tombstone may have come and gone while it was written to disk.
      if (!this.needs(entry)) continue;
      this.#entries.set(entry.key, entry);
      this.revision += 1;
      if (entry.value === null) this.#tombstones.set(entry.key, nowMs);
      else this.#tombstones.delete(entry.key);
    }
    this.#seen = merged(this.#seen, seen);
    for (const version of Object.values(seen)) this.#version = Math.max(this.#version, version);
  }

  /** Drops and returns the tombstones that are no longer needed. */
  dropTombstones(nowMs: number, lifetime: number, isSeenByOthers: (tombstone: Entry) => boolean): Entry[] {
    const dropped: Entry[] = [];
    const awaited = new Set([...this.#created].map(({ key }) => key));
    for (const [key, receivedAt] of this.#tombstones) {
      // The version vector does not include these entries yet, and they may be older.
      if (awaited.has(key)) continue;
      const tombstone = this.#entries.get(key)!;
      const isSeenEverywhere = () => includes(this.#seen, tombstone) && isSeenByOthers(tombstone);
      if (!this.#rules.canDrop({ age: nowMs - receivedAt, lifetime, isSeenEverywhere })) continue;
      this.#entries.delete(key);
      this.#tombstones.delete(key);
      dropped.push(tombstone);
    }
    this.tombstonesDropped += dropped.length;
    this.revision += dropped.length;
    return dropped;
  }
}
