import { expect, test } from 'vitest';
import { type Operation, silentServerIn } from '../../sim/check/index.ts';

/** The clock steps at the bar. */
test.each([
  ['n1 success, n2 success | n1 none, n2 success', 'failed'],
  ['n1 success, n2 success | n1 none, n1 success', 'passed'],
  ['n1 success, n2 success | n1 none, n1 rejected', 'passed'],
  ['n1 success, n2 none | n1 none, n2 success', 'passed'],
  ['n2 success, n2 success | n1 none, n2 success', 'passed'],
  ['n1 success, n2 success | n2 success', 'passed'],
])('%s is %s', (text, expected) => {
  const history = text.split(/, | \| /).map((entry, at) => {
    const [by, kind] = entry.split(' ');
    return { f: 'put', answer: { kind, by }, call: at, callUs: at, returnUs: at } as Operation;
  });
  expect(silentServerIn(history, 2).verdict).toBe(expected);
});
