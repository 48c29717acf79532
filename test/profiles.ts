/** Runs seeds in this thread, and measures each system only once for all of them, as a sweep does. */
import type { Catalogue, Outcome, RunOptions, Scenario } from '../sim/engine/index.ts';
import type { Heartbeat } from '../sim/engine/kernel/heartbeat.ts';
import type { Pump } from '../sim/engine/kernel/loop.ts';
import type { Calibration } from '../sim/engine/run/profile/calibration.ts';
import { missingParts, type Profile, unmeasuredProfile } from '../sim/engine/run/profile/profile.ts';
import { draw } from '../sim/engine/run/settings/draw.ts';
import { measureSystem, type ProfileRequest } from '../sim/engine/search/profile/measure.ts';
import { partsFor } from '../sim/engine/search/profile/needs.ts';
import { parseSeed } from '../sim/engine/search/seed.ts';
import { simulate } from '../sim/engine/search/simulate.ts';
import { runGuarded, withGuards } from '../sim/sandbox/harness/guarded.ts';

export class Profiles {
  readonly #known = new WeakMap<Scenario, Profile>();

  /** What has been measured of a scenario so far. */
  of(scenario: Scenario): Profile | undefined {
    return this.#known.get(scenario);
  }

  async simulate(
    scenario: Scenario,
    seed: string,
    catalogue: Catalogue,
    pump: Pump,
    options: RunOptions = {},
  ): Promise<Outcome> {
    const profile = await this.#profileFor(scenario, seed, catalogue, options, (request) =>
      measureSystem(scenario, request, catalogue, pump, options),
    );
    return simulate(scenario, seed, catalogue, pump, { ...options, profile });
  }

  async runGuarded(
    scenario: Scenario,
    seed: string,
    catalogue: Catalogue,
    options: RunOptions = {},
    heartbeat?: Heartbeat,
  ): Promise<Outcome> {
    const profile = await this.#profileFor(scenario, seed, catalogue, options, (request) =>
      withGuards((pump, hooks) => measureSystem(scenario, request, catalogue, pump, hooks), heartbeat),
    );
    return runGuarded(scenario, seed, catalogue, { ...options, profile }, heartbeat);
  }

  async #profileFor(
    scenario: Scenario,
    seed: string,
    catalogue: Catalogue,
    options: RunOptions,
    measure: (request: ProfileRequest) => Promise<Profile>,
  ): Promise<Profile | undefined> {
    const [parts, known] = [partsFor(scenario, seed, catalogue, options), this.of(scenario)];
    if (missingParts(known, parts).length > 0) this.#known.set(scenario, await measure({ parts, known }));
    return this.of(scenario);
  }
}

/** The profile of a system that has not run, with a made-up calibration if one is given. */
export const profileWith = (
  scenario: Scenario,
  catalogue: Catalogue,
  calibration?: Calibration,
): Profile => ({
  ...unmeasuredProfile(scenario, catalogue),
  calibration,
});

/** What a seed draws for such a system. */
export const drawnBy = (scenario: Scenario, seed: string, catalogue: Catalogue, calibration?: Calibration) =>
  draw(scenario, profileWith(scenario, catalogue, calibration), parseSeed(seed), catalogue);
