/** The checks of Maelstrom's workloads, with histories that they accept and reject. */
import { describe, expect, test } from 'vitest';
import { checks } from '../../scenarios/maelstrom/checks.ts';
import type { Operation } from '../../sim/check/index.ts';
import { type Entry, historyOf } from './sequential-history.ts';

/** The recovery phase starts after the operations before `reads`. */
function verdictOf(name: string, before: readonly Entry[], reads: readonly Entry[] = []) {
  const check = checks.find((candidate) => candidate.name === name)!;
  if (check.kind !== 'history' && check.kind !== 'eventually') throw new Error(`${name} is judged otherwise`);
  const recoveryUs = { from: before.length * 1_000_000, to: Number.POSITIVE_INFINITY };
  return check.judge(
    { isScripted: false, history: historyOf([...before, ...reads]), faultTimeline: [], recoveryUs } as never,
    { within: 0 },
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
