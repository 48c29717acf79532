/**
 * Keeps a system at a bare majority that changes from round to round, like the partitions of Twins (Bano et al., *Twins: BFT Systems
 * Made Robust*, OPODIS 2021). Random partitions leave gaps, in which the servers that fell behind catch up unnoticed. Here the
 * next majority needs them at once, with whatever they have.
 */
import type { HostId } from '../../../protocols/host.ts';
import type { Strategy } from '../../run/strategy.ts';
import { createSampler } from '../../world/distribution.ts';
import type { Faults } from '../../world/faults/faults.ts';
import type { FaultDraft, Nemesis } from '../../world/faults/nemesis.ts';
import type { Distribution, NemesisSpec } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';

export const majorities: Strategy = {
  name: 'majorities',
  about: 'Only a bare majority is connected, and it keeps changing.',
  appliesTo: ({ nemesis }) => nemesis !== undefined && allowsBareMajorities(nemesis),
  install({ scenario, world, faults, nemesis }) {
    if (nemesis === undefined) return;
    const isSplit = majorities.appliesTo(scenario) && shiftMajorities(world, faults, nemesis);
    // A bare majority gets nothing done if its servers keep failing. Members may still change.
    const isSuitable = ({ label, kind: { kind } }: FaultDraft) =>
      kind === 'members' || (kind !== 'partition' && world.choices.below(4, `${label} skipped`) === 0);
    nemesis.start((draft) => {
      if (!isSplit || isSuitable(draft)) nemesis.begin(nemesis.plan(draft));
    });
  },
};

const medianUs = (distribution: Distribution): number => createSampler(distribution).sample(2 ** 31);

/** Whether a nemesis splits the servers into two groups, and has faults in force for much of the time anyway. */
const allowsBareMajorities = ({ faults, every, lasts }: NemesisSpec): boolean =>
  faults.some(({ kind, variants }) => kind === 'partition' && (variants?.includes('halves') ?? true)) &&
  2 * medianUs(lasts) >= medianUs(every);

/** The servers of the role that has most of them. Their names differ only in the number. */
function replicasAmong(servers: readonly HostId[]): readonly HostId[] {
  const roleOf = (id: HostId) => id.replace(/\d+$/, '');
  return [...new Set(servers.map(roleOf))]
    .map((role) => servers.filter((id) => roleOf(id) === role))
    .reduce((most, some) => (some.length > most.length ? some : most), []);
}

/**
 * Cuts off one minority of the replicas after another until the safety phase ends, each for as long as a fault of the nemesis lasts.
 * Servers of other roles stay with the majority, which could not work without them.
 *
 * @returns false if there are too few replicas to have a minority
 */
function shiftMajorities(world: World, faults: Faults, { spec, untilUs }: Nemesis): boolean {
  const { choices, servers } = world;
  const replicas = replicasAmong(servers);
  const size = Math.floor((replicas.length - 1) / 2);
  if (size < 1) return false;
  const others = servers.filter((id) => !replicas.includes(id));
  const lasts = createSampler(spec.lasts);
  const clients = world.clientMachines.map(({ id }) => id);
  // Otherwise clients reach both groups, and the minority keeps getting requests.
  const splitsClients = choices.below(2, 'majorities split clients') === 1;
  const round = (count: number) => {
    const label = `majority ${count}`;
    const random = choices.stream(`${label} how`);
    const forUs = Math.min(1 + lasts.next(random), untilUs - world.nowUs);
    const order = random.shuffled(replicas);
    const groups = [[...order.slice(size), ...others], order.slice(0, size)];
    if (splitsClients) for (const client of clients) random.pick(groups).push(client);
    faults.start({ kind: 'partition', shape: 'groups', groups }, { label, forUs });
    if (world.nowUs + forUs < untilUs) world.at(world.nowUs + forUs, () => round(count + 1));
  };
  world.at(1, () => round(1));
  return true;
}
