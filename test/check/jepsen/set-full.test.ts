import { expect, test } from 'vitest';
import { HistoryError, type Operation, setFull } from '../../../sim/check/index.ts';
import { evidenceOf, violationOf } from '../violations.ts';

const add = (
  value: unknown,
  call: number,
  type: Operation['type'] = 'ok',
  returned = call + 1,
): Operation => ({ process: 0, f: 'add', value, type, call, return: returned });
const read = (output: readonly unknown[], call: number, returned = call + 1): Operation => ({
  process: 1,
  f: 'read',
  output,
  type: 'ok',
  call,
  return: returned,
});

test('elements in the last reads are stable', () => {
  const verdict = setFull([add(1, 0), add(2, 2), read([2, 1], 4)]);
  expect(verdict).toMatchObject({ verdict: 'passed', attempted: 2, stable: 2, lost: 0 });
});
test('an acknowledged element is lost if no later read returns it', () => {
  const [first, second, last] = [add(1, 0), add(2, 2), read([2], 4)];
  const verdict = setFull([first, second, last]);
  expect(verdict).toMatchObject({ verdict: 'failed', lost: 1, stable: 1 });
  expect(violationOf(verdict).about).toEqual({ operations: [first, last], ids: ['1'] });
  expect(evidenceOf(violationOf(verdict), 'element')).toEqual({
    type: 'element',
    element: 1,
    fate: 'lost',
    add: first,
    knownBy: first,
    lastPresent: null,
    lastAbsent: last,
  });
});
test('an element of unknown outcome can be lost after a read returned it', () => {
  const [seen, missed] = [read([1, 2], 4), read([2], 6)];
  const verdict = setFull([add(1, 0, 'info'), add(2, 2), seen, missed]);
  expect(verdict).toMatchObject({ verdict: 'failed', lost: 1 });
  expect(evidenceOf(violationOf(verdict), 'element').knownBy).toBe(seen);
  expect(setFull([add(1, 0, 'info'), add(2, 2), missed])).toMatchObject({
    verdict: 'passed',
    stable: 1,
    neverRead: 1,
  });
});
test('an element that returns was stale, which only linearizable sets forbid', () => {
  const history = [add(1, 0), add(2, 2), read([2], 4), read([1, 2], 6)];
  expect(setFull(history)).toMatchObject({ verdict: 'passed', stable: 2, stale: 1 });
  const strict = setFull(history, { linearizable: true });
  expect(strict).toMatchObject({ verdict: 'failed', stale: 1, lost: 0 });
  expect(evidenceOf(violationOf(strict), 'element')).toMatchObject({
    fate: 'stale',
    add: history[0],
    lastAbsent: history[2],
    lastPresent: history[3],
  });
});
test('a read during the addition may miss the element', () => {
  const history = [add(1, 0, 'ok', 9), read([], 1, 3), read([1], 10)];
  expect(setFull(history, { linearizable: true })).toMatchObject({ verdict: 'passed', stale: 0 });
});
test('concurrent reads may take effect in either order', () => {
  const concurrent = [add(1, 0), read([1], 4, 20), read([], 10, 12)];
  expect(setFull(concurrent)).toMatchObject({ verdict: 'passed', lost: 0, stale: 1 });
  const sequential = [add(1, 0), read([1], 4, 8), read([], 10, 12)];
  expect(setFull(sequential)).toMatchObject({ verdict: 'failed', lost: 1 });
  const long = [add(1, 0), read([1], 4, 20), read([1], 5, 6), read([], 10, 12)];
  expect(setFull(long)).toMatchObject({ verdict: 'passed', lost: 0 });
});
test.each([
  ['whose addition failed', [add(1, 0, 'fail'), read([1], 4)]],
  ['that was never added', [add(1, 0), read([1, 7], 4)]],
  ['that was added later', [read([1], 0), add(1, 4), read([1], 6)]],
])('a read must not return an element %s', (_, history) => {
  const verdict = setFull(history);
  expect(verdict).toMatchObject({ verdict: 'failed', unexpected: 1 });
  expect(evidenceOf(violationOf(verdict), 'element').fate).toBe('unexpected');
});
test('a read must not return an element twice', () => {
  expect(setFull([add(1, 0), read([1, 1], 4)])).toMatchObject({ verdict: 'failed', duplicated: 1 });
});
test('inconclusive if no later read could return any element', () => {
  expect(setFull([read([], 0), add(1, 4)])).toMatchObject({ verdict: 'inconclusive', neverRead: 1 });
  expect(setFull([read([], 0)]).verdict).toBe('inconclusive');
  const history = [read([], 0), add(0, 2), read([0], 4), add(1, 6)];
  expect(setFull(history)).toMatchObject({ verdict: 'passed', stable: 1, neverRead: 1 });
});
test.each([
  ['an element that is added twice', [add(1, 0), add(1, 2)]],
  ['another function', [{ ...add(1, 0), f: 'remove' }]],
  ['an output that is not a list', [{ ...read([], 0), output: 7 }]],
])('refused: %s', (_, history) => {
  expect(() => setFull(history)).toThrow(HistoryError);
});
test('the time is linear: 100,000 elements', () => {
  const adds = Array.from({ length: 100_000 }, (_, at) => add(at, at));
  const all = adds.map(({ value }) => value);
  expect(setFull([...adds, read(all, 100_002), read(all, 100_004)])).toMatchObject({ stable: 100_000 });
});
