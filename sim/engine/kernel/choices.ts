/**
 * The only source of randomness in a run. Every draw is a pure function of (seed, label, ordinal), where the ordinal
 * counts the draws under that label. So a new draw in one place changes no draw under another label, and a failing seed
 * survives many edits of the code.
 *
 * *Zero is uneventful*: every draw is used such that 0 means the uneventful outcome (no loss, the shortest delay, the first
 * option). A tape that lacks a draw can therefore fall back to 0, and a shrinker can replace draws by 0.
 */

import alea from 'seedrandom/lib/alea.js';
import { invariant } from './invariant.ts';

/** A probability as a fraction of whole numbers: `[1, 20]` is 5%. */
export type Odds = readonly [hits: number, outOf: number];

/** The draws of a run: label → ordinal → value. */
export type Tape = ReadonlyMap<string, ReadonlyMap<number, number>>;

export interface ChoicesOptions {
  /** Whether `tape()` returns the draws. */
  readonly record?: boolean;
  /**
   * Takes draws from a tape. `fallback` says what happens if the tape lacks one: `zero` takes 0, `seeded` draws it from
   * the seed.
   */
  readonly replay?: { readonly tape: Tape; readonly fallback: 'zero' | 'seeded' };
  /** With `seeded`: the labels whose missing draws are 0 all the same. */
  readonly isZero?: (label: string) => boolean;
}

/** Hears of a draw before it is made. The arguments are those of `Choices.draw`. */
type DrawListener = (labelHash: number, ordinal: number, limit: number, label: string) => void;

/** 2^32 divided by the golden ratio: spreads consecutive ordinals over all 32 bits. */
const golden = 0x9e3779b1;

/** The 32-bit finalizer of MurmurHash3 (Appleby): a bijection in which every input bit affects all output bits. */
function murmur(word: number): number {
  let x = word;
  x = Math.imul(x ^ (x >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

/** Another such bijection, lowbias32 (Wellons). */
function lowbias(word: number): number {
  let x = word;
  x = Math.imul(x ^ (x >>> 16), 0x7feb352d);
  x = Math.imul(x ^ (x >>> 15), 0x846ca68b);
  return x ^ (x >>> 16);
}

/** Hashes a label, or a part of one; `combineHashes` joins the parts. 32 bits, signed. */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i += 1) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return murmur(hash);
}

export function combineHashes(left: number, right: number): number {
  return lowbias((Math.imul(left, 31) + right + golden) | 0);
}

/** Cuts the limit of a draw to the largest one possible. In microseconds, that is a little over an hour. */
export const drawable = (limit: number): number => Math.min(limit, 2 ** 32);

/** Scales 32 random bits to a whole number from 0 to `limit - 1`. */
export function scale(raw: number, limit: number): number {
  // The product is at least `limit` below limit · 2^32. Its rounding error is far smaller, so this never returns
  // `limit`.
  return Math.floor((raw * limit) / 4294967296);
}

export class Choices {
  readonly seed: string;
  /**
   * Whether draws need their label as text, because a tape is recorded or replayed. Otherwise hot code may pass an
   * empty label with the hash, and save making the string.
   */
  readonly needsLabels: boolean;
  #keyA = 0;
  #keyB = 0;
  #keyC = 0;
  #keyD = 0;
  readonly #recorded: Map<string, Map<number, number>> | undefined;
  readonly #replayed: ChoicesOptions['replay'];
  readonly #isZero: ChoicesOptions['isZero'];
  readonly #streams = new Map<string, RandomStream>();
  #listeners: DrawListener[] | undefined;

  constructor(seed: string, options: ChoicesOptions = {}) {
    this.seed = seed;
    this.reseed(seed);
    this.#recorded = options.record ? new Map() : undefined;
    this.#replayed = options.replay;
    this.#isZero = options.isZero;
    this.needsLabels = this.#recorded !== undefined || this.#replayed !== undefined;
  }

  subscribe(listener: DrawListener): void {
    this.#listeners = [...(this.#listeners ?? []), listener];
  }

  /** Takes all further draws from another seed. Labels and ordinals continue. */
  reseed(seed: string): void {
    const expand = alea(seed);
    this.#keyA = expand.int32();
    this.#keyB = expand.int32();
    this.#keyC = expand.int32();
    this.#keyD = expand.int32();
  }

  /**
   * The 32 random bits of a draw, unsigned. Neither recorded nor replayed: only for callers that checked `needsLabels`.
   */
  raw(labelHash: number, ordinal: number): number {
    const a = murmur(labelHash ^ this.#keyA) ^ this.#keyB;
    const b = (Math.imul(labelHash, golden) + this.#keyC) | 0;
    return lowbias((murmur((Math.imul(ordinal + 1, golden) + a) | 0) + b) ^ this.#keyD) >>> 0;
  }

  /** A draw from 0 to `limit - 1` for callers that count ordinals themselves. `label` is read only if `needsLabels`. */
  draw(labelHash: number, ordinal: number, limit: number, label: string): number {
    invariant(limit >= 0, 'the limit of a random draw is a number, and not negative');
    if (this.#listeners !== undefined)
      for (const listen of this.#listeners) listen(labelHash, ordinal, limit, label);
    if (!this.needsLabels) return scale(this.raw(labelHash, ordinal), limit);
    return this.#labelledDraw(labelHash, ordinal, limit, label);
  }

  /** The next draw under a label, from 0 to `limit - 1`. */
  below(limit: number, label: string): number {
    return this.stream(label).below(limit);
  }

  /** True with these odds. */
  chance(odds: Odds, label: string): boolean {
    return this.stream(label).chance(odds);
  }

  /** The draws under a label. Every call with the same label returns the same stream. */
  stream(label: string): RandomStream {
    let stream = this.#streams.get(label);
    if (stream === undefined) {
      stream = new RandomStream(this, label);
      this.#streams.set(label, stream);
    }
    return stream;
  }

  /**
   * Draws that do not count towards those of `stream`, so that leaving them out shifts no other draw. Once `stream` uses the label too,
   * they move to one of their own, or both would draw the same numbers.
   */
  separateStream(label: string): Pick<RandomStream, 'below' | 'chance'> {
    const usual = new RandomStream(this, label);
    const current = () => (this.#streams.has(label) ? this.stream(`${label}, separately`) : usual);
    return { below: (limit) => current().below(limit), chance: (odds) => current().chance(odds) };
  }

  /** All draws so far; empty unless `record` was set. */
  tape(): Tape {
    return this.#recorded ?? new Map();
  }

  #labelledDraw(labelHash: number, ordinal: number, limit: number, label: string): number {
    let value: number | undefined;
    if (this.#replayed !== undefined) {
      value = this.#replayed.tape.get(label)?.get(ordinal);
      if (value === undefined && (this.#replayed.fallback === 'zero' || this.#isZero?.(label))) value = 0;
      // An edited tape, or one from other code, may hold a value out of range.
      if (value !== undefined) value = Math.min(limit - 1, Math.max(0, Math.trunc(value) || 0));
    }
    value ??= scale(this.raw(labelHash, ordinal), limit);
    if (this.#recorded !== undefined) {
      let values = this.#recorded.get(label);
      if (values === undefined) {
        values = new Map();
        this.#recorded.set(label, values);
      }
      values.set(ordinal, value);
    }
    return value;
  }
}

/** The draws under one label, in order. */
export class RandomStream {
  readonly #choices: Choices;
  readonly #label: string;
  readonly #hash: number;
  #ordinal = 0;

  constructor(choices: Choices, label: string) {
    this.#choices = choices;
    this.#label = label;
    this.#hash = hashText(label);
  }

  /** A whole number from 0 to `limit - 1`; `limit` is at most 2^32. */
  below(limit: number): number {
    const ordinal = this.#ordinal;
    this.#ordinal = ordinal + 1;
    return this.#choices.draw(this.#hash, ordinal, limit, this.#label);
  }

  /** A whole number from `-limit` to `limit`. A draw of 0 gives 0, followed by 1, -1, 2, -2 … */
  around(limit: number): number {
    const drawn = this.below(2 * limit + 1);
    const distance = Math.ceil(drawn / 2);
    return drawn % 2 === 1 ? distance : 0 - distance;
  }

  /** True with these odds. */
  chance(odds: Odds): boolean {
    // The hits are the highest values, so that 0 is a miss.
    return this.below(odds[1]) >= odds[1] - odds[0];
  }

  /** One of the items; a draw of 0 gives the first. */
  pick<T>(items: readonly T[]): T {
    return items[this.below(items.length)] as T;
  }

  /** The items in random order (Fisher–Yates). Draws of 0 keep the order. */
  shuffled<T>(items: readonly T[]): T[] {
    const order = [...items];
    for (let i = 0; i < order.length - 1; i += 1) {
      const other = i + this.below(order.length - i);
      [order[i], order[other]] = [order[other]!, order[i]!];
    }
    return order;
  }
}
