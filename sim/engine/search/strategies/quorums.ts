/**
 * Lets each broadcast reach only a bare majority, and another one each time. A protocol that waits for quorums runs at full speed, but
 * any two of its steps may have a single machine in common, which is then likely to be restarted. The other machines get their message
 * much later, or never.
 */

import type { Strategy } from '../../run/strategy.ts';
import { replicasAmong } from '../../scenario/hosts.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Packet } from '../../world/network/packet.ts';
import type { World } from '../../world/world.ts';
import { restartAfterSending, startThinned } from './aim.ts';
import { allowedFates, type Fate, type FaultSpan, MessageFaults } from './message-faults.ts';
import { starveMessages } from './starvation.ts';

export const quorums: Strategy = {
  name: 'quorums',
  about: 'Each broadcast reaches only a bare majority in time.',
  appliesTo: ({ nemesis, ...system }) =>
    systemKindOf(system).isCluster &&
    nemesis !== undefined &&
    (allowsFault(nemesis, 'packet', 'loss') || allowsFault(nemesis, 'packet', 'delay')),
  contention: [1, 2],
  install(run) {
    const { world, nemesis } = run;
    if (nemesis === undefined) return;
    const random = world.choices.stream('quorums');
    const replicas = new Set(replicasAmong(world).map((id) => world.indexOf(id)));
    const spare = Math.floor((replicas.size - 1) / 2);
    startThinned(nemesis, world, spare === 0 ? 4 : random.pick([0, 1, 2]));
    const allowed = allowedFates(nemesis);
    const fates = random.pick(fateMixes).filter((fate) => allowed.includes(fate));
    const faults = new MessageFaults(run, nemesis, {
      fates,
      spans: random.pick(spanMixes),
      isolates: false,
    });
    onBroadcast(world, replicas, (packets) => {
      for (const packet of random.shuffled(packets).slice(0, spare)) faults.hit(packet);
    });
    if (random.below(3) === 2) starveMessages(run, nemesis);
    const every = random.pick([0, 0, 8, 24]);
    if (every > 0) restartAfterSending(world, nemesis, every, ({ index }) => replicas.has(index));
  },
};

const fateMixes: readonly (readonly Fate[])[] = [
  ['lost', 'lost', 'lost', 'held'],
  ['lost', 'held'],
  ['lost', 'held', 'held', 'held'],
];

const spanMixes: readonly (readonly FaultSpan[])[] = [['retry'], ['write'], ['retry', 'write', 'timeout']];

/** A program sends the parts of a broadcast within this time: it may have to look up each name first. */
const broadcastUsMax = 1000;

/** Calls `task` when a machine has sent requests of one kind to all other replicas at once. */
function onBroadcast(
  world: World,
  replicas: ReadonlySet<number>,
  task: (packets: readonly Packet[]) => void,
): void {
  const latest = new Map<string | undefined, { readonly packets: Packet[]; readonly untilUs: number }>();
  world.observers.subscribe({
    departure(packet) {
      const { role, kind, from, to, carrier } = packet;
      if ((role !== 'send' && role !== 'call') || !replicas.has(to)) return;
      const source = carrier && `${from} ${kind.number}`;
      let broadcast = latest.get(source);
      const first = broadcast?.packets[0];
      if (first?.kind !== kind || first.from !== from || world.nowUs > broadcast!.untilUs) {
        broadcast = { packets: [], untilUs: world.nowUs + (carrier ? broadcastUsMax : 0) };
        latest.set(source, broadcast);
      }
      const { packets } = broadcast!;
      packets.push(packet);
      if (packets.length === replicas.size - Number(replicas.has(from))) task(packets);
    },
  });
}
