/** The checks of the final reads, on made-up histories. */
import { describe, expect, test } from 'vitest';
import { freshAtRest } from '../../scenarios/general/outdated.ts';
import { allOrNothing } from '../../scenarios/general/promises-kept.ts';
import { book } from '../../scenarios/transactions/booking-workload.ts';
import { transfer } from '../../scenarios/transactions/transfer-workload.ts';
import type { Check, FinishedRun, Operation } from '../../sim/engine/index.ts';

type Step = Pick<Operation, 'f'> & Partial<Operation>;

/** The final reads begin at 10 s, and the system has a minute to settle. Reads come after that minute, unless they say otherwise. */
function verdictOf(check: Check, workload: unknown, steps: readonly Step[], more: Partial<FinishedRun> = {}) {
  if (!('judge' in check)) throw new TypeError('this is no check of histories');
  const history = steps.map((step, at) => {
    const callUs = step.callUs ?? ('output' in step ? 80_000_000 + at : at);
    return {
      process: at,
      client: 'c1',
      type: 'ok',
      call: 2 * at,
      return: 2 * at + 1,
      returnUs: callUs,
      ...step,
      callUs,
    };
  });
  const run = { history, workload, stages: [{ name: 'reads', fromUs: 10_000_000 }], ...more } as FinishedRun;
  return check.hasSubject!(run) ? check.judge(run, { settle: 60_000 }).verdict : 'skipped';
}

describe('all-or-nothing', () => {
  const booking = (type: Operation['type'], second = 2): Step => ({
    f: 'book',
    type,
    value: [
      ['s1', 1],
      ['s2', second],
    ],
  });
  const booked = (first: number[], second: number[], callUs?: number): Step[] => [
    { f: 'booked', key: 's1', output: first, callUs },
    { f: 'booked', key: 's2', output: second, callUs },
  ];

  test.each<[string, Step[], string]>([
    ['a booking of unknown outcome is complete', [booking('info'), ...booked([1], [2])], 'passed'],
    ['it has left nothing', [booking('info'), ...booked([], [])], 'passed'],
    ['it has left one item', [booking('info'), ...booked([1], [])], 'failed'],
    ['a refused booking has left all of its items', [booking('fail'), ...booked([1], [2])], 'failed'],
    [
      'the item belongs to another booking',
      [booking('info'), booking('ok', 3), ...booked([1], [3])],
      'passed',
    ],
    [
      'it has been mended since',
      [booking('info'), ...booked([1], [], 11_000_000), ...booked([], [])],
      'passed',
    ],
    ['a service was not read', [booking('info'), booked([1], [])[0]!], 'skipped'],
    ['the reads came before the end', [booking('info'), ...booked([1], [], 5_000_000)], 'skipped'],
  ])('%s', (_, steps, verdict) => {
    expect(verdictOf(allOrNothing, book, steps)).toBe(verdict);
  });

  test('judges the reads after the final faults by themselves', () => {
    const steps = [booking('info'), ...booked([], [], 11_000_000), ...booked([1], [])];
    expect(
      verdictOf(allOrNothing, book, steps, {
        stages: [
          { name: 'reads', fromUs: 0 },
          { name: 'final-faults', fromUs: 12_000_000 },
        ],
      }),
    ).toBe('failed');
  });

  test.each([
    [-5, 5, 'passed'],
    [0, 0, 'passed'],
    [-5, 0, 'failed'],
  ])('accounts that have gained %d and %d: %s', (first, second, verdict) => {
    const steps: Step[] = [
      { f: 'transfer', type: 'info', value: ['a', 'b', 5] },
      { f: 'gained', key: 'a', output: first },
      { f: 'gained', key: 'b', output: second },
    ];
    expect(verdictOf(allOrNothing, transfer, steps)).toBe(verdict);
  });
});

describe('fresh-at-rest', () => {
  const put = (value: number, type: Operation['type'] = 'ok'): Step => ({ f: 'put', key: 'a', value, type });
  const get = (output: number, callUs?: number): Step => ({ f: 'get', key: 'a', output, callUs });

  test.each<[string, Step[], string]>([
    ['the last read is fresh', [put(1), put(2), get(1, 11_000_000), get(2)], 'passed'],
    ['it is stale', [put(1), put(2), get(1)], 'failed'],
    ['the later write may not have happened', [put(1), put(2, 'info'), get(1)], 'passed'],
    ['the earlier write may have happened later', [put(1, 'info'), put(2), get(1)], 'passed'],
  ])('%s', (_, steps, verdict) => {
    expect(verdictOf(freshAtRest, {}, steps)).toBe(verdict);
  });
});
