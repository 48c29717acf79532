import { expect, test } from 'vitest';
import { leaderLasts, votesCount } from '../../scenarios/election/invariants.ts';
import { oneVote } from '../../scenarios/general/one-vote.ts';
import { cameIn, hostsIn } from '../check/watched.ts';

const voted = (term: number, candidate: string) => ({ voted: { term, candidate } });

test('a server has one vote in each term', () => {
  expect(hostsIn(oneVote, ['n1', voted(1, 'n1')], ['n1', voted(2, 'n2')], ['n2', voted(2, 'n3')])).toEqual(
    [],
  );
  const restarted = ['n1', voted(1, 'n2'), 2, 2] as const;
  expect(hostsIn(oneVote, ['n1', voted(1, 'n1')], ['n1', 'down'], restarted)).toEqual([['n1']]);
});

test('a vote stays on disk until a later term', () => {
  const after = (term: number, votedFor: string | null) =>
    hostsIn(oneVote, ['n1', voted(2, 'n2')], ['n1', { voted: null, durableVote: { term, votedFor } }]);
  expect([after(2, 'n2'), after(3, null)]).toEqual([[], []]);
  expect([after(2, null), after(1, 'n2')]).toEqual([[['n1']], [['n1']]]);
});

test('a leader needs the votes of a majority in its own term', () => {
  const electedAfter = (term: number, candidate: string) =>
    hostsIn(
      votesCount,
      ['n3', { term: 0, voted: null }],
      ['n2', { term, ...voted(term, candidate) }],
      ['n1', { role: 'leader', term: 2, ...voted(2, 'n1') }],
    );
  expect(electedAfter(2, 'n1')).toEqual([]);
  expect(electedAfter(3, 'n3'), 'a later vote may hide it').toEqual([]);
  expect(electedAfter(1, 'n1')).toEqual([['n1']]);
  expect(electedAfter(2, 'n3')).toEqual([['n1']]);
});

test('the term of a vote survives a restart', () => {
  const restartedIn = (term: number) =>
    hostsIn(votesCount, ['n1', { term: 3, ...voted(2, 'n2') }], ['n1', { term, voted: null }, 1, 2]);
  expect(restartedIn(2)).toEqual([]);
  expect(restartedIn(1)).toEqual([['n1']]);
});

test('a leader lasts if all servers know it for three seconds', () => {
  const knows = (term: number, leader: string | null) => ({ term, leader, voted: null });
  const lasts = (first: object, then: object) =>
    cameIn(leaderLasts, ['n1', knows(1, 'n1')], ['n2', first], ['n2', then, 4]);
  expect(lasts(knows(1, 'n1'), knows(1, 'n1'))).toBe(true);
  expect(lasts(knows(1, 'n1'), knows(2, 'n1'))).toBe(false);
  expect(lasts(knows(1, null), knows(1, null))).toBe(false);
});
