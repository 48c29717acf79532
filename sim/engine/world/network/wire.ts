/** What datagrams and streams share: it schedules the arrival of packets, and counts and traces those that are lost. */

import type { HostId } from '../../../../protocols/host.ts';
import type { Choices } from '../../kernel/choices.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import type { Fingerprint } from '../../kernel/fingerprint.ts';
import { invariant } from '../../kernel/invariant.ts';
import type { Loop } from '../../kernel/loop.ts';
import type { EventOrder } from '../event-order.ts';
import type { PacketFacts } from '../events.ts';
import type { Observers } from '../observers.ts';
import type { NamedMachine } from '../sockets/addresses.ts';
import type { MessageReader } from '../sockets/bytes.ts';
import type { NetworkSpec } from '../spec.ts';
import { contentsOf } from './contents.ts';
import { withFlippedBit } from './corruption.ts';
import type { QueuePassage } from './link-faults.ts';
import { NetworkPath } from './network-path.ts';
import type { LossReason, Packet, Waiter } from './packet.ts';
import { aspects } from './packet-draws.ts';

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
  /** TCP segments that were sent again. */
  retransmitted: number;
  /** Connection endpoints that were reset or refused, or have timed out. */
  resets: number;
  /** Lost because their connection was reset. */
  severed: number;
}

/** What the network needs of its world. */
export interface NetworkContext {
  readonly names: readonly HostId[];
  readonly machines: readonly NamedMachine[];
  /** How many machines the world can have, including those that it may still get. */
  readonly machinesMax: number;
  readonly choices: Choices;
  readonly fingerprint: Fingerprint;
  readonly hasRandomTies: boolean;
  /** See `WorldSpec.hasReplicas`. */
  readonly hasReplicas: boolean;
  /** See `WorldSpec.messageReader`. */
  readonly messageReader: MessageReader | undefined;
  readonly nowUs: number;
  readonly loop: Loop;
  readonly order: EventOrder | undefined;
  readonly dispatcher: PacketDispatcher;
  readonly observers: Observers;
}

/** Schedules the work of the network, and passes what arrives on to the machines. */
export interface PacketDispatcher {
  /**
   * Schedules the arrival of a packet.
   *
   * @param tie orders packets that arrive at the same instant
   * @param cause the event that sent the packet; default: the current one
   */
  deliverAfter(delayUs: number, tie: number, packet: Packet, cause?: number): EventHandle;
  /** Cancels what `deliverAfter` or `inStackAfter` has scheduled. Returns false if it is too late. */
  cancelDelivery(delivery: EventHandle): boolean;
  /** Schedules a task of a machine's network stack. It does not wait for the program. */
  inStackAfter(delayUs: number, machine: number, task: () => void): EventHandle;
  /**
   * Schedules a turn of a machine's program. The first one that its network stack asks for without delay needs no event of its own.
   * @param cause default: the current event
   */
  wake(delayUs: number, machine: number, waiter: Waiter, cause?: number): void;
  /** Tells the trace and the subscribers that a packet has arrived. */
  arrived(packet: Packet): void;
  /** Like `arrived`, for a message, which is then passed to the program. Returns false if none of the program's code ran. */
  receive(packet: Packet): boolean;
}

/** How much a machine may have in transit before its messages are dropped. */
const outboxBytesMax = 64 * 1024 * 1024;

const counterOf: Readonly<Record<LossReason, keyof NetworkCounters>> = {
  lost: 'lost',
  cut: 'cut',
  killed: 'unanswered',
  corrupted: 'corrupted',
  overflowed: 'overflowed',
  reset: 'severed',
};

export class Wire {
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
  /** Whether receivers drop corrupt packets; see `NetworkSpec.checksums`. */
  readonly hasChecksums: boolean;

  /** Whether partitions stop packets when they are sent; see `NetworkSpec.partitions`. */
  readonly partitionsAtSend: boolean;
  readonly #context: NetworkContext;
  readonly #names: readonly HostId[];
  /** By machine: the bytes in transit. */
  readonly #outboxBytes: Float64Array;

  constructor(spec: NetworkSpec, context: NetworkContext) {
    const { names, choices } = context;
    this.#context = context;
    this.#names = names;
    this.#outboxBytes = new Float64Array(context.machinesMax);
    this.hasChecksums = spec.checksums ?? true;
    this.partitionsAtSend = spec.partitions === 'send';
    this.path = new NetworkPath(spec, names, choices);
  }

  /** How many packets were sent but never received. */
  get vanished(): number {
    const { lost, cut, overflowed, severed, corrupted } = this.counters;
    return lost + cut + overflowed + severed + (this.hasChecksums ? corrupted : 0);
  }

  /** Whether the outbox of a machine takes another message of this size. Counts a dropped message if not. */
  hasRoom(from: number, bytes: number): boolean {
    const inTransit = this.#outboxBytes[from]!;
    if (inTransit === 0 || inTransit + bytes <= outboxBytesMax) return true;
    this.counters.dropped += 1;
    return false;
  }

  enterOutbox({ from, bytes }: Packet): void {
    this.#outboxBytes[from] = this.#outboxBytes[from]! + bytes;
  }

  leaveOutbox({ from, bytes }: Packet): void {
    const left = this.#outboxBytes[from]! - bytes;
    invariant(left >= 0, 'only a packet in transit arrives or is lost');
    this.#outboxBytes[from] = left;
  }

  /** Whether a partition stops a packet, which then counts as an effect of that partition. */
  isStopped(packet: Packet): boolean {
    const partition = this.path.partitionFor(packet);
    if (partition !== undefined) partition.affected += 1;
    return partition !== undefined;
  }

  /** Loses a packet that is being sent, if partitions act at that moment and one stops it. Returns true if so. */
  cutsAtSend(packet: Packet): boolean {
    if (!this.partitionsAtSend || this.path.partitions.length === 0 || !this.isStopped(packet)) return false;
    this.lose(packet, 'cut');
    return true;
  }

  /**
   * Schedules the arrival of a packet that is being sent.
   *
   * @param passage how it gets through queues, if there are any; `delayUs` includes the time
   * @param cause see `PacketDispatcher.deliverAfter`
   */
  deliver(
    packet: Packet,
    delayUs: number,
    tie: number,
    passage: QueuePassage | undefined,
    cause = this.#context.loop.event,
  ): void {
    const delivery = this.#context.dispatcher.deliverAfter(delayUs, tie, packet, cause);
    if (passage === undefined || passage.waits.length === 0) return;
    const { nowUs } = this.#context;
    const waits = passage.waits.map((wait) => ({ ...wait }));
    const delayed = {
      packet,
      cause,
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
    return this.#context.hasRandomTies ? this.path.draws.raw(packet, hash, aspects.tie, ordinal) : 0;
  }

  /** Counts and traces that a packet is lost. */
  lose(packet: Packet, why: LossReason): void {
    this.leaveOutbox(packet);
    this.#report(packet, why);
    packet.carrier?.miss();
  }

  /** Counts and traces that a packet which is not in transit is lost with its connection. */
  sever(packet: Packet): void {
    this.#report(packet, 'reset');
  }

  #report(packet: Packet, why: LossReason): void {
    this.counters[counterOf[why]] += 1;
    this.#context.observers.trace('lost', packet.from, () => ({ ...this.describe(packet), why }));
  }

  /** Only for a run that is traced. */
  describe(packet: Packet): PacketFacts {
    return {
      role: packet.role,
      message: packet.kind.name,
      from: this.#names[packet.from]!,
      to: this.#names[packet.to]!,
      ...(packet.carrier?.describe(packet) ?? { body: contentsOf(packet.body) }),
      ...this.#context.observers.identities!.identify(packet, this.#context.loop.event),
      ...this.#context.observers.numberOf(packet.call),
      ...this.#context.observers.journeys?.get(packet),
    };
  }

  /**
   * A corrupt copy of a packet, to be delivered in its place. Returns the packet itself if there is no checksum and
   * nothing in the message can change.
   */
  corrupted(packet: Packet, flip: number): Packet {
    invariant(flip !== 0, 'a corrupt packet differs from its original');
    const body = this.hasChecksums ? packet.body : withFlippedBit(packet.body, flip);
    if (!this.hasChecksums && body === packet.body) return packet;
    const hash = this.hasChecksums ? packet.hash : packet.hash ^ flip;
    // A machine that refuses the corrupt request has not refused the original one, hence `hasCopy`.
    const copy = { ...packet, body, hash, flip, hasCopy: true };
    this.#context.observers.identities?.share(packet, copy, this.#context.loop.event);
    return copy;
  }
}
