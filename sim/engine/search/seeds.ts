/** Which seeds a sweep runs, and how machines share them. */

import type { SearchSubject, Strategy } from '../run/strategy.ts';
import { systemKindOf } from '../scenario/kind.ts';
import { runsProcesses } from '../scenario/machines/spec.ts';
import { isOpen } from '../scenario/open.ts';
import { failsWithinDefault, type Scenario } from '../scenario/scenario.ts';
import { formatSuffix } from './seed.ts';
import { few } from './strategies/few.ts';
import { attacks, rotations, strategies } from './strategies/index.ts';

/** `range` comes after the seeds pinned in the scenario; `pinned` are those alone. */
export type SeedChoice =
  | { readonly kind: 'one'; readonly seed: string }
  | { readonly kind: 'range'; readonly from: number; readonly to: number }
  | { readonly kind: 'pinned' };

/** One of `count` parts of a sweep, from 1. */
export interface Shard {
  readonly index: number;
  readonly count: number;
}

/** What a sweep was asked to run. */
export interface SeedRequest {
  readonly seeds: SeedChoice;
  /** Only this part of the seeds. */
  readonly shard?: Shard;
}

/** What the seeds of a scenario depend on. */
type Subject = SearchSubject & Pick<Scenario, 'seeds'>;

/** The seeds of one scenario in order, without duplicates. Every seed belongs to exactly one shard. */
export function seedsOf(choice: SeedChoice, scenario: Subject, shard?: Shard): string[] {
  const all = [...allSeeds(choice, scenario)];
  return shard === undefined ? all : all.filter((_, place) => place % shard.count === shard.index - 1);
}

function allSeeds(choice: SeedChoice, scenario: Subject): ReadonlySet<string> {
  if (choice.kind === 'one') return new Set([choice.seed]);
  return new Set([
    ...scenario.seeds,
    ...(choice.kind === 'range' ? seedsBetween(choice.from, choice.to, scenario) : []),
  ]);
}

/** The strategies of a scenario, each as often as it has turns. */
function rotationOf(scenario: SearchSubject): Strategy[] {
  if (few.appliesTo(scenario)) return rotations.objects.filter((strategy) => strategy.appliesTo(scenario));
  const usual = isOpen(scenario, 'duration') ? rotations.shortRuns : rotations.longRuns;
  const rotation =
    systemKindOf(scenario).isClusterOfPrograms && attacks.appliesTo(scenario)
      ? rotations.attacksFirst
      : usual;
  return rotation.filter((strategy) => strategy.appliesTo(scenario));
}

/** The seeds of a range. They take turns with the strategies that apply to the scenario. */
export function seedsBetween(from: number, to: number, scenario: SearchSubject): string[] {
  const portfolio = rotationOf(scenario).map(formatSuffix);
  return Array.from({ length: to - from + 1 }, (_, index) => {
    const number = from + index;
    return `${number}${portfolio[(number + portfolio.length - 1) % portfolio.length]}`;
  });
}

/** A scenario that shows too little with so many further seeds is taken to be unable to. */
const furtherSeedsMax = 100;

/**
 * The seeds that follow those of a sweep, in case it lacks evidence. Only a random search of a cluster gets any: runs of applications are
 * too slow, and a single seed asks for one particular run.
 */
export function seedsForEvidence(scenario: Scenario, seeds: readonly string[]): string[] {
  const { nemesis, machines, expect } = scenario;
  const areCheap = !runsProcesses(machines) || systemKindOf(scenario).isClusterOfPrograms;
  if (!areCheap || nemesis === undefined || expect.verdict !== 'passed' || seeds.length < 2) return [];
  const last = Number.parseInt(seeds.at(-1)!, 10) || 0;
  return seedsBetween(last + 1, last + furtherSeedsMax, scenario).filter((seed) => !seeds.includes(seed));
}

/**
 * The seeds to try if the scenario expects a failure: the pinned ones, and then all within its bound. One of them must
 * fail.
 */
export function seedsToFailure(scenario: Subject & Pick<Scenario, 'expect'>): string[] {
  const { within = failsWithinDefault } = scenario.expect.verdict === 'failed' ? scenario.expect : {};
  return seedsOf({ kind: 'range', from: 1, to: within }, scenario);
}

/**
 * Returns the search strategies that sweeps of the given scenarios cycle through. To run a seed with a particular strategy,
 * append the strategy's `suffix` to the seed.
 *
 * @example
 * import { listStrategies, loadScenario } from 'skerry';
 *
 * const loading = await loadScenario('scenario.yaml');
 * if (loading.ok) console.log(listStrategies([loading.loaded.scenario]).map(({ suffix }) => `17${suffix}`));
 */
export const listStrategies = (
  scenarios: readonly SearchSubject[],
): { readonly name: string; readonly about: string; readonly suffix: string }[] =>
  strategies
    .filter((strategy) => scenarios.some((scenario) => rotationOf(scenario).includes(strategy)))
    .map((strategy) => ({ name: strategy.name, about: strategy.about, suffix: formatSuffix(strategy) }));
