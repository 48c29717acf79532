import { describe, expect, test } from 'vitest';
import type { CommitFact } from '../../protocols/contracts/index.ts';
import { commitChecks } from '../../scenarios/contracts/commit.ts';
import { violationsOf } from '../check/violations.ts';
import { alwaysNamed, endOf, finallyNamed, hostsIn, type Shown, verdictOf } from '../check/watched.ts';
import { inMount, takingFacts } from './reported.ts';

const checks = takingFacts(commitChecks);

const begun = (...participants: string[]): CommitFact => ({ type: 'begun', transaction: 't', participants });
const voted = (vote: 'yes' | 'no', participant?: string): CommitFact => ({
  type: 'voted',
  transaction: 't',
  vote,
  participant,
});
const yes = voted('yes');
const commit: CommitFact = { type: 'decided', transaction: 't', decision: 'commit' };

describe('atomic-commitment', () => {
  const invariant = alwaysNamed(checks, 'atomic-commitment');

  test('a participant may vote under another name than that of its machine', () => {
    const votes = (...facts: CommitFact[]) =>
      hostsIn(invariant, ['t1', [begun('stock', 'money')]], ['p1', facts], ['t1', [commit]]);
    expect(votes(voted('yes', 'stock'), voted('yes', 'money'))).toEqual([]);
    expect(votes(voted('yes', 'stock'), yes)).toEqual([['t1', 'money']]);
  });

  test('two participants on one machine may vote differently, but neither may change its vote', () => {
    expect(hostsIn(invariant, ['p1', [voted('yes', 'stock'), voted('no', 'money')]])).toEqual([]);
    expect(hostsIn(invariant, ['p1', [voted('yes', 'stock'), voted('no', 'stock')]])).toHaveLength(1);
  });

  test('a participant that has forgotten a finished transaction may refuse a late copy of its request', () => {
    const finished: Shown[] = [
      ['t1', [begun('p1')]],
      ['p1', [yes]],
      ['t1', [commit]],
    ];
    expect(hostsIn(invariant, ...finished, ['p1', [voted('no')]])).toEqual([]);
  });

  test('a coordinator that crosses participants off its list still needs their votes', () => {
    const participants = ['p1'];
    const watcher = invariant.start();
    const report = (fact: CommitFact) =>
      watcher.observe({ seq: 0, atUs: 0, host: 't1', incarnation: 1, up: true, state: [fact] });
    report({ type: 'begun', transaction: 't', participants });
    participants.pop();
    expect(report(commit)?.message).toContain('p1 had not voted');
  });
});

describe('in-doubt', () => {
  const judged = (options: object, ...shown: Shown[]) =>
    hostsIn(
      alwaysNamed(checks, 'in-doubt', { within: 5000, from: 0, onlySurvivors: false, ...options }),
      ...shown,
    );

  test('a participant that has voted yes learns the decision in time', () => {
    expect(judged({}, ['p1', [yes], 0], ['p1', [commit], 4], ['p1', [], 20])).toEqual([]);
    expect(judged({}, ['p1', [yes], 0], ['t1', [commit], 4], ['t1', [], 6])).toEqual([['p1']]);
  });

  test('it is not in doubt after voting no, or after repeating its vote for a transaction that it knows to be decided', () => {
    expect(judged({}, ['p1', [voted('no')], 0], ['p1', [], 20])).toEqual([]);
    expect(judged({}, ['p1', [yes, commit], 0], ['p1', [yes], 1], ['p1', [], 20])).toEqual([]);
  });

  test('the limit is measured from the time that the scenario gives', () => {
    expect(judged({ from: 10_000 }, ['p1', [yes], 0], ['p1', [], 14])).toEqual([]);
    expect(judged({ from: 10_000 }, ['p1', [yes], 0], ['p1', [], 16])).toEqual([['p1']]);
  });

  test('after a restart it is in doubt about the votes that it recovers, unless only survivors count', () => {
    const recovering = (...facts: CommitFact[]): Shown[] => [
      ['t1', [begun('p1')], 0],
      ['p1', [yes], 1],
      ['p1', 'down', 2],
      ['p1', facts, 10, 2],
      ['p1', [], 16, 2],
    ];
    expect(judged({}, ...recovering())).toEqual([]);
    expect(judged({}, ...recovering(yes))).toEqual([['p1']]);
    expect(judged({ onlySurvivors: true }, ...recovering(yes))).toEqual([]);
  });

  test('it is a survivor of the transactions that begin after its restart', () => {
    const shown: Shown[] = [
      ['p1', [], 1, 2],
      ['t1', [begun('p1')], 2],
      ['p1', [yes], 3, 2],
      ['p1', [], 9, 2],
    ];
    expect(judged({ onlySurvivors: true }, ...shown)).toEqual([['p1']]);
  });
});

describe('transactions-end', () => {
  const invariant = finallyNamed(checks, 'transactions-end');

  test('a participant that has voted yes knows the decision in the end', () => {
    expect(endOf(invariant, ['p1', [yes]], ['p2', [voted('no')]], ['p1', [commit]])).toBe('passed');
    expect(endOf(invariant, ['p1', [yes]], ['t1', [commit]], ['p1', []])).toEqual(['p1']);
  });

  test('it may block while another machine is down', () => {
    expect(endOf(invariant, ['p1', [yes]], ['t1', 'down'])).toBe('inconclusive');
    expect(endOf(invariant, ['p1', [yes]], ['t1', 'down'], ['t1', [], 2, 2])).toEqual(['p1']);
  });

  test('it may block while another machine is still cut off', () => {
    const watcher = invariant.start();
    for (const [host, state] of Object.entries({ p1: [yes], t1: [] }))
      watcher.observe({ seq: 0, atUs: 0, host, incarnation: 1, up: true, state });
    expect(watcher.judge(new Set(['p1'])).verdict).toBe('inconclusive');
    expect(watcher.judge(new Set(['p1', 't1'])).verdict).toBe('failed');
  });
});

describe('money-conserved', () => {
  const invariant = finallyNamed(checks, 'money-conserved');
  const gained = (amount: number): CommitFact => ({ type: 'gained', amount });

  test('the last amounts of all machines add up to nothing, also of those that are down', () => {
    expect(
      endOf(invariant, ['p1', [gained(3)]], ['p2', [gained(-5)]], ['p1', [gained(5)]], ['p2', 'down']),
    ).toBe('passed');
    expect(endOf(invariant, ['p1', [gained(3)]], ['p2', [gained(-5)]], ['p1', []])).toEqual(['p1', 'p2']);
  });

  const decided = (transaction: string, decision: 'commit' | 'abort' = 'commit'): CommitFact => ({
    type: 'decided',
    transaction,
    decision,
  });
  const violationOf = (...shown: Shown[]) => violationsOf(verdictOf(invariant, ...shown))[0]!;

  test.each([
    ['has no decision', [], 'is unfinished'],
    ['has aborted it', [decided('t', 'abort')], 'is half done'],
  ])('names a committed transaction if a participant %s', (_, facts, words) => {
    const { about, message } = violationOf(
      ['p1', [yes, decided('t'), gained(-5)]],
      ['p2', [yes, ...facts]],
      ['p1', [decided('later'), gained(-10)]],
      ['p3', [decided('later'), gained(5)]],
    );
    expect(about).toMatchObject({ ids: ['t'], hosts: ['p1', 'p2'], sinceUs: [0, 1_000_000] });
    expect(message).toContain(words);
  });

  test('only suspects a transaction whose votes and decisions are complete, and not others of the same amount', () => {
    const { about, message } = violationOf(
      ['p2', [decided('earlier'), gained(-5)], 1],
      ['p1', [yes, gained(-5)], 2],
      ['p1', [decided('t')], 2.1],
      ['p3', [decided('earlier'), gained(5)], 3],
    );
    expect(about).toMatchObject({ ids: ['t'], hosts: ['p1'], sinceUs: [2_000_000] });
    expect(message).toContain('may be unfinished');
  });

  test('names nobody if many transactions look alike, and is still the same failure to shrinking', () => {
    const halves = [1, 2, 3, 4].map((count): Shown => ['p1', [decided(`t${count}`), gained(-count)]]);
    const [vague, precise] = [violationOf(...halves), violationOf(halves[0]!)];
    expect([vague.about.ids, precise.about.ids]).toEqual([undefined, ['t1']]);
    expect(vague.variant).toBeDefined();
    expect(vague.variant).toBe(precise.variant);
  });

  test('does not accuse every transaction if a participant never reports decisions', () => {
    const transfers = [1, 2, 3, 4, 5].flatMap((count): Shown[] => [
      ['p2', [{ type: 'voted', transaction: `t${count}`, vote: 'yes' }, gained(Math.min(count, 4))]],
      ['p1', [decided(`t${count}`), gained(-count)]],
    ]);
    expect(violationOf(...transfers).about.ids).toHaveLength(1);
  });

  test('each mount has accounts of its own', () => {
    expect(endOf(invariant, ['p1', inMount('a', gained(5))], ['p1', inMount('b', gained(-5))])).toBe(
      'passed',
    );
    expect(endOf(invariant, ['p1', [...inMount('a', gained(5)), ...inMount('b', gained(0))]])).toEqual([
      'p1',
    ]);
  });
});
