import { expect, test } from 'vitest';
import { limitKept } from '../../scenarios/traffic/index.ts';
import type { Operation } from '../../sim/check/index.ts';

/** The verdict if a client makes requests at these times, with at most two at once and ten a second. */
const judged = (times: readonly number[], more?: Partial<Operation>) => judgementOf(times, more).verdict;

function judgementOf(times: readonly number[], more: Partial<Operation> = {}) {
  if (limitKept.kind !== 'history') throw new TypeError('not a check of histories');
  const history = times.map(
    (ms, at): Operation => ({
      process: 1,
      session: 1,
      f: 'work',
      type: 'ok',
      call: 2 * at,
      return: 2 * at + 1,
      callUs: 1000 * ms,
      ...more,
    }),
  );
  return limitKept.judge({ history } as never, { rate: 10, burst: 2 });
}

test('a full bucket allows a burst, and then one request for each interval', () => {
  expect(judged([0, 0, 100, 200, 900, 900, 1000])).toBe('passed');
  expect(judged([0, 0, 99])).toBe('failed');
  expect(judged([0, 100, 200, 200, 299])).toBe('failed');
});

test('the worst period counts, wherever it is', () => {
  expect(judged([0, 1000, 2000, 2010, 2020, 5000])).toBe('failed');
});

test('requests that did not succeed may never have been made', () => {
  expect(judged([0, 0, 0], { type: 'fail' })).toBe('inconclusive');
});

test('the requests of the worst period are shown, whatever the order of the history', () => {
  const judgement = judgementOf([900, 20, 0, 10]);
  if (judgement.verdict !== 'failed') throw new Error('not broken');
  const times = judgement.violations[0]!.about?.operations?.map(({ callUs }) => callUs);
  expect(new Set(times)).toEqual(new Set([0, 10_000, 20_000]));
});
