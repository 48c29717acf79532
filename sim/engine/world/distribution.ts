/**
 * Samples distributions of durations. Their quantiles are rounded to whole microseconds, so that a
 * run does not depend on the last digits of `Math.exp` and `Math.log`, which differ between engines.
 */
import type { RandomStream } from '../kernel/choices.ts';
import type { Distribution } from './spec.ts';

/** Quantiles of a table. */
const buckets = 1024;
const maxUsDefault = 10_000_000;

/** The samplers that were made so far. Many runs in one process share a specification. */
const known = new WeakMap<Distribution, Sampler>();

/** The sampler of a distribution, which must not be changed afterwards. */
export function createSampler(distribution: Distribution): Sampler {
  let sampler = known.get(distribution);
  if (sampler === undefined) {
    sampler = new Sampler(distribution);
    known.set(distribution, sampler);
  }
  return sampler;
}

export const medianUs = (distribution: Distribution): number => createSampler(distribution).medianUs;

/** Whether a delay is from the tail of a distribution with this median. */
export const isRareDelay = (tookUs: number, usualUs: number): boolean => tookUs >= 3 * usualUs;

/** Each quantile is computed when it is first needed: many faults end after a few samples. */
class Table {
  #known: (number | undefined)[] | undefined;
  readonly #quantile: (index: number) => number;

  constructor(quantile: (index: number) => number) {
    this.#quantile = quantile;
  }

  at(index: number): number {
    this.#known ??= new Array(buckets + 1);
    this.#known[index] ??= this.#quantile(index);
    return this.#known[index];
  }

  /** The value between a quantile and the next one, in whole microseconds. */
  between(index: number, fraction: number): number {
    const low = this.at(index);
    return low + Math.floor((this.at(index + 1) - low) * fraction);
  }
}

/** Turns 32 random bits into a duration. More bits give a longer one, and 0 the shortest. */
export class Sampler {
  /** The quantiles at i / 1024. */
  readonly #edges: Table;
  /** The last bucket in 1024 parts: that is where long tails change most. */
  readonly #tail: Table;
  /** The value of a constant distribution; -1 for any other. */
  readonly #constant: number;

  constructor(distribution: Distribution) {
    const isConstant = distribution.dist === 'constant';
    this.#constant = isConstant ? distribution.valueUs : -1;
    const quantile = boundedQuantile(distribution);
    this.#edges = new Table((i) => quantile(i / buckets));
    const from = (buckets - 1) / buckets;
    this.#tail = new Table((i) => quantile(from + i / buckets / buckets));
  }

  get medianUs(): number {
    return this.#constant >= 0 ? this.#constant : this.#edges.at(buckets / 2);
  }

  /** A duration from the next 32 bits of a stream, in whole microseconds. */
  next(stream: RandomStream): number {
    return this.sample(stream.below(4294967296));
  }

  /** @param raw 32 random bits, unsigned */
  sample(raw: number): number {
    if (this.#constant >= 0) return this.#constant;
    const bucket = raw >>> 22;
    const rest = raw & 0x3fffff;
    if (bucket < buckets - 1) return this.#edges.between(bucket, rest / 0x400000);
    return this.#tail.between(rest >>> 12, (rest & 0xfff) / 0x1000);
  }
}

function boundedQuantile(distribution: Distribution): (p: number) => number {
  const quantile = quantileOf(distribution);
  const [minUs, maxUs] = boundsOf(distribution);
  return (p) => {
    // The quantiles at 0 and 1 can be infinite.
    const inside = p <= 0 ? 1 / 4194304 : p >= 1 ? 1 - 1 / 4194304 : p;
    return Math.round(Math.min(maxUs, Math.max(minUs, quantile(inside))));
  };
}

function boundsOf(distribution: Distribution): [minUs: number, maxUs: number] {
  switch (distribution.dist) {
    case 'constant':
      return [distribution.valueUs, distribution.valueUs];
    case 'uniform':
      return [distribution.minUs, distribution.maxUs];
    default:
      return [distribution.minUs ?? 0, distribution.maxUs ?? Math.max(maxUsDefault, distribution.minUs ?? 0)];
  }
}

function quantileOf(distribution: Distribution): (p: number) => number {
  switch (distribution.dist) {
    case 'constant':
      return () => distribution.valueUs;
    case 'uniform':
      return (p) => {
        const range = distribution.maxUs - distribution.minUs;
        return p < 1e-6
          ? distribution.minUs
          : p > 1 - 1e-6
            ? distribution.maxUs
            : distribution.minUs + range * p;
      };
    case 'normal':
      return (p) => distribution.meanUs + distribution.stddevUs * normalQuantile(p);
    case 'lognormal': {
      const sigma = Math.log(distribution.p99Us / distribution.medianUs) / normalQuantile(0.99);
      return (p) => distribution.medianUs * Math.exp(sigma * normalQuantile(p));
    }
    case 'exponential':
      return (p) => -distribution.meanUs * Math.log(1 - p);
    case 'pareto': {
      const [over, under] = distribution.shape;
      return (p) => distribution.scaleUs * Math.exp((-Math.log(1 - p) * under) / over);
    }
  }
}

/**
 * The quantile function of the standard normal distribution: Acklam's approximation, with a relative error below
 * 1.2e-9.
 */
export function normalQuantile(p: number): number {
  if (p > 0.5) return -normalQuantile(1 - p);
  if (p < 0.02425) {
    const q = Math.sqrt(-2 * Math.log(p));
    const over =
      ((((-7.784894002430293e-3 * q - 0.3223964580411365) * q - 2.400758277161838) * q - 2.549732539343734) *
        q +
        4.374664141464968) *
        q +
      2.938163982698783;
    const under =
      (((7.784695709041462e-3 * q + 0.3224671290700398) * q + 2.445134137142996) * q + 3.754408661907416) *
        q +
      1;
    return over / under;
  }
  const q = p - 0.5;
  const r = q * q;
  const over =
    (((((-39.69683028665376 * r + 220.9460984245205) * r - 275.9285104469687) * r + 138.357751867269) * r -
      30.66479806614716) *
      r +
      2.506628277459239) *
    q;
  const under =
    ((((-54.47609879822406 * r + 161.5858368580409) * r - 155.6989798598866) * r + 66.80131188771972) * r -
      13.28068155288572) *
      r +
    1;
  return over / under;
}
