/** Watches what servers send to each other. */
import type { Machine } from '../../../world/machines/machine.ts';
import type { Packet } from '../../../world/network/packet.ts';
import { Segment } from '../../../world/sockets/segments.ts';
import type { World } from '../../../world/world.ts';

export interface PeerMessage {
  readonly from: Machine;
  readonly to: Machine;
  readonly packet: Packet;
}

/** Whether TCP carries a packet, which repeats lost ones and ignores copies. */
export const isStreamed = ({ kind, carrier }: Packet): boolean =>
  kind.name.startsWith('tcp/') || carrier instanceof Segment;

/** Calls the listener whenever a message departs. Returns a function that stops that. */
export const watchPeers = (world: World, listener: (message: PeerMessage) => void): (() => void) =>
  world.observers.subscribe({
    departure(packet) {
      const [from, to] = [world.machines[packet.from]!, world.machines[packet.to]!];
      if (from !== to && world.isServer(from.index) && world.isServer(to.index))
        listener({ from, to, packet });
    },
  });
