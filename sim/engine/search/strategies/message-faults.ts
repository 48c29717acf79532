/** Loses single messages, or holds them back until something has happened. The strategies choose which. */

import type { RandomStream } from '../../kernel/choices.ts';
import { drawable } from '../../kernel/choices.ts';
import type { RunContext } from '../../run/strategy.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Timeouts } from '../../world/machines/timeouts.ts';
import type { MessageKind, Packet } from '../../world/network/packet.ts';
import { Segment } from '../../world/sockets/segments.ts';
import type { FaultOf } from '../../world/spec.ts';
import { listens, onAcknowledgedWrite, restartInstantly, watchTimeouts } from './aim.ts';

export type Fate = 'lost' | 'held' | 'copied' | 'sender restarts';

/** The events that a message, or its copy, can be held back across. */
export const spans = ['timeout', 'retry', 'restart', 'election', 'write'] as const;

export type FaultSpan = (typeof spans)[number];

/** What a nemesis may do to a message. */
export function allowedFates({ permissions }: Nemesis): Fate[] {
  const isLate = permissions.allows('packet', 'delay');
  const isAllowed: Record<Fate, boolean> = {
    lost: permissions.allows('packet', 'loss'),
    held: isLate,
    copied: isLate && permissions.allows('packet', 'duplicate'),
    'sender restarts': permissions.allows('kill'),
  };
  return (Object.keys(isAllowed) as Fate[]).filter((fate) => isAllowed[fate]);
}

/** What happens to the messages of one run that are hit. One entry of each list is drawn for each of them. */
interface Style {
  /** The fates to choose from, all of which the nemesis must allow. If there are none, nothing happens. */
  readonly fates: readonly Fate[];
  /** What held messages may wait for. If the list is empty, they are held until `releaseAll`. */
  readonly spans: readonly FaultSpan[];
  /** Whether servers may be isolated to bring about what a message waits for. */
  readonly isolates: boolean;
}

/** A message that is being held. */
interface Held {
  readonly packet: Packet;
  readonly label: string;
  readonly random: RandomStream;
  /** Lets the message arrive after this time, unless it has arrived by then. */
  release(afterUs?: number): void;
}

/**
 * How many messages may be hit at first, which is enough for a short run. A long run that went on at that rate would be
 * slow, and slow to shrink.
 */
const hitsAtFirst = 150;
const eventsPerHit = 100;
/** A message is held for at most so many of the longest timeouts. */
const heldTimeoutsMax = 8;

export class MessageFaults {
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;
  readonly #timeouts: Timeouts;
  readonly #style: Style;
  readonly #prefix: string;
  /** The tasks that wait for a packet to arrive. A task returns true when it is done. */
  #onArrival: ((packet: Packet) => boolean)[] = [];
  /** The tasks that wait for a write to be acknowledged. They also return true when they are done. */
  #onWrite: (() => boolean)[] = [];
  /** The messages that wait for `releaseAll`. */
  readonly #unassigned: Held[] = [];
  #count = 0;

  /** @param owner begins the labels of its faults, if a run may have another instance */
  constructor(run: RunContext, nemesis: Nemesis, style: Style, owner?: string) {
    this.#prefix = owner === undefined ? '' : `${owner} `;
    this.#run = run;
    this.#nemesis = nemesis;
    this.#style = style;
    this.#timeouts = watchTimeouts(run);
    run.world.observers.subscribe({
      arrival: (packet) => {
        if (this.#onArrival.length > 0) this.#onArrival = this.#onArrival.filter((hears) => !hears(packet));
      },
    });
    onAcknowledgedWrite(run.world, () => {
      this.#onWrite = this.#onWrite.filter((hears) => !hears());
    });
  }

  /** Hits many of the first messages of each kind, and fewer and fewer of the later ones: most votes, but hardly any heartbeat. */
  hitRareKinds(): void {
    const { world } = this.#run;
    const random = world.choices.stream('rare kinds');
    const sent = new Map<MessageKind, number>();
    const [atFirst, inTheEnd] = [random.pick([2, 4]), random.pick([4, 12, 40])];
    world.observers.subscribe({
      departure: (packet) => {
        const count = sent.get(packet.kind) ?? 0;
        sent.set(packet.kind, count + 1);
        if (random.chance([1, Math.min(inTheEnd, atFirst + (count >> 2))])) this.hit(packet);
      },
    });
  }

  /** To be called when a packet is sent. */
  hit(packet: Packet): void {
    const { world, faults } = this.#run;
    const nemesis = this.#nemesis;
    const { fates, spans } = this.#style;
    const isSpent = this.#count >= hitsAtFirst + world.loop.event / eventsPerHit;
    if (fates.length === 0 || isSpent || !nemesis.warmUp.isOver || world.nowUs >= nemesis.untilUs) return;
    this.#count += 1;
    const label = `${this.#prefix}message ${this.#count}`;
    const random = world.choices.stream(`${label} fate`);
    const fate = random.pick(fates);
    const [sender, receiver] = [world.machines[packet.from]!, world.machines[packet.to]!];
    if (fate === 'sender restarts') {
      restartInstantly(sender, label, nemesis, world);
      return;
    }
    // A call takes the first reply, and ignores all others. TCP ignores every copy.
    if (
      ((isReply(packet) || packet.carrier instanceof Segment) && fate === 'copied') ||
      ![sender, receiver].some((host) => nemesis.permissions.mayTarget(host))
    )
      return;
    world.at(world.nowUs + 1, () => {
      const fault = faultFor(fate, sender, receiver, packet.kind);
      const started = world.nowUs < nemesis.untilUs ? nemesis.inject(fault, { label }) : undefined;
      if (started === undefined) return;
      const release = (afterUs = 0) =>
        world.at(Math.min(nemesis.untilUs, world.nowUs + 1 + afterUs), () => faults.endNow(started));
      // A reply that comes later would be ignored.
      const usefulUs = isReply(packet)
        ? packet.call!.timeoutAtUs - world.nowUs
        : heldTimeoutsMax * this.#longestUs;
      release(Math.max(0, Math.floor((usefulUs * 15) / 16)));
      if (fate === 'lost') return;
      if (spans.length === 0) this.#unassigned.push({ packet, label, random, release });
      else this.#holdAcross(random.pick(spans), { packet, label, random, release });
    });
  }

  /** The machines to which `releaseAll` would deliver a request. */
  get receivers(): Machine[] {
    const requests = this.#unassigned.filter(({ packet }) => !isReply(packet));
    return requests.map(({ packet }) => this.#run.world.machines[packet.to]!);
  }

  releaseAll(): void {
    for (const { release } of this.#unassigned.splice(0)) release();
  }

  get #longestUs(): number {
    return this.#timeouts.all.at(-1) ?? drawable(this.#nemesis.typicalGapUs);
  }

  #holdAcross(span: FaultSpan, held: Held): void {
    const { world } = this.#run;
    const { packet, random, release } = held;
    switch (span) {
      case 'timeout':
        // A reply arrives just before its call times out in any case.
        if (!isReply(packet)) release(this.#timeouts.near(random.below(this.#longestUs), random));
        break;
      case 'retry':
        this.#awaitSuccessors(held, () => true);
        break;
      case 'restart':
        this.#awaitRestart(held);
        break;
      case 'election':
        this.#isolate(
          world.machines[isReply(packet) ? packet.to : random.pick([packet.to, packet.from])]!,
          held,
        );
        this.#awaitSuccessors(held, ({ from }) => from !== packet.from);
        break;
      case 'write':
        this.#awaitWrites(held, world.machines[packet.from]!);
    }
  }

  /** Restarts the receiver between two messages: once it has reacted to another one. Or restarts the sender, which forgets this one. */
  #awaitRestart({ packet, label, random, release }: Held): void {
    const { world } = this.#run;
    const isSender = isReply(packet) || random.below(4) === 0;
    const machine = world.machines[isSender ? packet.from : packet.to]!;
    const { boots } = machine;
    let left = 1 + random.below(2);
    const unsubscribe = world.observers.subscribe({
      departure: ({ from }) => {
        if (from === machine.index && --left === 0)
          restartInstantly(machine, `${label} restart`, this.#nemesis, world);
      },
      turn: ({ index, incarnation }) => {
        const isBack = index === machine.index && machine.boots > boots && incarnation !== undefined;
        if (!isBack || !(isSender || listens(machine, world, packet.kind))) return;
        unsubscribe();
        release(isSender ? random.below(drawable(this.#nemesis.typicalGapUs)) : 0);
      },
    });
    world.at(world.nowUs + this.#longestUs, unsubscribe);
  }

  /** Releases a message after a few later ones of its kind have reached the same machine. */
  #awaitSuccessors({ packet: heldPacket, random, release }: Held, counts: (packet: Packet) => boolean): void {
    let left = random.pick([1, 1, 2, 3]);
    this.#onArrival.push((packet) => {
      if (
        packet !== heldPacket &&
        packet.kind === heldPacket.kind &&
        packet.to === heldPacket.to &&
        counts(packet)
      )
        left -= 1;
      if (left === 0) release();
      return left === 0;
    });
  }

  /** Releases a message after a few writes. Its sender may then be cut off, so that it cannot repair what the message has done. */
  #awaitWrites(held: Held, sender: Machine): void {
    let left = held.random.pick([1, 1, 2, 3]);
    this.#onWrite.push(() => {
      left -= 1;
      if (left > 0) return false;
      held.release();
      if (held.random.below(4) === 0) this.#isolate(sender, held);
      return true;
    });
  }

  /** Cuts a server off from the others until they have replaced it. Clients still reach it. */
  #isolate(machine: Machine, { label, random }: Held): void {
    const { world } = this.#run;
    const nemesis = this.#nemesis;
    const { permissions } = nemesis;
    const isAllowed = permissions.allows('partition', 'isolate') && permissions.mayTarget(machine);
    if (!this.#style.isolates || !isAllowed || !world.serverMachines.includes(machine)) return;
    const lastsUs = this.#longestUs * random.pick([1, 2, 3]);
    const fault = { kind: 'partition', shape: 'isolate', targets: [machine.id] } as const;
    const kind = { kind: 'partition', weight: 1 } as const;
    world.at(world.nowUs + 1, () => nemesis.begin({ label: `${label} isolation`, kind, fault, lastsUs }));
  }
}

export const isReply = ({ role }: Packet): boolean => role !== 'send' && role !== 'call';

/** The fault that hits the next message of a kind on a link. */
export const faultFor = (
  fate: Fate,
  sender: Machine,
  receiver: Machine,
  { name }: MessageKind,
): FaultOf<'packet'> => ({
  kind: 'packet',
  targets: [receiver.id],
  from: sender.id,
  message: name,
  once: true,
  loss: [Number(fate === 'lost'), 1],
  duplicate: [Number(fate === 'copied'), 1],
  delay: { dist: 'constant', valueUs: 0 },
  ...(fate !== 'lost' && { held: true }),
});
