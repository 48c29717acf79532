/** The percentiles of any number of values, in little memory. */

/** Above this number of values, each is rounded to three digits, so that few of them differ. */
const exactMax = 1_000;
const digits = 3;

/** Counts values to compute percentiles. The order in which they are added makes no difference. */
export class Histogram {
  #counts = new Map<number, number>();
  #size = 0;
  #max = Number.NEGATIVE_INFINITY;

  get size(): number {
    return this.#size;
  }

  add(value: number): void {
    this.#size += 1;
    this.#max = Math.max(this.#max, value);
    this.#count(value, 1);
    if (this.#size !== exactMax + 1) return;
    const exact = this.#counts;
    this.#counts = new Map();
    for (const [counted, count] of exact) this.#count(counted, count);
  }

  #count(value: number, count: number): void {
    const key = this.#size > exactMax ? Number(value.toPrecision(digits)) : value;
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + count);
  }

  /** The smallest value that so many percent of all do not exceed (nearest rank); null without any. */
  percentile(percent: number): number | null {
    if (percent === 100 && this.#size > 0) return this.#max;
    let left = Math.max(1, Math.ceil((this.#size * percent) / 100));
    for (const value of [...this.#counts.keys()].sort((first, right) => first - right)) {
      left -= this.#counts.get(value)!;
      if (left <= 0) return value;
    }
    return null;
  }
}
