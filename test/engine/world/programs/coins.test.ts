/** Which random numbers two runs of an operation share. */

import { expect, test } from 'vitest';
import { Coins } from '../../../../sim/engine/world/programs/coins.ts';

const loaded = (variation = 0) => Object.assign(new Coins(), { areLoaded: true, variation });
const toss = (coins: Coins, { operation = 'c1.1', line = 'api.js:7', drawn = 0.5 } = {}) =>
  coins.toss({ name: 'POST /', operation }, drawn, () => line);
const tosses = (coins: Coins, count: number) => Array.from({ length: count }, () => toss(coins));

test('an operation decides alike whatever its process has drawn, and still gets another number', () => {
  const [low, high] = [0.001, 0.999].map((drawn) => toss(loaded(), { drawn })) as [number, number];
  expect(high).toBeCloseTo(low, 3);
  expect(high).not.toBe(low);
});

test('the tosses of other operations and other lines do not move those of a line', () => {
  const coins = loaded();
  toss(coins, { operation: 'c2.1' });
  toss(coins, { line: 'api.js:9' });
  expect(toss(coins)).toBe(toss(loaded()));
});

test('another operation, line, toss or variation falls in another way', () => {
  const all = [
    ...tosses(loaded(), 2),
    toss(loaded(), { operation: 'c2.1' }),
    toss(loaded(), { line: 'api.js:9' }),
    toss(loaded(1)),
  ];
  expect(new Set(all).size).toBe(5);
});

test('the coins of many operations are fair', () => {
  const coins = loaded();
  const all = Array.from({ length: 2_000 }, (_, at) => toss(coins, { operation: `c1.${at}` }));
  expect(all.filter((fraction) => fraction < 0.1).length / all.length).toBeCloseTo(0.1, 1);
  expect(all.every((fraction) => fraction >= 0 && fraction < 1)).toBe(true);
});

test('an undo repeats the tosses since the saved state, or all of them', () => {
  const coins = loaded();
  const first = toss(coins);
  coins.save();
  const later = tosses(coins, 2);
  coins.undo('saved');
  expect(tosses(coins, 2)).toEqual(later);
  coins.undo('first');
  expect(toss(coins)).toBe(first);
});

test('a number stays as it was drawn without a driver, in the background, and in a long series', () => {
  const coins = loaded();
  expect(toss(new Coins())).toBe(0.5);
  expect(coins.toss({ name: 'background' }, 0.5, () => 'api.js:7')).toBe(0.5);
  expect(tosses(coins, 201).indexOf(0.5)).toBe(200);
  expect(coins.tosses).toBe(200);
});
