import { expect, test } from 'vitest';
import { ageCoversMissing } from '../../scenarios/replication/dated-workload.ts';
import { historyOf } from '../../sim/check/index.ts';

/** The verdict on a read that begins a second after a write was acknowledged. */
function verdictOf(output: { value: number | null; ageMs: number }, within = 0) {
  const put = { process: 0, f: 'put', key: 'x' };
  const read = { process: 1, f: 'read', key: 'x' };
  const history = historyOf([
    { ...put, type: 'invoke', value: 7, time: 0, atUs: 0 },
    { ...put, type: 'ok', time: 1, atUs: 1_000_000 },
    { ...read, type: 'invoke', time: 2, atUs: 2_000_000 },
    { ...read, type: 'ok', value: output, time: 3, atUs: 2_100_000 },
  ]);
  if (ageCoversMissing.kind !== 'history') throw new TypeError('not a check of histories');
  return ageCoversMissing.judge({ history } as never, { within }).verdict;
}

test('a read may miss only what is younger than it says', () => {
  expect(verdictOf({ value: 7, ageMs: 0 })).toBe('passed');
  expect(verdictOf({ value: null, ageMs: 1100 })).toBe('passed');
  expect(verdictOf({ value: null, ageMs: Number.POSITIVE_INFINITY })).toBe('passed');
  expect(verdictOf({ value: null, ageMs: 900 })).toBe('failed');
  expect(verdictOf({ value: null, ageMs: 900 }, 200)).toBe('passed');
});
