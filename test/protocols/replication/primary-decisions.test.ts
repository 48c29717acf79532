/** The decisions of a primary and its secondaries, by the sentences of the papers. */
import { describe, expect, test } from 'vitest';
import { leaseMs } from '../../../protocols/building-blocks/log/lease.ts';
import { tokenAfter } from '../../../protocols/building-blocks/log/token.ts';
import {
  agreesToFailover,
  failoverTimeoutAfter,
  freshest,
  isFresher,
  mayBecomePrimary,
  noPledge,
  type Pledge,
  promised,
} from '../../../protocols/replication/primary-secondary/failover.ts';
import type { ReplicateReply } from '../../../protocols/replication/primary-secondary/messages.ts';
import { Progress } from '../../../protocols/replication/primary-secondary/progress.ts';
import { acknowledgedTo, quorumsOf } from '../../../protocols/replication/primary-secondary/quorums.ts';
import { comparable, covers } from '../../../protocols/replication/primary-secondary/snapshot.ts';
import { entriesOf, logOf } from '../building-blocks/log/logs.ts';

describe('how many servers a decision takes', () => {
  const modes = [
    ['synchronous', 0],
    ['semi-synchronous', 0],
    ...[1, 2, 3, 4, 9].map((count) => ['semi-synchronous', count] as const),
  ] as const;
  const sizes = [1, 2, 3, 4, 5, 6, 7];
  const table = modes.flatMap(([mode, acknowledgements]) =>
    sizes.map((servers) => [mode, acknowledgements, servers] as const),
  );

  test.each(table)(
    '%s, %i acknowledgements, %i servers: among those that promise an epoch, one has stored each acknowledged write',
    (mode, acknowledgements, servers) => {
      const quorums = quorumsOf({ mode, acknowledgements }, servers);
      expect(quorums.promises + quorums.acknowledgements + 1).toBeGreaterThan(servers);
      expect(quorums.promises, 'so no two coordinators get one epoch').toBeGreaterThan(servers / 2);
      expect(
        quorums.promises + quorums.confirmations,
        'so a deposed primary answers no reads',
      ).toBeGreaterThan(servers);
      expect(Math.max(quorums.promises, quorums.acknowledgements + 1)).toBeLessThanOrEqual(servers);
    },
  );

  test('an asynchronous primary needs no acknowledgements, and a failover needs only a majority', () => {
    const quorums = quorumsOf({ mode: 'asynchronous', acknowledgements: 3 }, 5);
    expect(quorums).toEqual({ acknowledgements: 0, witnesses: 0, promises: 3, confirmations: 3 });
  });

  test('with one acknowledgement of four, writes continue with three servers down, and failovers with one', () => {
    const quorums = quorumsOf({ mode: 'semi-synchronous', acknowledgements: 1 }, 5);
    expect(quorums).toEqual({ acknowledgements: 1, witnesses: 4, promises: 4, confirmations: 2 });
  });

  test.each([
    [9, [7, 3, 5, 1], 0, 9],
    [9, [7, 3, 5, 1], 1, 7],
    [9, [7, 3, 5, 1], 2, 5],
    [9, [7, 3, 5, 1], 4, 1],
    [2, [7, 3, 5, 1], 2, 2],
    [9, [], 1, 0],
  ])(
    'a primary that has stored %i, with secondaries at %j of which it needs %i, has acknowledged %i',
    (ownIndex, stored, needed, to) => {
      expect(acknowledgedTo(ownIndex, stored, needed)).toBe(to);
    },
  );
});

describe('failing over', () => {
  const pledge: Pledge = { epoch: 4, coordinator: 'n2', taken: false };
  const quiet = { pledge, hearsPrimary: false };

  test('a server that hears the primary neither agrees to a failover nor promises an epoch', () => {
    const hearing = { pledge, hearsPrimary: true };
    expect(agreesToFailover(hearing, 5)).toBe(false);
    expect(promised(hearing, 'n2', 5)).toBeNull();
  });

  test('a server that misses the primary agrees to a later epoch', () => {
    expect(agreesToFailover(quiet, 5)).toBe(true);
    expect(agreesToFailover(quiet, 4)).toBe(false);
  });

  test.each([
    [3, 'n2', null],
    [4, 'n2', pledge],
    [4, 'n3', null],
    [5, 'n3', { epoch: 5, coordinator: 'n3', taken: false }],
  ] as const)(
    'asked for epoch %i by %s, a server that has promised epoch 4 to n2 promises %j',
    (epoch, from, expected) => {
      expect(promised(quiet, from, epoch)).toEqual(expected);
    },
  );

  test('an epoch that a server learned from its primary is not promised to a coordinator', () => {
    const heard = { pledge: { epoch: 4, coordinator: null, taken: false }, hearsPrimary: false };
    expect(promised(heard, 'n2', 4)).toBeNull();
  });

  test('a server becomes primary of an epoch only once', () => {
    expect(mayBecomePrimary(pledge, 'n2', 4)).toBe(true);
    expect(mayBecomePrimary({ ...pledge, taken: true }, 'n2', 4)).toBe(false);
  });

  test('only the coordinator to which it promised the epoch can name it', () => {
    expect(mayBecomePrimary(pledge, 'n3', 4)).toBe(false);
    expect(mayBecomePrimary(pledge, 'n2', 3)).toBe(false);
    expect(mayBecomePrimary(pledge, 'n2', 5)).toBe(false);
    expect(mayBecomePrimary(noPledge, 'n2', 0)).toBe(false);
  });

  test('the freshest log is the longest one of the latest epoch (VR Revisited, §4.2)', () => {
    const [old, short, long] = [
      { lastTerm: 2, lastIndex: 9 },
      { lastTerm: 3, lastIndex: 4 },
      { lastTerm: 3, lastIndex: 5 },
    ];
    expect(isFresher(short, old)).toBe(true);
    expect(isFresher(old, short)).toBe(false);
    expect(isFresher(long, short)).toBe(true);
    expect(isFresher(long, long)).toBe(false);
    const ends = new Map(Object.entries({ n1: old, n2: short, n3: long, n4: long }));
    expect(freshest(ends)).toBe('n3');
  });
});

test.each([
  [0, 150],
  [1, 300],
  [3, 1200],
  [9, 1200],
])('after %i failed attempts a server waits for at least %i ms', (vain, ms) => {
  expect(failoverTimeoutAfter(150, vain)).toBe(ms);
});

const request = (prevIndex: number, count: number) => ({
  epoch: 3,
  prevIndex,
  prevTerm: 3,
  entries: entriesOf(Array(count).fill(3)),
  commitIndex: 0,
});
const accepted: ReplicateReply = {
  epoch: 3,
  incarnation: 1,
  accepted: true,
  conflictTerm: 0,
  conflictIndex: 0,
};
const conflictAt = (conflictTerm: number, conflictIndex: number): ReplicateReply => ({
  ...accepted,
  accepted: false,
  conflictTerm,
  conflictIndex,
});

describe('what a primary knows of a secondary', () => {
  test('a late reply undoes nothing', () => {
    const log = logOf([3, 3, 3, 3]);
    const progress = new Progress('n2', 1);
    progress.answered(request(0, 4), accepted, log, 25, 20, 7);
    progress.answered(request(0, 2), accepted, log, 26, 10, 6);
    expect(progress).toMatchObject({ storedTo: 4, nextIndex: 5, heardFrom: 20, confirmedRound: 7 });
    expect(progress.answered(request(3, 1), conflictAt(2, 1), log, 27, 10, 6)).toBe(false);
    expect(progress).toMatchObject({ storedTo: 4, nextIndex: 5 });
  });

  test('entries that a secondary had stored and has lost are sent again', () => {
    const log = logOf([3, 3, 3, 3]);
    const progress = new Progress('n2', 1);
    progress.answered(request(0, 4), accepted, log, 25, 20, 7);
    const lost = { ...conflictAt(0, 3), incarnation: 2 };
    // This request was sent before the reply above arrived, so the secondary may have received it first.
    expect(progress.answered(request(3, 1), lost, log, 30, 24, 7)).toBe(false);
    expect(progress.answered(request(4, 0), lost, log, 40, 30, 7)).toBe(true);
    expect(progress).toMatchObject({ storedTo: 3, nextIndex: 4, incarnation: 2 });
  });

  test('after a conflict it goes back by a whole epoch', () => {
    const progress = new Progress('n2', 5);
    expect(progress.answered(request(4, 0), conflictAt(2, 2), logOf([1, 3, 3, 3]), 12, 10, 0)).toBe(true);
    expect(progress).toMatchObject({ storedTo: 0, nextIndex: 2 });
  });

  test('a secondary needs a snapshot if the log no longer has what it lacks, or if it says so', () => {
    const log = compacted();
    const progress = new Progress('n2', 7);
    expect(progress.lacksSnapshot(log)).toBe(false);
    progress.answered(request(6, 0), conflictAt(0, 3), log, 1, 1, 0);
    expect(progress.lacksSnapshot(log)).toBe(true);
    progress.installed(5, 2);
    expect(progress).toMatchObject({ storedTo: 5, nextIndex: 6 });
    expect(progress.lacksSnapshot(log)).toBe(false);
    const differs: ReplicateReply = { ...conflictAt(0, 0), needsSnapshot: true };
    expect(progress.answered(request(6, 0), differs, log, 3, 3, 1)).toBe(true);
    expect(progress.lacksSnapshot(log)).toBe(true);
  });
});

/** A log that starts after an entry 3 of epoch 2, with two entries of epoch 2 and one of epoch 3. */
function compacted() {
  const log = logOf([1, 1, 2, 2, 2, 3]);
  log.compactTo(3);
  return log;
}

describe('a secondary with a compacted log', () => {
  const cases = [
    ['after its start', 3, [3, 3], -1, 3, 2],
    ['across its start, with the same entry there', 1, [1, 2, 2], -1, 3, 1],
    ['across its start, with another entry there', 1, [1, 3, 3], -1, null, 0],
    ['before its start', 0, [1, 1], -1, null, 0],
    ['before its start, if the logs are known to agree', 0, [1, 1], 3, 3, 0],
    ['before its start, if they are known to agree on less', 0, [1, 1], 1, null, 0],
  ] as const;
  test.each(cases)('compares entries %s', (_, prevIndex, epochs, agreedTo, from, count) => {
    const sent = { prevIndex, prevTerm: 1, entries: entriesOf(epochs) };
    const stretch = comparable({ log: compacted(), agreedTo }, sent);
    if (from === null) expect(stretch).toBeNull();
    else expect([stretch?.prevIndex, stretch?.entries.length]).toEqual([from, count]);
  });

  test.each([
    [5, 2, -1, true],
    [5, 3, -1, false],
    [3, 2, -1, true],
    [2, 1, -1, false],
    [2, 1, 4, true],
    [7, 3, -1, false],
  ])(
    'has all entries of a snapshot that ends at index %i of epoch %i, if the logs agree up to %i: %s',
    (lastIndex, lastTerm, agreedTo, expected) => {
      expect(covers({ log: compacted(), agreedTo }, { lastIndex, lastTerm })).toBe(expected);
    },
  );
});

describe('reads', () => {
  test('a lease ends before the fastest clock allows a failover (Gray and Cheriton 1989)', () => {
    for (const driftPpm of [0, 100, 1000, 50_000, 500_000]) {
      for (const failoverTimeout of [20, 150, 200, 10_000]) {
        const slowest = leaseMs(failoverTimeout, driftPpm) / (1_000_000 - driftPpm);
        expect(slowest).toBeLessThan(failoverTimeout / (1_000_000 + driftPpm));
      }
    }
  });

  test('a session remembers the greatest index that it has written or read (Terry et al., §5)', () => {
    expect(tokenAfter(4, 7, 'write')).toBe(7);
    expect(tokenAfter(7, 4, 'read')).toBe(7);
  });
});
