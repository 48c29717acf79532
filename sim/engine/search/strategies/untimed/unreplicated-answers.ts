/** The moments at which a server has answered a client, although no other server has heard of the request yet. */

import type { Machine } from '../../../world/machines/machine.ts';
import type { Packet } from '../../../world/network/packet.ts';
import type { World } from '../../../world/world.ts';
import { watchSteps } from '../../nemesis/steps.ts';

/**
 * Calls `task` after each turn in which a server answers a client, if it has sent other servers something since the request, and all of that
 * is still on its way. If that server fails now, what it has promised may be lost with it.
 */
export function onUnreplicatedAnswer(world: World, task: (server: Machine) => void): void {
  /** By client: the event in which its last message reached a server. */
  const requestEvents = new Map<number, number>();
  /** The event in which each message between servers was sent. */
  const sendEvents = new WeakMap<Packet, number>();
  /** By server: the last event in which it has sent another one something, and the last of those whose message has arrived. */
  const [sent, delivered] = [new Map<number, number>(), new Map<number, number>()];
  /** The requests that the current turn has answered. */
  let answered: number[] = [];
  watchSteps(world, {
    received({ packet }) {
      const { from } = packet;
      if (!world.isServer(from)) requestEvents.set(from, world.loop.event);
      else delivered.set(from, Math.max(delivered.get(from) ?? -1, sendEvents.get(packet) ?? -1));
    },
    sent({ packet }) {
      if (!world.isServer(packet.from)) return;
      if (world.isServer(packet.to)) {
        sendEvents.set(packet, world.loop.event);
        sent.set(packet.from, world.loop.event);
      } else if (requestEvents.has(packet.to)) answered.push(requestEvents.get(packet.to)!);
    },
    turn(machine) {
      const [lastSent, lastDelivered] = [sent.get(machine.index) ?? -1, delivered.get(machine.index) ?? -1];
      const isUnreplicated = answered.some((request) => lastDelivered < request && request <= lastSent);
      answered = [];
      if (isUnreplicated) task(machine);
    },
  });
}
