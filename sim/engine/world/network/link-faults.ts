/** The faults in force on the network, which consults them for each packet. */
import type { Ratio } from '../../../../protocols/host.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import type { Sampler } from '../distribution.ts';
import type { Bandwidth } from '../spec.ts';
import { LinkQueues } from './link-queue.ts';
import type { Packet } from './packet.ts';
import type { LabelSuffix } from './packet-draws.ts';

export interface Partition {
  blocks(from: number, to: number): boolean;
  /** How many packets the partition has dropped. */
  affected: number;
}

/** Makes the links from and to some machines worse. */
export interface PacketFault {
  /** 1 for the index of each machine that the fault affects, otherwise 0. */
  readonly hosts: Uint8Array;
  readonly link: {
    readonly loss: Ratio;
    readonly duplicate: Ratio;
    readonly delay: Sampler;
    readonly reorder: Ratio;
    readonly reorderBy: Sampler;
    readonly corrupt: Ratio;
    readonly reset: Ratio;
  };
  /** Whether the fault aims at rare messages: it hits the first packets of a kind most often. See `oddsFor`. */
  readonly isRare: boolean;
  readonly message: string | undefined;
  /** Separates the fault's draws from those of links and other faults. */
  readonly suffix: LabelSuffix;
  /** How often the fault has changed what happened to a packet. */
  affected: number;
}

/** Waits for one packet to arrive. */
export interface Interception {
  matches(packet: Packet): boolean;
  readonly fate: 'lost' | 'delayed' | 'duplicated';
  /** The delay of the packet, or of its copy. Undefined if the packet waits until the fault ends. */
  readonly delayUs: number | undefined;
  waiting?: StoredPacket | undefined;
  isDone: boolean;
}

/** A fault for rare messages keeps nearly its full odds for the first packets of a kind. After this many, the odds have halved. */
const rareMax = 10;

/** The odds that a fault does something to the packet with this ordinal among those of its kind on its link. */
export const oddsFor = ({ isRare }: PacketFault, odds: Ratio, ordinal: number): Ratio =>
  isRare ? [odds[0] * rareMax, odds[1] * (rareMax + ordinal)] : odds;

/** A packet outside the event queue. */
interface StoredPacket {
  readonly packet: Packet;
  /** The event that sent the packet. */
  readonly cause: number;
}

/** Holds packets from and to some machines until it ends. */
export interface Hold {
  /** 1 for the index of each machine that the hold affects, otherwise 0. */
  readonly hosts: Uint8Array;
  /** The held packets, in the order of their arrival. */
  held: StoredPacket[];
  /** How many packets have been held. */
  affected: number;
}

/** The time that a packet waits for one bandwidth limit. */
export interface QueueWait {
  readonly limit: BandwidthLimit;
  waitUs: number;
}

/** How a packet gets through the queues on its way. */
export interface QueuePassage {
  /** The time in all queues together. */
  readonly totalUs: number;
  /** When the packet enters the first queue of a limit. */
  readonly enteredUs: number;
  readonly waits: readonly QueueWait[];
}

/** A packet in the event queue that is late because of bandwidth limits. */
export interface DelayedPacket extends StoredPacket, Pick<QueuePassage, 'enteredUs' | 'waits'> {
  readonly tie: number;
  delivery: EventHandle;
  deliveredUs: number;
}

/** Limits the bandwidth of the links from and to some machines. */
export class BandwidthLimit {
  /** 1 for the index of each machine that the limit affects, otherwise 0. */
  readonly hosts: Uint8Array;
  readonly bandwidth: Bandwidth;
  readonly queues = new LinkQueues();
  /** How many packets went through its queues or found them full. */
  affected = 0;
  #delayed: DelayedPacket[] = [];
  /** The length of `#delayed` at which delivered packets are removed. */
  #delayedMax = 256;

  constructor(hosts: Uint8Array, bandwidth: Bandwidth) {
    this.hosts = hosts;
    this.bandwidth = bandwidth;
  }

  /** Remembers a packet, so that it can be delivered earlier if the limit ends. */
  track(delayed: DelayedPacket, nowUs: number): void {
    if (this.#delayed.length >= this.#delayedMax) {
      this.#delayed = this.#delayed.filter(({ deliveredUs }) => deliveredUs > nowUs);
      this.#delayedMax = Math.max(256, 2 * this.#delayed.length);
    }
    this.#delayed.push(delayed);
  }

  /** Takes some packets out of its queues. Returns them with the time that each of them saves. */
  release(
    nowUs: number,
    isReleased: (packet: Packet) => boolean,
  ): { delayed: DelayedPacket; byUs: number }[] {
    const released: { delayed: DelayedPacket; byUs: number }[] = [];
    this.#delayed = this.#delayed.filter((delayed) => {
      if (!isReleased(delayed.packet)) return true;
      const byUs = this.#removeWait(delayed, nowUs);
      if (byUs > 0) released.push({ delayed, byUs });
      return false;
    });
    return released;
  }

  /** Removes the rest of a packet's wait for this limit, and returns how long it was. */
  #removeWait({ enteredUs, waits }: DelayedPacket, nowUs: number): number {
    let atUs = enteredUs;
    for (const wait of waits) {
      const fromUs = Math.max(nowUs, atUs);
      atUs += wait.waitUs;
      if (wait.limit !== this) continue;
      const byUs = Math.max(0, atUs - fromUs);
      wait.waitUs -= byUs;
      return byUs;
    }
    return 0;
  }
}
