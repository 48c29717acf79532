/**
 * Carries packets between hosts, which are given by index. `network-path.ts` knows the links and the faults on the way,
 * `stream-transport.ts` the connections of streams. This file sends packets, receives them, and counts those that are
 * lost.
 */
import type { HostId, Ratio } from '../../protocols/host.ts';
import type { Choices } from '../kernel/choices.ts';
import type { EventHandle } from '../kernel/event-queue.ts';
import type { Connection, LostConnection } from './connection.ts';
import { withFlippedBit } from './corruption.ts';
import type { EventOrder } from './event-order.ts';
import type { HostEventFields, HostEventType, PacketFacts } from './events.ts';
import type { Link } from './link.ts';
import { type BandwidthLimit, type Hold, oddsFor, type QueuePassage } from './link-faults.ts';
import { NetworkPath } from './network-path.ts';
import { type LossReason, MessageKind, MessageKinds, type Packet } from './packet.ts';
import { aspects, type LabelSuffix } from './packet-draws.ts';
import type { NetworkSpec } from './spec.ts';
import { StreamTransport } from './stream-transport.ts';

/** Numbers of packets, unless stated otherwise. */
export interface NetworkCounters {
  sent: number;
  delivered: number;
  /** Lost on a link. */
  lost: number;
  duplicated: number;
  /** Dropped by a partition. */
  cut: number;
  /** Arrived at a machine that was down. */
  unanswered: number;
  /** Never sent, because the outbox was full or the receiver does not exist. */
  dropped: number;
  /** Arrived corrupt. With checksums the receiver drops them. */
  corrupted: number;
  /** Dropped because the queue of a link was full. */
  overflowed: number;
  /** Waited for the end of a hold. */
  held: number;
  /** Transmissions that were repeated on a stream. */
  retransmitted: number;
  /** Connections that were reset or refused. */
  resets: number;
  /** Lost because their connection was reset. */
  severed: number;
}

/** What the network needs of its world. */
export interface NetworkContext {
  readonly nowUs: number;
  /** The number of the current event, and of the event that scheduled it. */
  readonly event: number;
  readonly cause: number;
  readonly order: EventOrder | undefined;
  /**
   * Schedules the arrival of a packet.
   *
   * @param tie orders packets that arrive at the same instant
   * @param cause the event that sent the packet; default: the current one
   */
  deliverAfter(delayUs: number, tie: number, packet: Packet, cause?: number): EventHandle;
  /** Returns false if the packet has arrived. */
  cancelDelivery(delivery: EventHandle): boolean;
  /** Makes the calls of a host over a lost connection fail. */
  loseConnectionAfter(delayUs: number, host: number, connection: LostConnection): void;
  trace<T extends HostEventType>(type: T, host: number, fields: () => HostEventFields<T>): void;
}

const always: Ratio = [1, 1];
/** The latency from a host to itself. */
const loopbackUs = 5;
/** How much a host may have in transit before its messages are dropped. */
const outboxBytesMax = 64 * 1024 * 1024;
/** How many held packets are released at one instant. The loop would take many more for a livelock. */
const releasedAtOnceMax = 10_000;

export class Network {
  readonly counters: NetworkCounters = {
    sent: 0,
    delivered: 0,
    lost: 0,
    duplicated: 0,
    cut: 0,
    unanswered: 0,
    dropped: 0,
    corrupted: 0,
    overflowed: 0,
    held: 0,
    retransmitted: 0,
    resets: 0,
    severed: 0,
  };
  readonly path: NetworkPath;
  /** See `NetworkSpec.checksums`. */
  readonly hasChecksums: boolean;

  readonly #context: NetworkContext;
  readonly #names: readonly HostId[];
  /** By full name. */
  readonly #kinds = new Map<string, MessageKind>();
  /** By prefix. */
  readonly #mounts = new Map<string, MessageKinds>();
  /** By host: the bytes in transit. */
  readonly #outboxBytes: Float64Array;
  readonly #hasRandomTies: boolean;
  /** See `NetworkSpec.partitions`. */
  readonly #partitionsAtSend: boolean;
  readonly #streams: StreamTransport | undefined;

  constructor(
    spec: NetworkSpec,
    names: readonly HostId[],
    choices: Choices,
    context: NetworkContext,
    ties: 'random' | 'fifo',
  ) {
    this.#context = context;
    this.#names = names;
    this.#outboxBytes = new Float64Array(names.length);
    this.#hasRandomTies = ties === 'random';
    this.hasChecksums = spec.checksums ?? true;
    this.#partitionsAtSend = spec.partitions === 'send';
    this.path = new NetworkPath(spec, names, choices);
    if (spec.transport === 'stream') {
      this.#streams = new StreamTransport(this, spec, names, choices, context);
    }
  }

  /** How many packets were sent but never received. */
  get vanished(): number {
    const { lost, cut, overflowed, severed, corrupted } = this.counters;
    return lost + cut + overflowed + severed + (this.hasChecksums ? corrupted : 0);
  }

  /** The kinds of messages of a mount. The same kind reached by another prefix is the same object. */
  kinds(prefix: string): MessageKinds {
    let kinds = this.#mounts.get(prefix);
    if (kinds === undefined) {
      kinds = new MessageKinds(prefix, (name) => this.#kind(name));
      this.#mounts.set(prefix, kinds);
    }
    return kinds;
  }

  /** Whether the outbox of a host takes another message of this size. Counts a dropped message if not. */
  hasRoom(from: number, bytes: number): boolean {
    const inTransit = this.#outboxBytes[from]!;
    if (inTransit === 0 || inTransit + bytes <= outboxBytesMax) return true;
    this.counters.dropped += 1;
    return false;
  }

  transmit(original: Packet): void {
    const { from, to } = original;
    const isHonest = from === to || this.path.equivocations.length === 0;
    const packet = isHonest ? original : this.path.altered(original);
    this.counters.sent += 1;
    this.#outboxBytes[from] = this.#outboxBytes[from]! + packet.bytes;
    if (from === to) {
      this.#context.deliverAfter(loopbackUs, 0, packet);
      return;
    }
    const { path } = this;
    const ordinal = packet.kind.nextOrdinal(from, to);
    const hash = path.draws.hashOf(packet);
    const link = path.links.everywhere ?? path.links.of(from, to);
    if (this.#streams !== undefined) this.#streams.transmit(packet, link, hash, ordinal);
    else this.#transmitDatagram(packet, link, hash, ordinal);
  }

  /** Called when a packet reaches its host. Returns false if the host does not receive it, at least not now. */
  arrive(packet: Packet): boolean {
    const { path } = this;
    if ((path.partitions.length > 0 || path.holds.length > 0) && packet.from !== packet.to) {
      const isSocket = packet.transit?.connection?.isSocket === true;
      if ((isSocket || !this.#partitionsAtSend) && this.#isPartitioned(packet)) return false;
      const hold = path.holdFor(packet);
      if (hold !== undefined) {
        this.#hold(packet, hold);
        return false;
      }
    }
    if (packet.transit !== undefined) {
      const { connection, flip } = packet.transit;
      if (connection !== undefined && !this.#streams!.receive(packet)) return false;
      if (flip !== 0) {
        this.counters.corrupted += 1;
        if (this.hasChecksums) {
          this.lose(packet, 'corrupted');
          return false;
        }
      }
    }
    this.#leaveOutbox(packet);
    this.counters.delivered += 1;
    return true;
  }

  /** A machine was killed before it handled a packet that had arrived. */
  discard(packet: Packet): void {
    this.counters.unanswered += 1;
    this.lose(packet, 'killed');
  }

  /** A machine was killed: its connections are reset. */
  killed(host: number): void {
    this.#streams?.killed(host);
  }

  /** A program has stopped: its connections are closed after what it sent has arrived. */
  stopped(host: number): void {
    this.#streams?.stopped(host);
  }

  /**
   * A packet arrived over a connection at a machine that is down.
   *
   * @param reply 0: none; 1: the connection is refused; 2: it is reset
   */
  refuseConnection(connection: Connection, reply: number): void {
    this.#streams?.refuse(connection, reply);
  }

  /** See `SocketHost`. */
  release(host: number, channel: number): void {
    this.#streams?.release(host, channel);
  }

  /** Whether a partition drops a packet when it is sent; if so, the packet is lost. */
  isPartitionedAtSend(packet: Packet): boolean {
    return this.#partitionsAtSend && this.path.partitions.length > 0 && this.#isPartitioned(packet);
  }

  #isPartitioned(packet: Packet): boolean {
    const partition = this.path.partitionFor(packet);
    if (partition === undefined) return false;
    partition.affected += 1;
    if (this.#streams?.retransmit(packet) === true) return true;
    this.counters.cut += 1;
    this.lose(packet, 'cut');
    const connection = packet.transit?.connection;
    if (connection !== undefined) this.#streams?.reset(connection);
    return true;
  }

  /** Delivers some of the packets that wait for a hold. */
  releaseHeld(
    hold: Hold,
    order: 'in-order' | 'at-once',
    suffix: LabelSuffix,
    isReleased: (packet: Packet) => boolean,
  ): void {
    const released = hold.held.filter(({ packet }) => isReleased(packet));
    hold.held = hold.held.filter(({ packet }) => !isReleased(packet));
    const { draws } = this.path;
    for (const [index, { packet, cause }] of released.entries()) {
      this.#outboxBytes[packet.from] = this.#outboxBytes[packet.from]! + packet.bytes;
      const hash = draws.hashOf(packet);
      // With equal ties the event queue is first in, first out.
      const tie = order === 'in-order' ? 0 : draws.raw(packet, hash, aspects.release, index, suffix);
      this.#context.deliverAfter(Math.floor(index / releasedAtOnceMax), tie, packet, cause);
    }
  }

  /** Delivers some of the packets that wait for a bandwidth limit earlier. */
  releaseDelayed(limit: BandwidthLimit, isReleased: (packet: Packet) => boolean): void {
    const { nowUs } = this.#context;
    for (const { delayed, byUs } of limit.release(nowUs, isReleased)) {
      if (!this.#context.cancelDelivery(delayed.delivery)) continue;
      delayed.deliveredUs -= byUs;
      const delayUs = delayed.deliveredUs - nowUs;
      delayed.delivery = this.#context.deliverAfter(delayUs, delayed.tie, delayed.packet, delayed.cause);
    }
  }

  /**
   * Schedules the arrival of a packet that is being sent.
   *
   * @param passage how it gets through queues, if there are any; `delayUs` includes the time
   */
  deliver(packet: Packet, delayUs: number, tie: number, passage: QueuePassage | undefined): void {
    const delivery = this.#context.deliverAfter(delayUs, tie, packet);
    if (passage === undefined || passage.waits.length === 0) return;
    const { nowUs, event } = this.#context;
    const waits = passage.waits.map((wait) => ({ ...wait }));
    const delayed = {
      packet,
      cause: event,
      tie,
      enteredUs: passage.enteredUs,
      waits,
      delivery,
      deliveredUs: nowUs + delayUs,
    };
    for (const { limit } of waits) limit.track(delayed, nowUs);
  }

  /** Orders a packet among those that arrive at the same instant. */
  tie(packet: Packet, hash: number, ordinal: number): number {
    return this.#hasRandomTies ? this.path.draws.raw(packet, hash, aspects.tie, ordinal) : 0;
  }

  /** Traces that a packet is lost. The counters are up to the caller. */
  lose(packet: Packet, why: LossReason): void {
    this.#leaveOutbox(packet);
    this.#context.trace('lost', packet.from, () => ({ ...this.describe(packet), why }));
  }

  describe(packet: Packet): PacketFacts {
    return {
      role: packet.role,
      message: packet.kind.name,
      from: this.#names[packet.from]!,
      to: this.#names[packet.to]!,
    };
  }

  #transmitDatagram(packet: Packet, link: Link, hash: number, ordinal: number): void {
    const { path } = this;
    const { draws } = path;
    if (this.isPartitionedAtSend(packet)) return;
    let passage: QueuePassage | undefined;
    if (path.hasQueues) {
      passage = path.enqueue(packet, link, this.#context.nowUs, true);
      if (passage === undefined) {
        this.counters.overflowed += 1;
        this.lose(packet, 'overflowed');
        return;
      }
    }
    if (link.loss[0] > 0 && draws.hits(packet, hash, aspects.loss, ordinal, link.loss)) {
      this.counters.lost += 1;
      this.lose(packet, 'lost');
      return;
    }
    const queuedUs = passage?.totalUs ?? 0;
    let delayUs = queuedUs + path.latencyUs(packet, link, hash, ordinal, this.#context.order);
    if (link.reorder[0] > 0 && draws.hits(packet, hash, aspects.reorder, ordinal, link.reorder)) {
      delayUs += link.reorderBy.sample(draws.raw(packet, hash, aspects.reorderBy, ordinal));
    }
    const hasFaults = path.packetFaults.length > 0;
    if (hasFaults) {
      const extraUs = this.#applyPacketFaults(packet, link, hash, ordinal, passage);
      if (extraUs < 0) return;
      delayUs += extraUs;
    }
    const tie = this.tie(packet, hash, ordinal);
    const flip = hasFaults || link.corrupt[0] > 0 ? path.flip(packet, link, hash, ordinal, 0) : 0;
    this.deliver(flip === 0 ? packet : this.corrupted(packet, flip), delayUs, tie, passage);
    if (link.duplicate[0] > 0 && draws.hits(packet, hash, aspects.duplicate, ordinal, link.duplicate)) {
      const copyUs = link.latency.sample(draws.raw(packet, hash, aspects.copyDelay, ordinal));
      this.#duplicate(packet, queuedUs + copyUs, tie, passage);
    }
  }

  /** Returns the additional delay of a datagram, or -1 if it is lost. */
  #applyPacketFaults(
    packet: Packet,
    link: Link,
    hash: number,
    ordinal: number,
    passage: QueuePassage | undefined,
  ): number {
    const { draws } = this.path;
    let extraUs = 0;
    for (const fault of this.path.packetFaultsFor(packet)) {
      const { suffix, isRare } = fault;
      const { loss, duplicate, delay, reorder, reorderBy } = fault.link;
      const hits = (aspect: typeof aspects.loss, odds: Ratio) =>
        odds[0] > 0 && draws.hits(packet, hash, aspect, ordinal, oddsFor(fault, odds, ordinal), suffix);
      if (hits(aspects.loss, loss)) {
        fault.affected += 1;
        this.counters.lost += 1;
        this.lose(packet, 'lost');
        return -1;
      }
      const isDelayed = !isRare || hits(aspects.late, always);
      let delayUs = isDelayed ? delay.sample(draws.raw(packet, hash, aspects.delay, ordinal, suffix)) : 0;
      if (hits(aspects.reorder, reorder)) {
        delayUs += reorderBy.sample(draws.raw(packet, hash, aspects.reorderBy, ordinal, suffix));
      }
      extraUs += delayUs;
      if (delayUs > 0) fault.affected += 1;
      if (hits(aspects.duplicate, duplicate)) {
        fault.affected += 1;
        const copyUs = link.latency.sample(draws.raw(packet, hash, aspects.copyDelay, ordinal, suffix));
        const lateUs = isRare
          ? delay.sample(draws.raw(packet, hash, aspects.lateCopy, ordinal, suffix))
          : delayUs;
        this.#duplicate(packet, (passage?.totalUs ?? 0) + lateUs + copyUs, 0, passage);
      }
    }
    return extraUs;
  }

  #duplicate(packet: Packet, delayUs: number, tie: number, passage: QueuePassage | undefined): void {
    packet.hasCopy = true;
    this.counters.duplicated += 1;
    this.#outboxBytes[packet.from] = this.#outboxBytes[packet.from]! + packet.bytes;
    this.#context.trace('duplicated', packet.from, () => this.describe(packet));
    this.deliver(packet, delayUs, tie, passage);
  }

  /**
   * A corrupt copy of a packet, to be delivered in its place. Returns the packet itself if there is no checksum and
   * nothing in the message can change.
   */
  corrupted(packet: Packet, flip: number, connection?: Connection, sequence = 0): Packet {
    const transit = { flip, connection, sequence };
    // A host that refuses the corrupt request has not refused the original one, hence `hasCopy`.
    if (this.hasChecksums) return { ...packet, transit, hasCopy: true };
    const body = withFlippedBit(packet.body, flip);
    if (body === packet.body) return packet;
    return { ...packet, body, hash: packet.hash ^ flip, transit, hasCopy: true };
  }

  #hold(packet: Packet, hold: Hold): void {
    this.#leaveOutbox(packet);
    this.counters.held += 1;
    hold.affected += 1;
    hold.held.push({ packet, cause: this.#context.cause });
    this.#context.trace('held', packet.from, () => this.describe(packet));
  }

  #kind(name: string): MessageKind {
    let kind = this.#kinds.get(name);
    if (kind === undefined) {
      kind = new MessageKind(name, this.#kinds.size, this.#names.length);
      this.#kinds.set(name, kind);
    }
    return kind;
  }

  #leaveOutbox(packet: Packet): void {
    this.#outboxBytes[packet.from] = this.#outboxBytes[packet.from]! - packet.bytes;
  }
}
