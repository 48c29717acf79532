/**
 * Settings that vary between seeds. Swarm testing does the same for faults: many bugs need a configuration that no single
 * scenario has, such as an even number of servers, or a small limit together with slow links.
 */
import type { Choices } from '../kernel/choices.ts';
import { type Changes, type Scenario, variedSections } from './scenario.ts';

/** A setting that a seed has changed. */
export interface ChosenSetting {
  /** As for `--set`: `options.electionTimeout`. */
  readonly path: string;
  /** As a scenario file writes it, on one line. */
  readonly value: string;
  readonly changes: Changes;
}

/** Settings change in none to all of so many cases; each of these shares is equally likely. */
const sharesMax = 4;

/**
 * First chooses how many settings change, and then which. With independent choices, hardly any seed would combine the three or four
 * changes that some bugs need: slow links, many duplicates and a short timeout. 0 keeps the value of the file.
 */
export function chooseSettings({ vary = [] }: Scenario, choices: Choices): ChosenSetting[] {
  if (vary.length === 0) return [];
  const share = choices.below(sharesMax + 1, 'vary');
  return vary.flatMap(({ path, others }) => {
    const random = choices.stream(`vary ${path}`);
    if (others.length === 0 || random.below(sharesMax) < sharesMax - share) return [];
    const { value, changes } = random.pick(others);
    return [createSetting(path, value, changes)];
  });
}

/** @param value as a scenario file writes it */
export const createSetting = (path: string, value: unknown, changes: Changes): ChosenSetting => ({
  path,
  value: written(value),
  changes,
});

/** The scenario with these settings. Nothing in it varies or is drawn any more. */
export function withSettings(
  { vary: _, open: __, ...scenario }: Scenario,
  settings: readonly Pick<ChosenSetting, 'changes'>[],
): Scenario {
  return settings.reduce<object>((changed, { changes }) => merged(changed, changes), scenario) as Scenario;
}

/** The parts of `scenario` that are different in `other`, as `other` has them. */
export const changesTo = (other: Scenario, scenario: Scenario): Changes =>
  difference(scenario, other, sections) as Changes;

/** Whether a shrunk scenario still has this setting. */
export const hasSetting = (scenario: Scenario, setting: ChosenSetting): boolean =>
  !isAboutPhases(setting) && fieldsOf(changesTo(withSettings(scenario, [setting]), scenario)).length === 0;

/** A script has the phases that its run really had, so shrinking does not take such a setting back. */
export const isAboutPhases = ({ path }: ChosenSetting): boolean => path === 'duration' || path === 'core';

/** `nodes.server`, `workload.options.fair` and so on. */
export const fieldsOf = (changes: object, path = ''): string[] =>
  Object.entries(changes).flatMap(([key, value]) =>
    sections.has(key) ? fieldsOf(value, `${path}${key}.`) : [path + key],
  );

type Values = Readonly<Record<string, unknown>>;

/** These are changed field by field, everything else as a whole. */
const sections: ReadonlySet<string> = new Set(variedSections);

const merged = (before: object, changes: object): object => ({
  ...before,
  ...Object.fromEntries(
    Object.entries(changes).map(([key, value]) => [
      key,
      sections.has(key) || key === 'temporary' ? merged((before as Values)[key] as object, value) : value,
    ]),
  ),
});

/** @param keys the fields to compare; all if omitted */
function difference(before: object, after: object, keys?: ReadonlySet<string>): object {
  const changed = Object.entries(after).flatMap(([key, value]): [string, unknown][] => {
    const old = (before as Values)[key];
    if (keys?.has(key) === false || JSON.stringify(value) === JSON.stringify(old)) return [];
    return [[key, sections.has(key) ? difference(old ?? {}, value) : value]];
  });
  return Object.fromEntries(changed);
}

const written = (value: unknown): string =>
  JSON.stringify(value).replaceAll('"', '').replaceAll(/[:,]/g, '$& ');
