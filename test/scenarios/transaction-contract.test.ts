/** The checks of transactional stores, with histories that they accept and reject. */
import { describe, expect, test } from 'vitest';
import { transactionChecks } from '../../scenarios/contracts/transactions.ts';
import { HistoryError } from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { type Entry, historyOf } from './sequential-history.ts';

const [isolation, kept] = transactionChecks as Extract<Check, { judge: unknown }>[];
const isolated = (entries: readonly Entry[], level = 'strict-serializable') =>
  isolation!.judge({ history: historyOf(entries) } as never, { level }).verdict;

type Micro = readonly ['r' | 'append' | 'w', string, unknown];
const txn = (...micros: readonly [asked: Micro, answer: unknown][]): Entry => ({
  f: 'txn',
  value: micros.map(([micro]) => micro),
  output: micros.map(([[f, key], answer]) => [f, key, answer]),
});
const r = (key: string, answer: unknown): [Micro, unknown] => [['r', key, null], answer];
const append = (key: string, value: number): [Micro, unknown] => [['append', key, value], value];
const w = (key: string, value: number): [Micro, unknown] => [['w', key, value], value];

describe('transactions-isolated', () => {
  test('lists grow in one order', () => {
    const writes = [txn(append('x', 1)), txn(append('x', 2))];
    expect(isolated([...writes, txn(r('x', [1, 2]))])).toBe('passed');
    expect(isolated([...writes, txn(r('x', [2, 1])), txn(r('x', [1, 2]))])).toBe('failed');
    expect(isolated([...writes, txn(r('x', [1]))]), 'a stale read').toBe('failed');
  });

  test('a weaker level allows a stale read', () => {
    const stale = [txn(append('x', 1)), txn(append('x', 2)), txn(r('x', [1])), txn(r('x', [1, 2]))];
    expect(isolated(stale, 'serializable')).toBe('passed');
  });

  test('an answer must contain the operations of its request', () => {
    const answer: Entry = { f: 'txn', value: [['w', 'x', 1]], output: [] };
    expect(isolated([answer])).toBe('failed');
  });

  test('what was never written is null, or what a typed program has instead', () => {
    for (const nothing of [null, 0])
      expect(isolated([txn(r('x', nothing)), txn(w('x', 1)), txn(r('x', 1))])).toBe('passed');
    for (const nothing of [null, []])
      expect(isolated([txn(r('x', nothing)), txn(append('x', 1)), txn(r('x', [1]))])).toBe('passed');
    expect(isolated([txn(w('x', 1)), txn(r('x', 0))])).toBe('failed');
  });

  test('registers whose order of writes is unknown can be read-uncommitted', () => {
    const history = [txn(w('x', 1)), txn(w('x', 2)), txn(r('x', 1))];
    expect(isolated(history, 'read-uncommitted')).toBe('passed');
  });

  test('registers show values that were written', () => {
    expect(isolated([txn(w('x', 1)), txn(r('x', 1))])).toBe('passed');
    expect(isolated([txn(w('x', 1)), txn(r('x', 7))])).toBe('failed');
  });
});

test('a request that is no transaction is not blamed on the system', () => {
  expect(() => isolated([{ f: 'txn', value: [['read', 'x']], output: [] }])).toThrow(HistoryError);
});

describe('commits-kept', () => {
  /** The final read of x begins a second after the final reads. */
  function verdictOf(before: readonly Entry[], found: unknown) {
    const history = historyOf([...before, { ...txn(r('x', found)), key: 'x' }]);
    const stages = [{ name: 'reads', fromUs: (before.length - 1) * 1_000_000 }];
    return kept!.judge({ history, stages } as never, {}).verdict;
  }
  const appends = [txn(append('x', 1)), txn(append('x', 2))];

  test('finds a lost commit, which serializability alone allows', () => {
    expect(isolated([...appends, txn(r('x', [1]))], 'serializable')).toBe('passed');
    expect(verdictOf(appends, [1])).toBe('failed');
    expect(verdictOf(appends, [1, 2])).toBe('passed');
  });

  test('does not ask for a commit whose outcome is unknown', () => {
    expect(verdictOf([appends[0]!, { ...appends[1]!, type: 'info' }], [1])).toBe('passed');
  });

  test('a commit must be there again after the final restart', () => {
    const afterRestart = (found: number[]) => {
      const reads = [[1, 2], found].map((list) => ({ ...txn(r('x', list)), key: 'x' }));
      const run = {
        history: historyOf([...appends, ...reads]),
        stages: [
          { name: 'reads', fromUs: 0 },
          { name: 'final-faults', fromUs: 2_500_000 },
        ],
      };
      return kept!.judge(run as never, {}).verdict;
    };
    expect([afterRestart([1, 2]), afterRestart([])]).toEqual(['passed', 'failed']);
  });

  test('a register that was written has a value', () => {
    expect(verdictOf([txn(w('x', 1))], 1)).toBe('passed');
    expect(verdictOf([txn(w('x', 1))], null)).toBe('failed');
  });
});
