/** The race finder as a search method of the engine. */

import type { Run } from '../../sim/engine/run/build.ts';
import { causeOf } from '../../sim/engine/run/judging/causes.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import { isWholePlan } from '../../sim/engine/scenario/scenario.ts';
import { isComparedSerially } from '../../sim/engine/scenario/self-model.ts';
import type { NeedOptions, SearchMethod, SeedRun } from '../../sim/engine/search/method.ts';
import { undisturbedHistoryOf } from './odd-answers.ts';
import { isUnfinished } from './progress.ts';
import { previewSeed } from './results.ts';
import { runExperiments, takeSurvey, withOddAnswers, withOneAtATime } from './run.ts';
import { AgendaSeeds, hasAgenda, isExperiment, isJudgedSerially, isPartOfAgenda } from './sweep.ts';
import { unprovenByExperiments } from './unproven.ts';
import { hasRecoverySeed, isRecoverySeed, recoverySeed } from './without-model.ts';

/**
 * Returns the race finder for a scenario, or undefined if it does not apply. It applies with `model: self`, and to scenarios that have
 * invariants and faults but no model.
 */
export function raceMethodOf(scenario: Scenario): SearchMethod | undefined {
  const lacksModel = hasRecoverySeed(scenario);
  if (!isComparedSerially(scenario.workload) && !isJudgedSerially(scenario) && !lacksModel) return undefined;
  const isShare = (seed: string) => isPartOfAgenda(scenario, seed) || isRecoverySeed(scenario, seed);
  return {
    async run(seedRun) {
      const outcome = await (runExperiments(scenario, seedRun.seed, seedRun) ??
        runRandomly(scenario, seedRun));
      return scenario.regression === undefined ? outcome : withOneAtATime(outcome, scenario, seedRun);
    },
    isShare,
    ...((hasAgenda(scenario) || lacksModel) && {
      surveying: {
        take: (surveyor) => takeSurvey(scenario, surveyor),
        // A recorded run is mostly that of a failure, and should not wait for a survey that only a pass would use.
        isNeededBy: (seed, options) =>
          isShare(seed)
            ? seed !== previewSeed
            : investigatesOddAnswers(scenario, options) && options.record !== 'full',
      },
    }),
    isMinimal: isExperiment(scenario),
    scriptFor: ({ methodResults, violations: [first] }) =>
      first && methodResults?.scripts?.[causeOf(first).name],
    unproven: (outcomes) => unprovenByExperiments(scenario, outcomes),
    isUnfinished,
    ...(lacksModel && scenario.expect.verdict === 'passed' && { ownSeeds: [recoverySeed] }),
    ...(hasAgenda(scenario) && { chooser: new AgendaSeeds(scenario) }),
  };
}

const investigatesOddAnswers = (
  scenario: Scenario,
  { driver, isTrial, isAlone, untilUs }: NeedOptions,
): boolean =>
  hasAgenda(scenario) && !isWholePlan(scenario) && !driver && !isTrial && !isAlone && untilUs === undefined;

/**
 * Performs an ordinary random run. If it passes and is part of a systematic search for races, also investigates its "odd answers":
 * responses that only occurred while requests overlapped.
 */
async function runRandomly(scenario: Scenario, seedRun: SeedRun): Promise<Outcome> {
  const { options, runWorld } = seedRun;
  if (!investigatesOddAnswers(scenario, options)) return runWorld();
  let watched!: Run;
  const outcome = await runWorld((run) => {
    watched = run;
  });
  return outcome.verdict === 'passed'
    ? withOddAnswers(outcome, undisturbedHistoryOf(watched), scenario, seedRun)
    : outcome;
}
