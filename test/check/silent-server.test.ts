import { expect, test } from 'vitest';
import { type Operation, silentServerIn } from '../../sim/check/index.ts';

/** The clock steps at the bar. */
test.each([
  ['n1 success, n2 success | n1 none, n1 none, n1 none, n2 success', true],
  ['n1 success, n2 success | n1 none, n1 none, n1 none, n1 success', false],
  ['n1 success, n2 success | n1 none, n1 none, n1 none, n1 rejected', false],
  ['n1 success, n2 none | n1 none, n1 none, n1 none, n2 success', false],
  ['n2 success, n2 success | n1 none, n1 none, n1 none, n2 success', false],
  ['n1 success, n2 success | n1 none, n2 success', false],
])('%s has a silent server: %s', (text, expected) => {
  const history = text.split(/, | \| /).map((entry, at) => {
    const [by, kind] = entry.split(' ');
    return { f: 'put', answer: { kind, by }, call: at, callUs: at, returnUs: at } as Operation;
  });
  expect(silentServerIn(history, 2) !== undefined).toBe(expected);
});
