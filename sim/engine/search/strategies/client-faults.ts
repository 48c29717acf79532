/** What the strategies that strike clients have in common. */
import type { Choices, RandomStream } from '../../kernel/choices.ts';
import { type ChosenSetting, createSetting } from '../../run/settings/chosen.ts';
import { runsClientCode } from '../../scenario/cluster.ts';
import { writeTargets } from '../../scenario/faults/notation.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { Nemesis, PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault, FaultOf } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { someOf } from './aim.ts';
import { killOf } from './events/kill-moments.ts';

/** Adds clients to the targets of the nemesis, if they run code of the system. */
export function includingClients(scenario: Scenario): ChosenSetting[] {
  if (!runsClientCode(scenario)) return [];
  const targets = [...scenario.nemesis!.targets, 'one-client' as const];
  return [createSetting('nemesis.targets', targets.map(writeTargets), { nemesis: { targets } })];
}

/** Gives an option of the workload one of these values, or leaves it alone in the case of `undefined`. */
export function workloadOption(
  name: string,
  values: readonly (number | undefined)[],
  choices: Choices,
): ChosenSetting[] {
  const path = `workload.${name}`;
  const value = choices.stream(`draw ${path}`).pick(values);
  return value === undefined
    ? []
    : [createSetting(path, value, { workload: { options: { [name]: value } } })];
}

/** Lets the holders of locks outstay their leases, in some seeds. */
export const overstaying = (choices: Choices): ChosenSetting[] =>
  workloadOption('overstay', [undefined, 25, 60], choices);

export type ClientFaultKind = 'kill' | 'pause' | 'partition';

/** A fault of one client. Undefined if the nemesis may not do that. */
export function planClientFault(
  client: Machine,
  kind: ClientFaultKind,
  nemesis: Nemesis,
  world: World,
): PlannedFault | undefined {
  const { permissions } = nemesis;
  const isAllowed = kind === 'kill' ? permissions.mayKill(client) : permissions.mayStrike(client);
  const draft = isAllowed ? nemesis.draftOf(kind) : undefined;
  if (draft === undefined) return undefined;
  const planned = nemesis.plan(draft);
  if (planned.fault.kind === 'kill')
    return { ...planned, fault: killOf(planned.fault, [client], planned.fault.storage) };
  const fault: Fault | undefined =
    kind === 'pause'
      ? { kind, targets: [client.id] }
      : cutOff(client, nemesis, world, world.choices.stream(`${draft.label} aim`));
  return fault && { ...planned, fault };
}

/** The client reaches no server, or only some of them, or its messages get through in one direction only. */
function cutOff(
  { id }: Machine,
  { permissions }: Nemesis,
  { servers }: World,
  random: RandomStream,
): Fault | undefined {
  const kind = 'partition';
  const some = [...someOf(servers, random)];
  const ways: [variant: string, fault: FaultOf<'partition'>][] = [
    ['isolate', { kind, shape: 'isolate', targets: [id] }],
    ['random', { kind, shape: 'groups', groups: [[id], some] }],
    ['one-way', { kind, shape: 'one-way', from: [id], to: some }],
    ['one-way', { kind, shape: 'one-way', from: some, to: [id] }],
  ];
  const allowed = ways.filter(([variant]) => permissions.allows(kind, variant));
  return allowed.length === 0 ? undefined : random.pick(allowed)[1];
}
