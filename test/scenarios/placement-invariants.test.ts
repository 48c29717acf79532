import { expect, test } from 'vitest';
import { placementView } from '../../protocols/placement/server.ts';
import { movesOnlyWhereNeeded, placementChecks } from '../../scenarios/placement/invariants.ts';
import type { Invariant, Subject } from '../../sim/engine/index.ts';
import { alwaysNamed } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

/** What all violations are about. */
function judged(invariant: Invariant, ...shown: [host: string, state: object][]): Subject[] {
  const fold = invariant.start();
  return shown.flatMap(
    ([host, state], seq) =>
      fold.observe({ seq, atUs: seq * 1000, host, incarnation: 1, up: true, state })?.about ?? [],
  );
}

const shows = (version: number, members: string, owners: Record<string, string>) =>
  partialView(placementView, {
    role: 'server',
    version,
    members: members.split(' '),
    keys: [],
    owners: Object.entries(owners),
    received: 0,
  });

test('keys may move to a server that joins, and from one that leaves', () => {
  const shown = judged(
    movesOnlyWhereNeeded,
    ['n1', shows(1, 'n1 n2', { a: 'n1', b: 'n2' })],
    ['n2', shows(2, 'n1 n2 n3', { a: 'n1', b: 'n3' })],
    ['n2', shows(3, 'n2 n3', { a: 'n2', b: 'n3' })],
  );
  expect(shown).toEqual([]);
});

test('a key that moves between two remaining servers is a violation, in any order of the views', () => {
  const [first, second] = [shows(1, 'n1 n2', { a: 'n1' }), shows(2, 'n1 n2 n3', { a: 'n2' })];
  expect(judged(movesOnlyWhereNeeded, ['n1', first], ['n2', second])).toMatchObject([{ key: 'a', epoch: 2 }]);
  expect(judged(movesOnlyWhereNeeded, ['n2', second], ['n1', first])).toMatchObject([{ key: 'a', epoch: 1 }]);
});

test('two servers that see different owners in one view are a violation', () => {
  const shown = judged(
    movesOnlyWhereNeeded,
    ['n1', shows(1, 'n1 n2', { a: 'n1' })],
    ['n2', shows(1, 'n1 n2', { a: 'n2' })],
  );
  expect(shown).toMatchObject([{ key: 'a', epoch: 1 }]);
});

test('two servers that own the same key are a violation', () => {
  const oneOwner = alwaysNamed(placementChecks, 'one-owner');
  const stores = (...keys: string[]) => ({ ...shows(1, 'n1 n2', {}), keys });
  expect(judged(oneOwner, ['n1', stores('a')], ['n2', stores('b')])).toEqual([]);
  expect(judged(oneOwner, ['n1', stores('a')], ['n1', stores()], ['n2', stores('a')])).toEqual([]);
  expect(judged(oneOwner, ['n1', stores('a')], ['n2', stores('a')])).toHaveLength(1);
});
