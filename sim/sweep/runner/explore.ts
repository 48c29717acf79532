/** Runs everything that can happen in a small scenario, as far as a number of changes to a fault-free run goes. */
import { alternativesOf, type Explored, faultFreeSeed, judgeSweep } from '../../engine/index.ts';
import { withoutOpenSettings } from '../../engine/scenario/open.ts';
import type { Loaded } from '../load/load.ts';
import { type SweepOptions, type SweepResult, sweep } from './sweep.ts';

/**
 * Runs the fault-free run, then all runs with one change, and so on. Ends before `changesMax` once a run fails, so that the
 * failure needs as few changes as possible.
 *
 * @param onLevel is called before each number of changes, with the number of runs that it takes
 */
export async function explore(
  loaded: Loaded,
  changesMax: number,
  { budgetMs, ...options }: Omit<SweepOptions, 'seeds' | 'settings'>,
  onLevel: (runs: number) => void = () => {},
): Promise<SweepResult> {
  const startMs = performance.now();
  const levels: SweepResult[] = [];
  const known = new Set<string>();
  let explored: Explored = {};
  let seeds: readonly string[] = [faultFreeSeed];
  for (let changes = 0; changes <= changesMax && seeds.length > 0; changes += 1) {
    onLevel(seeds.length);
    const level = await sweep(loaded, {
      ...options,
      seeds,
      ...(changes < changesMax && { settings: { observe: 'alternatives' } }),
      ...(budgetMs !== undefined && { budgetMs: Math.max(1, budgetMs - (performance.now() - startMs)) }),
    });
    const { outcomes } = level;
    // Drops `observed`, which holds thousands of seeds for each run and is no longer needed.
    levels.push({ ...level, outcomes: outcomes.map(({ observed: _, ...outcome }) => outcome) });
    if (outcomes.length < seeds.length) {
      explored = { ...explored, next: { runs: seeds.length, done: outcomes.length } };
      break;
    }
    explored = { changes };
    if (outcomes.some((outcome) => outcome.verdict === 'failed' && !options.isTolerated?.(outcome))) break;
    seeds = outcomes.flatMap((outcome) => {
      // The same run again: its changes made no difference, and would make none together with others.
      if (known.has(outcome.fingerprint)) return [];
      known.add(outcome.fingerprint);
      return alternativesOf(outcome);
    });
  }
  const outcomes = levels.flatMap((level) => level.outcomes);
  return {
    ...levels[0]!,
    outcomes,
    ...judgeSweep({ ...loaded, scenario: asExplored(loaded.scenario) }, outcomes),
    nondeterministic: levels.flatMap(({ nondeterministic }) => nondeterministic),
    explored,
  };
}

/** The changes replace the nemesis, so its faults need not have had an effect. Nor does an exploration draw any settings. */
export function asExplored(given: Loaded['scenario']): Loaded['scenario'] {
  const { nemesis: _, ...scenario } = withoutOpenSettings(given);
  return { ...scenario, atLeast: { ...scenario.atLeast, faults: 0 } };
}
