/** A whole number from 0 to below a limit. */
export type Random = (limit: number) => number;

/** The same numbers for the same seed. */
export function randomNumbers(seed: number): Random {
  let state = Math.imul(seed, 0x9e3779b1) | 0;
  return (limit) => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) % limit;
  };
}

const isLong = process.env.SKERRY_LONG === '1';

/** How many random cases to judge: a quarter of `count`, so that `npm test` ends soon, and `long` times `count` in long runs. */
export const casesOf = (count: number, long = 10): number => (isLong ? count * long : Math.ceil(count / 4));
