/**
 * Carries packets between machines, which are given by index: as datagrams, or over the TCP connections of `sockets/`. Both
 * put their packets on the `Wire`, and `network-path.ts` knows the links and the faults on the way.
 */

import type { HostId, Ratio } from '../../../../protocols/host.ts';
import { invariant } from '../../kernel/invariant.ts';
import type { Sockets } from '../sockets/api.ts';
import { LinkEnds } from '../sockets/link-ends.ts';
import { Localhost } from '../sockets/localhost.ts';
import { MessageTransport } from '../sockets/messages.ts';
import { type LookupConditions, Ports, type PortsContext } from '../sockets/ports.ts';
import { Refusals } from '../sockets/refusals.ts';
import { SegmentPath, type SocketTransport } from '../sockets/segment-path.ts';
import { NetworkStack, type SocketOwner } from '../sockets/stack.ts';
import type { NetworkSpec } from '../spec.ts';
import type { Link } from './link.ts';
import {
  type BandwidthLimit,
  type Hold,
  type Interception,
  oddsFor,
  type QueuePassage,
} from './link-faults.ts';
import type { NetworkPath } from './network-path.ts';
import { MessageKind, MessageKinds, type Packet } from './packet.ts';
import { aspects, type LabelSuffix } from './packet-draws.ts';
import { type NetworkContext, type NetworkCounters, Wire } from './wire.ts';

const always: Ratio = [1, 1];
/** The latency from a machine to itself. */
const loopbackUs = 5;
/**
 * How many held packets are released at one instant. If there were many more, the loop would mistake them for a
 * livelock.
 */
const releasedAtOnceMax = 10_000;
/** With more kinds than this, the names that are guessed for the messages of programs must be noise. */
const kindsMax = 100;

/** A datagram that its link has lost or delayed by chance, without any fault. Times are in virtual microseconds. */
export interface Mishap {
  readonly from: HostId;
  readonly to: HostId;
  readonly message: string;
  readonly sentUs: number;
  /** When it would have arrived. */
  readonly dueUs: number;
  /** How much later it arrived. Undefined if it was lost. */
  readonly lateUs: number | undefined;
}

export class Network {
  /** Only noted while random choices are recorded or replayed. */
  readonly mishaps: Mishap[] = [];
  readonly wire: Wire;
  readonly path: NetworkPath;
  readonly counters: NetworkCounters;
  /** The pairs of machines between which a packet has been delivered. */
  readonly #talked = new Set<number>();
  /** Names that lookups resolve to another machine than their own, as after the failover of a database. */
  readonly aliases = new Map<string, string>();
  readonly #context: NetworkContext;
  /** The kinds of messages, by their full name. */
  readonly #kinds = new Map<string, MessageKind>();
  /** The kinds of messages of each mount, by its prefix. */
  readonly #mounts = new Map<string, MessageKinds>();
  readonly #segments: SegmentPath;
  readonly #streams: MessageTransport | undefined;
  /** By machine: the ports of the last incarnation that has used a socket. */
  readonly #ports = new Map<number, Ports>();
  /** Packets that an interception has held and released. They have already reached their machine, so no other fault applies. */
  readonly #released = new Set<Packet>();
  /** The links that have lost their packets, each with the last event whose packets are gone. */
  readonly #emptied: { readonly from: number; readonly to: number; readonly event: number }[] = [];
  readonly linkEnds: LinkEnds;
  readonly localhost = new Localhost();
  readonly refusals = new Refusals();

  constructor(spec: NetworkSpec, context: NetworkContext) {
    this.#context = context;
    this.wire = new Wire(spec, context);
    this.path = this.wire.path;
    this.counters = this.wire.counters;
    this.#segments = new SegmentPath(this.wire, spec, context, this.kinds('tcp/'), (transport, bytes) =>
      this.#kindOfData(transport, bytes),
    );
    this.linkEnds = new LinkEnds(this.#segments);
    if (spec.transport === 'stream') this.#streams = new MessageTransport(this.#segments);
  }

  /** Makes room for the machine with the next index. */
  addMachine(id: HostId): void {
    const { stacks } = this.#segments;
    stacks.push(new NetworkStack(stacks.length));
    this.path.draws.addMachine(id);
  }

  stackOf(machine: number): NetworkStack {
    return this.#segments.stacks[machine]!;
  }

  /** The sockets of a new incarnation. */
  socketsFor(machine: number, owner: SocketOwner, lookups: LookupConditions): Sockets {
    const context: PortsContext = {
      path: this.#segments,
      aliases: this.aliases,
      localhost: this.localhost,
      refusals: this.refusals,
      transmit: (packet) => this.#transmitAlone(packet),
      portsOn: (other) => this.#ports.get(other),
      socketsOn: (other) => this.#ports.get(other)?.datagramSockets ?? [],
    };
    const ports = new Ports(context, this.stackOf(machine), owner, lookups);
    if (owner.alive) this.#ports.set(machine, ports);
    return ports;
  }

  /**
   * The time of the latest retransmission that a TCP connection is waiting for; undefined if none has lost anything. Until then, a
   * connection may be silent although its faults have ended.
   *
   * @param among only connections between these machines count
   */
  retransmitsAtUs(among?: readonly number[]): number | undefined {
    return this.#segments.retransmitsAtUs(among);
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

  /** Sends a message of a `Host`. */
  transmit(original: Packet): void {
    invariant(original.carrier === undefined, 'a message of a host is not a segment');
    const { from, to } = original;
    const isHonest = from === to || this.path.equivocations.length === 0;
    const packet = isHonest ? original : this.path.altered(original);
    if (this.#streams !== undefined && from !== to) this.#streams.transmit(packet);
    else this.#transmitAlone(packet);
  }

  #transmitAlone(packet: Packet): void {
    const { from, to } = packet;
    this.counters.sent += 1;
    this.wire.enterOutbox(packet);
    if (from === to) {
      this.#context.dispatcher.deliverAfter(loopbackUs, 0, packet);
      return;
    }
    this.#context.observers.departs(packet);
    const { path } = this;
    const ordinal = packet.kind.nextOrdinal(from, to);
    const hash = path.draws.hashOf(packet);
    const link = path.links.everywhere ?? path.links.of(from, to);
    this.#transmitDatagram(packet, link, hash, ordinal);
  }

  /** Called when a packet reaches its machine. Returns false if the machine does not receive it, at least not now. */
  arrive(packet: Packet): boolean {
    const { path } = this;
    const hasPassed = this.#released.size > 0 && this.#released.delete(packet);
    if (this.#emptied.length > 0 && this.#wasUnsent(packet)) {
      this.wire.lose(packet, 'lost');
      return false;
    }
    if (!hasPassed && path.interceptions.length > 0 && this.#isIntercepted(packet)) return false;
    if (!hasPassed && (path.partitions.length > 0 || path.holds.length > 0) && packet.from !== packet.to) {
      if (!this.wire.partitionsAtSend && this.wire.isStopped(packet)) {
        this.wire.lose(packet, 'cut');
        return false;
      }
      const hold = path.holdFor(packet);
      if (hold !== undefined) {
        this.#hold(packet, hold);
        return false;
      }
    }
    if (packet.flip !== 0 && this.wire.hasChecksums) {
      this.wire.lose(packet, 'corrupted');
      return false;
    }
    if (packet.carrier !== undefined && !this.stackOf(packet.to).hasPower) {
      this.discard(packet);
      return false;
    }
    if (packet.flip !== 0) this.counters.corrupted += 1;
    this.wire.leaveOutbox(packet);
    this.counters.delivered += 1;
    invariant(
      this.counters.delivered <= this.counters.sent + this.counters.duplicated,
      'the network invents no packets',
    );
    this.#talked.add((packet.from << 15) | packet.to);
    return true;
  }

  /** Loses the packets that are on their way from one machine to another, as if they had still been in its send buffer. */
  loseUnsent(from: number, to: number): void {
    this.#emptied.push({ from, to, event: this.#context.loop.event });
  }

  #wasUnsent({ from, to }: Packet): boolean {
    const { cause } = this.#context.loop;
    return this.#emptied.some((link) => link.from === from && link.to === to && cause <= link.event);
  }

  /** Whether a packet has got from one of these machines to the other. */
  haveTalked(machine: number, other: number): boolean {
    return this.#talked.has((machine << 15) | other) || this.#talked.has((other << 15) | machine);
  }

  /** A machine was killed before it handled a packet that had arrived. */
  discard(packet: Packet): void {
    this.wire.lose(packet, 'killed');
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
      this.wire.enterOutbox(packet);
      const hash = draws.hashOf(packet);
      // With equal ties the event queue is first in, first out.
      const tie = order === 'in-order' ? 0 : draws.raw(packet, hash, aspects.release, index, suffix);
      this.#context.dispatcher.deliverAfter(Math.floor(index / releasedAtOnceMax), tie, packet, cause);
    }
  }

  /** Delivers the packet that waits for the end of an interception, if there is one. */
  releaseIntercepted({ waiting }: Interception): void {
    if (waiting === undefined) return;
    this.#released.add(waiting.packet);
    this.wire.enterOutbox(waiting.packet);
    this.#context.dispatcher.deliverAfter(0, 0, waiting.packet, waiting.cause);
  }

  /** Delivers some of the packets that wait for a bandwidth limit earlier. */
  releaseDelayed(limit: BandwidthLimit, isReleased: (packet: Packet) => boolean): void {
    const { nowUs } = this.#context;
    for (const { delayed, byUs } of limit.release(nowUs, isReleased)) {
      if (!this.#context.dispatcher.cancelDelivery(delayed.delivery)) continue;
      delayed.deliveredUs -= byUs;
      const delayUs = delayed.deliveredUs - nowUs;
      delayed.delivery = this.#context.dispatcher.deliverAfter(
        delayUs,
        delayed.tie,
        delayed.packet,
        delayed.cause,
      );
    }
  }

  #transmitDatagram(packet: Packet, link: Link, hash: number, ordinal: number): void {
    const { path } = this;
    const { draws } = path;
    if (this.wire.cutsAtSend(packet)) return;
    let passage: QueuePassage | undefined;
    if (path.hasQueues) {
      passage = path.enqueue(packet, link, this.#context.nowUs, true);
      if (passage === undefined) {
        this.wire.lose(packet, 'overflowed');
        return;
      }
    }
    if (link.loss[0] > 0 && draws.hits(packet, hash, aspects.loss, ordinal, link.loss)) {
      this.#noteMishap(packet, link, hash, ordinal);
      this.wire.lose(packet, 'lost');
      return;
    }
    const queuedUs = passage?.totalUs ?? 0;
    let delayUs = queuedUs + path.latencyUs(packet, link, hash, ordinal, this.#context.order);
    if (link.reorder[0] > 0 && draws.hits(packet, hash, aspects.reorder, ordinal, link.reorder)) {
      const lateUs = link.reorderBy.sample(draws.raw(packet, hash, aspects.reorderBy, ordinal));
      this.#noteMishap(packet, link, hash, ordinal, lateUs);
      delayUs += lateUs;
    }
    const hasFaults = path.packetFaults.length > 0;
    if (hasFaults) {
      const extraUs = this.#applyPacketFaults(packet, link, hash, ordinal, passage);
      if (extraUs < 0) return;
      delayUs += extraUs;
    }
    const tie = this.wire.tie(packet, hash, ordinal);
    const flip = hasFaults || link.corrupt[0] > 0 ? path.flip(packet, link, hash, ordinal) : 0;
    this.wire.deliver(flip === 0 ? packet : this.wire.corrupted(packet, flip), delayUs, tie, passage);
    if (link.duplicate[0] > 0 && draws.hits(packet, hash, aspects.duplicate, ordinal, link.duplicate)) {
      const copyUs = link.latency.sample(draws.raw(packet, hash, aspects.copyDelay, ordinal));
      this.#duplicate(packet, queuedUs + copyUs, tie, passage);
    }
  }

  #noteMishap({ from, to, kind }: Packet, link: Link, hash: number, ordinal: number, lateUs?: number): void {
    const { choices, names, nowUs: sentUs } = this.#context;
    if (!choices.needsLabels) return;
    // Peek at the draw without making it, so that recording does not change the run.
    const dueUs = sentUs + link.latency.sample(choices.raw(hash ^ aspects.delay.hash, ordinal));
    this.mishaps.push({ from: names[from]!, to: names[to]!, message: kind.name, sentUs, dueUs, lateUs });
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
        this.wire.lose(packet, 'lost');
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
    this.wire.enterOutbox(packet);
    this.#context.observers.trace('duplicated', packet.from, () => this.wire.describe(packet));
    this.wire.deliver(packet, delayUs, tie, passage);
  }

  /** Returns true if the packet does not arrive now. */
  #isIntercepted(packet: Packet): boolean {
    const fault = this.path.interceptionFor(packet);
    if (fault === undefined) return false;
    fault.isDone = true;
    if (fault.fate === 'lost') this.wire.lose(packet, 'lost');
    else if (fault.delayUs === undefined) this.#setAside(packet, fault);
    else if (fault.fate === 'duplicated') this.#duplicate(packet, fault.delayUs, 0, undefined);
    else {
      this.#context.observers.trace('held', packet.from, () => this.wire.describe(packet));
      this.#context.dispatcher.deliverAfter(fault.delayUs, 0, packet, this.#context.loop.cause);
    }
    return fault.fate !== 'duplicated';
  }

  /** Keeps a packet, or a copy of it, until `releaseIntercepted`. */
  #setAside(packet: Packet, fault: Interception): void {
    const isCopy = fault.fate === 'duplicated';
    if (isCopy) {
      packet.hasCopy = true;
      this.counters.duplicated += 1;
    } else this.wire.leaveOutbox(packet);
    fault.waiting = { packet, cause: this.#context.loop.cause };
    this.#context.observers.trace(isCopy ? 'duplicated' : 'held', packet.from, () =>
      this.wire.describe(packet),
    );
  }

  #hold(packet: Packet, hold: Hold): void {
    invariant(packet.from !== packet.to, 'no fault holds a packet within one machine');
    this.wire.leaveOutbox(packet);
    this.counters.held += 1;
    hold.affected += 1;
    hold.held.push({ packet, cause: this.#context.loop.cause });
    this.#context.observers.trace('held', packet.from, () => this.wire.describe(packet));
  }

  /** The kind of message that has been sent most often. Undefined if none has been sent. */
  commonestMessage(): { message: string; count: number } | undefined {
    return [...this.#kinds.values()]
      .map(({ name, count }) => ({ message: name, count }))
      .filter(({ message, count }) => count > 0 && message !== 'tcp/ack')
      .sort((left, right) => right.count - left.count)[0];
  }

  #kindOfData(transport: SocketTransport, bytes: Uint8Array): MessageKind {
    const general = transport === 'tcp' ? 'tcp/data' : 'udp/data';
    const guessed = this.#context.messageReader?.kindOf(bytes);
    // Paxos has its own `accept`.
    const suffix =
      transport === 'tcp' && Object.hasOwn(this.#segments.kinds, guessed ?? '') ? ' message' : '';
    const name = guessed === undefined ? general : `${transport}/${guessed}${suffix}`;
    return this.#kind(this.#kinds.size < kindsMax || this.#kinds.has(name) ? name : general, general);
  }

  #kind(name: string, alias?: string): MessageKind {
    let kind = this.#kinds.get(name);
    if (kind === undefined) {
      kind = new MessageKind(name, this.#kinds.size, this.#context.machinesMax, alias);
      this.#kinds.set(name, kind);
    }
    return kind;
  }
}
