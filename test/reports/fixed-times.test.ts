/** What a pass advises if it has tried little. */
import { expect, test } from 'vitest';
import { notPromisedLines } from '../../reports/words/promises.ts';
import { fixedTimesLines } from '../../reports/words/treatment.ts';
import { checkTotalsOf } from '../../sim/engine/search/check-totals.ts';
import { scenarioOf } from '../engine/run/fixture.ts';
import { outcome } from '../engine/search/outcomes.ts';

const linesFor = (...lines: string[]) => fixedTimesLines({ scenario: scenarioOf({ lines }) });

test('a pass with only timed faults says that one moment was tried, and how to try others', () => {
  expect(linesFor('faults: [{ at: 1s, kill: one }]')).toEqual([
    'one moment tried: the fault struck at the same time in every seed. Remove "at" to let each seed aim it',
  ]);
});

test.each([
  [['faults: []']],
  [['faults: [{ at: 1s, kill: one }, { pause: one }]']],
  [['faults: [{ at: 1s, every: 100ms, kill: one }]']],
  [['faults: [{ at: 1s, kill: one }]', 'nemesis: {}']],
])('a pass with %j does not', (lines) => expect(linesFor(...lines)).toEqual([]));

test('a pass does not advise a check that it has just run', () => {
  const notPromised = { durability: 'checks: [writes-kept]', linearizability: 'checks: [linearizable]' };
  const checks = checkTotalsOf([outcome(0, { checks: { 'writes-kept': { is: 'no-subject' } } })]);
  expect(notPromisedLines({ notPromised, checks })).toEqual([
    'not promised: durability, although these runs showed no violation',
    'not promised: linearizability; a full sweep with checks: [linearizable] shows why',
  ]);
});
