/** The entries of a replicated log that are in memory. */
import { hashText } from '../hash.ts';
import { type Configuration, configurationOf, type Entry } from './entry.ts';

/** The position of the last entry of a log or a snapshot; 0 and 0 if it is empty. */
export interface LogEnd {
  readonly lastIndex: number;
  readonly lastTerm: number;
}

const none: readonly Entry[] = [];

/**
 * Indexes count from 1. After compaction the log starts at `firstIndex`, and of the entry before that one only its term
 * and the hash of the log up to it are known.
 */
export class Log implements LogEnd {
  #firstIndex = 1;
  /** Term and prefix hash of the entry before `firstIndex`. */
  #baseTerm = 0;
  #baseHash = 0;
  readonly #entries: Entry[] = [];
  /** The length of each entry's text, to limit the size of messages. */
  readonly #sizes: number[] = [];
  /** For each entry the hash of the log up to and including it. */
  readonly #hashes: number[] = [];
  readonly #configurations: Configuration[] = [];

  get firstIndex(): number {
    return this.#firstIndex;
  }

  get lastIndex(): number {
    return this.#firstIndex - 1 + this.#entries.length;
  }

  get lastTerm(): number {
    return this.#entries.at(-1)?.term ?? this.#baseTerm;
  }

  /** The entries from `firstIndex` on. */
  get entries(): readonly Entry[] {
    return this.#entries;
  }

  /** The configurations that entries of this log name, oldest first. */
  get configurations(): readonly Configuration[] {
    return this.#configurations;
  }

  at(index: number): Entry | undefined {
    return this.#entries[index - this.#firstIndex];
  }

  /** The term of the entry at `index`, for `firstIndex - 1` to `lastIndex`; 0 elsewhere. */
  termAt(index: number): number {
    return index === this.#firstIndex - 1 ? this.#baseTerm : (this.at(index)?.term ?? 0);
  }

  /** The hash of the entries 1 to `index`, for `firstIndex - 1` to `lastIndex`; 0 elsewhere. Equal prefixes have equal hashes. */
  prefixHashAt(index: number): number {
    return this.#hashes[index - this.#firstIndex] ?? (index === this.#firstIndex - 1 ? this.#baseHash : 0);
  }

  /** @param text the text of the entry */
  append(entry: Entry, text: string): void {
    this.#hashes.push(hashText(text, this.prefixHashAt(this.lastIndex)));
    this.#sizes.push(text.length);
    this.#entries.push(entry);
    const { term, command } = entry;
    if (command.kind !== 'configuration') return;
    this.#configurations.push(configurationOf(this.lastIndex, term, command));
  }

  /** Removes all entries after `index`. */
  truncateAfter(index: number): void {
    const length = Math.max(0, index - this.#firstIndex + 1);
    if (length >= this.#entries.length) return;
    for (const column of [this.#entries, this.#sizes, this.#hashes]) column.length = length;
    while ((this.#configurations.at(-1)?.index ?? 0) > index) this.#configurations.pop();
  }

  /** Removes all entries up to `index`, which is at most `lastIndex`. */
  compactTo(index: number): void {
    const count = index - this.#firstIndex + 1;
    if (count <= 0) return;
    this.#baseTerm = this.termAt(index);
    this.#baseHash = this.prefixHashAt(index);
    this.#firstIndex = index + 1;
    for (const column of [this.#entries, this.#sizes, this.#hashes]) column.splice(0, count);
    while ((this.#configurations[0]?.index ?? Number.POSITIVE_INFINITY) <= index)
      this.#configurations.shift();
  }

  /** Removes all entries; the log continues after the given position. */
  startAfter({ lastIndex, lastTerm }: LogEnd, hash: number): void {
    for (const column of [this.#entries, this.#sizes, this.#hashes, this.#configurations]) column.length = 0;
    this.#firstIndex = lastIndex + 1;
    this.#baseTerm = lastTerm;
    this.#baseHash = hash;
  }

  /** The entries from `index` on: at most `count`, with at most `size` characters unless the first one alone is longer. */
  slice(index: number, count: number, size: number): readonly Entry[] {
    const start = index - this.#firstIndex;
    const limit = Math.min(this.#entries.length, start + count);
    if (start >= limit) return none;
    let end = start + 1;
    let total = this.#sizes[start]!;
    while (end < limit && total + this.#sizes[end]! <= size) total += this.#sizes[end++]!;
    return this.#entries.slice(start, end);
  }

  /** The first index with a term of at least `term`, or `lastIndex + 1`. Terms never decrease along a log. */
  firstIndexFrom(term: number): number {
    let low = 0;
    let high = this.#entries.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#entries[middle]!.term < term) low = middle + 1;
      else high = middle;
    }
    return this.#firstIndex + low;
  }
}
