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
export const watchPeers = (
  { observers, serverMachines }: World,
  listener: (message: PeerMessage) => void,
): (() => void) =>
  observers.subscribe({
    departure(packet) {
      const [from, to] = [serverMachines[packet.from], serverMachines[packet.to]];
      if (from && to && from !== to) listener({ from, to, packet });
    },
  });
