/** Stops one particular machine from taking part: kills it, pauses it or cuts it off. */
import type { RandomStream } from '../../kernel/choices.ts';
import type { Nemesis, PlannedFault } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault, FaultOf } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { someOf } from './aim.ts';
import { killOf } from './events/kill-moments.ts';

export const stoppingKinds = ['kill', 'pause', 'partition'] as const;

export type StoppingKind = (typeof stoppingKinds)[number];

/** Undefined if the nemesis may not do that to this machine. */
export function planStop(
  machine: Machine,
  kind: StoppingKind,
  nemesis: Nemesis,
  world: World,
): PlannedFault | undefined {
  const { permissions } = nemesis;
  const isAllowed = kind === 'kill' ? permissions.mayKill(machine) : permissions.mayTarget(machine);
  const draft = isAllowed ? nemesis.draftOf(kind) : undefined;
  if (draft === undefined) return undefined;
  const planned = nemesis.plan(draft);
  if (planned.fault.kind === 'kill')
    return { ...planned, fault: killOf(planned.fault, [machine], planned.fault.storage) };
  const fault: Fault | undefined =
    kind === 'pause'
      ? { kind, targets: [machine.id] }
      : cutOff(machine, nemesis, world, world.choices.stream(`${draft.label} aim`));
  return fault && { ...planned, fault };
}

/** The machine reaches no server, nobody at all, or only some servers; or its messages get through in one direction only. */
function cutOff(
  { id }: Machine,
  { permissions }: Nemesis,
  world: World,
  random: RandomStream,
): Fault | undefined {
  const kind = 'partition';
  const servers = world.servers.filter((other) => other !== id);
  const everyone = [
    ...servers,
    ...world.clientMachines.map((client) => client.id).filter((other) => other !== id),
  ];
  if (everyone.length === 0) return undefined;
  const some = [...someOf(servers.length > 0 ? servers : everyone, random)];
  const ways: [variant: string, fault: FaultOf<'partition'>][] = [
    ['isolate', { kind, shape: 'isolate', targets: [id] }],
    ['halves', { kind, shape: 'groups', groups: [[id], everyone] }],
    ['one-way', { kind, shape: 'one-way', from: [id], to: some }],
    ['one-way', { kind, shape: 'one-way', from: some, to: [id] }],
  ];
  if (some.length < servers.length) ways.push(['bridge', { kind, shape: 'groups', groups: [[id], some] }]);
  const allowed = ways.filter(([variant]) => permissions.allows(kind, variant));
  return allowed.length === 0 ? undefined : random.pick(allowed)[1];
}
