/**
 * Lets each broadcast reach only a bare majority, and another one each time. A protocol that waits for quorums runs at full speed, but
 * any two of its steps may have a single machine in common, which is then likely to be restarted. The other machines get their message
 * much later, or never.
 */

import type { Strategy } from '../../run/strategy.ts';
import { replicasAmong } from '../../scenario/hosts.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { World } from '../../world/world.ts';
import { type Fate, type FaultSpan, messageFaults } from '../nemesis/message-faults.ts';
import { startThinned } from '../nemesis/odds.ts';
import { withNemesis } from '../nemesis/script.ts';
import { starveMessages } from '../nemesis/starvation.ts';
import { isReply, type PeerMessage, watchSteps } from '../nemesis/steps.ts';
import { restartAfterSending } from '../nemesis/stops.ts';

export const quorums: Strategy = {
  name: 'quorums',
  about: 'Each broadcast reaches only a bare majority in time.',
  appliesTo: ({ nemesis, ...system }) =>
    systemKindOf(system).isCluster &&
    nemesis !== undefined &&
    (allowsFault(nemesis, 'packet', 'loss') || allowsFault(nemesis, 'packet', 'delay')),
  contention: [1, 2],
  install: withNemesis((run) => {
    const { world } = run;
    const random = world.choices.stream('quorums');
    const replicas = new Set(replicasAmong(world).map((id) => world.indexOf(id)));
    const spare = Math.floor((replicas.size - 1) / 2);
    startThinned(run, spare === 0 ? 4 : random.pick([0, 1, 2]));
    const faults = messageFaults(run, { fates: random.pick(fateMixes), spans: random.pick(spanMixes) });
    onBroadcast(world, replicas, (messages) => {
      for (const message of random.shuffled(messages).slice(0, spare)) faults.hit(message);
    });
    if (random.below(3) === 2) starveMessages(run);
    const every = random.pick([0, 0, 8, 24]);
    if (every > 0) restartAfterSending(run, every, ({ index }) => replicas.has(index));
  }),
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
  task: (messages: readonly PeerMessage[]) => void,
): void {
  const latest = new Map<
    string | undefined,
    { readonly messages: PeerMessage[]; readonly untilUs: number }
  >();
  watchSteps(world, {
    sent(message) {
      const { kind, from, to, carrier } = message.packet;
      if (isReply(message.packet) || !replicas.has(to)) return;
      const source = carrier && `${from} ${kind.number}`;
      let broadcast = latest.get(source);
      const first = broadcast?.messages[0]?.packet;
      if (first?.kind !== kind || first.from !== from || world.nowUs > broadcast!.untilUs) {
        broadcast = { messages: [], untilUs: world.nowUs + (carrier ? broadcastUsMax : 0) };
        latest.set(source, broadcast);
      }
      const { messages } = broadcast!;
      messages.push(message);
      if (messages.length === replicas.size - Number(replicas.has(from))) task(messages);
    },
  });
}
