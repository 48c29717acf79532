import { describe, expect, test } from 'vitest';
import type { StoreFact } from '../../protocols/contracts/index.ts';
import { storeChecks } from '../../scenarios/contracts/store.ts';
import { quorumSizesMeet } from '../../sim/check/index.ts';
import { alwaysNamed, hostsIn } from '../check/watched.ts';
import { inMount, takingFacts } from './reported.ts';

const invariant = alwaysNamed(takingFacts(storeChecks), 'quorums-intersect');
const turn = (state: unknown) => ({ seq: 0, atUs: 0, host: 'n1', incarnation: 1, up: true, state });

describe('the quorums that were used', () => {
  const quorum = (access: 'read' | 'write', members: string, key?: string): StoreFact => ({
    type: 'quorum',
    access,
    members: [...members],
    key,
  });

  test('each read shares a replica with each write, whichever came first', () => {
    const [write, read] = [quorum('write', 'ab'), quorum('read', 'cd')];
    expect(hostsIn(invariant, ['c1', [write]], ['c2', [quorum('read', 'bc')]])).toEqual([]);
    expect(hostsIn(invariant, ['c1', [write]], ['c3', [quorum('write', 'bc')]], ['c2', [read]])).toEqual([
      ['c1', 'c2'],
    ]);
    expect(hostsIn(invariant, ['c2', [read]], ['c1', [write]])).toEqual([['c2', 'c1']]);
  });

  test('reads need not overlap each other', () => {
    expect(
      hostsIn(invariant, ['c1', [quorum('read', 'a'), quorum('read', 'b'), quorum('write', 'ab')]]),
    ).toEqual([]);
  });

  test('each key has replicas of its own', () => {
    expect(hostsIn(invariant, ['c1', [quorum('write', 'a', 'x'), quorum('read', 'b', 'y')]])).toEqual([]);
    expect(hostsIn(invariant, ['c1', [quorum('write', 'a', 'x'), quorum('read', 'b', 'x')]])).toHaveLength(1);
  });

  test('each mount is a store of its own', () => {
    const readIn = (mount: string) =>
      hostsIn(
        invariant,
        ['c1', inMount('left', quorum('write', 'a'))],
        ['c2', inMount(mount, quorum('read', 'b'))],
      );
    expect([readIn('right'), readIn('left')]).toEqual([[], [['c1', 'c2']]]);
  });
});

test('the sizes of quorums make them overlap', () => {
  const sizes = (read: number): StoreFact => ({ type: 'sizes', replicas: 3, read, write: 2 });
  expect(hostsIn(invariant, ['n1', [sizes(2)]], ['n2', [sizes(1)]])).toEqual([['n2']]);
});

test('sizes are checked again if a machine changes them in place', () => {
  const sizes = { replicas: 3, read: 2, write: 2 };
  const watcher = quorumSizesMeet('quorums', 'They overlap.', () => sizes).start();
  expect(watcher.observe(turn({}))).toBeUndefined();
  sizes.replicas = 4;
  expect(watcher.observe(turn({}))).toBeDefined();
});

test('a configuration is compared with the previous one if a machine changes its list in place', () => {
  const groups = [['a', 'b', 'c']];
  const watcher = invariant.start();
  expect(watcher.observe(turn([{ type: 'configuration', number: 1, groups }]))).toBeUndefined();
  groups[0]!.push('d', 'e');
  expect(watcher.observe(turn([{ type: 'configuration', number: 2, groups }]))?.message).toContain(
    'disjoint',
  );
});
