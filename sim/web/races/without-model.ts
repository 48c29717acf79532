/**
 * A service with invariants and faults, but no model, is searched by random runs. One further seed follows the work of its requests through
 * planned faults, as `model: self` would, and checks the invariants at rest.
 */

import { isCluster } from '../../engine/scenario/cluster.ts';
import { withoutMachineFaults } from '../../engine/scenario/machines/spec.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { selfModel } from '../../engine/scenario/self-model.ts';
import { serialEquivalenceCheck } from '../evidence.ts';

export const recoverySeed = 'recovery';

export function hasRecoverySeed(scenario: Scenario): boolean {
  const { workload, invariants = {}, nemesis, faults, machines } = scenario;
  const hasFaults = nemesis !== undefined || faults.length > 0 || withoutMachineFaults(machines) !== machines;
  const isRandom = workload.type === 'http' && workload.model === undefined && workload.script === undefined;
  return isRandom && hasFaults && Object.keys(invariants).length > 0 && !isCluster(scenario);
}

export const isRecoverySeed = (scenario: Scenario, seed: string): boolean =>
  seed === recoverySeed && hasRecoverySeed(scenario);

/** Other checks, such as that for progress, need a steady load. */
const keptChecks = ['connections-returned', 'requests-answered'];

/** The scenario from which the experiments of that seed are made. */
export const withSelfModel = (scenario: Scenario): Scenario => ({
  ...scenario,
  workload: { ...scenario.workload, model: selfModel },
  checks: [
    { name: serialEquivalenceCheck, options: {} },
    ...scenario.checks.filter(({ name }) => keptChecks.includes(name)),
  ],
});
