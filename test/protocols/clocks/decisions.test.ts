/** The rules of logical clocks, in the words of their papers. */
import { describe, expect, test } from 'vitest';
import { hybridClock, isLessHybrid, nextHybrid, receivedHybrid } from '../../../protocols/clocks/hybrid.ts';
import { lamportClock, precedes } from '../../../protocols/clocks/lamport.ts';
import { timestampText } from '../../../protocols/clocks/timestamp-text.ts';
import { supremum, vectorClock } from '../../../protocols/clocks/vector.ts';

const at = (physicalUs: number, host = 'n1') => ({ host, physicalUs });
const hybrid = (physicalUs: number, logical: number) => ({ physicalUs, logical });

describe('Lamport 1978', () => {
  const clock = lamportClock({ reserve: 10 });

  test('IR1: each process increments its clock between any two successive events', () => {
    expect(clock.next(4, at(0))).toBe(5);
  });

  test.each([
    ['greater than the timestamp of the message', 4, 9, 10],
    ['greater than or equal to its present value', 9, 4, 10],
  ])('IR2: upon receiving a message a process sets its clock %s', (_, last, sent, timestamp) => {
    expect(clock.received(last, sent, at(0))).toBe(timestamp);
  });

  test('the total order breaks ties by an arbitrary order of the processes', () => {
    const events = [
      { timestamp: 2, host: 'n1' },
      { timestamp: 1, host: 'n2' },
      { timestamp: 1, host: 'n1' },
    ];
    const sorted = events.toSorted((left, right) => (precedes(left, right) ? -1 : 1));
    expect(sorted.map(({ timestamp, host }) => `${timestamp}${host}`)).toEqual(['1n1', '1n2', '2n1']);
    expect(precedes(events[0]!, events[0]!)).toBe(false);
  });

  test('one write covers the reserved timestamps, and a restart continues above them', () => {
    const bound = clock.bound(5, at(0));
    expect([clock.isCovered(15, bound), clock.isCovered(16, bound)]).toEqual([true, false]);
    expect(clock.next(clock.resumed(bound), at(0))).toBe(16);
    expect(clock.resumed(null)).toBe(clock.initial);
  });
});

describe('Mattern 1989', () => {
  test('§4 a process ticks its own component', () => {
    expect(vectorClock.next({ n1: 2, n2: 7 }, at(0))).toEqual({ n1: 3, n2: 7 });
    expect(vectorClock.next(vectorClock.initial, at(0))).toEqual({ n1: 1 });
  });

  test('§4 on receipt a process takes the supremum, and ticks its own component', () => {
    expect(vectorClock.received({ n1: 2, n2: 7 }, { n2: 5, n3: 1 }, at(0))).toEqual({ n1: 3, n2: 7, n3: 1 });
    expect(supremum({ n1: 2 }, { n1: 1, n2: 1 })).toEqual({ n1: 2, n2: 1 });
  });

  test.each([
    ['u < v if u <= v in every component and u ≠ v', { n1: 1 }, { n1: 1, n2: 1 }, true],
    ['of equal vectors, neither is less', { n1: 1 }, { n1: 1 }, false],
    ['u || v if neither u < v nor v < u', { n1: 1 }, { n2: 1 }, false],
  ])('§5 %s', (_, left, right, less) => {
    expect(vectorClock.isLess(left, right)).toBe(less);
    expect(vectorClock.isLess(right, left)).toBe(false);
  });
});

describe('Kulkarni et al. 2014, figure 5', () => {
  test.each([
    ['l follows physical time, and c is reset', hybrid(10, 3), 11, hybrid(11, 0)],
    ['c is incremented while physical time does not advance', hybrid(10, 3), 10, hybrid(10, 4)],
    ['or while it is behind l', hybrid(10, 3), 7, hybrid(10, 4)],
  ])('send or local event: %s', (_, last, physicalUs, timestamp) => {
    expect(nextHybrid(last, at(physicalUs))).toEqual(timestamp);
  });

  test.each([
    ['l of both is largest: one more than the larger c', hybrid(10, 3), hybrid(10, 6), 9, hybrid(10, 7)],
    ['even if all three are equal', hybrid(10, 6), hybrid(10, 3), 10, hybrid(10, 7)],
    ['own l is largest: one more than own c', hybrid(10, 3), hybrid(8, 6), 9, hybrid(10, 4)],
    ['l of the message is largest: one more than its c', hybrid(8, 3), hybrid(10, 6), 9, hybrid(10, 7)],
    ['physical time is largest: c is reset', hybrid(8, 3), hybrid(9, 6), 10, hybrid(10, 0)],
  ])('receive event: %s', (_, last, sent, physicalUs, timestamp) => {
    expect(receivedHybrid(last, sent, at(physicalUs))).toEqual(timestamp);
    expect(isLessHybrid(last, timestamp) && isLessHybrid(sent, timestamp)).toBe(true);
  });

  const clock = hybridClock({ aheadMax: 500, reserve: 100 });

  test('messages may be ahead of the wall clock by at most aheadMax', () => {
    expect(clock.accepts(hybrid(500_000, 9), at(0))).toBe(true);
    expect(clock.accepts(hybrid(500_001, 0), at(0))).toBe(false);
    expect(clock.accepts(hybrid(0, 0), at(1e9)), 'from the past').toBe(true);
  });

  test('a restart continues above the reserved time, even if the wall clock has gone back', () => {
    const bound = clock.bound(hybrid(1_000_000, 5), at(1_000_000));
    expect(clock.isCovered(hybrid(1_099_999, 7), bound)).toBe(true);
    expect(clock.isCovered(hybrid(1_100_000, 1), bound)).toBe(false);
    expect(nextHybrid(clock.resumed(bound), at(3))).toEqual(hybrid(1_100_000, 1));
  });

  test('repeated restarts do not push the clock further ahead', () => {
    let bound = clock.bound(hybrid(1_000_000, 0), at(1_000_000));
    for (let boots = 0; boots < 100; boots++) {
      const timestamp = nextHybrid(clock.resumed(bound), at(1_000_001));
      expect(clock.isCovered(timestamp, bound)).toBe(false);
      bound = clock.bound(timestamp, at(1_000_001));
      expect(clock.isCovered(timestamp, bound)).toBe(true);
    }
    expect(bound.physicalUs).toBe(1_100_000);
  });
});

test.each([
  ['a counter', 7, '7'],
  ['a vector', { n2: 1, n1: 3 }, 'n1:3 n2:1'],
  ['a hybrid timestamp', hybrid(Date.UTC(2026, 0, 2, 9, 5, 7) * 1000 + 250, 2), '09:05:07.000250+2'],
  ['an empty vector', {}, 'the beginning'],
  ['the initial hybrid timestamp', hybrid(0, 0), 'the beginning'],
])('the text of %s', (_, timestamp, text) => {
  expect(timestampText(timestamp)).toBe(text);
});
