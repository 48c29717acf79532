/** The way of TCP segments from one network stack to another. Each transmission meets the faults of its own moment. */
import type { Ratio } from '../../../../protocols/host.ts';
import type { Link } from '../network/link.ts';
import type { Carrier, MessageKind, MessageKinds, Packet } from '../network/packet.ts';
import { aspects } from '../network/packet-draws.ts';
import type { NetworkContext, Wire } from '../network/wire.ts';
import type { NetworkSpec } from '../spec.ts';
import { NetworkStack } from './stack.ts';

/** A connection that has lost a segment, and waits to send it again. */
interface Retransmitter {
  readonly from: number;
  readonly to: number;
  /** When the segment will be sent again; undefined if the connection no longer waits. */
  readonly retransmitsAtUs: number | undefined;
}

/** An ACK is never delivered as a packet, so traces do not show it and faults are not aimed at it. */
const segmentTypes = ['connect', 'accept', 'end', 'reset', 'ack'] as const;
type SegmentType = (typeof segmentTypes)[number];

/** The size of the headers of a packet; see `Bandwidth`. */
const headerBytes = 64;

/** A packet of a socket. */
export const packetOf = (
  kind: MessageKind,
  from: number,
  to: number,
  carrier: Carrier | undefined,
  body: unknown = null,
  bodyBytes = 0,
): Packet => ({
  role: 'send',
  kind,
  from,
  to,
  call: undefined,
  body,
  holdsBytes: false,
  bytes: headerBytes + bodyBytes,
  hash: kind.hash,
  hasCopy: false,
  flip: 0,
  carrier,
});

export type SocketTransport = 'tcp' | 'udp';

export class SegmentPath {
  readonly wire: Wire;
  readonly context: NetworkContext;
  /** The network stack of each machine. */
  readonly stacks: NetworkStack[];
  readonly kinds: Readonly<Record<SegmentType, MessageKind>>;
  /** The kind of what a program writes to a socket. */
  readonly kindOfData: (transport: SocketTransport, bytes: Uint8Array) => MessageKind;
  readonly retransmitters = new Set<Retransmitter>();
  readonly #resetOdds: Ratio;

  constructor(
    wire: Wire,
    spec: NetworkSpec,
    context: NetworkContext,
    kinds: MessageKinds,
    kindOfData: SegmentPath['kindOfData'],
  ) {
    this.wire = wire;
    this.kindOfData = kindOfData;
    this.context = context;
    this.stacks = context.names.map((_, index) => new NetworkStack(index));
    this.kinds = Object.fromEntries(segmentTypes.map((type) => [type, kinds.of(type)])) as this['kinds'];
    this.#resetOdds = spec.reset ?? [0, 1];
  }

  /**
   * Sends a packet with a carrier once. Within a machine it arrives at once, whatever the faults.
   *
   * @param cause the event in which the program sent what it carries
   * @param earliestUs it does not arrive before this time
   * @returns the time of its arrival; 0 if it is lost
   */
  transmit(packet: Packet, cause: number, earliestUs = 0): number {
    const { wire, context } = this;
    const { path } = wire;
    const { from, to } = packet;
    const { nowUs } = context;
    if (from === to) {
      packet.carrier!.arrive(packet);
      return nowUs;
    }
    context.observers.journeys?.delete(packet);
    context.observers.identities?.identify(packet, cause);
    wire.counters.sent += 1;
    wire.enterOutbox(packet);
    if (wire.cutsAtSend(packet)) return 0;
    const ordinal = packet.kind.nextOrdinal(from, to);
    const hash = path.draws.hashOf(packet);
    const link = path.links.of(from, to);
    const passage = path.hasQueues ? path.enqueue(packet, link, nowUs, false) : undefined;
    let delayUs = (passage?.totalUs ?? 0) + path.latencyUs(packet, link, hash, ordinal, context.order);
    let flip = 0;
    if (this.#isFaulty(link)) {
      if (path.loses(packet, link, hash, ordinal)) {
        wire.lose(packet, 'lost');
        return 0;
      }
      flip = path.flip(packet, link, hash, ordinal);
      delayUs += this.#addedUs(packet, hash, ordinal);
    }
    delayUs = Math.max(delayUs, earliestUs - nowUs);
    const sent = flip === 0 ? packet : wire.corrupted(packet, flip);
    wire.deliver(sent, delayUs, wire.tie(packet, hash, ordinal), passage, cause);
    return nowUs + delayUs;
  }

  /** Whether a segment without data would get through now. */
  passes(ack: Packet): boolean {
    const { wire } = this;
    const { path } = wire;
    const { from, to } = ack;
    if (from === to) return true;
    if (path.partitions.length > 0 && wire.isStopped(ack)) return false;
    if (path.holds.length > 0 && path.holdFor(ack) !== undefined) return false;
    const link = path.links.of(from, to);
    return (
      !this.#isFaulty(link) || !path.loses(ack, link, path.draws.hashOf(ack), ack.kind.nextOrdinal(from, to))
    );
  }

  /** How long such a segment takes. */
  latencyUs(ack: Packet): number {
    const { path } = this.wire;
    const ordinal = ack.kind.nextOrdinal(ack.from, ack.to);
    const hash = path.draws.hashOf(ack);
    const { latency } = path.links.of(ack.from, ack.to);
    return (
      latency.sample(path.draws.raw(ack, hash, aspects.delay, ordinal)) + this.#addedUs(ack, hash, ordinal)
    );
  }

  /** Whether a packet finds its connection reset; see `NetworkSpec.reset`. */
  resets(packet: Packet): boolean {
    const { from, to } = packet;
    const { path } = this.wire;
    if (from === to || (this.#resetOdds[0] === 0 && path.packetFaults.length === 0)) return false;
    const { choices, names } = this.context;
    const hits = (odds: Ratio) =>
      odds[0] > 0 && choices.chance(odds, `${names[from]}>${names[to]} connection reset`);
    const fault = [...path.packetFaultsFor(packet)].find(({ link }) => hits(link.reset));
    if (fault !== undefined) fault.affected += 1;
    return fault !== undefined || hits(this.#resetOdds);
  }

  /** See `Network.retransmitsAtUs`. */
  retransmitsAtUs(among: readonly number[] | undefined): number | undefined {
    let latestUs: number | undefined;
    for (const { from, to, retransmitsAtUs } of this.retransmitters) {
      const counts = among === undefined || (among.includes(from) && among.includes(to));
      if (counts && retransmitsAtUs !== undefined) latestUs = Math.max(latestUs ?? 0, retransmitsAtUs);
    }
    return latestUs;
  }

  #isFaulty({ loss, corrupt }: Link): boolean {
    return loss[0] > 0 || corrupt[0] > 0 || this.wire.path.packetFaults.length > 0;
  }

  /** The delay that packet faults add. */
  #addedUs(packet: Packet, hash: number, ordinal: number): number {
    const { path } = this.wire;
    let addedUs = 0;
    for (const fault of path.packetFaultsFor(packet)) {
      const delayUs = fault.link.delay.sample(
        path.draws.raw(packet, hash, aspects.delay, ordinal, fault.suffix),
      );
      if (delayUs > 0) fault.affected += 1;
      addedUs += delayUs;
    }
    return addedUs;
  }
}
