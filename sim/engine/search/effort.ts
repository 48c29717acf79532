/**
 * How much a sweep searches if nobody has chosen its seeds. The amount is counted in simulated events and system calls, so it is the same on every
 * computer and with any number of workers.
 */
import type { Outcome } from '../run/outcome.ts';
import type { Scenario } from '../scenario/index.ts';
import { systemKindOf } from '../scenario/kind.ts';
import { runsProcesses } from '../scenario/machines/spec.ts';
import { isOfSingleFaults } from './seed.ts';
import { seedsBetween } from './seeds.ts';

/** In events of a protocol: about half a minute of one processor. */
export const effortDefault = 2_000_000;
/** Building the world of a run and judging it take about as long as this many events. */
const runEvents = 300;
/** An event of an ordinary program takes about as long as this many events of a protocol. */
const programWeight = 10;
/** A system call of an executable takes about as long as this many events of a protocol. One event may have a thousand calls. */
const systemCallWeight = 1.5;
/** A run that hangs takes seconds of real time, however few events it has. It counts as this many, so that an effort allows twenty. */
const abortedRunEvents = 100_000;
/** Rounding keeps the last batch from being a few seeds, during which most workers would be idle. */
const seedsStep = 20;

/** The usual number of seeds may take this many times the effort. A system that needs more than that gets fewer seeds. */
const usualSeedsFactor = 8;
const seedsMin = 4;

/** What tells the cost of a run. */
export type RunCost = Pick<Outcome, 'seed' | 'events' | 'systemCalls' | 'isAborted'>;

/** Whether more seeds try more: each is a short, random run of a cluster that should pass. */
export const gainsFromEffort = (scenario: Scenario): boolean =>
  systemKindOf(scenario).hasShortRuns &&
  scenario.expect.verdict === 'passed' &&
  scenario.workload.script === undefined &&
  scenario.regression === undefined;

/** What a run has cost, in events of a protocol. */
export const workOf = ({ machines }: Scenario, { events, systemCalls = 0, isAborted }: RunCost): number =>
  (events + runEvents) * (runsProcesses(machines) ? programWeight : 1) +
  systemCalls * systemCallWeight +
  (isAborted ? abortedRunEvents : 0);

export const totalWorkOf = (scenario: Scenario, runs: readonly RunCost[]): number =>
  runs.reduce((sum, run) => sum + workOf(scenario, run), 0);

/**
 * As many of the usual seeds of a sweep as it can afford, if they take as much work as those so far, or else as the single faults. Pinned seeds
 * always stay, and so do those that have run.
 */
export function affordableSeeds(
  scenario: Scenario,
  effort: number,
  seeds: readonly string[],
  all: readonly RunCost[],
): readonly string[] {
  const bySeed = new Map(all.map((run) => [run.seed, run]));
  // A saved failure may have run out of turn, so only the seeds before the first gap count.
  const next = seeds.findIndex((seed) => !bySeed.has(seed));
  if (next < 0) return seeds;
  const sample =
    next > 0
      ? seeds.slice(0, next).map((seed) => bySeed.get(seed)!)
      : all.filter(({ seed }) => isOfSingleFaults(seed));
  if (sample.length === 0) return seeds;
  const count = (usualSeedsFactor * effort * sample.length) / totalWorkOf(scenario, sample);
  return seeds.slice(0, Math.max(scenario.seeds.length + seedsMin, next, Math.floor(count)));
}

/**
 * The seeds that would use up the rest of an effort, if they took as much work as those so far. Single faults have an allowance of their own.
 * @param effort in events; see `effortDefault`
 */
export function seedsForEffort(scenario: Scenario, effort: number, all: readonly RunCost[]): string[] {
  const outcomes = all.filter(({ seed }) => !isOfSingleFaults(seed));
  if (outcomes.length === 0) return [];
  const work = totalWorkOf(scenario, outcomes);
  const affordable = ((effort - work) / work) * outcomes.length;
  const count = Math.max(0, Math.floor(affordable / seedsStep)) * seedsStep;
  const tried = new Set(outcomes.map(({ seed }) => seed));
  return seedsBetween(1, tried.size + count, scenario)
    .filter((seed) => !tried.has(seed))
    .slice(0, count);
}
