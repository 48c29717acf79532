/** What the strategies that target clients have in common. */
import type { Choices } from '../../kernel/choices.ts';
import { type ChosenSetting, createSetting } from '../../run/settings/chosen.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import type { Scenario } from '../../scenario/scenario.ts';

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
