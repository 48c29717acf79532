/** The race finder as a search method of the engine. */

import { causeOf } from '../../engine/run/judging/causes.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import { isComparedSerially } from '../../engine/scenario/self-model.ts';
import type { SearchMethod } from '../../engine/search/method.ts';
import { isUnfinished } from './progress.ts';
import { runExperiments, withOneAtATime } from './run.ts';
import { AgendaPlan, hasAgenda, isExperiment, isJudgedSerially, isPartOfAgenda } from './sweep.ts';
import { unprovenByExperiments } from './unproven.ts';
import { hasRecoverySeed, isRecoverySeed, recoverySeed } from './without-model.ts';

/** Undefined unless the scenario has `model: self`, or invariants and faults in its place. */
export function raceMethodOf(scenario: Scenario): SearchMethod | undefined {
  const lacksModel = hasRecoverySeed(scenario);
  if (!isComparedSerially(scenario.workload) && !isJudgedSerially(scenario) && !lacksModel) return undefined;
  return {
    async run({ seed, catalogue, pump, options, runWorld }) {
      const outcome = await (runExperiments(scenario, seed, catalogue, pump, options) ?? runWorld());
      return scenario.regression === undefined
        ? outcome
        : withOneAtATime(outcome, scenario, catalogue, pump, options);
    },
    isShare: (seed) => isPartOfAgenda(scenario, seed) || isRecoverySeed(scenario, seed),
    isMinimal: isExperiment(scenario),
    scriptFor: ({ methodResults, violations: [first] }) =>
      first && methodResults?.scripts?.[causeOf(first).name],
    unproven: (outcomes) => unprovenByExperiments(scenario, outcomes),
    isUnfinished,
    ...(lacksModel && scenario.expect.verdict === 'passed' && { ownSeeds: [recoverySeed] }),
    ...(hasAgenda(scenario) && { plan: new AgendaPlan(scenario) }),
  };
}
