import { expect, test } from 'vitest';
import { HistoryError, type Operation, uniqueIds } from '../../../sim/check/index.ts';
import { violationOf } from '../violations.ts';

const generate = (process: number, output: unknown, call: number): Operation => ({
  process,
  f: 'generate',
  output,
  type: 'ok',
  call,
  return: call + 1,
  returnUs: (call + 1) * 1000,
});

test('every id is issued once', () => {
  expect(uniqueIds([generate(0, 1, 0), generate(1, '1', 2), generate(0, [1], 4)])).toMatchObject({
    verdict: 'passed',
    acknowledged: 3,
    duplicated: 0,
  });
});
test('an id that is issued twice', () => {
  const operations = [generate(0, { a: 1, b: 2 }, 0), generate(1, { b: 2, a: 1 }, 2)];
  const verdict = uniqueIds(operations);
  expect(verdict).toMatchObject({ verdict: 'failed', duplicated: 1 });
  expect(violationOf(verdict)).toMatchObject({ atUs: 3000, about: { operations, ids: ['{"a":1,"b":2}'] } });
});
test('operations that failed or have an unknown outcome issued nothing', () => {
  const failed: Operation = { ...generate(1, 1, 2), type: 'fail' };
  const unknown: Operation = { ...generate(2, 1, 2), type: 'info' };
  expect(uniqueIds([generate(0, 1, 0), failed, unknown])).toMatchObject({
    verdict: 'passed',
    acknowledged: 1,
  });
  expect(uniqueIds([failed, unknown]).verdict).toBe('inconclusive');
  expect(uniqueIds([]).verdict).toBe('inconclusive');
});
test('refused: an answer without an id, and other functions', () => {
  expect(() => uniqueIds([generate(0, null, 0)])).toThrow(HistoryError);
  expect(() => uniqueIds([{ ...generate(0, 1, 0), f: 'read' }])).toThrow(HistoryError);
});
