import { expect, test } from 'vitest';
import { coordinationView } from '../../protocols/coordination/store.ts';
import { raftView } from '../../protocols/raft/view.ts';
import { coordinationChecks } from '../../scenarios/coordination/invariants.ts';
import { watchComplete } from '../../scenarios/coordination/watch-check.ts';
import type { Step, Watched } from '../../scenarios/coordination/workload.ts';
import { sessionsView } from '../../scenarios/coordination/workload.ts';
import { alwaysNamed, hostsIn } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

const transacted = (revision: number, ...steps: Step[]) => ({ f: 'transact', output: { revision, steps } });
const watched = (from: number, to: number, ...changes: Watched['changes']) => ({
  f: 'watch',
  output: { from, to, changes },
});

function verdictOf(...operations: readonly { f: string; output: object }[]) {
  if (watchComplete.kind !== 'history') throw new TypeError('not a check of histories');
  const history = operations.map((operation, id) => ({
    ...operation,
    id,
    process: 0,
    type: 'ok',
    startUs: id,
    endUs: id,
  }));
  return watchComplete.judge({ history } as never, {}).verdict;
}

test('a watch delivers what transactions have written', () => {
  const written = transacted(1, ['w', 'a', 5]);
  expect(verdictOf(written, watched(0, 2, [1, 'a', 5], [2, 'b', 6]))).toBe('passed');
  expect(verdictOf(written, watched(0, 2, [2, 'b', 6]))).toBe('failed');
  expect(verdictOf(written, watched(0, 2, [1, 'a', 4], [2, 'b', 6]))).toBe('failed');
  expect(verdictOf(written, watched(1, 2, [2, 'b', 6]))).toBe('passed');
});

test('a watch delivers deletions, but only those of keys that existed', () => {
  const other = watched(0, 2, [2, 'b', 6]);
  expect(verdictOf(transacted(1, ['r', 'a', 5], ['w', 'a', null]), other)).toBe('failed');
  expect(verdictOf(transacted(1, ['r', 'a', null], ['w', 'a', null]), other)).toBe('passed');
  expect(verdictOf(transacted(1, ['r', 'b', 5], ['w', 'a', null]), other)).toBe('passed');
});

test('changes are delivered once and in order', () => {
  expect(verdictOf(watched(0, 2, [2, 'b', 6], [1, 'a', 5]))).toBe('failed');
  expect(verdictOf(watched(0, 2, [1, 'a', 5], [1, 'a', 5]))).toBe('failed');
  expect(verdictOf(watched(1, 2, [1, 'a', 5], [2, 'a', 6]))).toBe('failed');
});

test('the keys of a session are deleted when it ends', () => {
  const invariant = alwaysNamed(coordinationChecks, 'session-keys-deleted');
  const store = (sessions: string[], ...keys: [key: string, session: string | null][]) =>
    partialView(raftView, {
      machine: partialView(coordinationView, {
        sessions: new Map(sessions.map((id) => [id, { id }])),
        items: new Map(keys.map(([key, session]) => [key, { key, session }])),
      }),
    });
  const open = ['n1', store(['s1'], ['a', 's1'], ['b', null])] as const;
  expect(hostsIn(invariant, open, ['n1', store([], ['b', null])])).toEqual([]);
  expect(hostsIn(invariant, open, ['n1', store(['s2'], ['a', 's1'])])).toEqual([['n1']]);
  expect(hostsIn(invariant, open, ['n1', 'down'], ['c1', { role: 'client' }])).toEqual([]);
});

test('the key of a session stays while its client relies on the session', () => {
  const invariant = alwaysNamed(coordinationChecks, 'session-lasts');
  const client = [
    'c1',
    partialView(sessionsView, { sessions: [{ id: 's1', remainingMs: 60_000, key: 'a', revision: 2 }] }),
  ] as const;
  const store = (revision: number, ...owner: string[]) =>
    partialView(raftView, {
      machine: partialView(coordinationView, {
        revision,
        sessions: new Map([['s1', { id: 's1' }]]),
        items: new Map(owner.map((session) => ['a', { key: 'a', session }])),
      }),
    });
  expect(hostsIn(invariant, client, ['n1', store(1)], ['n1', store(2, 's1')])).toEqual([]);
  expect(hostsIn(invariant, client, ['n1', store(2, 's1')], ['n1', store(3)])).toEqual([['c1', 'n1']]);
  expect(hostsIn(invariant, client, ['n1', store(2, 's0')])).toEqual([['c1', 'n1']]);
});
