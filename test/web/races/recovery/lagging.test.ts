/** What the end state of a write to three of five replicas may lack. */
import { expect, test } from 'vitest';
import { noSuccess, success } from '../../../../sim/web/end-states.ts';
import { laggingIn } from '../../../../sim/web/races/recovery/read-back.ts';

const stateOf = (told: string, places: string[]) =>
  ({
    told: [told],
    effects: places.map((place) => ({ place, noun: 'entry', change: 'added', fields: [] })),
  }) as never;

const copies = ['a/note', 'b/note', 'c/note'];

test.each([
  ['an acknowledged write may lack one copy', success, ['a/note', 'b/note', 'get'], copies, ['c/note']],
  ['it needs a majority, even if a read finds it', success, ['a/note', 'get'], copies, []],
  ['it must be read back', success, copies, copies, []],
  ['it needs all copies if reads trust one', success, ['a/note', 'b/note', 'get'], ['a/note'], []],
  ['a failed write may leave one copy', noSuccess, ['a/note'], copies, ['b/note', 'c/note', 'get']],
])('%s', (_, told, places, reads, expected) => {
  const read = { route: { name: 'get' }, footprint: [{ store: 'file', reads, writes: [] }] };
  const lagging = laggingIn(
    stateOf(told, places),
    stateOf(success, [...copies, 'get']),
    [read as never],
    [...'abcde'],
  );
  expect(lagging.map(({ place }) => place)).toEqual(expected);
});
