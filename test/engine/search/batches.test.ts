/** Which seeds a sweep runs next, decided on made-up outcomes. */

import { describe, expect, test } from 'vitest';
import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import { createCatalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import type { Scenario } from '../../../sim/engine/scenario/index.ts';
import { batchesOf, endsSweep, type WantedSeeds } from '../../../sim/engine/search/batches.ts';
import { Branches } from '../../../sim/engine/search/branches.ts';
import { isBranch, parseSeed } from '../../../sim/engine/search/seed.ts';
import { seedsBetween } from '../../../sim/engine/search/seeds.ts';
import { scenarioOf } from '../run/fixture.ts';
import { broken, outcome } from './outcomes.ts';

const catalogue = createCatalogue();

const protocol = scenarioOf({});
const seedsTo = (last: number) => Array.from({ length: last }, (_, index) => String(index + 1));

/** The seeds of each batch, if every seed has the outcome that `run` gives it. */
function batches(plan: WantedSeeds, run = (_seed: string) => outcome(0), scenario: Scenario = protocol) {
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

describe('with branches', () => {
  /** The seeds of each batch, if every tenth seed has a near miss of a kind of its own. */
  function branching(plan: WantedSeeds) {
    const [all, outcomes, branches] = [[] as (readonly string[])[], [] as Outcome[], new Branches()];
    for (const { seeds } of batchesOf({ scenario: protocol, catalogue }, plan, outcomes, branches)) {
      all.push(seeds);
      for (const seed of seeds) {
        const observed = /^\d*0(\+\w+)?$/.test(seed)
          ? [{ name: seed, source: 'contract', atUs: 5, events: 50 }]
          : [];
        outcomes.push({ ...outcome(0, { events: 700 }), seed, observed });
        branches.add(outcomes.at(-1)!);
      }
    }
    return all;
  }

  test('all seeds that were asked for run, in small batches that also follow the earlier ones', () => {
    const all = branching({ seeds: seedsTo(150) });
    expect(all.map(({ length }) => length)).toEqual([32, 48, 48, 48, 33]);
    expect(all.flat().filter((seed) => !isBranch(seed))).toEqual(seedsTo(150));
  });

  test('a few seeds run alone', () => {
    expect(branching({ seeds: seedsTo(100) })).toEqual([seedsTo(100)]);
  });

  test('an effort does not grow', () => {
    const seeds = branching({ seeds: seedsBetween(1, 20, protocol), effort: 300_000 }).flat();
    expect(seeds.length).toBeLessThanOrEqual(300);
    expect(seeds.filter(isBranch).length).toBeGreaterThan(80);
  });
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

test('further seeds also run if accepted findings have ended the first ones too early', () => {
  const early = { ...broken(0, 'one-leader'), operations: { ...outcome(0).operations, ok: 0 } };
  const plan = { seeds: ['a', 'b'], forEvidence: seedsTo(12) };
  const run = (seed: string) => (plan.seeds.includes(seed) ? early : outcome(0));
  expect(batches({ ...plan, isTolerated: () => true }, run)).toEqual([plan.seeds, seedsTo(4)]);
  expect(batches(plan, run)).toEqual([plan.seeds]);
});

describe('an effort', () => {
  // With what a run costs besides its events, each seed does 1,000 events of work.
  const run = () => outcome(0, { events: 700 });
  const plan = { seeds: seedsTo(20), effort: 300_000 };
  const numbers = (all: readonly (readonly string[])[]) => all.flat().map((seed) => parseSeed(seed).base);
  const first = seedsBetween(1, 20, protocol);

  test('buys consecutive seeds in growing batches, and fewer if the runs are longer', () => {
    const all = batches({ ...plan, seeds: first }, run);
    expect(all.map(({ length }) => length)).toEqual([20, 80, 200]);
    expect(numbers(all)).toEqual(seedsTo(300));
    expect(batches(plan, () => outcome(0, { events: 2700 })).flat()).toHaveLength(100);
    expect(batches(plan, () => outcome(0, { events: 20_000 }))).toEqual([plan.seeds]);
  });

  test('goes on after a few undecided runs, but not if all are', () => {
    const undecided = outcome(0, {
      events: 700,
      verdict: 'inconclusive',
      reasons: [{ type: 'unanswered-reads', text: '' }],
    });
    expect(batches(plan, (seed) => (seed === '6' ? undecided : run())).flat()).toHaveLength(300);
    expect(batches(plan, () => undecided)).toEqual([plan.seeds]);
  });

  test('announces how many seeds there will be', () => {
    const estimates: number[] = [];
    batches({ ...plan, onEstimate: (seeds) => estimates.push(seeds) }, run);
    expect(estimates).toEqual([300, 300, 300]);
  });

  test('is not spent on a sweep that is inconclusive', () => {
    const idle = outcome(0, { verdict: 'inconclusive', reasons: [{ type: 'no-operations' }] });
    expect(batches(plan, () => idle)).toEqual([plan.seeds]);
  });

  test('is spent although a sometimes assertion has not been reached', () => {
    const unreached = () => outcome(0, { events: 700, sometimes: { 'room-full': false } });
    expect(batches({ ...plan, seeds: first }, unreached).flat()).toHaveLength(300);
  });

  /** How many seeds run if each violates the checks that `violated` gives for its number. */
  function countWith(violated: (seed: number) => string[], more: Partial<WantedSeeds> = {}, change = {}) {
    const failing = (seed: string) => {
      const checks = violated(Number.parseInt(seed, 10));
      return checks.length === 0 ? run() : { ...broken(0, ...checks), events: 700, ...change };
    };
    return batches({ ...plan, seeds: first, ...more }, failing).flat().length;
  }

  test.each([3, 50])('goes on after seed %d has failed, unless it bails', (failing) => {
    const violated = (seed: number) => (seed === failing ? ['linearizable'] : []);
    expect(countWith(violated)).toBe(300);
    expect(countWith(violated, { bail: true })).toBe(failing === 3 ? 20 : 100);
    expect(countWith(violated, { bail: true, isTolerated: () => true })).toBe(300);
  });

  test('is spent although every run ends in an error before anything has succeeded', () => {
    const operations = { ...outcome(0).operations, ok: 0 };
    expect(countWith(() => ['no-uncaught-error'], {}, { operations })).toBe(300);
  });

  test('ends early if nearly every run has the same wrong data', () => {
    const always = () => ['linearizable'];
    expect(countWith(always)).toBe(100);
    expect(countWith(always, { isExhaustive: true })).toBe(300);
    expect(countWith((seed) => (seed % 2 === 0 ? always() : []))).toBe(300);
    expect(countWith((seed) => (seed === 90 ? ['writes-kept'] : always()))).toBe(300);
  });

  test('counts the real time that a hang takes', () => {
    const effort = 2_000_000;
    expect(countWith(() => ['no-livelock'], { effort }, { isAborted: true })).toBe(20);
    const rare = (seed: number) => (seed === 3 ? ['no-livelock'] : []);
    expect(countWith(rare, { effort }, { isAborted: true })).toBeGreaterThan(1000);
  });

  test('ends at a run that is unsupported', () => {
    const unsupported = { capability: 'a GPU', instead: '' };
    expect(countWith((seed) => (seed === 50 ? ['progress'] : []), {}, { unsupported })).toBe(100);
  });
});

test('the search for an expected failure goes on after an unsupported run, at which bail stops', () => {
  const refused = outcome(1, {
    verdict: 'inconclusive',
    unsupported: { capability: 'a GPU', instead: '' } as never,
  });
  const stops = (plan: Partial<WantedSeeds>) =>
    [refused, broken(2, 'linearizable')].map((each) => endsSweep(protocol, plan, each));
  expect(stops({})).toEqual([false, false]);
  expect(stops({ untilFailure: true })).toEqual([false, true]);
  expect(stops({ bail: true })).toEqual([true, true]);
});
