/** The memory of the search: states as small numbers, and the configurations that it has explored. */
import { canonical } from '../plain.ts';

/** The approximate size of a value and its index entry, besides its text. */
const overheadWords = 32;

/** Numbers plain values from 0 on: two values have the same number exactly if they are deeply equal. */
export class States {
  readonly #values: unknown[] = [];
  readonly #primitives = new Map<unknown, number>();
  readonly #composites = new Map<string, number>();
  /** The 32-bit words of all composite values that were compared, as a measure of the work. */
  compared = 0;
  /** The 32-bit words that the states take in memory. */
  words = 0;

  number(value: unknown): number {
    if (typeof value !== 'object' || value === null) {
      return this.#numbered(this.#primitives, value ?? null, value ?? null);
    }
    const text = canonical(value);
    const before = this.#values.length;
    const number = this.#numbered(this.#composites, text, value);
    this.compared += text.length >> 2;
    if (number === before) this.words += text.length + overheadWords;
    return number;
  }

  value(number: number): unknown {
    return this.#values[number];
  }

  #numbered<Key>(numbers: Map<Key, number>, key: Key, value: unknown): number {
    const known = numbers.get(key);
    if (known !== undefined) return known;
    const number = this.#values.length;
    this.#values.push(value);
    numbers.set(key, number);
    return number;
  }
}

/**
 * The configurations that a search has explored: a frontier, a state, and a window of bits for the operations that are
 * placed beyond the frontier. They are found by hash and compared word by word, so that a collision cannot change a
 * verdict.
 */
export class Configurations {
  readonly #window: Int32Array;
  readonly #certainWords: number;
  readonly #stride: number;
  readonly #wordsMax: number;
  /** A hash table of indexes into the pool, with linear probing; -1 is free. */
  #table = new Int32Array(64).fill(-1);
  #pool: Int32Array;
  #words = 0;
  #size = 0;
  /** The number of comparisons so far. */
  comparisons = 0;

  /**
   * @param window the live window, which every `add` reads: `certainWords` words for certain operations, then those
   * for optional ones
   * @param wordsMax the most 32-bit words to store
   */
  constructor(window: Int32Array, certainWords: number, wordsMax: number) {
    this.#window = window;
    this.#certainWords = certainWords;
    this.#stride = window.length + 3;
    this.#wordsMax = wordsMax;
    this.#pool = new Int32Array(16 * this.#stride);
  }

  /** Whether another configuration would exceed the limit, if other data takes so many words already. */
  isFull(otherWords: number): boolean {
    return this.#words + otherWords + this.#stride > this.#wordsMax;
  }

  /**
   * Adds the current configuration. Returns false if there is one that dominates it: an equal one, or one that has
   * used only some of its optional operations, so that it can go wherever this one can.
   * @param hash of the certain operations in the window
   */
  add(hash: number, frontier: number, state: number): boolean {
    const mixed = mix(hash ^ Math.imul(state, 0x9e3779b1) ^ Math.imul(frontier, 0x85ebca6b));
    const mask = this.#table.length - 1;
    let place = mixed & mask;
    for (let entry = this.#table[place]!; entry !== -1; entry = this.#table[place]!) {
      this.comparisons++;
      if (this.#pool[entry] === mixed && this.#dominates(entry, frontier, state)) return false;
      place = (place + 1) & mask;
    }
    this.#table[place] = this.#append(mixed, frontier, state);
    if (++this.#size * 2 > this.#table.length) this.#grow();
    return true;
  }

  #dominates(entry: number, frontier: number, state: number): boolean {
    const pool = this.#pool;
    const window = this.#window;
    if (pool[entry + 1] !== frontier || pool[entry + 2] !== state) return false;
    for (let word = 0; word < window.length; word++) {
      const known = pool[entry + 3 + word]!;
      const current = window[word]!;
      if (word < this.#certainWords ? known !== current : (known & ~current) !== 0) return false;
    }
    return true;
  }

  #append(mixed: number, frontier: number, state: number): number {
    const entry = this.#words;
    if (entry + this.#stride > this.#pool.length) {
      const length = Math.max(entry + this.#stride, Math.min(this.#pool.length * 2, this.#wordsMax));
      const larger = new Int32Array(length);
      larger.set(this.#pool);
      this.#pool = larger;
    }
    this.#pool[entry] = mixed;
    this.#pool[entry + 1] = frontier;
    this.#pool[entry + 2] = state;
    this.#pool.set(this.#window, entry + 3);
    this.#words += this.#stride;
    return entry;
  }

  #grow(): void {
    const table = new Int32Array(this.#table.length * 2).fill(-1);
    const mask = table.length - 1;
    for (let entry = 0; entry < this.#words; entry += this.#stride) {
      let place = this.#pool[entry]! & mask;
      while (table[place] !== -1) place = (place + 1) & mask;
      table[place] = entry;
    }
    this.#table = table;
  }
}

/** Spreads the bits of a 32-bit integer over all of it (the finalizer of MurmurHash3). */
export function mix(bits: number): number {
  let mixed = bits | 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return (mixed ^ (mixed >>> 16)) | 0;
}
