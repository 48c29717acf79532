/** The settings that a seed has drawn. Reports show them, shrinking tries to reset them, and a shrunk scenario keeps those that remain. */
import { changesTo, fieldsOf, merged } from '../../scenario/changes.ts';
import type { Changes, DrawnScenario, Scenario } from '../../scenario/scenario.ts';

/** A setting that a seed has changed. */
export interface ChosenSetting {
  /** As for `--set`: `options.electionTimeout`. */
  readonly path: string;
  /** As a scenario file writes it, on one line. */
  readonly value: string;
  readonly changes: Changes;
}

/** @param value as a scenario file writes it */
export const createSetting = (path: string, value: unknown, changes: Changes): ChosenSetting => ({
  path,
  value: JSON.stringify(value).replaceAll('"', '').replaceAll(/[:,]/g, '$& '),
  changes,
});

/** The scenario with these settings. Nothing in it varies any more. */
export const withSettings = (
  { varied: _, lockPauses, ...scenario }: Scenario,
  settings: readonly ChosenSetting[],
): DrawnScenario =>
  settings.reduce<DrawnScenario>(
    (changed, { changes }) => merged(changed, changes),
    lockPauses === true ? { lockPauses, ...scenario } : scenario,
  );

/** Adds settings, which take the place of those with the same paths. */
export const replacing = (
  settings: readonly ChosenSetting[],
  others: readonly ChosenSetting[],
): ChosenSetting[] => [
  ...settings.filter(({ path }) => others.every((other) => other.path !== path)),
  ...others,
];

/** Whether a shrunk scenario still has this setting. */
export const hasSetting = (scenario: Scenario, setting: ChosenSetting): boolean =>
  !isAboutPhases(setting) &&
  (setting.changes.lockPauses === undefined || scenario.lockPauses === true) &&
  fieldsOf(changesTo(withSettings(scenario, [setting]), scenario)).length === 0;

/**
 * Whether a setting is `duration` or `core`. Shrinking does not reset these, because a script records the phases that its run really had.
 */
export const isAboutPhases = ({ path }: ChosenSetting): boolean => path === 'duration' || path === 'core';
