import { expect, test } from 'vitest';
import { electionView } from '../../protocols/election/index.ts';
import { leaderLasts, votesCount } from '../../scenarios/election/invariants.ts';
import { cameIn, hostsIn } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

const voted = (term: number, candidate: string) => ({ voted: { term, candidate } });

test('a leader needs the votes of a majority in its own term', () => {
  const electedAfter = (term: number, candidate: string) =>
    hostsIn(
      votesCount,
      ['n3', partialView(electionView, { term: 0, voted: null })],
      ['n2', partialView(electionView, { term, ...voted(term, candidate) })],
      ['n1', partialView(electionView, { role: 'leader', term: 2, ...voted(2, 'n1') })],
    );
  expect(electedAfter(2, 'n1')).toEqual([]);
  expect(electedAfter(3, 'n3'), 'a later vote may hide it').toEqual([]);
  expect(electedAfter(1, 'n1')).toEqual([['n1']]);
  expect(electedAfter(2, 'n3')).toEqual([['n1']]);
});

test('the term of a vote survives a restart', () => {
  const restartedIn = (term: number) =>
    hostsIn(
      votesCount,
      ['n1', partialView(electionView, { term: 3, ...voted(2, 'n2') })],
      ['n1', partialView(electionView, { term, voted: null }), 1, 2],
    );
  expect(restartedIn(2)).toEqual([]);
  expect(restartedIn(1)).toEqual([['n1']]);
});

test('a leader lasts if all servers know it for three seconds', () => {
  const knows = (term: number, leader: string | null) =>
    partialView(electionView, { term, leader, voted: null });
  const lasts = (first: object, then: object) =>
    cameIn(leaderLasts, ['n1', knows(1, 'n1')], ['n2', first], ['n2', then, 4]);
  expect(lasts(knows(1, 'n1'), knows(1, 'n1'))).toBe(true);
  expect(lasts(knows(1, 'n1'), knows(2, 'n1'))).toBe(false);
  expect(lasts(knows(1, null), knows(1, null))).toBe(false);
});
