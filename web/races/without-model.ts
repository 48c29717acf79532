/**
 * A scenario with invariants and faults but no model is tested with random runs, plus one extra seed that is defined here. That seed
 * injects planned faults into the work that requests trigger, as `model: self` does, and checks the invariants once the system is idle.
 */

import { systemKindOf } from '../../sim/engine/scenario/kind.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import { selfModel } from '../../sim/engine/scenario/self-model.ts';
import { serialEquivalenceCheck } from '../evidence.ts';
import { hasFaults } from './sweep.ts';

export const recoverySeed = 'recovery';

export function hasRecoverySeed(scenario: Scenario): boolean {
  const { workload, invariants = {} } = scenario;
  const isRandom = workload.type === 'http' && workload.model === undefined && workload.script === undefined;
  return (
    isRandom && hasFaults(scenario) && Object.keys(invariants).length > 0 && !systemKindOf(scenario).isCluster
  );
}

export const isRecoverySeed = (scenario: Scenario, seed: string): boolean =>
  seed === recoverySeed && hasRecoverySeed(scenario);

/** The checks that stay enabled for the recovery seed. Others, such as `progress`, need a steady load. */
const keptChecks = ['connections-returned', 'requests-answered'];

/** Converts a scenario to `model: self`, so that the recovery seed can run experiments on it. */
export const withSelfModel = (scenario: Scenario): Scenario => ({
  ...scenario,
  workload: { ...scenario.workload, model: selfModel },
  checks: [
    { name: serialEquivalenceCheck, options: {} },
    ...scenario.checks.filter(({ name }) => keptChecks.includes(name)),
  ],
});
