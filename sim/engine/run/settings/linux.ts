/** Draws the choices that Linux leaves open. Unlike other settings, they are drawn for any run of programs that has no script. */
import type { Choices, Odds } from '../../kernel/choices.ts';
import { linuxPathOf, openLinuxChoices } from '../../scenario/linux.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { type LinuxChoice, type LinuxChoices, linuxChoiceNames } from '../../world/programs/linux-choices.ts';
import { type ChosenSetting, createSetting } from './chosen.ts';

/** Most real machines have the first three on. */
const odds: Readonly<Record<LinuxChoice, Odds>> = {
  unsortedDirectories: [3, 4],
  timeWait: [3, 4],
  acceptQueueLimit: [3, 4],
  vanishingNames: [1, 2],
};

/** @param drawn what the seed has chosen so far, perhaps from the values under `vary` */
export const drawLinuxChoices = (
  scenario: Scenario,
  choices: Choices,
  drawn: readonly ChosenSetting[],
): ChosenSetting[] =>
  openLinuxChoices(scenario)
    .filter((name) => drawn.every(({ changes }) => changes.linux?.[name] === undefined))
    .filter((name) => choices.chance(odds[name], `draw ${linuxPathOf(name)}`))
    .map((name) => createSetting(linuxPathOf(name), true, { linux: { [name]: true } }));

/** Leaves out the choices that have made no difference to a run, so that neither its report nor its plan mentions them. */
export const withoutIdleChoices = (
  settings: readonly ChosenSetting[],
  linux: LinuxChoices,
): ChosenSetting[] =>
  settings.filter(({ path }) =>
    linuxChoiceNames.every((name) => path !== linuxPathOf(name) || linux.hasMattered(name)),
  );
