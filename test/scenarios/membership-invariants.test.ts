import { expect, test } from 'vitest';
import type { SwimView } from '../../protocols/membership/main.ts';
import { swimView } from '../../protocols/membership/member.ts';
import type { MemberState, Status } from '../../protocols/membership/state.ts';
import { membershipChecks } from '../../scenarios/membership/invariants.ts';
import { alwaysNamed, endOf, finallyNamed, hostsIn } from '../check/watched.ts';

let revision = 0;
/** The state of a member that believes these statuses of the others, all in the same incarnation. */
const shows = (statuses: Record<string, Status>, isMember = true): SwimView => {
  const standings = Object.entries(statuses).map(([id, status]): [string, MemberState] => [
    id,
    { status, incarnation: 0 },
  ]);
  revision += 1;
  return swimView.mark({ incarnation: 0, isMember, isNew: false, revision, members: new Map(standings) });
};

const allAlive = () => shows({ n1: 'alive', n2: 'alive', n3: 'alive' });
const found = (status: Status) => shows({ n1: 'alive', n2: 'alive', n3: status });

test('members that all believe a dead one to be alive agree, and are still a violation', () => {
  const shown = [
    ['n1', allAlive(), 0],
    ['n2', allAlive(), 0],
    ['n3', 'down', 1],
    ['n1', allAlive(), 9],
    ['n2', allAlive(), 9],
  ] as const;
  expect(endOf(finallyNamed(membershipChecks, 'members-agree'), ...shown)).toBe('passed');
  expect(hostsIn(alwaysNamed(membershipChecks, 'deaths-found', { within: 2000 }), ...shown)).toEqual([
    ['n3', 'n1'],
    ['n3', 'n2'],
  ]);
});

test.each<[Status, number]>([
  ['alive', 1],
  ['suspect', 1],
  ['dead', 0],
  ['left', 0],
])('who is down is not to be shown as %s when its time is over', (status, count) => {
  const invariant = alwaysNamed(membershipChecks, 'deaths-found', { within: 2000 });
  const shown = hostsIn(
    invariant,
    ['n1', allAlive(), 0],
    ['n3', 'down', 1],
    ['n1', found(status), 2],
    ['n2', allAlive(), 4],
  );
  expect(shown).toHaveLength(count);
});

test('a member that has left the group need not detect failures', () => {
  const invariant = alwaysNamed(membershipChecks, 'deaths-found', { within: 2000 });
  const outside = shows({ n1: 'left', n2: 'alive', n3: 'alive' }, false);
  expect(
    hostsIn(invariant, ['n1', allAlive(), 0], ['n3', 'down', 1], ['n1', outside, 2], ['n2', outside, 9]),
  ).toEqual([]);
});

test('a member that restarts must have a newer incarnation than others know', () => {
  const invariant = alwaysNamed(membershipChecks, 'returns-newer');
  const inLife = (incarnation: number) => ({ ...allAlive(), incarnation });
  const known = shows({ n1: 'alive', n2: 'alive' });
  const others = { ...known, members: new Map([['n1', { status: 'alive', incarnation: 4 } as const]]) };
  const before = [
    ['n1', inLife(4), 0, 1],
    ['n2', others, 1],
    ['n1', 'down', 2],
  ] as const;
  expect(hostsIn(invariant, ...before, ['n1', inLife(5), 3, 2])).toEqual([]);
  expect(hostsIn(invariant, ...before, ['n1', inLife(4), 3, 2])).toEqual([['n1']]);
});
