/** Raft's own decisions, by the sentences of the extended paper (§) and of the thesis. */
import { describe, expect, test } from 'vitest';
import { isQuorum, reachedByQuorum } from '../../../protocols/building-blocks/log/configuration.ts';
import { encodeEntry } from '../../../protocols/building-blocks/log/entry.ts';
import { backUpTo, conflictAt, keptTo } from '../../../protocols/building-blocks/log/replication.ts';
import { decideVote, isUpToDate, type Voter } from '../../../protocols/raft/election.ts';
import type { VoteRequest } from '../../../protocols/raft/messages.ts';
import { Progress } from '../../../protocols/raft/progress.ts';
import { supersedes } from '../../../protocols/raft/rules.ts';
import { logOf } from '../building-blocks/log/logs.ts';

describe('elections', () => {
  const voter: Voter = { term: 3, votedFor: null, log: logOf([1, 1, 2]), hasLeader: false };
  const request: VoteRequest = { term: 4, lastIndex: 3, lastTerm: 2, preVote: false };

  test.each([
    ['§5.4.1 the log with the later term is more up-to-date', { lastTerm: 3, lastIndex: 1 }, true],
    ['§5.4.1 however long the other one is', { lastTerm: 1, lastIndex: 9 }, false],
    ['§5.4.1 if the logs end with the same term, the longer one is', { lastTerm: 2, lastIndex: 4 }, true],
    ['§5.4.1 and not the shorter one', { lastTerm: 2, lastIndex: 2 }, false],
    ['§5.4.1 equal logs are up-to-date', { lastTerm: 2, lastIndex: 3 }, true],
  ])('%s', (_, candidate, expected) => {
    expect(isUpToDate(candidate, voter.log)).toBe(expected);
    expect(decideVote(voter, 'n2', { ...request, ...candidate }).granted).toBe(expected);
  });

  test('§5.1 a request with a stale term number is rejected', () => {
    const decision = decideVote(voter, 'n2', { ...request, term: 2 });
    expect(decision).toEqual({ term: 3, votedFor: null, granted: false });
  });

  test('§5.2 each server votes for at most one candidate in a term, first come first served', () => {
    const voted = { ...voter, ...decideVote(voter, 'n2', request) };
    expect(voted).toMatchObject({ term: 4, votedFor: 'n2', granted: true });
    expect(decideVote(voted, 'n3', request)).toEqual({ term: 4, votedFor: 'n2', granted: false });
  });

  test('§5.2 the same candidate may ask again', () => {
    expect(decideVote({ ...voter, term: 4, votedFor: 'n2' }, 'n2', request).granted).toBe(true);
  });

  test('§5.1 a larger term is adopted even if the vote is refused', () => {
    const behind = { ...request, lastIndex: 0, lastTerm: 0 };
    const decision = decideVote({ ...voter, votedFor: 'n3' }, 'n2', behind);
    expect(decision).toEqual({ term: 4, votedFor: null, granted: false });
  });

  test('thesis §4.2.3 a server that hears from a leader neither updates its term nor grants its vote', () => {
    const decision = decideVote({ ...voter, hasLeader: true }, 'n2', { ...request, term: 9 });
    expect(decision).toEqual({ term: 3, votedFor: null, granted: false });
  });

  test('thesis §9.6 a pre-vote is granted like a vote, and changes nothing', () => {
    const preVote = { ...request, preVote: true };
    expect(decideVote(voter, 'n2', preVote)).toEqual({ term: 3, votedFor: null, granted: true });
    expect(decideVote({ ...voter, hasLeader: true }, 'n2', preVote).granted).toBe(false);
    expect(decideVote({ ...voter, term: 4, votedFor: 'n3' }, 'n2', preVote).granted).toBe(false);
  });
});

describe('replication', () => {
  // Figure 7: logs that the leader of term 8 may face.
  const leader = logOf([1, 1, 1, 4, 4, 5, 5, 6, 6, 6]);
  test.each([
    ['a', [1, 1, 1, 4, 4, 5, 5, 6, 6], 1],
    ['b', [1, 1, 1, 4], 1],
    ['c', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 6], 0],
    ['d', [1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 7, 7], 0],
    ['e', [1, 1, 1, 4, 4, 4, 4], 2],
    ['f', [1, 1, 1, 2, 2, 2, 3, 3, 3, 3, 3], 2],
  ])(
    '§5.3, figure 7: follower %s gets the leader’s log after a conflict per term',
    (_, terms, conflictsMax) => {
      const follower = logOf(terms);
      const progress = new Progress('n2', leader.lastIndex + 1, 0);
      let conflicts = 0;
      for (;;) {
        const prevIndex = progress.nextIndex - 1;
        const conflict = conflictAt(follower, prevIndex, leader.termAt(prevIndex));
        if (conflict === null) break;
        conflicts++;
        progress.rejected(prevIndex, backUpTo(leader, conflict));
        expect(progress.nextIndex).toBeLessThanOrEqual(prevIndex);
      }
      expect(conflicts).toBeLessThanOrEqual(conflictsMax);
      const prevIndex = progress.nextIndex - 1;
      const entries = leader.slice(progress.nextIndex, 100, 10_000);
      follower.truncateAfter(keptTo(follower, prevIndex, entries));
      while (follower.lastIndex < prevIndex + entries.length) {
        const entry = entries[follower.lastIndex - prevIndex]!;
        follower.append(entry, encodeEntry(entry));
      }
      expect(follower.prefixHashAt(10)).toBe(leader.prefixHashAt(10));
    },
  );

  test('a follower is probed until the logs are known to agree', () => {
    const progress = new Progress('n2', 5, 0);
    progress.sent(7);
    expect(progress).toMatchObject({ nextIndex: 5, inflight: 1 });
    expect(progress.mayCarry(4)).toBe(false);
    progress.landed(0);
    progress.accepted(7);
    progress.sent(9);
    progress.sent(11);
    expect(progress).toMatchObject({ matchIndex: 7, nextIndex: 12, inflight: 2, probing: false });
    expect(progress.mayCarry(2)).toBe(false);
  });

  test('a lost message is sent again, and its late reply does not count', () => {
    const progress = new Progress('n2', 5, 0);
    progress.accepted(4);
    const { flight } = progress;
    progress.sent(6);
    progress.sent(8);
    progress.lost(flight, 4);
    expect(progress).toMatchObject({ nextIndex: 5, inflight: 0, probing: true });
    progress.sent(6);
    progress.landed(flight);
    expect(progress.inflight).toBe(1);
  });

  test('a lost probe is sent again once a heartbeat shows that the logs agree', () => {
    const progress = new Progress('n2', 5, 0);
    progress.sent(6);
    expect(progress.mayCarry(1)).toBe(false);
    progress.accepted(4);
    expect(progress).toMatchObject({ nextIndex: 5, matchIndex: 4 });
    expect(progress.mayCarry(1)).toBe(true);
  });

  test('a rejection that arrives after a later acceptance is ignored', () => {
    const progress = new Progress('n2', 5, 0);
    progress.accepted(9);
    progress.rejected(6, 2);
    expect(progress).toMatchObject({ nextIndex: 10, probing: false });
  });
});

describe('§7, figure 13: a follower installs a snapshot', () => {
  const log = logOf([1, 1, 2, 2]);
  test.each([
    ['that covers entries which it lacks', { lastIndex: 6, lastTerm: 2 }, true],
    ['whose last entry conflicts with its log', { lastIndex: 4, lastTerm: 3 }, true],
    [
      'but not if its log contains the last entry: what follows must stay',
      { lastIndex: 3, lastTerm: 2 },
      false,
    ],
    ['but not if that would undo commits', { lastIndex: 1, lastTerm: 1 }, false],
  ])('%s', (_, snapshot, expected) => {
    expect(supersedes(snapshot, { commitIndex: 2, log })).toBe(expected);
  });
});

test('a configuration decides by majority', () => {
  const configuration = { voters: ['n1', 'n2', 'n3', 'n4', 'n5'] };
  const stored: Record<string, number> = { n1: 9, n2: 7, n3: 4, n4: 4, n5: 0 };
  expect(reachedByQuorum(configuration, (voter) => stored[voter]!)).toBe(4);
  expect(isQuorum(configuration, (voter) => stored[voter]! >= 4)).toBe(true);
  expect(isQuorum(configuration, (voter) => stored[voter]! >= 7)).toBe(false);
});
