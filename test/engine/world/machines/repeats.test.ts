import { expect, test } from 'vitest';
import { imageOf, isRepeated } from '../../../../sim/engine/world/machines/repeats.ts';

/** Whether a value counts as repeated after it has been changed in place. */
function isRepeatedAfter<T>(value: T, change: (value: T) => unknown, keepsItems = false): boolean {
  const image = imageOf(value, keepsItems);
  change(value);
  return isRepeated(value, image);
}

const state = () => ({ term: 2, snapshot: { index: 1 }, entries: [{ term: 1 }, { term: 2 }] });

test('an equal value is a repeat, even if it is another object', () => {
  expect(isRepeated(state(), imageOf(state(), false))).toBe(true);
  expect(isRepeatedAfter(state(), () => {}, true)).toBe(true);
});

test.each<[string, (value: ReturnType<typeof state>) => unknown]>([
  ['a number', (value) => value.term++],
  ['a nested number', (value) => value.snapshot.index++],
  ['a new field', (value) => Object.assign(value, { votedFor: undefined })],
  ['a missing field', (value) => Reflect.deleteProperty(value, 'entries')],
  ['a new item', (value) => value.entries.push({ term: 2 })],
  ['an item in the middle', (value) => value.entries.splice(0, 1, { term: 2 })],
])('a change of %s is noticed', (_, change) => {
  expect([isRepeatedAfter(state(), change), isRepeatedAfter(state(), change, true)]).toEqual([false, false]);
});

test('a change within an item is noticed, unless the contract rules that out', () => {
  const change = ({ entries }: ReturnType<typeof state>) => entries[0]!.term++;
  expect([isRepeatedAfter(state(), change), isRepeatedAfter(state(), change, true)]).toEqual([false, true]);
});

test('what may change without notice is never a repeat', () => {
  for (const value of [new Map([['a', 1]]), new Date(0), [[['deep']]], { a: { b: { c: 1 } } }])
    expect(isRepeatedAfter({ value }, () => {})).toBe(false);
});
