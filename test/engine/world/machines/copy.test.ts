/** Copies of what a program logs or reports. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { deepCopyOf } from '../../../../sim/engine/world/machines/copy.ts';

test('later changes do not reach the copy', () => {
  const votes = new Set(['n1']);
  const terms = [1];
  const copy = deepCopyOf({ votes, byKey: new Map([['a', { terms }]]) });
  votes.add('n2');
  terms.push(2);
  expect(copy).toEqual({ votes: new Set(['n1']), byKey: new Map([['a', { terms: [1] }]]) });
});

test('a cycle is cut off, but a value that is shared is not', () => {
  const shared = [1];
  const node: Record<string, unknown> = { first: shared, second: shared };
  node.self = node;
  expect(deepCopyOf(node)).toEqual({ first: [1], second: [1], self: '…' });
});

test('an instance of a class becomes its fields, its items or its JSON', () => {
  class Command {
    keys = ['a'];
  }
  class Batch {
    readonly #items = [1];
    add = (item: number) => this.#items.push(item);
    [Symbol.iterator] = () => this.#items.values();
  }
  const [command, batch, date] = [new Command(), new Batch(), new Date(0)];
  const copy = deepCopyOf({ command, batch, date });
  command.keys.push('b');
  batch.add(2);
  date.setTime(1);
  expect(copy).toStrictEqual({ command: { keys: ['a'] }, batch: [1], date: '1970-01-01T00:00:00.000Z' });
});

test('bytes are copied, and so are the maps and sets of another realm', () => {
  const bytes = Buffer.of(1);
  const [map, set] = runInNewContext('[new Map([[1, 2]]), new Set([1])]');
  const copy = deepCopyOf({ bytes, map, set });
  bytes.fill(0);
  map.clear();
  set.clear();
  expect(copy).toEqual({ bytes: Buffer.of(1), map: new Map([[1, 2]]), set: new Set([1]) });
});

test('an iterator is not used up', () => {
  const items = [1].values();
  deepCopyOf({ items });
  expect([...items]).toEqual([1]);
});
