/**
 * How much a sweep searches if nobody has chosen its seeds. The amount is counted in simulated events, so it is the same on every
 * computer and with any number of workers.
 */
import type { Outcome } from '../run/outcome.ts';
import { hasShortRuns } from '../scenario/cluster.ts';
import type { Scenario } from '../scenario/index.ts';
import { runsProcesses } from '../scenario/machines/spec.ts';
import { isOfSingleFaults } from './seed.ts';
import { seedsBetween } from './seeds.ts';

/** In events of a protocol: about half a minute of one processor. */
export const effortDefault = 2_000_000;
/** Building the world of a run and judging it take about as long as this many events. */
const runEvents = 300;
/** An event of an ordinary program takes about as long as this many events of a protocol. */
const programWeight = 10;
/** A run that hangs takes seconds of real time, however few events it has. It counts as this many, so that an effort allows twenty. */
const abortedRunEvents = 100_000;
/** Rounding keeps the last batch from being a few seeds, during which most workers would be idle. */
const seedsStep = 20;

/** Whether more seeds try more: each is a short, random run of a cluster that should pass. */
export const gainsFromEffort = (scenario: Scenario): boolean =>
  hasShortRuns(scenario) &&
  scenario.expect.verdict === 'passed' &&
  scenario.workload.script === undefined &&
  scenario.regression === undefined;

/** What a run has cost, in events of a protocol. */
export const workOf = (
  { machines }: Scenario,
  { events, isAborted }: Pick<Outcome, 'events' | 'isAborted'>,
): number =>
  (events + runEvents) * (runsProcesses(machines) ? programWeight : 1) + (isAborted ? abortedRunEvents : 0);

/**
 * The seeds that would use up the rest of an effort, if they took as much work as those so far. Single faults have an allowance of their own.
 * @param effort in events; see `effortDefault`
 */
export function seedsForEffort(
  scenario: Scenario,
  effort: number,
  all: readonly Pick<Outcome, 'seed' | 'events' | 'isAborted'>[],
): string[] {
  const outcomes = all.filter(({ seed }) => !isOfSingleFaults(seed));
  if (outcomes.length === 0) return [];
  const work = outcomes.reduce((sum, outcome) => sum + workOf(scenario, outcome), 0);
  const affordable = ((effort - work) / work) * outcomes.length;
  const count = Math.max(0, Math.floor(affordable / seedsStep)) * seedsStep;
  const tried = new Set(outcomes.map(({ seed }) => seed));
  return seedsBetween(1, tried.size + count, scenario)
    .filter((seed) => !tried.has(seed))
    .slice(0, count);
}
