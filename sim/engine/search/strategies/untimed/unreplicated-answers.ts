/** The moments at which a server has answered a client, although another server has yet to hear of the request. */
import type { Machine } from '../../../world/machines/machine.ts';
import type { Packet } from '../../../world/network/packet.ts';
import type { World } from '../../../world/world.ts';

/**
 * Calls `task` after each turn in which a server answers a client while a message that it has sent to another server since the request is
 * still on its way. If that server fails now, what it has promised may be lost with it.
 */
export function onUnreplicatedAnswer(world: World, task: (server: Machine) => void): void {
  const isServer = (index: number) => index < world.serverMachines.length;
  /** By client: the event in which its last message reached a server. */
  const requestEvents = new Map<number, number>();
  /** By server: its last message to another one, until that arrives. */
  const underWay = new Map<number, { readonly packet: Packet; readonly event: number }>();
  /** The earliest request that the current turn has answered. */
  let answeredEvent = Number.POSITIVE_INFINITY;
  world.observers.subscribe({
    arrival(packet) {
      if (!isServer(packet.from)) requestEvents.set(packet.from, world.loop.event);
      else if (underWay.get(packet.from)?.packet === packet) underWay.delete(packet.from);
    },
    departure(packet) {
      if (!isServer(packet.from)) return;
      if (isServer(packet.to)) underWay.set(packet.from, { packet, event: world.loop.event });
      else answeredEvent = Math.min(answeredEvent, requestEvents.get(packet.to) ?? answeredEvent);
    },
    turn(machine) {
      if ((underWay.get(machine.index)?.event ?? -1) >= answeredEvent) task(machine);
      answeredEvent = Number.POSITIVE_INFINITY;
    },
  });
}
