/** Draws the settings of a run from its scenario, the profile of its system, and its seed. */

import { Choices, type ChoicesOptions } from '../../kernel/choices.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { isOpen, withoutOpenSettings } from '../../scenario/open.ts';
import type { DrawnScenario, Scenario } from '../../scenario/scenario.ts';
import { isSlowStart, waitingFor, warmUpOdds } from '../../scenario/slow-start.ts';
import { type Calibration, needsCalibration } from '../profile/calibration.ts';
import { withEndings } from '../profile/endings.ts';
import { type Profile, withReplicas } from '../profile/profile.ts';
import type { DrawnRun, Seed } from '../strategy.ts';
import { type ChosenSetting, createSetting, replacing, withSettings } from './chosen.ts';
import { drawIncident } from './incidents.ts';
import { drawLinuxChoices } from './linux.ts';
import { drawLockPauses } from './lock-pauses.ts';
import { laterStop, withTimeToRecover } from './time-to-recover.ts';
import { drawVariedSettings } from './varied.ts';

export interface DrawOptions {
  /** `full` adds `Outcome.record`. It does not change the run. */
  readonly record?: 'lean' | 'full';
  /** Takes random choices from a tape. It has precedence over the changes that the seed names. */
  readonly replay?: ChoicesOptions['replay'];
  /** A driver that takes the place of the scenario's script or workload. */
  readonly driver?: { readonly controlsRun: boolean };
}

/** It performs no run. Without a calibration in the profile, the times that the scenario omits keep their defaults. */
export function draw(
  written: Scenario,
  profile: Profile,
  named: Seed,
  catalogue: Catalogue,
  options: DrawOptions = {},
): DrawnRun {
  const { record, replay, driver } = options;
  const given = withReplicas(withEndings(written, profile.endings), profile);
  // The profile may have parts that only other seeds need. They must not change this run.
  const measured = usesCalibration(given, named, options) ? profile.calibration : undefined;
  const scaled = { ...profile, calibration: needsCalibration(given) ? measured : undefined };
  const choices = new Choices(named.base, {
    ...named.strategy.choices?.(named),
    record: record === 'full',
    ...(replay && { replay }),
  });
  const seed = { ...named, strategy: named.strategy.variantFor?.(given, scaled, choices) ?? named.strategy };

  const chosen = replacing(
    drawChosen(given, scaled, seed, catalogue, options, choices, measured),
    seed.strategy.overrides?.(given) ?? [],
  );
  if (driver === undefined) chosen.push(...drawLinuxChoices(given, choices, chosen));
  if (drawsSettings(seed, options) && !seed.strategy.hasSingleFault)
    chosen.push(...drawLockPauses(given, choices));

  const patient = withTimeToRecover(withSettings(given, chosen), given, scaled, catalogue);
  const later = laterStop(patient, given, scaled);
  const start = mayWarmUp(given, seed, options) ? measured?.start : undefined;
  if (start && isSlowStart(start, measured!.operationUs, given) && choices.chance(warmUpOdds, 'draw warm-up'))
    later.push(
      createSetting('nemesis.start', 'at the first success', waitingFor(start, withSettings(patient, later))),
    );
  const { study } = measured ?? {};
  const scenario: DrawnScenario = withSettings(study ? { ...patient, study } : patient, later);
  return {
    given,
    seed,
    // `vary` may have changed the kind, for example by taking all clients away.
    profile: { ...scaled, kind: systemKindOf(scenario) },
    settings: replacing(chosen, later),
    scenario,
    choices,
    startEvents: measured?.startEvents,
  };
}

/** The values of the settings that vary. The strategy's own take the place of those that are left to chance. */
function drawChosen(
  given: Scenario,
  profile: Profile,
  seed: Seed,
  catalogue: Catalogue,
  options: DrawOptions,
  choices: Choices,
  measured: Calibration | undefined,
): ChosenSetting[] {
  const { strategy } = seed;
  const { contention = [1, 3], allowsIncidents, hasSingleFault, undrawn = [] } = strategy;
  const varying = drawsSettings(seed, options) ? given : withoutOpenSettings(given);
  const settings = drawVariedSettings(varying, choices, { catalogue, profile, contention });
  if (strategy.settings !== undefined && isOpen(given) && options.driver?.controlsRun !== true) {
    const wanted = strategy
      .settings({ ...profile, given, scenario: withSettings(given, settings), choices })
      .filter(({ path }) => isOpen(given, path));
    const isKept = ({ path }: ChosenSetting) =>
      (wanted.length > 0 || hasSingleFault) &&
      undrawn.some((part) => `${path}.`.startsWith(`${part}.`)) &&
      isOpen(given, path);
    return replacing(
      settings.filter((setting) => !isKept(setting)),
      wanted,
    );
  }
  if (given.nemesis?.incidents === undefined || !allowsIncidents || !drawsSettings(seed, options))
    return settings;
  return [
    ...settings,
    ...drawIncident(withSettings(given, settings), seed.base, choices, catalogue, measured),
  ];
}

/** Whether what a seed draws is scaled to the speed of the system, or its faults may wait for a slow start. */
export const usesCalibration = (scenario: Scenario, seed: Seed, options: DrawOptions): boolean =>
  mayWarmUp(scenario, seed, options) ||
  (needsCalibration(scenario) && (drawsSettings(seed, options) || seed.strategy.needsCensus === true));

/**
 * Whether the seed draws values for the settings that the scenario leaves out. It does not if a driver such as the body of a test controls
 * the run, because that relies on the machines and the timing that it asked for.
 */
const drawsSettings = ({ strategy }: Seed, { driver }: DrawOptions): boolean =>
  driver?.controlsRun !== true && strategy.keepsDefaults !== true;

/**
 * Whether the seed may choose a warm-up, in which random faults wait for the first successful operation. Runs with a script or a custom
 * driver have their own timing, and get none.
 */
const mayWarmUp = ({ nemesis, workload }: Scenario, { strategy }: Seed, { driver }: DrawOptions) =>
  nemesis !== undefined && !nemesis.warmUp && !workload.script && !driver && !strategy.skipsWarmUp;
