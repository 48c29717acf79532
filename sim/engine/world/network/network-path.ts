/** What a packet meets on its way: the link between its machines, and the faults in force. */
import type { HostId } from '../../../../protocols/host.ts';
import type { Choices } from '../../kernel/choices.ts';
import type { EventOrder } from '../event-order.ts';
import type { NetworkSpec } from '../spec.ts';
import type { Equivocation } from './equivocation.ts';
import { type Link, Links } from './link.ts';
import {
  type BandwidthLimit,
  type Hold,
  type Interception,
  oddsFor,
  type PacketFault,
  type Partition,
  type QueuePassage,
  type QueueWait,
} from './link-faults.ts';
import { LinkQueues } from './link-queue.ts';
import type { Packet } from './packet.ts';
import { aspects, PacketDraws } from './packet-draws.ts';

export class NetworkPath {
  links: Links;
  readonly draws: PacketDraws;
  // The faults in force. `sim/engine/world/faults` adds and removes them.
  readonly partitions: Partition[] = [];
  readonly packetFaults: PacketFault[] = [];
  readonly holds: Hold[] = [];
  readonly interceptions: Interception[] = [];
  readonly bandwidthLimits: BandwidthLimit[] = [];
  readonly equivocations: Equivocation[] = [];
  /** The indices of machines that have sent altered messages, or may have. */
  readonly wereByzantine = new Set<number>();

  readonly #names: readonly HostId[];
  readonly #queues = new LinkQueues();
  /** 1 for the index of each machine in the recovery core. */
  #core: Uint8Array | undefined;

  constructor(spec: NetworkSpec, names: readonly HostId[], choices: Choices) {
    this.links = new Links(spec, names);
    this.draws = new PacketDraws(choices, names);
    this.#names = names;
  }

  /** From now on no fault affects the links among these machines, given by index. */
  heal(core: readonly number[]): void {
    const mask = new Uint8Array(this.#names.length);
    for (const index of core) mask[index] = 1;
    this.#core = mask;
  }

  /** How long the link takes to carry a packet. */
  latencyUs(
    packet: Packet,
    link: Link,
    hash: number,
    ordinal: number,
    order: EventOrder | undefined,
  ): number {
    const drawn = this.draws.raw(packet, hash, aspects.delay, ordinal);
    return order?.packetLatencyUs(link.latency, drawn, packet, hash, ordinal) ?? link.latency.sample(drawn);
  }

  /** Removes the faults that `heal` has left outside the core. Later faults affect the core again. */
  healTheRest(): void {
    if (this.#core === undefined) return;
    this.#core = undefined;
    const { partitions, holds, interceptions, equivocations, bandwidthLimits, packetFaults } = this;
    for (const faults of [partitions, holds, interceptions, equivocations, bandwidthLimits, packetFaults])
      faults.length = 0;
  }

  /** The partition that drops a packet, if any. */
  partitionFor(packet: Pick<Packet, 'from' | 'to'>): Partition | undefined {
    if (this.#isHealed(packet)) return undefined;
    return this.partitions.find((partition) => partition.blocks(packet.from, packet.to));
  }

  /** The hold that a packet has to wait for, if any. */
  holdFor(packet: Packet): Hold | undefined {
    if (this.#isHealed(packet)) return undefined;
    return this.holds.find(({ hosts }) => hosts[packet.from] === 1 || hosts[packet.to] === 1);
  }

  interceptionFor(packet: Packet): Interception | undefined {
    if (this.#isHealed(packet)) return undefined;
    return this.interceptions.find((fault) => !fault.isDone && fault.matches(packet));
  }

  /** The packet as Byzantine machines send it. */
  altered(packet: Packet): Packet {
    if (this.#isHealed(packet)) return packet;
    return this.equivocations.reduce((sent, fault) => fault.alter(sent), packet);
  }

  /** Whether packets may have to queue for bandwidth. */
  get hasQueues(): boolean {
    return this.links.areLimited || this.bandwidthLimits.length > 0;
  }

  /**
   * Adds a packet to the queues on its way.
   *
   * @param atUs when it is sent
   * @param canOverflow whether it is dropped if a queue is full
   * @returns undefined if it is dropped
   */
  enqueue(packet: Packet, link: Link, atUs: number, canOverflow: boolean): QueuePassage | undefined {
    const direction = this.links.direction(packet.from, packet.to);
    let totalUs = 0;
    if (link.bandwidth !== undefined) {
      totalUs = this.#queues.of(direction, link.bandwidth).add(packet.bytes, atUs, canOverflow);
      if (totalUs < 0) return undefined;
    }
    const enteredUs = atUs + totalUs;
    const waits: QueueWait[] = [];
    if (this.#isHealed(packet)) return { totalUs, enteredUs, waits };
    for (const limit of this.bandwidthLimits) {
      if (limit.hosts[packet.from] !== 1 && limit.hosts[packet.to] !== 1) continue;
      limit.affected += 1;
      const waitUs = limit.queues
        .of(direction, limit.bandwidth)
        .add(packet.bytes, atUs + totalUs, canOverflow);
      if (waitUs < 0) return undefined;
      totalUs += waitUs;
      waits.push({ limit, waitUs });
    }
    return { totalUs, enteredUs, waits };
  }

  /** The packet faults that affect a packet. */
  *packetFaultsFor(packet: Packet): Generator<PacketFault> {
    if (this.packetFaults.length === 0 || this.#isHealed(packet)) return;
    for (const fault of this.packetFaults) {
      if (!packet.kind.isCalled(fault.message)) continue;
      if (fault.hosts[packet.from] === 1 || fault.hosts[packet.to] === 1) yield fault;
    }
  }

  /** Whether the link or a fault loses a packet. */
  loses(packet: Packet, link: Link, hash: number, ordinal: number): boolean {
    const { draws } = this;
    const { loss } = link;
    if (loss[0] > 0 && draws.hits(packet, hash, aspects.loss, ordinal, loss)) return true;
    for (const fault of this.packetFaultsFor(packet)) {
      const { loss } = fault.link;
      if (loss[0] === 0) continue;
      const { suffix } = fault;
      if (!draws.hits(packet, hash, aspects.loss, ordinal, oddsFor(fault, loss, ordinal), suffix)) continue;
      fault.affected += 1;
      return true;
    }
    return false;
  }

  /** Whether the link or a fault corrupts a packet: 32 random bits that say where, or 0. */
  flip(packet: Packet, link: Link, hash: number, ordinal: number): number {
    const { draws } = this;
    const { corrupt } = link;
    let flip = 0;
    if (corrupt[0] > 0 && draws.hits(packet, hash, aspects.corrupt, ordinal, corrupt)) {
      flip = draws.raw(packet, hash, aspects.flip, ordinal);
    }
    for (const fault of this.packetFaultsFor(packet)) {
      const { corrupt } = fault.link;
      if (corrupt[0] === 0) continue;
      const { suffix } = fault;
      if (!draws.hits(packet, hash, aspects.corrupt, ordinal, oddsFor(fault, corrupt, ordinal), suffix))
        continue;
      flip ^= draws.raw(packet, hash, aspects.flip, ordinal, suffix);
      fault.affected += 1;
    }
    return flip >>> 0;
  }

  #isHealed({ from, to }: Pick<Packet, 'from' | 'to'>): boolean {
    return this.#core !== undefined && this.#core[from] === 1 && this.#core[to] === 1;
  }
}
