import type { Sampler } from './distribution.ts';
import type { Packet } from './network/packet.ts';

/**
 * How a search strategy changes the order in which machines get their messages and finish their file operations. It chooses among the
 * latencies that the scenario allows, so every run that it makes could also happen by chance.
 *
 * `drawn` is the latency that chance has chosen, as the 32 bits that `Sampler` takes: 0 is the shortest one.
 */
export interface EventOrder {
  /**
   * The latency of a packet that is being sent.
   *
   * @param hash see `PacketDraws`, also for `ordinal`
   */
  packetLatencyUs(latency: Sampler, drawn: number, packet: Packet, hash: number, ordinal: number): number;
  /** The latency of a file operation of the machine with this index. */
  diskLatencyUs?(latency: Sampler, drawn: number, host: number): number;
  /** Called when the arrival of a packet is taken from the event queue. Returns true if it has scheduled a later one instead. */
  postpones?(packet: Packet): boolean;
}

/** The longest latency. */
export const longest = 2 ** 32 - 1;
