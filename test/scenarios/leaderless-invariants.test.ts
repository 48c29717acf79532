import { expect, test } from 'vitest';
import { leaderlessView } from '../../protocols/replication/leaderless/view.ts';
import { leaderlessChecks } from '../../scenarios/replication/leaderless-invariants.ts';
import { alwaysNamed, endOf, finallyNamed, hostsIn } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

const node = (versions: Record<string, number>, { deleted = '', stores = 'ab', owed = {}, since = 0 } = {}) =>
  partialView(leaderlessView, {
    versions: new Map(Object.entries(versions)),
    times: new Map(Object.entries(versions)),
    deleted: new Set(deleted),
    owed: new Map<string, number>(Object.entries(owed)),
    stores: (key: string) => stores.includes(key),
    replicaSince: (key: string) => (stores.includes(key) ? since : undefined),
  });

test('finally, all nodes that store a key store the same', () => {
  const invariant = finallyNamed(leaderlessChecks, 'replicas-agree');
  const other = { stores: 'a' };
  expect(
    endOf(invariant, ['n1', node({ a: 1 }, other)], ['n2', node({ a: 2 })], ['n2', node({ a: 1, b: 7 })]),
    'only one stores b',
  ).toBe('passed');
  expect(endOf(invariant, ['n1', node({ a: 1 })], ['n2', node({ a: 2 })])).toEqual(['n1', 'n2']);
  expect(endOf(invariant, ['n1', node({ a: 1 })], ['n2', node({ a: 2 })], ['n2', 'down'])).toBe(
    'inconclusive',
  );
  expect(endOf(invariant, ['n1', node({ a: 1 }, other)], ['n2', node({ b: 2 }, { stores: 'b' })])).toBe(
    'inconclusive',
  );
});

test('some nodes may have dropped a tombstone; nothing else may be missing', () => {
  const invariant = finallyNamed(leaderlessChecks, 'replicas-agree');
  const [both, onlyA] = [node({ a: 1, b: 2 }), node({ a: 1 })];
  expect(endOf(invariant, ['n1', both], ['n2', onlyA])).toEqual(['n2', 'n1']);
  expect(endOf(invariant, ['n1', onlyA], ['n2', both])).toEqual(['n1', 'n2']);
  expect(endOf(invariant, ['n1', onlyA], ['n2', node({ a: 1, b: 2 }, { deleted: 'b' })])).toBe('passed');
});

test('the exposed values survive a crash', () => {
  const invariant = alwaysNamed(leaderlessChecks, 'stored-never-goes-back');
  expect(hostsIn(invariant, ['n1', node({ a: 5 })], ['n1', 'down'], ['n1', node({ a: 4 }), 3, 2])).toEqual([
    ['n1'],
  ]);
  expect(hostsIn(invariant, ['n1', node({ a: 5 })], ['n1', node({})], ['n1', node({ a: 6 })])).toEqual([]);
  expect(
    hostsIn(invariant, ['n1', node({ a: 5 })], ['n1', node({ a: 4 }, { since: 2 })]),
    'a replica again',
  ).toEqual([]);
});

test('a replica drops only deleted keys', () => {
  const invariant = alwaysNamed(leaderlessChecks, 'values-kept');
  const has = ['n1', node({ a: 5 })] as const;
  expect(hostsIn(invariant, has, ['n1', 'down'], ['n1', node({})])).toEqual([['n1']]);
  expect(hostsIn(invariant, has, ['n1', node({ a: 6 }, { deleted: 'a' })], ['n1', node({})])).toEqual([]);
  expect(hostsIn(invariant, has, ['n1', node({}, { stores: 'b' })]), 'no longer a replica').toEqual([]);
});

test('a node drops a hint only when its target has stored the write, or a newer one', () => {
  const invariant = alwaysNamed(leaderlessChecks, 'hints-delivered');
  const owing = (time: number) => node({}, { owed: { 'n2 a': time } });
  expect(hostsIn(invariant, ['n1', owing(5)], ['n2', node({ a: 4 })], ['n1', node({})])).toEqual([['n1']]);
  expect(hostsIn(invariant, ['n1', owing(5)], ['n2', node({ a: 6 })], ['n1', node({})])).toEqual([]);
  expect(
    hostsIn(invariant, ['n1', owing(5)], ['n1', owing(7)], ['n2', node({ a: 7 })], ['n1', node({})]),
  ).toEqual([]);
  expect(
    hostsIn(invariant, ['n1', owing(5)], ['n2', node({ a: 5 })], ['n1', owing(3)]),
    'delivered, and an older write is kept in the same moment',
  ).toEqual([]);
  expect(hostsIn(invariant, ['n1', owing(5)], ['n2', node({ a: 4 })], ['n1', owing(3)])).toEqual([['n1']]);
  expect(
    hostsIn(invariant, ['n1', owing(5)], ['n1', 'down'], ['n1', node({}), 3, 2]),
    'lost in a restart',
  ).toEqual([['n1']]);
});

test('a new replica is ready only with the versions that were reported before the change', () => {
  const invariant = alwaysNamed(leaderlessChecks, 'takeover-complete');
  const at = (stage: number, state: object, keys = '') => ({
    ...state,
    stage,
    hasTakenOver: (key: string) => keys.includes(key),
  });
  const reporter = { ...node({ a: 5 }), reported: { key: 'a', time: 5, replicas: [] } };
  const reports = ['n1', at(0, reporter)] as const;
  expect(hostsIn(invariant, reports, ['n4', at(1, node({ a: 4 }), 'a')])).toEqual([['n4']]);
  expect(
    hostsIn(invariant, reports, ['n4', at(1, node({}), 'b')], ['n4', at(1, node({ a: 5 }), 'a')]),
  ).toEqual([]);
  expect(
    hostsIn(invariant, ['n4', at(1, node({}))], ['n1', at(1, reporter)], ['n4', at(1, node({}), 'a')]),
    'reported during the change',
  ).toEqual([]);
  expect(
    hostsIn(
      invariant,
      reports,
      ['n2', at(0, node({ a: 6 }, { deleted: 'a' }))],
      ['n4', at(1, node({}), 'a')],
    ),
    'deleted, and the tombstone was dropped',
  ).toEqual([]);
});

test('a round counts no answer of a node that knew later members when it began', () => {
  const invariant = alwaysNamed(leaderlessChecks, 'answers-current');
  const at = (stage: number, begun: number, ...answered: string[]) => ({
    ...node({}),
    stage,
    rounds: { begun, complete: answered.length === 0 ? null : { number: begun, stage, answered } },
  });
  const [begins, adopts] = [['n1', at(0, 1)] as const, ['n2', at(1, 0)] as const];
  expect(hostsIn(invariant, adopts, begins, ['n1', at(0, 1, 'n1', 'n2')])).toEqual([['n1', 'n2']]);
  expect(hostsIn(invariant, adopts, begins, ['n1', at(0, 1, 'n1', 'n3')])).toEqual([]);
  expect(
    hostsIn(invariant, begins, adopts, ['n1', at(0, 1, 'n1', 'n2')]),
    'it may have answered before',
  ).toEqual([]);
});

test('a reported version is on a majority of the old and of the new replicas', () => {
  const invariant = alwaysNamed(leaderlessChecks, 'majorities-store');
  const replicas = [
    ['n1', 'n2', 'n3'],
    ['n1', 'n2', 'n4'],
  ];
  const reports = ['n1', { ...node({ a: 5 }), reported: { key: 'a', time: 5, replicas } }] as const;
  expect(hostsIn(invariant, ['n2', node({ a: 6 })], ['n2', node({})], reports)).toEqual([]);
  expect(hostsIn(invariant, ['n3', node({ a: 5 })], ['n4', node({ a: 5 })], reports)).toEqual([]);
  expect(hostsIn(invariant, ['n3', node({ a: 5 })], ['n4', node({ a: 4 })], reports)).toEqual([['n1']]);
});
