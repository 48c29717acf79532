import { describe, expect, test } from 'vitest';
import {
  type CacheView,
  cacheCoherent,
  type GoodputOptions,
  goodputRecovers,
  type HybridReading,
  hybridClockSound,
  needlessMove,
  type Operation,
  pendingAtMost,
  type StampedEvent,
  sumConserved,
  vectorClockProblem,
  viewsConverge,
} from '../../sim/check/index.ts';
import { randomNumbers } from './random.ts';
import { evidenceOf, violationOf } from './violations.ts';
import { endOf, hostsIn, verdictOf, violationsIn } from './watched.ts';

const second = 1_000_000;

describe('bounds of time', () => {
  const pending = (fromUs = 0) =>
    pendingAtMost(
      'in-doubt',
      'Decided.',
      'transaction',
      { withinUs: 3 * second, fromUs },
      (state) => state as string[],
    );
  test('a transaction that is in doubt for too long (AC5), even if its machine has no more turns', () => {
    expect(hostsIn(pending(), ['n1', ['t'], 0], ['n1', [], 3], ['n1', ['t'], 4], ['n1', [], 7])).toEqual([]);
    expect(
      violationsIn(pending(), ['n1', ['t'], 0], ['n2', [], 3], ['n2', [], 4], ['n2', [], 5]),
    ).toMatchObject([{ about: { hosts: ['n1'], ids: ['t'], sinceUs: [0] }, atUs: 4 * second }]);
  });
  test('each transaction has its own time', () => {
    const violations = violationsIn(
      pending(),
      ['n1', ['t'], 0],
      ['n1', ['t', 'u'], 2],
      ['n1', ['u'], 3],
      ['n2', [], 6],
    );
    expect(violations).toMatchObject([{ about: { ids: ['u'], sinceUs: [2 * second] } }]);
  });
  test('the time before the bound, and while the machine is down, does not count', () => {
    expect(hostsIn(pending(4 * second), ['n1', ['t'], 0], ['n1', ['t'], 7])).toEqual([]);
    expect(hostsIn(pending(4 * second), ['n1', ['t'], 0], ['n1', ['t'], 8])).toHaveLength(1);
    expect(hostsIn(pending(), ['n1', ['t'], 0], ['n1', 'down', 2], ['n1', ['t'], 9, 2])).toEqual([]);
  });
  test('the time for which the machine is stalled does not count', () => {
    const watcher = pending().start();
    const observe = (host: string, seconds: number, stalled = false) =>
      watcher.observe({
        seq: 0,
        incarnation: 1,
        host,
        atUs: seconds * second,
        up: true,
        stalled,
        state: host === 'n1' ? ['t'] : [],
      });
    const violations = [
      observe('n1', 0),
      observe('n1', 1, true),
      observe('n2', 9),
      observe('n1', 10),
      observe('n2', 12),
    ];
    expect(violations).toEqual(Array(5).fill(undefined));
    expect(observe('n2', 13)?.about).toMatchObject({ hosts: ['n1'], ids: ['t'] });
  });
});

describe('goodput recovers (Bronson et al. 2021)', () => {
  const options: GoodputOptions = { baselineUs: { from: 0, to: 10 }, withinUs: 10, percent: 80 };
  const judged = (returns: readonly number[], change: Partial<GoodputOptions> = {}) => {
    const history = returns.map(
      (at): Operation => ({
        process: at,
        f: 'get',
        type: 'ok',
        call: at,
        return: at,
        callUs: at,
        returnUs: at,
      }),
    );
    return goodputRecovers({ ...options, ...change }).judge(history, { from: 100, to: 130 });
  };
  test('to the given share of the rate before the faults', () => {
    const before = [1, 2, 3, 4, 5];
    expect(judged([...before, 111, 112, 113, 114, 115, 116, 117, 118]).verdict).toBe('passed');
    const violation = violationOf(judged([...before, 101, 109, 111, 112, 113, 114, 115, 116, 117]));
    expect(evidenceOf(violation, 'goodput')).toEqual({
      type: 'goodput',
      before: 5,
      beforeUs: 10,
      after: 7,
      afterUs: 20,
    });
  });
  test('inconclusive without a period to compare', () => {
    expect(judged([50, 111]).verdict).toBe('inconclusive');
    expect(judged([1], { withinUs: 30 }).verdict).toBe('inconclusive');
  });
});

describe('when the system is quiet', () => {
  test('all machines have the same view', () => {
    const invariant = viewsConverge('members', 'All agree.', 'list of members', (state) => state);
    expect(endOf(invariant, ['n1', ['a']], ['n2', ['b']], ['n1', ['b']])).toBe('passed');
    expect(endOf(invariant, ['n1', { a: 1, b: 2 }], ['n2', { b: 2, a: 1 }])).toBe('passed');
    expect(endOf(invariant, ['n1', ['a']], ['n2', ['b']])).toEqual(['n1', 'n2']);
    expect(endOf(invariant, ['n1', ['a']], ['n3', ['a']], ['n2', ['b']], ['n2', 'down'])).toBe('passed');
    expect(endOf(invariant, ['n1', ['a']])).toBe('inconclusive');
  });
  test('caches have the values of the store', () => {
    const invariant = cacheCoherent('coherent', 'Same.', (state) => state as CacheView);
    const store = { stored: [['x', 2]] as const };
    const stale = { cached: [['x', 1]] };
    expect(endOf(invariant, ['db', store], ['c', stale], ['c', { cached: [['x', 2]] }])).toBe('passed');
    expect(violationOf(verdictOf(invariant, ['c', stale], ['db', store])).about).toMatchObject({
      hosts: ['db', 'c'],
      key: 'x',
    });
    expect(endOf(invariant, ['db', { ...store, cached: [['y', 1]] }])).toEqual(['db']);
    expect(endOf(invariant, ['db', store])).toBe('inconclusive');
  });
  test('a sum is conserved', () => {
    const invariant = sumConserved('money', 'Conserved.', 'money', 10, (state) => state as number);
    expect(endOf(invariant, ['a', 10], ['b', 0], ['a', 7], ['b', 3], ['b', 'down'])).toBe('passed');
    expect(endOf(invariant, ['a', 7], ['b', 0])).toEqual(['a', 'b']);
    expect(endOf(invariant, ['a', undefined])).toBe('inconclusive');
  });
});

describe('placement (Karger et al. 1997, §4)', () => {
  const placed = (text: string) => new Map([...text].map((owner, at) => [`k${at}`, owner]));
  test('keys move only to new members, or away from those that left', () => {
    const grown = { before: ['a', 'b'], after: ['a', 'b', 'c'] };
    const shrunk = { before: ['a', 'b', 'c'], after: ['a', 'b'] };
    expect(needlessMove(placed('aabb'), placed('acbc'), grown)).toBeUndefined();
    expect(needlessMove(placed('aabc'), placed('aaba'), shrunk)).toBeUndefined();
    expect(needlessMove(placed('aabb'), placed('abbc'), grown)).toBeDefined();
    expect(needlessMove(placed('ab'), placed('a'), grown)).toBeDefined();
  });
});

describe('clocks', () => {
  const below = (left: readonly number[], right: readonly number[]): boolean =>
    left.every((count, at) => count <= right[at]!) && left.some((count, at) => count < right[at]!);
  test('the strong clock condition (Fidge 1988, Mattern 1989)', () => {
    const events = (third: number[]): StampedEvent<number[]>[] => [
      { host: 'n1', stamp: [1, 0] },
      { host: 'n2', stamp: [0, 1] },
      { host: 'n2', stamp: third, sentAt: 0 },
    ];
    expect(vectorClockProblem(events([1, 2]), below)).toBeUndefined();
    expect(vectorClockProblem(events([0, 2]), below)?.events).toEqual([0, 2]);
    const concurrent = [
      { host: 'n1', stamp: [1, 0] },
      { host: 'n2', stamp: [1, 1] },
    ];
    expect(vectorClockProblem(concurrent, below)?.events).toEqual([0, 1]);
    expect(vectorClockProblem(concurrent.toReversed(), below)?.events).toEqual([1, 0]);
    expect(() => vectorClockProblem([{ host: 'n1', stamp: [1], sentAt: 0 }], below)).toThrow(RangeError);
  });
  test('vector clocks satisfy it, and their sums mostly do not', () => {
    let weaker = 0;
    for (let seed = 0; seed < 300; seed++) {
      const random = randomNumbers(seed);
      const clocks = [0, 1, 2].map(() => [0, 0, 0]);
      const events: StampedEvent<number[]>[] = [];
      for (let at = 0; at < 12; at++) {
        const host = random(3);
        const sentAt = at > 0 && random(2) === 0 ? random(at) : undefined;
        const sent = events[sentAt ?? -1]?.stamp ?? [0, 0, 0];
        const stamp = clocks[host]!.map(
          (count, other) => Math.max(count, sent[other]!) + Number(other === host),
        );
        clocks[host] = stamp;
        events.push({ host: `n${host}`, stamp, ...(sentAt !== undefined && { sentAt }) });
      }
      expect(vectorClockProblem(events, below)).toBeUndefined();
      const sum = (stamp: readonly number[]): number => stamp.reduce((left, right) => left + right, 0);
      const bySum = (left: readonly number[], right: readonly number[]): boolean => sum(left) < sum(right);
      if (vectorClockProblem(events, bySum) !== undefined) weaker++;
    }
    expect(weaker).toBeGreaterThan(200);
  });
  test('a hybrid clock never goes back, and stays close to real time (Kulkarni et al. 2014)', () => {
    const invariant = hybridClockSound('hlc', 'Sound.', second, (state) => state as HybridReading);
    const at = (seconds: number, logical = 0): HybridReading => ({ physicalUs: seconds * second, logical });
    expect(
      hostsIn(invariant, ['n1', at(0)], ['n1', at(0, 1)], ['n1', at(3)], ['n2', at(0)], ['n1', at(3)]),
    ).toEqual([]);
    expect(hostsIn(invariant, ['n1', at(1, 4)], ['n1', at(1, 3)])).toEqual([['n1']]);
    expect(hostsIn(invariant, ['n1', at(1)], ['n1', 'down'], ['n1', at(0, 9), 2, 2])).toHaveLength(1);
    expect(hostsIn(invariant, ['n1', at(9), 1])).toEqual([['n1']]);
  });
});
