/** The checks of Maelstrom's workloads, with histories that they accept and reject. */
import { describe, expect, test } from 'vitest';
import { checks } from '../../scenarios/maelstrom/checks.ts';
import type { Operation } from '../../sim/check/index.ts';

type Entry = Pick<Operation, 'f'> & Partial<Operation>;

/** Operations of one client, one after another, each with a second of time. */
const historyOf = (entries: readonly Entry[]): Operation[] =>
  entries.map((entry, index) => ({
    process: 0,
    client: 'c1',
    type: 'ok',
    call: 2 * index,
    return: 2 * index + 1,
    callUs: index * 1_000_000,
    returnUs: index * 1_000_000 + 1000,
    ...entry,
  }));

/** The recovery phase starts after the operations before `reads`. */
function verdictOf(name: string, before: readonly Entry[], reads: readonly Entry[] = [], options = {}) {
  const check = checks.find((candidate) => candidate.name === name)!;
  if (check.kind !== 'history' && check.kind !== 'eventually') throw new Error(`${name} is judged otherwise`);
  const recoveryUs = { from: before.length * 1_000_000, to: Number.POSITIVE_INFINITY };
  return check.judge(
    { isScripted: false, history: historyOf([...before, ...reads]), faultTimeline: [], recoveryUs } as never,
    { within: 0, level: 'strict-serializable', ...options },
  ).verdict;
}

test('echoed: every answer is the message', () => {
  const echo = (output: unknown, type: Operation['type'] = 'ok'): Entry => ({
    f: 'echo',
    value: 'a',
    output,
    type,
  });
  expect(verdictOf('echoed', [echo('a'), echo('a')])).toBe('passed');
  expect(verdictOf('echoed', [echo('a'), echo('b')])).toBe('failed');
  expect(verdictOf('echoed', [echo('a'), echo({ echo: 'a' })])).toBe('failed');
  expect(verdictOf('echoed', [echo(undefined, 'info')])).toBe('inconclusive');
});

describe('counters-agree', () => {
  const add = (value: number, type: Operation['type'] = 'ok'): Entry => ({ f: 'add', value, type });
  const read = (output: unknown): Entry => ({ f: 'read', output });
  const judged = (before: readonly Entry[], ...outputs: unknown[]) =>
    verdictOf('counters-agree', before, outputs.map(read));

  test('everyone reads the sum in the end', () => {
    expect(judged([add(2), read(0), add(-5)], -3, -3)).toBe('passed');
    expect(judged([add(2), add(-5)], -3, 2)).toBe('failed');
    expect(judged([add(2)], null)).toBe('failed');
  });

  test('an addition that failed does not count, and one of unknown outcome may', () => {
    expect(judged([add(2), add(3, 'fail')], 2)).toBe('passed');
    expect(judged([add(2), add(3, 'fail')], 5)).toBe('failed');
    expect(judged([add(2), add(3, 'info')], 5)).toBe('passed');
    expect(judged([add(2), add(3, 'info')], 2)).toBe('passed');
    expect(judged([add(2), add(3, 'info')], 3)).toBe('failed');
  });

  test('there must be a read after the last addition', () => {
    expect(judged([add(2), read(2)])).toBe('inconclusive');
  });
});

describe('elements-kept', () => {
  const add = (value: number, type: Operation['type'] = 'ok'): Entry => ({ f: 'add', value, type });
  const judged = (before: readonly Entry[], ...outputs: number[][]) =>
    verdictOf(
      'elements-kept',
      before,
      outputs.map((output) => ({ f: 'read', output })),
    );

  test('every element that was added is there in the end, and no other', () => {
    expect(judged([add(1), add(2)], [1, 2], [2, 1])).toBe('passed');
    expect(judged([add(1), add(2)], [1])).toBe('failed');
    expect(judged([add(1)], [1, 9])).toBe('failed');
    expect(judged([add(1), add(2, 'info')], [1])).toBe('passed');
  });
});

describe('transactions-isolated', () => {
  type Micro = readonly ['r' | 'append' | 'w', string, unknown];
  const txn = (...micros: readonly [asked: Micro, answer: unknown][]): Entry => ({
    f: 'txn',
    value: micros.map(([micro]) => micro),
    output: micros.map(([[f, key], answer]) => [f, key, answer]),
  });
  const r = (key: string, answer: unknown): [Micro, unknown] => [['r', key, null], answer];
  const append = (key: string, value: number): [Micro, unknown] => [['append', key, value], value];
  const w = (key: string, value: number): [Micro, unknown] => [['w', key, value], value];

  test('lists grow in one order', () => {
    const writes = [txn(append('x', 1)), txn(append('x', 2))];
    expect(verdictOf('transactions-isolated', [...writes, txn(r('x', [1, 2]))])).toBe('passed');
    expect(verdictOf('transactions-isolated', [...writes, txn(r('x', [2, 1])), txn(r('x', [1, 2]))])).toBe(
      'failed',
    );
    expect(verdictOf('transactions-isolated', [...writes, txn(r('x', [1]))]), 'a stale read').toBe('failed');
  });

  test('a weaker level allows a stale read', () => {
    const stale = [txn(append('x', 1)), txn(append('x', 2)), txn(r('x', [1])), txn(r('x', [1, 2]))];
    expect(verdictOf('transactions-isolated', stale, [], { level: 'serializable' })).toBe('passed');
  });

  test('an answer must contain the operations of its request', () => {
    const answer: Entry = { f: 'txn', value: [['w', 'x', 1]], output: [] };
    expect(verdictOf('transactions-isolated', [answer])).toBe('failed');
  });

  test('what was never written is null, or what a typed program has instead', () => {
    for (const nothing of [null, 0])
      expect(verdictOf('transactions-isolated', [txn(r('x', nothing)), txn(w('x', 1)), txn(r('x', 1))])).toBe(
        'passed',
      );
    for (const nothing of [null, []])
      expect(
        verdictOf('transactions-isolated', [txn(r('x', nothing)), txn(append('x', 1)), txn(r('x', [1]))]),
      ).toBe('passed');
    expect(verdictOf('transactions-isolated', [txn(w('x', 1)), txn(r('x', 0))])).toBe('failed');
  });

  test('registers whose order of writes is unknown can be read-uncommitted', () => {
    const history = [txn(w('x', 1)), txn(w('x', 2)), txn(r('x', 1))];
    expect(verdictOf('transactions-isolated', history, [], { level: 'read-uncommitted' })).toBe('passed');
  });

  test('registers show values that were written', () => {
    expect(verdictOf('transactions-isolated', [txn(w('x', 1)), txn(r('x', 1))])).toBe('passed');
    expect(verdictOf('transactions-isolated', [txn(w('x', 1)), txn(r('x', 7))])).toBe('failed');
  });
});
