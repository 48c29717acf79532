/** Runs a seed that is given as text, with the search method of its scenario and the strategy that it names. */

import type { Pump } from '../kernel/loop.ts';
import type { Run } from '../run/build.ts';
import type { RunControls, RunHooks } from '../run/options.ts';
import type { Outcome } from '../run/outcome.ts';
import { runScenario } from '../run/run.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type { Scenario } from '../scenario/index.ts';
import { isUntimed } from '../world/faults/script.ts';
import { observeNearMisses } from './branches.ts';
import { methodOf } from './method.ts';
import { measureReadyUs } from './readiness.ts';
import { parseSeed } from './seed.ts';
import { studySystem } from './strategies/attacks/study.ts';
import { observeAlternatives } from './strategies/fault-free.ts';
import { aimingUntimedFaults } from './strategies/untimed/untimed.ts';
import { asPlayed, faultless } from './timings.ts';

/** The observers by name. Settings refer to them by name, because a function cannot be sent to a worker. */
const observers = { alternatives: observeAlternatives, 'near-misses': observeNearMisses };

/** The options of a run that are plain data, and can be sent to a worker. */
export interface RunSettings extends RunControls {
  /** What to collect in `Outcome.observed`. It does not change the run. */
  readonly observe?: keyof typeof observers;
}

/** All options of a run. */
export interface RunOptions extends RunSettings, Omit<RunHooks, 'observer'> {}

/** Names some work in the line of progress. */
async function whileDoing<Result>(
  activity: string,
  { heartbeat }: Pump,
  work: () => Promise<Result>,
): Promise<Result> {
  const before = heartbeat.activity;
  heartbeat.activity = activity;
  try {
    return await work();
  } finally {
    heartbeat.activity = before;
  }
}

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
  const parsed = parseSeed(seed);
  const isTimedFromReady = scenario.saved?.readyUs !== undefined || parsed.strategy === faultless;
  const readyUs = isTimedFromReady ? await measureReadyUs(scenario, catalogue, pump, options) : undefined;
  const runWorld = (watch?: (run: Run) => void) => {
    const [played, chosen] = asPlayed(scenario, parsed, catalogue, readyUs);
    const observer = observe && { observer: observers[observe] };
    return runScenario(
      played,
      played.faults.some(isUntimed) ? { ...chosen, strategy: aimingUntimedFaults(chosen.strategy) } : chosen,
      catalogue,
      pump,
      Object.assign(watch ? { watch, ...options } : options, observer),
      (...given) =>
        whileDoing('studying the cluster before the first seed', pump, () => studySystem(...given)),
    );
  };
  const outcome = await methodOf({ scenario, catalogue }).run({
    seed: parsed,
    catalogue,
    pump,
    options,
    runWorld,
  });
  return readyUs === undefined ? outcome : { readyUs, ...outcome };
}
