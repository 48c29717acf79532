import { expect, test } from 'vitest';
import { commitsKept } from '../../scenarios/events/invariants.ts';
import { hostsIn } from '../check/watched.ts';

const committed = (lastApplied: number, offset: number, partition = 'a/0') => ({
  lastApplied,
  machine: { committed: new Map([['a readers', new Map([[partition, offset]])]]) },
});

test('a group may only commit later offsets', () => {
  expect(
    hostsIn(commitsKept, ['n1', committed(1, 5)], ['n1', committed(2, 5)], ['n1', committed(3, 9)]),
  ).toEqual([]);
  expect(hostsIn(commitsKept, ['n1', committed(1, 5)], ['n2', committed(2, 4)])).toEqual([['n1', 'n2']]);
  expect(hostsIn(commitsKept, ['n1', committed(1, 5)], ['n1', committed(2, 4, 'a/1')])).toEqual([]);
});

test('a replica that is behind says nothing new', () => {
  expect(hostsIn(commitsKept, ['n1', committed(7, 5)], ['n2', committed(6, 4)])).toEqual([]);
});
