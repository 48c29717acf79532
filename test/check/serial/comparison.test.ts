/** Which answers of two runs count as the same. */
import { expect, test } from 'vitest';
import { Comparison, type Role } from '../../../sim/check/serial/comparison.ts';

const [u1, u2, u3] = [1, 2, 3].map((digit) => `${digit}0000000-0000-4000-8000-000000000000`);

/** Each pair is the output of one operation in both runs. */
type Pairs = readonly (readonly [observed: unknown, serial: unknown])[];

/** As if serial runs had shown these fields to have these roles. */
const roles: Readonly<Record<string, Role>> = {
  id: 'sequence',
  invoice: 'sequence',
  parent: 'reference',
  code: 'random',
};

const comparisonOf = (isOrdered: boolean) =>
  new Comparison({
    roleOf: (path) => roles[path.at(-1)!],
    isOrdered,
    given: new Set(['2026-03-01T10:00:00Z']),
  });

function isSame(pairs: Pairs, isOrdered = false): boolean {
  const comparison = comparisonOf(isOrdered);
  return pairs.every(
    ([observed, serial]) =>
      comparison.answers('f', { type: 'ok', output: observed }, { type: 'ok', output: serial }).length === 0,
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
  ['a reference to a renamed id', [[{ id: 7 }, { id: 1 }], [{ parent: 7 }, { parent: 1 }]]],
  ['ids with a prefix', [[{ invoice: 'INV-0007' }, { invoice: 'INV-0001' }]]],
  ['maps by id', [[{ 3: 'a', 5: 'b' }, { 1: 'b', 2: 'a' }]]],
])('%s are the same', (_, pairs) => {
  expect(isSame(pairs)).toBe(true);
});

// biome-ignore format: a table
test.each<[string, Pairs]>([
  ['counts', [[{ total: 1 }, { total: 2 }]]],
  ['counts in a text', [['1 seat left', '0 seat left']]],
  ['an id that was issued twice, and two ids', [[{ invoice: 1 }, { invoice: 1 }], [{ invoice: 1 }, { invoice: 2 }]]],
  ['numbers without a role, whatever they are called', [[{ number: 1, userId: 1 }, { number: 1, userId: 2 }]]],
  ['an id that a list has twice, and two ids', [[[{ invoice: 1 }, { invoice: 1 }], [{ invoice: 1 }, { invoice: 2 }]]]],
  ['ids with other prefixes', [[{ invoice: 'paid-1' }, { invoice: 'void-1' }]]],
  ['references to ids that do not correspond', [[{ id: 7 }, { id: 1 }], [{ parent: 6 }, { parent: 1 }]]],
  ['two random ids where there should be one', [[{ code: 'k3j2' }, { code: 'x9y8' }], [{ code: 'p0q1' }, { code: 'x9y8' }]]],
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

test('says which differences it has let pass, and why', () => {
  const comparison = comparisonOf(false);
  const output = (id: number, second: number, tags: string[]) => ({
    type: 'ok' as const,
    output: { id, at: `2026-01-01T00:00:0${second}Z`, same: '2026-01-01T00:00:00Z', tags },
  });
  expect(comparison.answers('f', output(2, 1, ['a', 'b']), output(1, 2, ['b', 'a']))).toEqual([]);
  expect(comparison.omissions.map(({ reason, path }) => `${reason} ${path.join('.')}`)).toEqual([
    'id f.id',
    'time f.at',
    'order f.tags',
  ]);
});
