/** Which answers of two runs count as the same. */
import { expect, test } from 'vitest';
import { Comparison, matchesPattern } from '../../../sim/check/serial/comparison.ts';

const [u1, u2, u3] = [1, 2, 3].map((digit) => `${digit}0000000-0000-4000-8000-000000000000`);

/** Each pair is the output of one operation in both runs. */
type Pairs = readonly (readonly [observed: unknown, serial: unknown])[];

function isSame(pairs: Pairs, isOrdered = false): boolean {
  const comparison = new Comparison({
    isIgnored: () => false,
    isOrdered,
    given: new Set(['2026-03-01T10:00:00Z']),
  });
  return pairs.every(
    ([one, other]) =>
      comparison.answers('f', { type: 'ok', output: one }, { type: 'ok', output: other }).length === 0,
  );
}

// biome-ignore format: a table
test.each<[string, Pairs]>([
  ['ids from a sequence that skips', [[{ id: 3 }, { id: 1 }], [{ id: 4 }, { id: 2 }]]],
  ['the same number as the id of two kinds of things', [[{ id: 1, user: { id: 1 } }, { id: 2, user: { id: 1 } }]]],
  ['UUIDs under a renaming', [[{ owner: u1 }, { owner: u2 }], [[u1], [u2]]]],
  ['a renamed id in a link and in a message', [[{ id: 7, link: '/a/7' }, { id: 1, link: '/a/1' }], ['no booking 7', 'no booking 1']]],
  ['times', [[{ at: '2026-01-01T00:00:01.5Z', ms: 1767225601000 }, { at: '2026-01-01T00:00:02.25Z', ms: 1767225602000 }]]],
  ['the times of a clock that is behind', [['2025-12-31T23:59:58Z', '2026-01-01T00:00:02Z'], ['Wed, 31 Dec 2025 23:59:58 GMT', 'Thu, 01 Jan 2026 00:00:02 GMT']]],
  ['tokens and entity tags', [[{ jwt: 'eyJhbGciOiJIUzI1.eyJpYXQiOjF9.a1', tag: 'W/"5d41402abc4b2a76"' }, { jwt: 'eyJhbGciOiJIUzI1.eyJpYXQiOjJ9.b2', tag: 'W/"7d793037a0760186"' }]]],
  ['lists in another order', [[[{ id: 1, n: 'a' }, { id: 2, n: 'b' }], [{ id: 1, n: 'b' }, { id: 2, n: 'a' }]]]],
  ['maps by id', [[{ 3: 'a', 5: 'b' }, { 1: 'b', 2: 'a' }]]],
])('%s are the same', (_, pairs) => {
  expect(isSame(pairs)).toBe(true);
});

// biome-ignore format: a table
test.each<[string, Pairs]>([
  ['counts', [[{ total: 1 }, { total: 2 }]]],
  ['counts in a text', [['1 seat left', '0 seat left']]],
  ['an id that was issued twice, and two ids', [[{ invoiceNumber: 1 }, { invoiceNumber: 1 }], [{ invoiceNumber: 1 }, { invoiceNumber: 2 }]]],
  ['a UUID with two partners', [[{ id: u1 }, { id: u2 }], [[{ id: u1 }], [{ id: u3 }]]]],
  ['a time that a client has sent, and another', [[{ due: '2026-03-01T10:00:00Z' }, { due: '2026-03-01T11:00:00Z' }]]],
  ['a subscription that was extended once, and twice', [[{ until: '2026-01-31T00:00:01Z' }, { until: '2026-03-02T00:00:01Z' }]]],
  ['a time and none', [[{ paidAt: '2026-01-01T00:00:01Z' }, { paidAt: null }]]],
  ['lists with a duplicate and without', [[['a', 'a'], ['a']]]],
  ['lists with other elements', [[['a', 'a', 'b'], ['a', 'b', 'b']]]],
  ['a field and none', [[{ n: 1 }, {}]]],
])('%s differ', (_, pairs) => {
  expect(isSame(pairs)).toBe(false);
});

test('the order of lists counts on request', () => {
  expect(
    isSame(
      [
        [
          ['a', 'b'],
          ['b', 'a'],
        ],
      ],
      true,
    ),
  ).toBe(false);
});

test('a pattern matches the end of a path', () => {
  const matching = [
    'rank',
    'items.*.rank',
    '$.items[*].rank',
    'list.items.rank',
    'items',
    'ank',
    'other.rank',
  ].filter((pattern) => matchesPattern(['list', 'items', '*', 'rank'], pattern));
  expect(matching).toEqual(['rank', 'items.*.rank', '$.items[*].rank', 'list.items.rank']);
});
