/** The state machine of a coordination service. */
import { describe, expect, test } from 'vitest';
import type {
  Action,
  Condition,
  Contents,
  Outcome,
  Transaction,
} from '../../../protocols/coordination/main.ts';
import { Store } from '../../../protocols/coordination/store.ts';

function filled(historyMax = 100) {
  const store = new Store(historyMax);
  const transact = (transaction: Transaction) => store.apply(transaction) as Outcome;
  const perform = (...actions: Action[]) => transact({ do: actions });
  const put = (key: string, value: string | number, session?: string) =>
    perform({ kind: 'put', key, value, session });
  const values = (key: string) => {
    const { items } = store.read({ kind: 'get', key }, 0) as Contents;
    return Object.fromEntries(items.map((item) => [item.key, item.value]));
  };
  const changes = (key: string, after: number) => store.read({ kind: 'changes', key, after, waitMs: 0 }, 0);
  return { store, transact, perform, put, values, changes };
}

describe('transactions', () => {
  test('conditions on revisions and values choose between two lists of actions', () => {
    const { transact, put, values } = filled();
    put('a', 1);
    const next = (revision: number): Transaction => ({
      if: [
        { key: 'a', revision },
        { key: 'b', value: null },
      ],
      do: [{ kind: 'put', key: 'a', value: 2 }],
      else: [{ kind: 'get', key: 'a' }],
    });
    expect(transact(next(1))).toEqual({ held: true, revision: 2, results: ['a'] });
    expect(transact(next(1))).toMatchObject({
      held: false,
      revision: 2,
      results: [[{ value: 2, revision: 2 }]],
    });
    expect(values('')).toEqual({ a: 2 });
  });

  test('a condition on a folder holds as long as nothing in it has changed', () => {
    const { transact, put, perform } = filled(3);
    const holds = (...conditions: Condition[]) => transact({ if: conditions, do: [] }).held;
    put('f', 1);
    expect(holds({ key: 'f/', value: null }, { key: 'f/', revision: 0 })).toBe(true);
    put('f/x', 1);
    expect([holds({ key: 'f/', value: null }), holds({ key: 'f/', revision: 1 })]).toEqual([false, false]);
    perform({ kind: 'delete', key: 'f/x' });
    expect([holds({ key: 'f/', revision: 2 }), holds({ key: 'f/', revision: 3 })]).toEqual([false, true]);
    put('g', 1);
    put('g', 2);
    // Revision 1 is compacted, but `f` still exists.
    expect([holds({ key: 'f', revision: 1 }), holds({ key: 'f/x', revision: 1 })]).toEqual([true, false]);
  });

  test('an impossible action undoes nothing, because nothing was done', () => {
    const { store, values } = filled();
    const put = { kind: 'put', key: 'a', value: 1 } as const;
    const refused = store.apply({ do: [put, { ...put, session: 'ended' }] });
    expect(refused).toEqual({ refused: 'session ended has ended' });
    expect(store.apply({ do: [put, { kind: 'restore', key: '', revision: 7 }] })).toHaveProperty('refused');
    expect(values('')).toEqual({});
  });

  test('a put to a folder creates keys in the order of their revisions', () => {
    const { put, values } = filled();
    const keys = Array.from({ length: 12 }, (_, at) => put('jobs/', at).results[0] as string);
    expect(keys).toEqual([...keys].sort());
    expect(Object.values(values('jobs/'))).toEqual(keys.map((_, at) => at));
  });
});

describe('changes', () => {
  test('a transaction is one revision, with each key once as it was left', () => {
    const { perform, put, changes } = filled();
    put('a', 1);
    perform(
      { kind: 'put', key: 'b', value: 1 },
      { kind: 'put', key: 'b', value: 2 },
      { kind: 'delete', key: 'a' },
    );
    expect(changes('', 1)).toEqual({
      revision: 2,
      changes: [
        { revision: 2, key: 'b', value: 2 },
        { revision: 2, key: 'a', value: null },
      ],
    });
    perform({ kind: 'put', key: 'c', value: 1 }, { kind: 'delete', key: 'c' });
    expect(changes('', 2)).toEqual({ revision: 2, changes: [] });
  });

  test('those that are no longer kept are reported as such', () => {
    const { put, changes } = filled(2);
    for (const value of [1, 2, 3, 4]) put('a', value);
    expect(changes('a', 2)).toMatchObject({ changes: [{ value: 3 }, { value: 4 }] });
    expect(changes('a', 1)).toEqual({ compacted: 2 });
  });

  test('a query waits exactly as long as there is nothing to answer', () => {
    const { store, put } = filled();
    const waitMs = (key: string, after: number | null) =>
      store.waitMs({ kind: 'changes', key, after, waitMs: 50 });
    put('a', 1);
    expect([waitMs('a', 0), waitMs('b', 0), waitMs('a', 1), waitMs('a', null)]).toEqual([0, 50, 50, 0]);
  });

  test('a folder can be restored to an earlier revision, without the keys of sessions', () => {
    const { perform, put, values } = filled();
    put('c/a', 1);
    put('c/b', 1);
    put('other', 1);
    const before = values('c/');
    perform(
      { kind: 'open', session: 's', ttlMs: 100 },
      { kind: 'put', key: 'c/live', value: 1, session: 's' },
    );
    perform({ kind: 'delete', key: 'c/a' }, { kind: 'put', key: 'c/d', value: 1 });
    put('c/b', 2);
    put('other', 2);
    expect(perform({ kind: 'restore', key: 'c/', revision: 3 }).results).toEqual([3]);
    expect(values('')).toEqual({ ...before, 'c/live': 1, other: 2 });
  });
});

describe('sessions', () => {
  test('their keys disappear together, at the time that the log says', () => {
    const { store, perform, put, values, changes } = filled();
    store.time.pass(1000);
    perform({ kind: 'open', session: 's', ttlMs: 100 });
    put('a', 1, 's');
    put('b', 1, 's');
    put('c', 1);
    store.time.pass(1050);
    expect(perform({ kind: 'renew', session: 's', ttlMs: 100 }).results).toEqual([true]);
    expect(store.time.dueMs).toBe(1150);
    store.time.pass(1149);
    expect(values('')).toEqual({ a: 1, b: 1, c: 1 });
    store.time.pass(1150);
    expect(values('')).toEqual({ c: 1 });
    expect(changes('', 3)).toMatchObject({
      changes: [
        { revision: 4, key: 'a' },
        { revision: 4, key: 'b' },
      ],
    });
    expect(perform({ kind: 'renew', session: 's', ttlMs: 100 }).results).toEqual([false]);
    expect(store.time.dueMs).toBeNull();
  });

  test('a late request with a shorter ttl does not shorten a session', () => {
    const { store, perform } = filled();
    perform({ kind: 'open', session: 's', ttlMs: 100 }, { kind: 'renew', session: 's', ttlMs: 10 });
    expect(store.time.dueMs).toBe(100);
  });

  test('a key that is put without a session survives the one that it had', () => {
    const { perform, put, values } = filled();
    perform({ kind: 'open', session: 's', ttlMs: 100 });
    put('a', 1, 's');
    put('a', 2);
    perform({ kind: 'close', session: 's' });
    expect(values('')).toEqual({ a: 2 });
  });
});

test('a replica that was restored from a snapshot knows items, sessions and changes', () => {
  const { store, perform, put, changes } = filled();
  perform({ kind: 'open', session: 's', ttlMs: 100 });
  put('a', 1, 's');
  put('b', 2);
  const other = new Store(100);
  other.load(JSON.parse(JSON.stringify(store.save())));
  expect(other.hash).toBe(store.hash);
  expect(other.read({ kind: 'changes', key: '', after: 0, waitMs: 0 }, 0)).toEqual(changes('', 0));
  for (const replica of [store, other]) replica.time.pass(100);
  expect(other.read({ kind: 'get', key: '' }, 0)).toMatchObject({ revision: 3, items: [{ key: 'b' }] });
  expect(other.hash).toBe(store.hash);
});
