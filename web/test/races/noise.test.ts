/** What two runs of one order teach about noise. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { generalized, hasSteadyStep, mismatches } from '../../races/judge/noise.ts';

test.each<[title: string, first: unknown, second: unknown, admitted: unknown, refused: unknown]>([
  ['a field that differs', { n: 1, at: 5 }, { n: 1, at: 6 }, { n: 1, at: 7 }, { n: 2, at: 5 }],
  ['a field that always has some value', { at: 5 }, { at: 6 }, { at: 'x' }, { at: null }],
  ['a field that is sometimes missing', { n: 1 }, { n: 1, at: 6 }, { n: 1 }, { at: 6 }],
  [
    'the new element of a list',
    [{ id: 1 }, { id: 7 }],
    [{ id: 8 }, { id: 1 }],
    [{ id: 9 }, { id: 1 }],
    [{ id: 9 }, { id: 2 }],
  ],
  [
    'an element that is sometimes missing',
    [{ n: 2 }],
    [{ window: 1 }, { n: 2 }],
    [{ n: 2 }, { window: 7 }],
    [{ n: 1 }],
  ],
  ['one word of a text', 'sold 2 at 10:01', 'sold 2 at 10:02', 'sold 2 at 10:09', 'sold 3 at 10:01'],
  ['the name of a field', { old: 1, k7: 2 }, { old: 1, k8: 2 }, { old: 1, k9: 2 }, { old: 1, k9: 3 }],
])('%s may vary, and nothing else', (_, first, second, admitted, refused) => {
  const template = generalized(first, second);
  expect(mismatches(template, admitted)).toEqual([]);
  expect(mismatches(template, refused)).not.toEqual([]);
});

test('a value that looks like a time or a token is compared if it does not vary', () => {
  const value = { at: '2025-01-01T00:00:01Z', token: '9f86d081884c7d659a2f' };
  expect(
    mismatches(generalized(value, { ...value }), { at: '2025-01-01T00:00:02Z', token: '0' }),
  ).toHaveLength(2);
});

test('a wider element of a template leaves a narrower one its only partner', () => {
  const template = [generalized({ a: 1, b: 1 }, { a: 2, b: 2 }), generalized({ a: 5, b: 1 }, { a: 5, b: 2 })];
  expect(
    mismatches(template, [
      { a: 5, b: 9 },
      { a: 6, b: 9 },
    ]),
  ).toEqual([]);
});

test('a template admits all values that it was made from', async () => {
  const { data } = fc.letrec((tie) => ({
    data: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom<unknown>(null, 1, 2, 'a b', 'a c'),
      fc.array(tie('data'), { maxLength: 3 }),
      fc.dictionary(fc.constantFrom('x', 'y', 'z'), tie('data')),
    ),
  }));
  await fc.assert(
    fc.property(fc.array(data, { minLength: 2, maxLength: 4 }), (values) => {
      const template = values.reduce(generalized);
      expect(values.flatMap((value) => mismatches(template, value))).toEqual([]);
    }),
    { numRuns: 3000 },
  );
});

test.each<[string, unknown[], boolean]>([
  ['a counter', [5, 10, 15, 20], true],
  ['a counter in a text', ['INV-7-8', 'INV-7-9', 'INV-7-10', 'INV-7-11'], true],
  ['a counter that other requests raise, too', [1, 3, 4, 5], false],
  ['a duration', [3, 40, 3, 3], false],
  ['a text without a number', ['a', 'b', 'c', 'd'], false],
])('whether %s moves on by a steady step', (_, values, expected) => {
  expect(hasSteadyStep(values.map((value, at) => ({ value, noise: at * at })))).toBe(expected);
});

test('a field may be called *', () => {
  const rights = () => ({ '*': { read: true } });
  expect(mismatches(rights(), rights())).toEqual([]);
});

test('many rows with random keys are matched by their other columns', () => {
  const rows = (run: number, users = 3000) =>
    Array.from({ length: 3000 }, (_, at) => ({
      id: `${run}/${at}`,
      user: (at * (run === 0 ? 7 : 11)) % users,
    }));
  const template = generalized(rows(0), rows(1));
  expect(mismatches(template, rows(2))).toEqual([]);
  expect(mismatches(template, rows(2, 2999))).not.toEqual([]);
});
