import { canonical } from '../../plain.ts';

/**
 * Small whole numbers are looked up in an array, which is several times faster than a map. It has at most this many elements,
 * and this many more for each value: a few large numbers are not worth megabytes.
 */
const elementsMin = 1024;
const elementsPerValue = 16;

/** Numbers plain values from 0 on: two values have the same number exactly if they are deeply equal. */
export class ValueNumbers {
  /** By small whole number: one more than the number that it has as a value. */
  #direct = new Int32Array(64);
  readonly #primitives = new Map<unknown, number>();
  readonly #composites = new Map<string, number>();
  readonly #values: unknown[] = [];

  get count(): number {
    return this.#values.length;
  }

  /** The number of a value, which it gets now if it has none. */
  number(value: unknown): number {
    const known = this.find(value);
    if (known !== -1) return known;
    const number = this.#values.push(value ?? null) - 1;
    if (typeof value === 'object' && value !== null) this.#composites.set(canonical(value), number);
    else if (isWhole(value) && value < elementsMin + elementsPerValue * number) {
      if (value >= this.#direct.length) {
        const larger = new Int32Array(Math.max(2 * this.#direct.length, value + 1));
        larger.set(this.#direct);
        this.#direct = larger;
      }
      this.#direct[value] = number + 1;
    } else this.#primitives.set(value ?? null, number);
    return number;
  }

  /** The number of a value, or -1 if it has none. */
  find(value: unknown): number {
    if (typeof value === 'object' && value !== null) return this.#composites.get(canonical(value)) ?? -1;
    const direct = isWhole(value) ? (this.#direct[value] ?? 0) : 0;
    return direct > 0 ? direct - 1 : (this.#primitives.get(value ?? null) ?? -1);
  }

  value(number: number): unknown {
    return this.#values[number];
  }
}

const isWhole = (value: unknown): value is number =>
  typeof value === 'number' && value >= 0 && Number.isInteger(value);
