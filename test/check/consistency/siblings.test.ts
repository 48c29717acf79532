import { describe, expect, test } from 'vitest';
import { type Operation, siblingsKept } from '../../../sim/check/index.ts';
import { ruleOf, violationOf } from '../violations.ts';

type Outcome = Operation['type'];
type Draft = Omit<Operation, 'process' | 'key'>;

const put = (
  value: number,
  over: number[],
  call: number,
  returned: number | null,
  type: Outcome = 'ok',
): Draft => ({
  f: 'put',
  value: { value, over },
  type,
  call,
  return: returned,
});
const remove = (over: number[], call: number, returned: number | null, type: Outcome = 'ok'): Draft => ({
  f: 'delete',
  value: { value: null, over },
  type,
  call,
  return: returned,
});
const get = (values: number[], call: number, returned: number): Draft => ({
  f: 'get',
  output: values,
  type: 'ok',
  call,
  return: returned,
});

/** Each operation has its own process. */
const judged = (...drafts: Draft[]) =>
  siblingsKept(drafts.map((draft, process): Operation => ({ process, key: 'x', ...draft })));
const rule = (...drafts: Draft[]): string => ruleOf(judged(...drafts));

describe('an acknowledged put', () => {
  test('is returned, with its siblings', () => {
    expect(rule(put(1, [], 0, 1), put(2, [], 0, 1), get([1, 2], 2, 3))).toBe('passed');
  });
  test('is lost if neither it nor a descendant is returned', () => {
    const verdict = judged(put(1, [], 0, 1), put(2, [], 0, 1), get([2], 2, 3));
    expect(ruleOf(verdict)).toBe('lost-write');
    expect(violationOf(verdict).about).toMatchObject({
      operations: [{ process: 0 }, { process: 2 }],
      key: 'x',
    });
    expect(rule(put(1, [], 0, 1), get([], 2, 3))).toBe('lost-write');
  });
  test('may have descendants', () => {
    expect(rule(put(1, [], 0, 1), put(2, [1], 2, 3), put(3, [2], 4, 5), get([3], 6, 7))).toBe('passed');
  });
  test('may be overwritten by a put of unknown outcome, or not', () => {
    expect(rule(put(1, [], 0, 1), put(2, [1], 2, null, 'info'), get([2], 6, 7))).toBe('passed');
    expect(rule(put(1, [], 0, 1), put(2, [1], 2, null, 'info'), get([1], 6, 7))).toBe('passed');
  });
  test('may be deleted, if the delete was called before the get returned', () => {
    expect(rule(put(1, [], 0, 1), remove([1], 2, null, 'info'), get([], 6, 7))).toBe('passed');
    expect(rule(put(1, [], 0, 1), get([], 6, 7), remove([1], 8, 9))).toBe('lost-write');
    expect(rule(put(1, [], 0, 1), remove([1], 2, 3, 'fail'), get([], 6, 7))).toBe('lost-write');
  });
  test('need not be returned before it is acknowledged', () => {
    expect(rule(put(1, [], 0, 5), get([], 2, 3))).toBe('passed');
    expect(rule(put(1, [], 0, null, 'info'), get([], 2, 3))).toBe('passed');
  });
});

describe('an overwritten value', () => {
  test('is not returned after the new one was acknowledged', () => {
    const verdict = judged(put(1, [], 0, 1), put(2, [1], 2, 3), get([1, 2], 4, 5));
    expect(ruleOf(verdict)).toBe('overwritten-value');
    expect(violationOf(verdict).about.operations).toHaveLength(3);
    expect(rule(put(1, [], 0, 1), remove([1], 2, 3), get([1], 4, 5))).toBe('overwritten-value');
  });
  test('is not returned after a descendant of the new one was acknowledged', () => {
    const chain = [put(1, [], 0, 1), put(2, [1], 2, null, 'info'), put(3, [2], 4, 5)];
    expect(rule(...chain, get([1, 3], 6, 7))).toBe('overwritten-value');
  });
  test('may be returned before that', () => {
    expect(rule(put(1, [], 0, 1), put(2, [1], 2, 6), get([1], 4, 5))).toBe('passed');
  });
});

test('a value that was never written', () => {
  expect(rule(put(1, [], 0, 1), get([1, 9], 2, 3))).toBe('thin-air-read');
});
test('a history without gets is inconclusive', () => {
  expect(rule(put(1, [], 0, 1))).toBe('inconclusive');
});
