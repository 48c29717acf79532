/** The settings that several strategies choose, and the questions that they ask of a scenario first. */

import type { Choices } from '../../kernel/choices.ts';
import { type ChosenSetting, createSetting } from '../../run/settings/chosen.ts';
import type { SearchSubject } from '../../run/strategy.ts';
import { serverCount } from '../../scenario/hosts.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { holdsObjects } from '../../scenario/machines/objects.ts';
import { formatDuration, formatPpm } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { upTo } from '../../world/faults/clock.ts';
import { allowsFault, clockLimitsOf } from '../../world/faults/permissions.ts';

/** Lets the strategy target clients, if they run code of the system. */
export function includingClients(scenario: Scenario): ChosenSetting[] {
  const clients = scenario.assumes?.clientsStayUp ? 'stay up' : 'may crash';
  return systemKindOf(scenario).runsClientCode
    ? [createSetting('nemesis.targets', 'clients too', { nemesis: { clients } })]
    : [];
}

/** Gives an option of the workload one of these values, or leaves it alone in the case of `undefined`. */
export function workloadOption(
  name: string,
  values: readonly (number | boolean | undefined)[],
  choices: Choices,
): ChosenSetting[] {
  const path = `workload.${name}`;
  const value = choices.stream(`draw ${path}`).pick(values);
  return value === undefined
    ? []
    : [createSetting(path, value, { workload: { options: { [name]: value } } })];
}

/** Lets the holders of locks outstay their leases in some seeds, with or without having them renewed automatically. */
export const overstaying = (choices: Choices): ChosenSetting[] => [
  ...workloadOption('overstay', [undefined, 25, 60], choices),
  ...workloadOption('autoRenew', [undefined, undefined, true], choices),
];

/** From clocks that NTP looks after to ones that nobody does. */
export const skewUsChoices = [50_000, 500_000, 5_000_000, 60_000_000];
/** Quartz is off by up to 100 ppm. Virtual machines are worse, and Redlock allows for 1%. */
const driftPpmChoices = [500, 10_000, 10_000, 10_000];

/** Whether a seed has made the clocks wrong from start to end. */
export const hasStandingErrors = (settings: readonly ChosenSetting[]): boolean =>
  settings.some(({ path }) => path === 'clocks.skew' || path === 'clocks.drift');

/** A skew and a drift for all clocks, within the limits of the nemesis. */
export function standingErrors({ nemesis }: Scenario, choices: Choices): ChosenSetting[] {
  const { offsetUsMax, driftPpmMax } = clockLimitsOf(nemesis!);
  const skewUs = choices.stream('draw clocks.skew').pick(upTo(offsetUsMax, skewUsChoices));
  const driftPpm = choices.stream('draw clocks.drift').pick(upTo(driftPpmMax, driftPpmChoices));
  return [
    createSetting('clocks.skew', formatDuration(skewUs), { clocks: { skewUs } }),
    createSetting('clocks.drift', formatPpm(driftPpm), { clocks: { driftPpm } }),
  ];
}

/** A system that survives a pause also survives a slow disk. But a scenario may list its kinds of faults, or say how fast disks are. */
export function withSlowDisks(given: Scenario): ChosenSetting[] {
  const nemesis = given.nemesis!;
  if (!isOpen(given, 'disk.write') || !allowsFault(nemesis, 'pause')) return [];
  const faults = [...nemesis.faults, { kind: 'disk', weight: 0 } as const];
  return [
    createSetting(
      'nemesis.faults',
      faults.map(({ kind }) => kind),
      { nemesis: { faults } },
    ),
  ];
}

/** Whether the clients can keep working for as long as a seed wants. */
export const mayGoOn = (subject: SearchSubject): boolean =>
  subject.workload?.options.stopAfter === undefined || isOpen(subject, 'workload.stopAfter');

/** Whether the scenario lets a seed crash more than a minority of the servers at once. */
export const mayCrashSeveral = ({ nemesis, machines = {}, nodes = {}, varied }: SearchSubject): boolean =>
  nemesis !== undefined &&
  allowsFault(nemesis, 'kill') &&
  !nemesis.keepsMajority &&
  isOpen({ varied }, 'nemesis.targets') &&
  (serverCount({ nodes }) > 1 || holdsObjects(machines));

/** Lifts the budget of the nemesis, if `mayCrashSeveral`. */
export function crashingSeveral(given: Scenario): ChosenSetting[] {
  const targets = ['one', 'minority', 'majority', 'all'] as const;
  return mayCrashSeveral(given)
    ? [createSetting('nemesis.targets', targets, { nemesis: { targets, down: 'none' } })]
    : [];
}

/** How long clients wait for an answer during the safety phase. */
export const clientTimeout = (us: number): ChosenSetting =>
  createSetting('workload.timeout', formatDuration(us), {
    temporary: { 'workload.timeout': true },
    workload: { options: { timeout: us / 1000 } },
  });
