/** Which seeds a sweep with `model: self` runs. */
import { serialEquivalenceCheck } from '../check/index.ts';
import type { Outcome } from '../run/outcome.ts';
import { withoutMachineFaults } from '../scenario/machines/spec.ts';
import type { Scenario } from '../scenario/scenario.ts';

export const isJudgedSerially = ({ checks }: Scenario): boolean =>
  checks.some(({ name }) => name === serialEquivalenceCheck);

/** Whether the plain seeds of a scenario are the parts of an agenda. Seeds that name a strategy are ordinary random runs. */
export const hasAgenda = (scenario: Scenario): boolean =>
  isJudgedSerially(scenario) && scenario.workload.script === undefined;

export const isPartOfAgenda = (scenario: Scenario, seed: string): boolean =>
  hasAgenda(scenario) && !/[+~]/.test(seed);

/** Whether a scenario is a script of experiments. One seed then tries all of its other schedules, and there is nothing to shrink. */
export const isExperiment = (scenario: Scenario): boolean =>
  isJudgedSerially(scenario) &&
  !hasAgenda(scenario) &&
  scenario.faults.length === 0 &&
  scenario.nemesis === undefined;

/** After a milder finding, a sweep that should stop looks for damaged data in so many more parts. */
export const partsAfterMildFinding = 3;

/**
 * The seeds that a sweep runs in place of those that it was asked for: one for each part of the agenda, however many those are, and then
 * the given ones as random runs for the checks that need no comparison. Without any faults, one random run is enough.
 * @param asked those of all shards
 * @param outcomes any part tells how many there are. Until one is known, there are taken to be `partsMin`
 */
export function agendaSeeds(
  scenario: Scenario,
  asked: readonly string[],
  outcomes: readonly Outcome[],
  partsMin = 1,
) {
  const { nemesis, faults, machines, varied = [], seeds: pinned } = scenario;
  const count = outcomes.find(({ raceCoverage }) => raceCoverage)?.raceCoverage?.parts ?? partsMin;
  const from = Number(
    /^[1-9]\d{0,13}(?=\+|$)/.exec(asked.find((seed) => !pinned.includes(seed) || seed === '1') ?? '')?.[0] ??
      1,
  );
  const isVaried =
    nemesis !== undefined || faults.length + varied.length > 0 || withoutMachineFaults(machines) !== machines;
  return {
    parts: Array.from({ length: count }, (_, at) => String(from + at)),
    random: asked
      .slice(0, isVaried ? undefined : 1)
      .map((seed) => (seed.includes('+') ? seed : `${seed}+random`)),
  };
}
