/**
 * Makes an operation take the same random decisions each time it is sent from the same state, such as whether to sample a trace. A random
 * number does not depend on the schedule, so runs that are compared may share it. A reading of the clock does, and is never shared.
 */
import { hashText } from '../../kernel/choices.ts';
import type { Task } from './accesses.ts';

/** A loaded coin fixes one of so many ranges. The rest of the number stays random, so that ids made from it remain unique. */
const ranges = 4096;
/** An operation that draws more numbers than this is shuffling or generating data, and finding its lines would take too long. */
const tossesMax = 200;

export class Coins {
  /** Unless a driver sets this, all numbers come from the process. */
  areLoaded = false;
  /** Another number makes the coins fall in another way. */
  variation = 0;
  /** How many loaded coins have been tossed in all. */
  tosses = 0;
  /** The tosses on the way to the present state: by operation, and by operation and line. */
  #counts = new Map<string, number>();
  #saved = new Map<string, number>();

  /**
   * The result of `Math.random`.
   * @param fraction the number that the process has drawn
   * @param lineHere names the line that asks for it
   */
  toss({ operation }: Task, fraction: number, lineHere: () => string): number {
    if (!this.areLoaded || operation === undefined || this.#count(operation) > tossesMax) return fraction;
    const place = `${operation} ${lineHere()}`;
    this.tosses += 1;
    const range = (hashText(`${this.variation} ${place} ${this.#count(place)}`) >>> 0) % ranges;
    // The sum may be rounded up to the end of the range.
    return Math.min((range + fraction) / ranges, 1 - Number.EPSILON / 2);
  }

  save(): void {
    this.#saved = new Map(this.#counts);
  }

  /** Forgets the tosses since the last `save`, or all of them. */
  undo(to: 'saved' | 'first'): void {
    this.#counts = new Map(to === 'saved' ? this.#saved : []);
  }

  #count(key: string): number {
    const count = (this.#counts.get(key) ?? 0) + 1;
    this.#counts.set(key, count);
    return count;
  }
}
