/** What a pass advises if it has tried little. */
import { describe, expect, test } from 'vitest';
import { notGuaranteedLines } from '../../reports/words/guarantees.ts';
import { singleFaultsText } from '../../reports/words/single-faults.ts';
import { fixedTimesLines } from '../../reports/words/treatment.ts';
import type { Outcome, Sweep } from '../../sim/engine/index.ts';
import { checkTotalsOf } from '../../sim/engine/search/check-totals.ts';
import { scenarioOf } from '../engine/run/fixture.ts';
import { outcome } from '../engine/search/outcomes.ts';

const linesFor = (...lines: string[]) => fixedTimesLines({ scenario: scenarioOf({ lines }) });

test('a pass with only timed faults says that one moment was tried, and how to try others', () => {
  expect(linesFor('faults: [{ at: 1s, kill: one }]')).toEqual([
    'Only one moment was tried: the fault hit at the same time in every seed, and may do harm at another. Remove "at" to let each seed aim it',
  ]);
});

test.each([
  [['faults: []']],
  [['faults: [{ at: 1s, kill: one }, { pause: one }]']],
  [['faults: [{ at: 1s, every: 100ms, kill: one }]']],
  [['faults: [{ at: 1s, kill: one }]', 'nemesis: {}']],
])('a pass with %j does not', (lines) => expect(linesFor(...lines)).toEqual([]));

test('a pass does not advise a check that it has just run', () => {
  const notGuaranteed = { durability: 'checks: [writes-kept]', linearizability: 'checks: [linearizable]' };
  const checks = checkTotalsOf([outcome(0, { checks: { 'writes-kept': { is: 'no-subject' } } })]);
  expect(notGuaranteedLines({ notGuaranteed, checks })).toEqual([
    'not guaranteed: durability, although these runs showed no violation',
    'not guaranteed: linearizability; to see why, add checks: [linearizable] and run all seeds',
  ]);
});

describe('a pass of programs says how many single faults were tried', () => {
  const textOf = (singleFaults?: Outcome['singleFaults']) => {
    const outcomes = [outcome(0, { seed: '1+single-faults', ...(singleFaults && { singleFaults }) })];
    return singleFaultsText({ sweep: { file: 'a.yaml', outcomes } as unknown as Sweep });
  };

  test.each([
    [{ total: 2, parts: 1 }, 'tried 2 of 2'],
    [
      { total: 6, parts: 1, missed: ['a', 'c', 'e'], skipped: ['d', 'f'] },
      'tried 2 of 6; 2 missed their moment or had no effect; 2 were skipped because the system was too slow to recover',
    ],
    [{ total: 30, parts: 3 }, 'tried 2 of 30; for the rest: skerry run a.yaml --seeds 2..5'],
  ])('with %j', (counts, text) =>
    expect(textOf({ tried: ['a', 'b'], missed: [], skipped: [], rounds: [], ...counts })).toBe(text),
  );

  test('also if there were none', () => expect(textOf()).toMatch(/^none were tried/));
});
