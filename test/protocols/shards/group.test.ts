/** The state machine of a group: late copies of requests change nothing. */
import { expect, test } from 'vitest';
import type { Message } from '../../../protocols/host.ts';
import { Group } from '../../../protocols/shards/group.ts';
import type { ShardOperation } from '../../../protocols/shards/messages.ts';
import { soundRules } from '../../../protocols/shards/rules.ts';

const groups = () => [new Group([0], 10, soundRules), new Group([1], 10, soundRules)] as const;
let index = 0;
const ask = (group: Group, shard: number, session: string, sequence: number, operation: ShardOperation) =>
  group.apply({ kind: 'ask', shard, session, sequence, operation }, ++index);
const put = (value: number): ShardOperation => ({ kind: 'write', steps: [{ key: 'x', to: value }] });
const move = (from: Group, to: Group, number: number): Message => {
  const contents = from.apply({ kind: 'release', shard: 0, move: number }, ++index) as Message;
  to.apply({ kind: 'adopt', shard: 0, move: number, contents }, ++index);
  from.apply({ kind: 'forget', shard: 0, move: number }, ++index);
  return contents;
};
const value = (group: Group) => group.read({ shard: 0, keys: ['x'] });

test('a write that is repeated at the new owner takes effect once', () => {
  const [old, next] = groups();
  ask(old, 0, 's', 1, put(1));
  move(old, next, 1);
  expect(value(old)).toEqual({ status: 'elsewhere' });
  ask(next, 0, 't', 1, put(2));
  expect(ask(next, 0, 's', 1, put(1))).toEqual({ status: 'done', result: true });
  expect(value(next)).toEqual({ status: 'done', values: [['x', 2]] });
});

test('late copies of a move do not bring back an old shard', () => {
  const [old, next] = groups();
  const contents = move(old, next, 1);
  ask(next, 0, 's', 1, put(1));
  next.apply({ kind: 'adopt', shard: 0, move: 1, contents }, ++index);
  expect(value(next)).toEqual({ status: 'done', values: [['x', 1]] });
  move(next, old, 2);
  next.apply({ kind: 'adopt', shard: 0, move: 1, contents }, ++index);
  old.apply({ kind: 'forget', shard: 0, move: 1 }, ++index);
  expect(old.apply({ kind: 'release', shard: 0, move: 1 }, ++index)).toBeNull();
  expect([value(old), value(next)]).toEqual([
    { status: 'done', values: [['x', 1]] },
    { status: 'elsewhere' },
  ]);
});

test('the first shard decides: a transaction that was aborted there can neither be prepared nor committed later', () => {
  const [group] = groups();
  const prepare: ShardOperation = { kind: 'prepare', steps: [{ key: 'x', to: 1 }], shards: [0, 1] };
  expect(ask(group, 0, 't', 2, { kind: 'finish', decision: 'abort' })).toMatchObject({ result: 'abort' });
  expect(ask(group, 0, 't', 1, prepare)).toEqual({ status: 'superseded' });
  expect(ask(group, 0, 't', 2, { kind: 'finish', decision: 'commit' })).toMatchObject({ result: 'abort' });
});

test('a commit is remembered until all shards know it, however many sessions follow', () => {
  const [group, next] = groups();
  const prepare: ShardOperation = { kind: 'prepare', steps: [{ key: 'x', to: 1 }], shards: [0, 1] };
  ask(group, 0, 't', 1, prepare);
  expect(value(group)).toEqual({ status: 'locked', by: { transaction: 't', shards: [0, 1] } });
  ask(group, 0, 't', 2, { kind: 'finish', decision: 'commit' });
  for (let session = 0; session < 20; session++) ask(group, 0, `s${session}`, 1, put(session));
  move(group, next, 1);
  expect(ask(next, 0, 't', 2, { kind: 'finish', decision: 'abort' })).toMatchObject({ result: 'commit' });
});

test('a write that is repeated after a split takes effect once, and a split waits for transactions', () => {
  const [group] = groups();
  ask(group, 0, 's', 1, put(1));
  ask(group, 0, 't', 1, { kind: 'prepare', steps: [{ key: 'y', to: 1 }], shards: [0, 1] });
  const split = () => group.apply({ kind: 'split', shard: 0, at: 'x', into: 5, group: 0 }, ++index);
  expect(split()).toMatchObject({ status: 'locked' });
  ask(group, 0, 't', 2, { kind: 'finish', decision: 'commit' });
  const done = split();
  expect(done).toEqual({ status: 'split', at: 'x', into: 5, group: 0 });
  expect(split()).toEqual(done);
  expect(ask(group, 0, 's', 1, put(1))).toEqual({ status: 'done', result: true });
  expect(ask(group, 0, 'u', 1, put(2))).toEqual(done);
  ask(group, 5, 'u', 1, put(2));
  expect(ask(group, 5, 's', 1, put(1))).toEqual({ status: 'done', result: true });
  expect(value(group)).toEqual(done);
  expect(group.read({ shard: 5, keys: { from: '', to: null } })).toMatchObject({
    values: [
      ['x', 2],
      ['y', 1],
    ],
  });
});

test('a snapshot has everything', () => {
  const [group, next] = groups();
  ask(group, 0, 's', 1, put(1));
  ask(group, 0, 't', 1, { kind: 'prepare', steps: [{ key: 'y', to: 1 }], shards: [0, 1] });
  next.load(group.save());
  expect(next.save()).toEqual(group.save());
  expect(next.hash).toBe(group.hash);
});

test('a group has the same hash after it was saved and loaded', () => {
  const [saved, loaded] = groups();
  ask(saved, 0, 's', 1, put(1));
  loaded.load(saved.save());
  expect(loaded.hash).toBe(saved.hash);
});
