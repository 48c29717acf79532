import { describe, expect, test } from 'vitest';
import { boundedStaleness, type StalenessOptions } from '../../../sim/check/consistency/staleness.ts';
import { endOf } from '../../../sim/check/history.ts';
import { HistoryError, type Operation } from '../../../sim/check/index.ts';
import { randomHistory } from '../brute-force.ts';
import { timeline } from '../timeline.ts';
import { evidenceOf, violationOf } from '../violations.ts';

// A column of a timeline is a virtual millisecond.
const judged = (
  picture: string,
  { versions = 1, withinUs = 0, initial = null, mayMiss = false }: Partial<StalenessOptions> = {},
) => boundedStaleness(timeline(picture), { versions, withinUs, initial, mayMiss });

/** The number of newer versions that a read missed, or else the rule or verdict. */
function missed(picture: string, options?: Partial<StalenessOptions>): number | string {
  const verdict = judged(picture, options);
  if (verdict.verdict !== 'failed') return verdict.verdict;
  const { rule, missed: count } = evidenceOf(violationOf(verdict), 'reads');
  return count ?? rule;
}

describe('bounded staleness (Bailis et al. 2012, §3)', () => {
  const oneBehind = `
c1: [put x 1] [put x 2]
c2:                       [get x -> 1]`;
  test('within one version, a read returns the newest value', () => {
    expect(missed(oneBehind)).toBe(1);
    expect(violationOf(judged(oneBehind)).about).toEqual({ operations: timeline(oneBehind), key: 'x' });
    expect(missed(oneBehind.replace('-> 1', '-> 2'))).toBe('passed');
  });
  test('within two versions, it may miss one', () => {
    expect(missed(oneBehind, { versions: 2 })).toBe('passed');
    expect(missed(oneBehind.replace('-> 1', '-> null'), { versions: 2 })).toBe(2);
  });
  test('within a time, it may miss newer values', () => {
    expect(missed(oneBehind, { withinUs: 4000 })).toBe('passed');
    expect(missed(oneBehind, { withinUs: 3999 })).toBe(1);
  });
  test('a cache may miss, but must sometimes hit, and never with an old value', () => {
    const afterMiss = (value: string) =>
      missed(`c1: [put x 1] [put x 2] [get x -> null] [get x -> ${value}]`, { mayMiss: true });
    expect(['2', '1', 'null'].map(afterMiss)).toEqual(['passed', 1, 'inconclusive']);
  });
  test('a read during a write may return the old value or the new one', () => {
    const during = (value: string) => `
c1: [put x 1] [put x 2           ]
c2:              [get x -> ${value}]`;
    expect(missed(during('1'))).toBe('passed');
    expect(missed(during('2'))).toBe('passed');
    expect(missed(during('null'))).toBe(1);
  });
  test('two reads during a write may return the new value and then the old one, unlike in a linearizable register', () => {
    expect(
      missed(`
c1: [put x 1] [put x 2                                    ]
c2:             [get x -> 2] [get x -> 1]`),
    ).toBe('passed');
  });
  test('concurrent writes have no order', () => {
    expect(missed('c1: [put x 1]\nc2:   [put x 2]\nc3:              [get x -> 1]')).toBe('passed');
  });
  test('a write of unknown outcome may be newer than any other, and need not be read', () => {
    expect(
      missed('c1: [put x 1 ?]\nc2:                [put x 2]\nc3:                          [get x -> 1]'),
    ).toBe('passed');
    expect(
      missed('c1: [put x 1]\nc2:             [put x 2 ?]\nc3:                          [get x -> 1]'),
    ).toBe('passed');
  });
  test('a repeated value is as fresh as its last write', () => {
    const repeated = `
c1: [put x 1] [put x 2] [put x 1]
c2:                                [get x -> 1]`;
    expect(missed(repeated)).toBe('passed');
    expect(missed(repeated.replace('-> 1', '-> 2'))).toBe(1);
  });
  test('a delete writes the initial value', () => {
    expect(missed('c1: [put x 1] [delete x]   [get x -> null]')).toBe('passed');
    expect(missed('c1: [put x 1]   [get x -> null]')).toBe(1);
  });
  test('a successful cas has read the expected value', () => {
    expect(missed('c1: [put x 1] [put x 2]  [cas x 1 3]')).toBe(1);
    expect(missed('c1: [put x 1] [put x 2]  [cas x 1 3 -> false]')).toBe('inconclusive');
  });
  test('a value must have been written before the read returned', () => {
    expect(missed('c1: [get x -> 7]')).toBe('thin-air-read');
    expect(missed('c1: [get x -> 7]\nc2:                 [put x 7]')).toBe('thin-air-read');
    expect(missed('c1: [put x 7 !]  [get x -> 7]')).toBe('thin-air-read');
  });
  test('keys are judged separately', () => {
    expect(missed('c1: [put x 1] [put y 2] [get x -> 1]')).toBe('passed');
  });
  test('a history without reads is inconclusive', () => {
    expect(missed('c1: [put x 1]')).toBe('inconclusive');
    expect(() => judged('c1: [enqueue x 1]')).toThrow(HistoryError);
  });
});

/** Whether each read returns a value that may come from a write which misses fewer than `versions` newer ones. */
function isWithinBounds(history: readonly Operation[], versions: number, withinUs: number): boolean {
  const written = ({ f, value }: Operation): unknown => (f === 'delete' ? null : value);
  const writes = history.filter(({ f }) => f !== 'get');
  const reads = history.filter(({ f, type }) => f === 'get' && type === 'ok');
  return reads.every((read) => {
    const value = read.output ?? null;
    const isNewer = (write: Operation, end: number): boolean =>
      write.call > end && endOf(write) + withinUs < read.call;
    const ends = writes.filter((write) => written(write) === value && write.call <= endOf(read)).map(endOf);
    if (value === null) ends.push(Number.NEGATIVE_INFINITY);
    return ends.some((end) => writes.filter((write) => isNewer(write, end)).length < versions);
  });
}

test('it agrees with the definition on random histories', () => {
  const verdicts = { passed: 0, failed: 0, inconclusive: 0 };
  const bounds = [
    { versions: 1, withinUs: 0 },
    { versions: 2, withinUs: 0 },
    { versions: 1, withinUs: 3 },
  ];
  for (let seed = 0; seed < 6000; seed++) {
    const history = randomHistory(seed, {
      operations: 3 + (seed % 8),
      processes: 1 + (seed % 3),
      values: 3,
      functions: seed % 3 === 0 ? ['get', 'put', 'delete'] : ['get', 'get', 'put'],
      unknownOneIn: seed % 5,
      wrongOneIn: 3,
      isDistinct: seed % 2 === 0,
    });
    for (const { versions, withinUs } of bounds) {
      const { verdict } = boundedStaleness(history, { versions, withinUs });
      verdicts[verdict]++;
      if (verdict === 'inconclusive') continue;
      const expected = isWithinBounds(history, versions, withinUs) ? 'passed' : 'failed';
      expect(verdict, `seed ${seed}, ${versions} versions, ${withinUs} µs`).toBe(expected);
    }
  }
  expect(verdicts.failed).toBeGreaterThan(3000);
  expect(verdicts.passed).toBeGreaterThan(3000);
});
