/** Which events a counterexample tells. */
import { expect, test } from 'vitest';
import { best } from '../../sim/explain/ranking.ts';

const penalty = (_: unknown, count: number) => 2 * count;

test('repetitions make room for something else', () => {
  const candidates = [
    { name: 'log', score: 5, group: 'logs' },
    { name: 'log', score: 5, group: 'logs' },
    { name: 'another log', score: 5, group: 'logs' },
    { name: 'kill', score: 2 },
    { name: 'boot', score: 0 },
  ];
  const chosen = best(candidates, 3, penalty, (left, right) => left.name === right.name);
  expect(chosen.map(({ name }) => name)).toEqual(['log', 'kill', 'another log']);
});

test('a program that prints a line again and again does not delay the counterexample', () => {
  const candidates = Array.from({ length: 200_000 }, () => ({ score: 5, group: 'logs' }));
  expect(best(candidates, 12, penalty, () => true)).toHaveLength(1);
});
