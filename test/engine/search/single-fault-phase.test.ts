/** Which seeds the phase of single faults gets, decided on made-up outcomes. */
import { describe, expect, test } from 'vitest';
import type { Outcome, Scenario } from '../../../sim/engine/index.ts';
import { batchesOf, dueSeeds, type WantedSeeds } from '../../../sim/engine/search/batches.ts';
import { isOfSingleFaults } from '../../../sim/engine/search/seed.ts';
import { seedsBetween, seedsOf } from '../../../sim/engine/search/seeds.ts';
import { singleFaultProgress } from '../../../sim/engine/search/single-fault-phase.ts';
import type { ScenarioValue } from '../../../sim/main.ts';
import { loadInput } from '../../load.ts';
import { outcome } from './outcomes.ts';
import { store } from './single-faults/phase.ts';

const { loaded } = await loadInput(store() as ScenarioValue, {});

/** An outcome of a phase with so many parts, each of which tries two pairs and takes 10,000 events. */
function outcomeOf(seed: string, parts: number): Outcome {
  const part = Number.parseInt(seed, 10) % parts;
  const singleFaults = {
    parts,
    total: 2 * parts,
    tried: [`${part} a`, `${part} b`],
    missed: [],
    skipped: [],
    rounds: [],
  };
  return outcome(0, { seed, events: 9700, ...(isOfSingleFaults(seed) && { singleFaults }) });
}

function sweep(
  plan: WantedSeeds,
  parts: number,
  scenario: Scenario = loaded.scenario,
  costOf: (seed: string) => Partial<Outcome> = () => ({}),
): Outcome[] {
  const outcomes: Outcome[] = [];
  for (const { seeds } of batchesOf({ ...loaded, scenario }, plan, outcomes))
    outcomes.push(...seeds.map((seed) => ({ ...outcomeOf(seed, parts), ...costOf(seed) })));
  return outcomes;
}

const seedsIn = (outcomes: readonly Outcome[]) => outcomes.map(({ seed }) => seed);
const usual = (from: number, to: number) => seedsBetween(from, to, loaded.scenario);
const single = (from: number, to: number) =>
  Array.from({ length: to - from + 1 }, (_, at) => `${from + at}+single-faults`);
const planOf = (seeds: readonly string[]) => ({ seeds, whole: { seeds } });

describe('with a range of seeds', () => {
  test('the phase comes first, and takes the places of the last seeds', () => {
    expect(seedsIn(sweep(planOf(usual(101, 130)), 7))).toEqual([...single(101, 107), ...usual(101, 123)]);
  });

  test.each([1, 2, 5, 20])('it gets at most half of %d', (count) => {
    const half = count >> 1;
    expect(seedsIn(sweep(planOf(usual(1, count)), 50))).toEqual([
      ...single(1, half),
      ...usual(1, count - half),
    ]);
  });

  test.each([2, 3, 9])('%d shards run the seeds of the whole sweep between them', (count) => {
    const [choice, seeds] = [{ kind: 'range', from: 1, to: 40 } as const, usual(1, 40)];
    const outcomes = Array.from({ length: count }, (_, at) => ({ index: at + 1, count })).flatMap((shard) =>
      sweep({ seeds: seedsOf(choice, loaded.scenario, shard), whole: { seeds, shard } }, 11),
    );
    const whole = seedsIn(sweep(planOf(seeds), 11));
    expect(seedsIn(outcomes).sort()).toEqual(whole.toSorted());
    expect(dueSeeds(loaded, planOf(seeds), outcomes)).toEqual(whole);
  });
});

describe('with an effort', () => {
  const plan = { ...planOf(usual(1, 20)), effort: 4_000_000 };

  test('the whole phase comes on top of the seeds that the effort buys', () => {
    expect(seedsIn(sweep(plan, 30))).toEqual([...single(1, 30), ...usual(1, 40)]);
  });

  test.each([
    ['all runs', 5_000_000, 5_000_000, 4],
    ['all runs', 2_000_000, 2_000_000, 10],
    ['only the single faults', 5_000_000, 500_000, 20],
  ])('if %s make many system calls (%d, %d), %d of the usual seeds run', (_, ofSingle, ofUsual, count) => {
    const costOf = (seed: string) => ({ systemCalls: isOfSingleFaults(seed) ? ofSingle : ofUsual });
    const outcomes = sweep(plan, 4, loaded.scenario, costOf);
    expect(seedsIn(outcomes)).toEqual([...single(1, 4), ...usual(1, count)]);
    expect(dueSeeds(loaded, plan, outcomes)).toEqual(seedsIn(outcomes));
  });

  test('a long phase ends at four times the effort, and the rest has a range of seeds', () => {
    const outcomes = sweep(plan, 200);
    expect(seedsIn(outcomes)).toEqual([...single(1, 160), ...usual(1, 40)]);
    const { rest, ...counts } = singleFaultProgress(outcomes)!;
    expect(counts).toMatchObject({ tried: 320, total: 400 });
    const { from, to } = rest as { from: number; to: number };
    const further = sweep(planOf(usual(from, to)), 200);
    expect(singleFaultProgress(further)).toMatchObject({ tried: 80, rest: 'earlier' });
    expect(singleFaultProgress([...outcomes, ...further])).toEqual({
      tried: 400,
      total: 400,
      missed: 0,
      skipped: 0,
    });
  });
});

test('the rest begins with the first part that has not finished', () => {
  const outcomes = single(1, 4).map((seed) => ({
    ...outcomeOf(seed, 6),
    ...(seed === '2+single-faults' && { isCutShort: true as const }),
  }));
  expect(singleFaultProgress(outcomes)!.rest).toEqual({ from: 2, to: 11 });
});

test('a list of seeds is run as it is', () => {
  expect(seedsIn(sweep(planOf(['1', '2', '3', '4']), 9))).toEqual(['1', '2', '3', '4']);
});

test.each([
  ['a protocol', { protocol: 'raft' }],
  ['a scenario that fixes its duration', { ...store(), duration: '5s' }],
])('%s has no such phase', async (_, given) => {
  const { scenario } = (await loadInput(given as ScenarioValue, {})).loaded;
  const seeds = seedsBetween(1, 10, scenario);
  expect(seedsIn(sweep(planOf(seeds), 9, scenario))).toEqual(seeds);
});
