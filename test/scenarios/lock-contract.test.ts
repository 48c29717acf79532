import { describe, expect, test } from 'vitest';
import type { HeldLock, LockFact } from '../../protocols/contracts/index.ts';
import { lockChecks } from '../../scenarios/contracts/lock.ts';
import { alwaysNamed, cameIn, type Shown, sometimesNamed, violationsIn } from '../check/watched.ts';
import { inMount, takingFacts } from './reported.ts';

const checks = takingFacts(lockChecks);
const judged = (name: string, ...shown: Shown[]) =>
  violationsIn(alwaysNamed(checks, name), ...shown).map(({ about }) => about);
const holds = (...locks: HeldLock[]): LockFact[] => [{ type: 'holds', locks }];

describe('mutual-exclusion', () => {
  const overlaps = (...shown: Shown[]) => judged('mutual-exclusion', ...shown);
  const lease = holds({ key: 'a', remainingMs: 10_000 });
  const forGood = holds({ key: 'a' });

  test('a lease that expired in time does not overlap the next one, even if its holder is paused', () => {
    expect(overlaps(['c1', lease, 0], ['c2', lease, 10])).toEqual([]);
  });

  test('a released lock does not overlap the next one', () => {
    expect(overlaps(['c1', lease], ['c1', holds()], ['c2', lease])).toEqual([]);
  });

  test('overlapping leases are a violation that names both, with their beginnings', () => {
    expect(overlaps(['c1', lease, 0], ['c2', lease, 9])).toEqual([
      { hosts: ['c1', 'c2'], key: 'a', sinceUs: [0, 9_000_000] },
    ]);
  });

  test('a renewed lease lasts until its new end', () => {
    expect(overlaps(['c1', lease, 0], ['c1', lease, 5], ['c2', lease, 12])).toHaveLength(1);
  });

  test('a lock that is reported once is held in the turns that follow, but no longer than it was said to last', () => {
    expect(overlaps(['c1', forGood, 0], ['c1', [], 5], ['c2', forGood, 100])).toHaveLength(1);
    expect(overlaps(['c1', lease, 0], ['c1', [], 5], ['c2', lease, 9])).toHaveLength(1);
    expect(overlaps(['c1', lease, 0], ['c1', [], 5], ['c2', lease, 10], ['c1', [], 11])).toEqual([]);
  });

  test('a restart ends it', () => {
    expect(overlaps(['c1', forGood], ['c1', 'down'], ['c1', [], 2, 2], ['c2', forGood])).toEqual([]);
  });

  test('a machine holds the locks of all its mounts', () => {
    const both = [...inMount('left', ...forGood), ...inMount('right', ...holds())];
    expect(overlaps(['c1', both], ['c2', forGood])).toHaveLength(1);
    expect(overlaps(['c1', both], ['c1', inMount('left', ...holds())], ['c2', forGood])).toEqual([]);
  });

  test('a semaphore has no more holders than its limit', () => {
    const permit = holds({ key: 'a', isShared: true, limit: 2 });
    expect(overlaps(['c1', permit], ['c2', permit])).toEqual([]);
    expect(overlaps(['c1', permit], ['c2', permit], ['c3', permit])).toHaveLength(1);
  });
});

test('lock-shared needs two machines that share one key at the same time', () => {
  const point = sometimesNamed(checks, 'lock-shared');
  const shares = (key: string) => holds({ key, isShared: true });
  expect(cameIn(point, ['c1', shares('a')], ['c2', shares('a')])).toBe(true);
  expect(cameIn(point, ['c1', shares('a')], ['c1', shares('a')], ['c2', shares('b')])).toBe(false);
  expect(cameIn(point, ['c1', shares('a')], ['c1', holds()], ['c2', shares('a')])).toBe(false);
});

describe('fencing', () => {
  const accepts = (owner: string, token: number | null, key = 'a') => [
    { type: 'accepted', key, owner, token },
  ];
  const accepting = (...writes: object[]) =>
    judged('fencing', ...writes.map((facts): Shown => ['r1', facts]));

  test('holders may follow each other, with tokens or without', () => {
    expect(accepting(accepts('x', 1), accepts('x', 1), accepts('y', 2), accepts('z', 3))).toEqual([]);
    expect(accepting(accepts('x', null), accepts('y', null), accepts('z', null))).toEqual([]);
    expect(accepting(accepts('x', 5, 'a'), accepts('y', 3, 'b'))).toEqual([]);
  });

  test('a token that goes back is a violation', () => {
    expect(accepting(accepts('y', 34), accepts('x', 33))).toMatchObject([
      { hosts: ['r1'], key: 'a', ids: ['y', 'x'] },
    ]);
  });

  test('each replica of a resource is judged by itself', () => {
    expect(judged('fencing', ['r1', accepts('y', 2)], ['r2', accepts('x', 1)])).toEqual([]);
  });

  test('a resource may replay its writes after a restart, but must not have lost the last holder', () => {
    const [first, second] = [accepts('x', 1), accepts('y', 2)];
    const replaying = (writes: object[]) =>
      judged('fencing', ['r1', first], ['r1', second], ['r1', writes, 2, 2]);
    expect(replaying([...first, ...second])).toEqual([]);
    expect(replaying(first)).toHaveLength(1);
  });

  describe('after a restart', () => {
    const [first, second, other] = [accepts('x', 1), accepts('y', 2), accepts('w', 1, 'b')];
    const before = [other, first, second].map((facts): Shown => ['r1', facts]);
    /** For each violation, whether it says how to report a replay. */
    const cures = (...turns: object[]) =>
      violationsIn(
        alwaysNamed(checks, 'fencing'),
        ...before,
        ...turns.map((facts, at): Shown => ['r1', facts, 5 + at, 2]),
      ).map(({ message }) => message.includes('replaying'));

    test('old holders may not write again, even in their old order, which a slow replay would also have', () => {
      expect(cures(first, second)).toEqual([true]);
      expect(cures(other, first, second)).toEqual([true]);
    });

    test('the last write of each key may be reported, in any number of turns', () => {
      expect(cures(other, second, accepts('z', 3))).toEqual([]);
    });

    test('no replay is suspected once something new was reported', () => {
      expect(cures(accepts('v', 0))).toEqual([false]);
      expect(cures(accepts('z', 3), first)).toEqual([false]);
    });
  });

  test('a write without a token after one with a token is a violation', () => {
    expect(accepting(accepts('y', 34), accepts('x', null))).toHaveLength(1);
  });

  test.each([null, 34])('a holder that comes back is a violation, even with the same token: %s', (token) => {
    expect(accepting(accepts('x', token), accepts('y', token), accepts('x', token))).toMatchObject([
      { hosts: ['r1'], key: 'a', ids: ['y', 'x'] },
    ]);
  });
});

describe('tokens-unique', () => {
  const reissues = (...shown: Shown[]) => judged('tokens-unique', ...shown);
  const has = (owner: string, token: number | null, key = 'a') => holds({ key, owner, token });

  test('every owner has its own token, whichever machine shows it', () => {
    expect(reissues(['c1', has('x', 1)], ['c2', has('y', 2)], ['c3', has('x', 1)])).toEqual([]);
  });

  test('a token with two owners is a violation', () => {
    expect(reissues(['c1', has('x', 1)], ['c2', has('y', 1)])).toMatchObject([
      { hosts: ['c1', 'c2'], key: 'a', ids: ['1', 'x', 'y'] },
    ]);
  });

  test('each key may count its tokens from 1', () => {
    expect(reissues(['c1', has('x', 1)], ['c2', has('y', 1, 'b')])).toEqual([]);
  });

  test('a token that only a server has known may be issued again', () => {
    const gives = (owner: string) => ({ facts: [], exposed: { locked: [{ key: 'a', owner, token: 1 }] } });
    expect(reissues(['n1', gives('x')], ['n1', gives('y')], ['c1', has('y', 1)])).toEqual([]);
  });

  test('without tokens there is nothing to check', () => {
    expect(reissues(['c1', has('x', null)], ['c2', has('y', null)])).toEqual([]);
  });
});
