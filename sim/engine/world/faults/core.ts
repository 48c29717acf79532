/** Chooses the recovery core: the machines that are healed at the end of the safety phase. */
import type { HostId } from '../../../../protocols/host.ts';
import type { Machine } from '../machines/machine.ts';
import type { Core } from '../spec.ts';
import type { World } from '../world.ts';

/** The servers of the core, followed by all clients and the operator. */
export function chooseCore(world: World, core: Core): Machine[] {
  const servers = world.serverMachines;
  return [
    ...chooseServers(world, servers, core),
    ...world.machines.filter(({ index }) => !world.isServer(index)),
  ];
}

function chooseServers(world: World, servers: readonly Machine[], core: Core): readonly Machine[] {
  if (core === 'all') return servers;
  if (core !== 'majority') return core.map((id) => world.machine(id));
  const order = world.choices.stream('recovery core').shuffled(servers);
  // Damaged servers may be unable to boot, so they are the last choice.
  const { damaged } = world.disks.damageAccount;
  const undamagedFirst = [
    ...order.filter(({ id }) => !damaged.has(id)),
    ...order.filter(({ id }) => damaged.has(id)),
  ];
  // A majority of every configuration that may be in force.
  const configurations = world.membership?.possible ?? membersOfPrograms(world) ?? [world.servers];
  const missing = configurations.map((members) => ({
    members: new Set(members),
    count: Math.floor(members.length / 2) + 1,
  }));
  const chosen = new Set<HostId>();
  for (const { id } of undamagedFirst) {
    if (missing.every(({ count }) => count <= 0)) break;
    chosen.add(id);
    for (const configuration of missing) if (configuration.members.has(id)) configuration.count -= 1;
  }
  return servers.filter(({ id }) => chosen.has(id));
}

const membersOfPrograms = ({ operator }: World) =>
  operator?.isComplete === false
    ? operator.possible.map((members) => members.map(({ id }) => id))
    : undefined;

/** Whether these servers are a majority of the members of a cluster of programs, whatever has become of a change that is under way. */
export const hasMajorityOfMembers = ({ operator }: World, core: readonly Machine[]): boolean =>
  operator === undefined ||
  operator.isComplete ||
  operator.possible.every(
    (members) => 2 * members.filter((each) => core.includes(each)).length > members.length,
  );
