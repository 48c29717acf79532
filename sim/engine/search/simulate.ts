/** The way from a seed to an outcome: measure the system unless that has been done, draw the settings, and run them. */

import { invariant } from '../kernel/invariant.ts';
import type { Pump } from '../kernel/loop.ts';
import type { RunControls, RunHooks } from '../run/options.ts';
import type { Outcome } from '../run/outcome.ts';
import { missingParts, type Profile } from '../run/profile/profile.ts';
import { runOnce } from '../run/run.ts';
import { tryStart } from '../run/trial.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type { Scenario } from '../scenario/index.ts';
import { isUntimed } from '../world/faults/script.ts';
import { observeNearMisses } from './branches.ts';
import { methodOf } from './method.ts';
import { measureSystem, type ProfileRequest } from './profile/measure.ts';
import { partsFor } from './profile/needs.ts';
import { parseSeed } from './seed.ts';
import { observeAlternatives } from './strategies/fault-free.ts';
import { aimingUntimedFaults } from './strategies/untimed/untimed.ts';
import { asPlayed, isTimedFromReady } from './timings.ts';

/** The observers by name. Settings refer to them by name, because a function cannot be sent to a worker. */
const observers = { alternatives: observeAlternatives, 'near-misses': observeNearMisses };

/** The options of a run that are plain data, and can be sent to a worker. */
export interface RunSettings extends RunControls {
  /** What to collect in `Outcome.observed`. It does not change the run. */
  readonly observe?: keyof typeof observers;
}

/** All options of a run. */
export interface RunOptions extends RunSettings, Omit<RunHooks, 'observer'> {
  /** Of this scenario and its programs, with all parts that the seed needs. Default: the system is measured for this run alone. */
  readonly profile?: Profile | undefined;
}

/**
 * Runs a scenario with one seed in this thread. The same arguments always lead to the same outcome, apart from `wallMs`.
 *
 * @throws TypeError if the catalogue lacks something that the scenario names; this cannot happen to a parsed scenario
 */
export async function simulate(
  scenario: Scenario,
  text: string,
  catalogue: Catalogue,
  pump: Pump,
  { observe, profile: shared, ...options }: RunOptions = {},
): Promise<Outcome> {
  const seed = parseSeed(text);
  const measure = (request: ProfileRequest) => measureSystem(scenario, request, catalogue, pump, options);
  // A survey takes long, and whether a run uses it may only show at its end.
  const parts = partsFor(scenario, text, catalogue, options).filter((part) => part !== 'survey');
  const profile = shared ?? (await measure({ parts }));
  const survey = async () => (await measure({ parts: ['survey'], known: profile })).survey!;
  invariant(missingParts(profile, parts).length === 0, 'a system is measured before its seeds run');

  const readyUs = isTimedFromReady(scenario, seed) ? profile.readiness?.readyUs : undefined;
  const runWorld = async (watchWorld?: RunHooks['watch']) => {
    const [played, chosen] = asPlayed(scenario, seed, catalogue, readyUs);
    if (options.isTrial) return tryStart(played, chosen.base, catalogue, pump, options);
    const strategy = played.faults.some(isUntimed) ? aimingUntimedFaults(chosen.strategy) : chosen.strategy;
    const observing = observe && { observer: observers[observe] };
    const hooks = {
      ...options,
      profile,
      watch: options.watch ?? watchWorld,
      ...observing,
    };
    return (await runOnce(played, { ...chosen, strategy }, catalogue, pump, hooks)).outcome;
  };
  const outcome = await methodOf({ scenario, catalogue }).run({
    seed,
    catalogue,
    pump,
    options,
    survey,
    runWorld,
  });
  return readyUs === undefined ? outcome : { readyUs, ...outcome };
}
