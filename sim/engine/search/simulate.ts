/** Runs a seed that is given as text, with the strategy that it names. */

import { type RaceHooks, runExperiments, withOneAtATime } from '../../web/races/run.ts';
import type { Pump } from '../kernel/loop.ts';
import type { RunControls, RunHooks } from '../run/options.ts';
import type { Outcome } from '../run/outcome.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type { Scenario } from '../scenario/index.ts';
import { observeCoveragePoints } from './branching.ts';
import { parseSeed } from './seed.ts';
import { simulateWorld } from './single-world.ts';
import { observeAlternatives } from './strategies/fault-free.ts';

/** The observers by name. Settings refer to them by name, because a function cannot be sent to a worker. */
const observers = { alternatives: observeAlternatives, 'coverage-points': observeCoveragePoints };

/** The options of a run that are plain data, and can be sent to a worker. */
export interface RunSettings extends RunControls {
  /** What to collect in `Outcome.observed`. It does not change the run. */
  readonly observe?: keyof typeof observers;
}

/** All options of a run. */
export interface RunOptions extends RunSettings, Omit<RunHooks, 'observer'>, RaceHooks {}

/**
 * Runs a scenario with one seed in this thread. The same arguments always lead to the same outcome, apart from `wallMs`.
 *
 * @throws TypeError if the catalogue lacks something that the scenario names; this cannot happen to a parsed scenario
 */
export async function simulate(
  scenario: Scenario,
  seed: string,
  catalogue: Catalogue,
  pump: Pump,
  { observe, ...options }: RunOptions = {},
): Promise<Outcome> {
  const observer = observe && { observer: observers[observe] };
  const outcome = await (runExperiments(scenario, parseSeed(seed), catalogue, pump, options) ??
    simulateWorld(scenario, seed, catalogue, pump, Object.assign(options, observer)));
  return scenario.regression === undefined
    ? outcome
    : withOneAtATime(outcome, scenario, catalogue, pump, options);
}
