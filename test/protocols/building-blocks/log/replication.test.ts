/** The log, and the decisions of replication, by the sentences of the extended Raft paper (§) and of the thesis. */
import { describe, expect, test } from 'vitest';
import { type Entry, encodeEntry } from '../../../../protocols/building-blocks/log/entry.ts';
import { Log } from '../../../../protocols/building-blocks/log/log.ts';
import {
  afterStart,
  committedIndex,
  conflictAt,
  followerCommit,
  keptTo,
} from '../../../../protocols/building-blocks/log/replication.ts';
import { entriesOf, logOf } from './logs.ts';

describe('the log', () => {
  test('§5.3 if two logs contain the same entries up to an index, their hashes agree there', () => {
    const [left, right] = [logOf([1, 1, 2, 3]), logOf([1, 1, 2, 4])];
    expect(left.prefixHashAt(3)).toBe(right.prefixHashAt(3));
    expect(left.prefixHashAt(4)).not.toBe(right.prefixHashAt(4));
    expect(left.prefixHashAt(0)).toBe(0);
    expect(Number.isSafeInteger(left.prefixHashAt(4))).toBe(true);
  });

  test('a log that was truncated and refilled is equal to one that was not', () => {
    const log = logOf([1, 1, 5, 5]);
    log.truncateAfter(2);
    for (const entry of entriesOf([2, 3])) log.append(entry, encodeEntry(entry));
    expect(log.prefixHashAt(4)).toBe(logOf([1, 1, 2, 3]).prefixHashAt(4));
    expect([0, 1, 2, 3, 4, 5].map((index) => log.termAt(index))).toEqual([0, 1, 1, 2, 3, 0]);
  });

  test('a slice is limited by count and size, but never empty if there is an entry', () => {
    const log = logOf([1, 1, 1, 1, 1]);
    const size = encodeEntry(entriesOf([1])[0]!).length;
    expect(log.slice(2, 2, 1000)).toHaveLength(2);
    expect(log.slice(2, 9, 1000)).toHaveLength(4);
    expect(log.slice(2, 9, 3 * size)).toHaveLength(3);
    expect(log.slice(2, 9, 1)).toHaveLength(1);
    expect(log.slice(6, 9, 1000)).toHaveLength(0);
  });

  test('it lists the configurations that it contains', () => {
    const log = new Log();
    const configuration = (voters: readonly string[]): Entry => ({
      term: 1,
      command: { kind: 'configuration', voters },
    });
    for (const entry of [
      configuration(['a']),
      configuration(['b']),
      ...entriesOf([1]),
      configuration(['c']),
    ]) {
      log.append(entry, encodeEntry(entry));
    }
    expect(log.configurations.map(({ index }) => index)).toEqual([1, 2, 4]);
    log.compactTo(1);
    log.truncateAfter(3);
    expect(log.configurations).toEqual([{ index: 2, term: 1, voters: ['b'] }]);
  });
});

describe('thesis §5.1 a compacted log', () => {
  const compacted = () => {
    const log = logOf([1, 1, 2, 2, 2, 3]);
    log.compactTo(3);
    return log;
  };

  test('knows the term and the hash of the entry before its first one', () => {
    const log = compacted();
    expect([log.firstIndex, log.lastIndex, log.lastTerm]).toEqual([4, 6, 3]);
    expect([1, 2, 3, 4, 6, 7].map((index) => log.termAt(index))).toEqual([0, 0, 2, 2, 3, 0]);
    expect(log.prefixHashAt(3)).toBe(logOf([1, 1, 2]).prefixHashAt(3));
    log.compactTo(6);
    expect([log.lastIndex, log.lastTerm, log.firstIndexFrom(2)]).toEqual([6, 3, 7]);
    log.compactTo(2);
    expect(log.firstIndex).toBe(7);
  });

  test.each([
    ['after its start', 3, [3], 3, 1],
    ['across its start', 1, [1, 2, 2], 3, 1],
    ['before its start', 0, [1, 1], 3, 0],
  ])(
    'a follower considers only entries after the start of its log: %s',
    (_, prevIndex, terms, from, count) => {
      const stretch = afterStart(compacted(), { prevIndex, prevTerm: 1, entries: entriesOf(terms) });
      expect([stretch.prevIndex, stretch.entries.length]).toEqual([from, count]);
      expect(conflictAt(compacted(), from, from === prevIndex ? 2 : stretch.prevTerm)).toBeNull();
    },
  );
});

describe('figure 2: what a follower keeps', () => {
  test.each([
    ['a conflicting entry is deleted, with all that follow it', [1, 1, 2, 2], 1, [1, 3], 2],
    ['entries that are already there stay', [1, 1, 2, 2], 1, [1], 4],
    ['an empty message deletes nothing', [1, 1, 2, 2], 1, [], 4],
    ['new entries conflict with nothing', [1, 1], 2, [2, 2], 2],
  ])('%s', (_, terms, prevIndex, entries, expected) => {
    expect(keptTo(logOf(terms), prevIndex, entriesOf(entries))).toBe(expected);
  });
});

describe('commitment', () => {
  const log = logOf([1, 2, 2, 4]);
  test.each([
    ['§5.4.2 an entry of the current term is committed once a majority stores it', 1, 4, 4, 4],
    ['§5.4.2 an entry of an older term is not, however many store it (figure 8)', 1, 3, 4, 1],
    ['§5.4.2 entries before a committed one are committed with it', 0, 4, 4, 4],
    ['figure 2: the commit index never decreases', 4, 2, 4, 4],
  ])('%s', (_, commitIndex, replicated, term, expected) => {
    expect(committedIndex(commitIndex, replicated, log, term)).toBe(expected);
  });

  test('figure 2: a follower commits at most up to its last new entry', () => {
    expect(followerCommit(9, 5, 7)).toBe(5);
    expect(followerCommit(3, 5, 7)).toBe(3);
  });
});
