import { expect, test } from 'vitest';
import { doubtfulFaultTexts, neededFaultTexts } from '../../reports/words/necessity.ts';

const kills = (count: number) => Array.from({ length: count }, (_, at) => `the kill of n${at + 1}`);

test.each([
  [0, []],
  [1, ['without the kill of n1, the check passes']],
  [2, ['without any one of these faults, the check passes: the kill of n1; the kill of n2']],
  [7, ['without any one of 7 faults, the check passes']],
  [13, ['without any one of 13 faults, the check passes; the steps may leave out some of them']],
])('%i needed faults take one sentence at most', (count, texts) => {
  expect(neededFaultTexts(kills(count))).toEqual(texts);
});

test('so do the faults that may not be needed', () => {
  expect(doubtfulFaultTexts(kills(2))).toEqual([
    'shrinking could not tell whether the failure needs the kill of n1 and the kill of n2',
  ]);
});

test('faults with the same name are named once', () => {
  expect(neededFaultTexts([...kills(1), ...kills(2)])).toEqual([
    'without any one of these faults, the check passes: the kill of n1 (2 times); the kill of n2',
  ]);
});
