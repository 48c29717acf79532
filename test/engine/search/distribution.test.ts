import { expect, test } from 'vitest';
import { Histogram } from '../../../sim/engine/search/distribution.ts';

const of = (values: readonly number[]): Histogram => {
  const distribution = new Histogram();
  for (const value of values) distribution.add(value);
  return distribution;
};

test('percentiles are values (nearest rank)', () => {
  const distribution = of([40, 10.25, 30, 20]);
  expect([0, 25, 26, 50, 99, 100].map((percent) => distribution.percentile(percent))).toEqual([
    ...[10.25, 10.25, 20, 20, 40, 40],
  ]);
  expect(of([]).percentile(50)).toBeNull();
});

test('many values are rounded, in any order', () => {
  const values = Array.from({ length: 2_000 }, (_, place) => 123_000 + place);
  const distribution = of(values);
  expect(distribution.percentile(50)).toBe(124_000);
  expect(distribution.percentile(100)).toBe(124_999);
  expect(of(values.reverse())).toEqual(distribution);
});
