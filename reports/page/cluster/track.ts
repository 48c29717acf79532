/** A value that changes over time. */
import { countWhile } from '../../../sim/check/collections.ts';

export class Track<T> {
  readonly #timesUs: number[] = [];
  readonly #values: T[] = [];

  get last(): T | undefined {
    return this.#values.at(-1);
  }

  /** @param atUs not before that of the last change */
  set(atUs: number, value: T): void {
    this.#timesUs.push(atUs);
    this.#values.push(value);
  }

  /** The value after everything that happened up to and including this time. */
  at(atUs: number): T | undefined {
    return this.#values[countWhile(this.#timesUs, (timeUs) => timeUs <= atUs) - 1];
  }
}
