/** The seeds of a test: those in its code, unless environment variables override them. */

import { type Scenario, seedsBetween } from '../engine/index.ts';
import { describeUnknownStrategy } from '../engine/search/seed.ts';

/**
 * The seeds to run, given as a count (`200` means seeds 1 to 200), a range (`'5..80'`) or a list.
 *
 * If the scenario has random faults, the seeds in a count or range cycle through the search strategies and get names such as
 * `2+events` and `3+priorities`.
 */
export type Seeds = number | string | readonly (number | string)[];

export interface SeedOptions {
  /**
   * The seeds to run. Default: 20. The `SKERRY_SEEDS` environment variable overrides this option, and `SKERRY_SEED` overrides
   * both.
   */
  readonly seeds?: Seeds;
  /** Runs only this seed, ignoring `SKERRY_SEED` and `SKERRY_SEEDS`. */
  readonly seed?: number | string;
  /**
   * Explores rare event orderings in tests that have no random faults. With every second seed, one disk or one group of messages
   * is as slow as its latency setting allows. Default: `false`.
   */
  readonly priorities?: boolean;
}

const seedsDefault = 20;
const seedsMax = 1_000_000;

type Environment = Readonly<Record<string, string | undefined>>;

/** The seed in `SKERRY_SEED`: it runs alone, and its events are printed. */
export const seedInFocus = (environment: Environment = process.env): string | undefined =>
  environment.SKERRY_SEED === '' ? undefined : environment.SKERRY_SEED;

/** @throws RangeError the seeds are invalid or empty, or one names an unknown search strategy */
export function seedsFor(
  options: SeedOptions,
  scenario: Scenario,
  environment: Environment = process.env,
): string[] {
  const seeds = chooseSeeds(options, scenario, environment);
  const problem = seeds.map(describeUnknownStrategy).find((message) => message !== undefined);
  if (problem !== undefined) throw new RangeError(problem);
  return seeds;
}

function chooseSeeds(options: SeedOptions, scenario: Scenario, environment: Environment): string[] {
  const { seed, seeds = seedsDefault } = options;
  if (seed !== undefined) return [String(seed)];
  const focus = seedInFocus(environment);
  if (focus !== undefined) return [focus];
  const asked = environment.SKERRY_SEEDS;
  const chosen = seedList(asked || seeds, asked ? 'SKERRY_SEEDS' : 'seeds', options, scenario);
  return [...new Set([...scenario.seeds, ...chosen])];
}

function seedList(seeds: Seeds, name: string, options: SeedOptions, scenario: Scenario): string[] {
  if (typeof seeds === 'object') {
    if (seeds.length > 0) return seeds.map(String);
    throw new RangeError(`${name} is an empty list: nothing would be run`);
  }
  const [, from = '1', to] = /^(?:(\d{1,9})\.\.)?(\d{1,9})$/.exec(String(seeds)) ?? [];
  if (to === undefined || Number(from) > Number(to)) {
    const what = JSON.stringify(seeds);
    throw new RangeError(
      `${name} must be a count (200), a range (5..80) or a list, with at least one seed; received ${what}`,
    );
  }
  const count = Number(to) - Number(from) + 1;
  if (count > seedsMax)
    throw new RangeError(`${name} asks for ${count} seeds, but the maximum is ${seedsMax}`);
  return seedRange(Number(from), Number(to), options, scenario);
}

const seedRange = (
  from: number,
  to: number,
  { priorities = false }: SeedOptions,
  scenario: Scenario,
): string[] => seedsBetween(from, to, { ...scenario, wantsPriorities: priorities });

/** The seeds as `SKERRY_SEEDS` expects them: `1..200` if they are those of a range. */
export function seedsText(
  seeds: readonly string[],
  options: SeedOptions,
  scenario: Scenario,
): string | undefined {
  const from = Number.parseInt(seeds[0] ?? '', 10);
  const to = from + seeds.length - 1;
  const isRange =
    from >= 0 && seedRange(from, to, options, scenario).every((seed, index) => seed === seeds[index]);
  return isRange ? `${from}..${to}` : undefined;
}
