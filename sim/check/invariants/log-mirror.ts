/**
 * Copies the logs that servers report, and numbers their prefixes. Two prefixes have the same number exactly if they are equal, so the
 * checks compare them in constant time.
 */
import { getOrCreate } from '../collections.ts';
import { canonical } from '../plain.ts';
import type { LogView } from './logs.ts';

type Entry = { readonly term: number };

/** The last entry that a server has discarded. */
interface Snapshot {
  readonly index: number;
  readonly term: number;
}

const noSnapshot: Snapshot = { index: 0, term: 0 };

/** The numbers of the prefixes of one replicated log. That of the empty one is 0. */
export class Prefixes {
  /** By the number of a prefix: the entries that have followed it. Usually there is only one. */
  readonly #successors: { readonly entry: Entry; readonly text: string; readonly number: number }[][] = [];
  /** By the index and term of its last entry: the first such prefix that was seen. */
  readonly #byEnd = new Map<string, number>();
  /** The ends of prefixes that were first seen as snapshots. The first entries that turn out to lead there get the same number. */
  readonly #unseen = new Set<string>();
  #count = 0;

  extended(prefix: number, index: number, entry: Entry): number {
    this.#successors[prefix] ??= [];
    const successors = this.#successors[prefix];
    // Servers often share the very object that a message has carried, and turning it into text takes long.
    for (const known of successors) if (known.entry === entry) return known.number;
    const text = canonical(entry);
    for (const known of successors) if (known.text === text) return known.number;
    const end = `${index} ${entry.term}`;
    const number = this.#unseen.delete(end) ? this.#byEnd.get(end)! : ++this.#count;
    successors.push({ entry, text, number });
    if (!this.#byEnd.has(end)) this.#byEnd.set(end, number);
    return number;
  }

  /** The index and term of its last entry identify a prefix, as long as logs match. */
  endingWith({ index, term }: Snapshot): number {
    if (index === 0) return 0;
    const end = `${index} ${term}`;
    return getOrCreate(this.#byEnd, end, () => {
      this.#unseen.add(end);
      return ++this.#count;
    });
  }
}

/** The log of one server. */
export class LogMirror implements LogView {
  readonly #prefixes: Prefixes;
  #snapshot = noSnapshot;
  #base = 0;
  readonly #entries: Entry[] = [];
  readonly #numbers: number[] = [];

  constructor(prefixes: Prefixes) {
    this.#prefixes = prefixes;
  }

  get firstIndex(): number {
    return this.#snapshot.index + 1;
  }

  get lastIndex(): number {
    return this.#snapshot.index + this.#entries.length;
  }

  termAt(index: number): number {
    return index === this.#snapshot.index
      ? this.#snapshot.term
      : (this.#entries[index - this.firstIndex]?.term ?? 0);
  }

  prefixHashAt(index: number): number {
    return index === this.#snapshot.index ? this.#base : (this.#numbers[index - this.firstIndex] ?? 0);
  }

  /** Compares all entries, since a faulty server may replace one in the middle. That is quick for those that are the same objects. */
  update(entries: readonly Entry[], snapshot = noSnapshot): void {
    if (snapshot.index !== this.#snapshot.index || snapshot.term !== this.#snapshot.term)
      this.#rebase(snapshot);
    const known = this.#entries;
    const common = Math.min(known.length, entries.length);
    let at = 0;
    while (at < common && (known[at] === entries[at] || haveSameFields(known[at]!, entries[at]!))) at++;
    if (at === known.length && at === entries.length) return;
    known.length = at;
    this.#numbers.length = at;
    for (; at < entries.length; at++) {
      const index = this.firstIndex + at;
      this.#numbers.push(this.#prefixes.extended(this.prefixHashAt(index - 1), index, entries[at]!));
      known.push(entries[at]!);
    }
  }

  #rebase({ index, term }: Snapshot): void {
    const isOwn = index >= this.firstIndex && this.termAt(index) === term && index <= this.lastIndex;
    this.#base = isOwn ? this.prefixHashAt(index) : this.#prefixes.endingWith({ index, term });
    const discarded = isOwn ? index - this.#snapshot.index : this.#entries.length;
    this.#entries.splice(0, discarded);
    this.#numbers.splice(0, discarded);
    this.#snapshot = { index, term };
  }
}

/** For servers that make new objects each time they report their entries. */
function haveSameFields(left: object, right: object): boolean {
  const [ours, theirs] = [left, right] as Record<string, unknown>[];
  for (const key in theirs) if (ours![key] !== theirs[key]) return false;
  for (const key in ours) if (!(key in theirs!)) return false;
  return true;
}
