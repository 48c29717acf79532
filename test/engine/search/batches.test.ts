/** Which seeds a sweep runs next, decided on made-up outcomes. */
import { describe, expect, test } from 'vitest';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import type { Scenario } from '../../../sim/engine/scenario/index.ts';
import { batchesOf, endsSweep, type SeedPlan } from '../../../sim/engine/search/batches.ts';
import { Branches } from '../../../sim/engine/search/branching.ts';
import { scenarioOf } from '../run/fixture.ts';
import { broken, outcome } from './outcomes.ts';

const catalogue = { plugins: [] };

const protocol = scenarioOf({});
const seedsTo = (last: number) => Array.from({ length: last }, (_, index) => String(index + 1));

/** The seeds of each batch, if every seed has the outcome that `run` gives it. */
function batches(plan: SeedPlan, run = (_seed: string) => outcome(0), scenario: Scenario = protocol) {
  const [all, outcomes]: [(readonly string[])[], Outcome[]] = [[], []];
  for (const { seeds, isLast } of batchesOf({ scenario, catalogue }, plan, outcomes)) {
    all.push(seeds);
    outcomes.push(...seeds.map((seed) => ({ ...run(seed), seed })));
    if (outcomes.slice(-seeds.length).some(isLast)) break;
  }
  return all;
}

const failingAt = (failing: string) => (seed: string) =>
  seed === failing ? broken(0, 'linearizable') : outcome(0);

test('the seeds of a protocol all run at once', () => {
  expect(batches({ seeds: seedsTo(100) })).toEqual([seedsTo(100)]);
});

test('with branches, later batches wait for the outcomes of earlier ones', () => {
  const all = [...batchesOf({ scenario: protocol, catalogue }, { seeds: seedsTo(150) }, [], new Branches())];
  expect(all.map(({ seeds }) => seeds.length)).toEqual([64, 64, 22]);
});

describe('the reserve', () => {
  const plan = { seeds: ['1', '2'], reserve: ['3', '4'] };

  test('runs only if no seed has failed', () => {
    expect(batches(plan)).toEqual([plan.seeds, plan.reserve]);
    expect(batches(plan, failingAt('2'))).toEqual([plan.seeds]);
    expect(batches({ ...plan, isTolerated: () => true }, failingAt('2'))).toEqual([plan.seeds, plan.reserve]);
  });

  test('stops at its first failure, even without bail', () => {
    const all = [...batchesOf({ scenario: protocol, catalogue }, plan, [outcome(1)])];
    expect(all.map(({ isLast }) => isLast(broken(3, 'linearizable')))).toEqual([false, true]);
  });
});

test('further seeds run four at a time, until there is enough evidence', () => {
  const idle = outcome(0, { verdict: 'inconclusive', reasons: [{ type: 'no-operations' }] });
  const plan = { seeds: ['a', 'b'], forEvidence: seedsTo(12) };
  const sizes = (run: (seed: string) => Outcome) => batches(plan, run).map(({ length }) => length);
  expect(sizes(() => outcome(0))).toEqual([2]);
  expect(sizes((seed) => (seed === '6' ? outcome(0) : idle))).toEqual([2, 4, 4]);
  expect(sizes(() => idle)).toEqual([2, 4, 4, 4]);
});

test('the search for an expected failure goes on after an unsupported run, at which bail stops', () => {
  const refused = outcome(1, {
    verdict: 'inconclusive',
    unsupported: { capability: 'a GPU', instead: '' } as never,
  });
  const stops = (plan: Partial<SeedPlan>) =>
    [refused, broken(2, 'linearizable')].map((each) => endsSweep(protocol, plan, each));
  expect(stops({})).toEqual([false, false]);
  expect(stops({ untilFailure: true })).toEqual([false, true]);
  expect(stops({ bail: true })).toEqual([true, true]);
});
