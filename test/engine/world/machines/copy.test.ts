/** Copies of what a program logs or reports. */
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { deepCopyOf, loggedFieldsOf } from '../../../../sim/engine/world/machines/copy.ts';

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

class Secret {
  readonly #value: number;
  constructor(value: number) {
    this.#value = value;
  }
  get value(): number {
    return this.#value;
  }
}

test('an error keeps its name, its message, its cause and its fields', () => {
  const error = Object.assign(new TypeError('boom', { cause: runInNewContext('new Error("why")') }), {
    code: 7,
  });
  const copy = { name: 'TypeError', message: 'boom', cause: { name: 'Error', message: 'why' }, code: 7 };
  expect(deepCopyOf(error)).toStrictEqual(copy);
  expect(loggedFieldsOf({ error })).toStrictEqual({ error: copy });
});

test('an instance without enumerable fields is kept as it is', () => {
  const pattern = /a/;
  expect(deepCopyOf(pattern)).toBe(pattern);
});

test('an instance with private fields is rejected, unless it says what it holds', () => {
  class Labelled extends Secret {
    label = 'a';
  }
  class Written extends Labelled {
    toJSON = () => [this.label, this.value];
  }
  expect(() => deepCopyOf({ value: new Secret(1) })).toThrow(/Secret.*toJSON/);
  expect(() => deepCopyOf([new Labelled(1)])).toThrow(/Labelled.*toJSON/);
  expect(deepCopyOf(new Written(1))).toEqual(['a', 1]);
  expect(loggedFieldsOf({ value: new Labelled(1) })).toEqual({ value: { label: 'a' } });
});

test('a collection with a size keeps its duplicates', () => {
  expect(deepCopyOf({ size: 2, [Symbol.iterator]: () => [1, 1].values() })).toEqual([1, 1]);
});

test('nothing is thrown by a toJSON that fails, a revoked proxy or a long chain', () => {
  class Link {
    next: Link | undefined;
  }
  let chain = new Link();
  for (let count = 0; count < 5000; count += 1) chain = Object.assign(new Link(), { next: chain });
  const failing = { toJSON: () => JSON.parse('') };
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  expect(deepCopyOf(failing)).toBe(failing);
  expect(() => deepCopyOf({ chain, proxy })).not.toThrow();
  expect(JSON.stringify(loggedFieldsOf({ failing, proxy, chain }))).toMatch(/"proxy":"…".*"next":"…"/);
});

test('no code of the program runs when a log event is copied or written', () => {
  let calls = 0;
  const count = () => {
    calls += 1;
    return [].values();
  };
  class Batch {
    toJSON() {
      return count();
    }
    [Symbol.iterator]() {
      return count();
    }
    get [Symbol.toStringTag]() {
      return count();
    }
  }
  const fields = loggedFieldsOf({
    get lazy() {
      return count();
    },
    batch: new Batch(),
    own: { id: 1, toJSON: count },
    set: Object.assign(new Set([1]), { [Symbol.iterator]: count }),
  });
  JSON.stringify(fields);
  expect(fields).toEqual({ lazy: '…', batch: '[Batch]', own: { id: 1, toJSON: '…' }, set: new Set([1]) });
  expect(calls).toBe(0);
});

test('a log event shows dates and patterns as text', () => {
  expect(loggedFieldsOf({ at: new Date(0), pattern: /a/g })).toEqual({
    at: '1970-01-01T00:00:00.000Z',
    pattern: '/a/g',
  });
});
