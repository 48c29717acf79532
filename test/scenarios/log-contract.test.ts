/** Votes and mounts. The properties of figure 3 of the Raft paper are in raft-invariants.test.ts. */
import { describe, expect, test } from 'vitest';
import type { LogFact, LogState } from '../../protocols/contracts/index.ts';
import { logChecks } from '../../scenarios/contracts/log.ts';
import { alwaysNamed, cameIn, hostsIn, sometimesNamed } from '../check/watched.ts';
import { inMount, takingFacts } from './reported.ts';

const checks = takingFacts(logChecks);
const state = (term: number, more: Partial<LogState> = {}): LogFact => ({
  type: 'state',
  term,
  isLeader: false,
  commitIndex: 0,
  entries: [],
  ...more,
});
const leads = (term: number) => state(term, { isLeader: true });

describe('one-vote', () => {
  const oneVote = alwaysNamed(checks, 'one-vote');
  const voted = (term: number, candidate: string): LogFact[] => [{ type: 'voted', term, candidate }];

  test('a server has one vote in each term', () => {
    expect(hostsIn(oneVote, ['n1', voted(1, 'n1')], ['n1', voted(2, 'n2')], ['n2', voted(2, 'n3')])).toEqual(
      [],
    );
    expect(hostsIn(oneVote, ['n1', voted(1, 'n1')], ['n1', 'down'], ['n1', voted(1, 'n2'), 2, 2])).toEqual([
      ['n1'],
    ]);
  });

  test('a vote stays on disk until a later term', () => {
    const showing = (term: number, votedFor?: string | null) =>
      hostsIn(oneVote, ['n1', voted(2, 'n2')], ['n1', [state(term, { votedFor })]]);
    expect([showing(2, 'n2'), showing(3, null), showing(2)]).toEqual([[], [], []]);
    expect([showing(2, null), showing(1, 'n2')]).toEqual([[['n1']], [['n1']]]);
  });
});

describe('each mount has a log of its own', () => {
  test('with its own leaders', () => {
    const leadsIn = (mount: string) =>
      hostsIn(
        alwaysNamed(checks, 'election-safety'),
        ['n1', [...inMount('a', state(1)), ...inMount('b', leads(1))]],
        ['n2', inMount(mount, leads(1))],
      );
    expect([leadsIn('a'), leadsIn('b')]).toEqual([[], [['n1', 'n2']]]);
  });

  test('with its own entries', () => {
    const commits = (mount: string, command: string) => {
      const entries = [{ term: 1, command }];
      return inMount(mount, state(1, { commitIndex: 1, entries }));
    };
    const commitsIn = (mount: string) =>
      hostsIn(
        alwaysNamed(checks, 'state-machine-safety'),
        ['n1', [...commits('a', 'x'), ...commits('b', 'y')]],
        ['n2', commits(mount, 'x')],
      );
    expect([commitsIn('a'), commitsIn('b')]).toEqual([[], [['n1', 'n2']]]);
  });

  test('whose leader only one of the same log replaces', () => {
    const followedIn = (mount: string) =>
      cameIn(
        sometimesNamed(checks, 'leader-replaced'),
        ['n1', inMount('b', leads(1))],
        ['n2', inMount(mount, leads(2))],
      );
    expect([followedIn('a'), followedIn('b')]).toEqual([false, true]);
  });
});
