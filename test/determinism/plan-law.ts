/** The law of plans: running the plan of a run repeats that run. */

import { expect } from 'vitest';
import type { Scenario } from '../../sim/engine/index.ts';
import { firstDifference, planOf } from '../../sim/engine/run/plan.ts';
import { rotations } from '../../sim/engine/search/strategies/index.ts';
import type { ScenarioValue } from '../../sim/main.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { loadInput } from '../load.ts';
import { Profiles } from '../profiles.ts';
import { isRelease } from '../release.ts';

const strategies = [...new Set([...rotations.longRuns, ...rotations.shortRuns])];

/** One seed for each strategy that applies. */
export const seedsOfStrategies = (scenario: Scenario): string[] =>
  strategies
    .filter((strategy) => strategy.appliesTo(scenario))
    .map(({ name }, at) => (name === 'random' ? `${at + 1}` : `${at + 1}+${name}`));

export const loaded = async (scenario: object): Promise<Loaded> =>
  (await loadInput(scenario as ScenarioValue, {})).loaded;

export async function expectLaw(
  { scenario, catalogue }: Pick<Loaded, 'scenario' | 'catalogue'>,
  seeds: readonly string[],
) {
  const profiles = new Profiles();
  let operations = 0;
  for (const seed of new Set([...seeds, ...(isRelease ? seedsOfStrategies(scenario).slice(1) : [])])) {
    const run = (given: Scenario) => profiles.runGuarded(given, seed, catalogue, { record: 'full' });
    const original = await run(scenario);
    // A fault without an effect makes the run inconclusive, but is only mentioned in its plan.
    if (scenario.nemesis === undefined && original.reasons.some(({ type }) => type === 'idle-fault'))
      continue;
    const plan = planOf(scenario, original);
    expect(plan.workload.script, `seed ${seed}`).toBeDefined();
    expect(firstDifference(original, await run(plan)), `seed ${seed}`).toBeUndefined();
    operations += original.operations.ok;
  }
  expect(operations).toBeGreaterThan(seeds.length);
}
