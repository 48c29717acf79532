/**
 * Aims faults at single messages. A bad link affects all of its packets, so its machines notice, and stop relying on it. One message
 * that is held back goes unnoticed until it arrives: after a restart, an election or a retry, when nobody expects it any more.
 *
 * All kinds of messages are equally likely to be hit, however rare they are.
 */
import type { RandomStream } from '../../kernel/choices.ts';
import type { Stage, Strategy } from '../../run/strategy.ts';
import { medianUs } from '../../world/distribution.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Machine } from '../../world/machine.ts';
import type { MessageKind, Packet } from '../../world/packet.ts';
import type { FaultOf } from '../../world/spec.ts';
import type { Timeouts } from '../../world/timeouts.ts';
import { onAcknowledgedWrite, restartInstantly, watchTimeouts } from './aim.ts';

export const messages: Strategy = {
  name: 'messages',
  about: 'Single messages are lost, arrive much later, or are followed by a restart.',
  appliesTo: ({ nemesis, machines }) =>
    machines === undefined &&
    nemesis !== undefined &&
    (allowsFault(nemesis, 'packet') || allowsFault(nemesis, 'kill')),
  isFavoured: true,
  install(stage) {
    if (stage.nemesis !== undefined) new MessageFaults(stage, stage.nemesis).start();
  },
};

type Fate = 'lost' | 'held' | 'copied' | 'sender restarts';

/** What a message, or its copy, is held across. */
const spans = ['timeout', 'retry', 'restart', 'election', 'write'] as const;

type Span = (typeof spans)[number];

/** A message that is being held. */
interface Held {
  readonly packet: Packet;
  readonly label: string;
  readonly random: RandomStream;
  /** Lets it arrive after this time, unless it has by then. */
  release(afterUs?: number): void;
}

/** A message is held for at most so many of the longest timeouts. */
const heldTimeoutsMax = 8;

export class MessageFaults {
  readonly #stage: Stage;
  readonly #nemesis: Nemesis;
  readonly #timeouts: Timeouts;
  /** What may happen to messages in this run. */
  #fates: readonly Fate[];
  #spans: readonly Span[] = spans;
  /** Whether it may isolate servers to bring about what a message waits for. */
  #provokes = true;
  /** What waits for a packet to arrive, or for a write to be acknowledged. It returns true when it is done. */
  #onArrival: ((packet: Packet) => boolean)[] = [];
  #onWrite: (() => boolean)[] = [];
  #count = 0;

  constructor(stage: Stage, nemesis: Nemesis) {
    this.#stage = stage;
    this.#nemesis = nemesis;
    this.#timeouts = watchTimeouts(stage);
    const { permissions } = nemesis;
    const isLate = permissions.allows('packet', 'delay');
    const isAllowed: Record<Fate, boolean> = {
      lost: permissions.allows('packet', 'loss'),
      held: isLate,
      copied: isLate && permissions.allows('packet', 'duplicate'),
      'sender restarts': permissions.allows('kill'),
    };
    this.#fates = (Object.keys(isAllowed) as Fate[]).filter((fate) => isAllowed[fate]);
  }

  /** Each run has only some of the fates and spans, and fewer of the other faults. */
  start(): void {
    const nemesis = this.#nemesis;
    const random = this.#stage.world.choices.stream('messages');
    const someOf = <T>(all: readonly T[]) => {
      const some = all.filter(() => random.below(2) === 0);
      return some.length > 0 ? some : all;
    };
    this.#fates = someOf(this.#fates);
    this.#spans = someOf(spans);
    const skippedQuarters = random.pick([0, 2, 3]);
    nemesis.start((draft) => {
      if (random.below(4) >= skippedQuarters) nemesis.begin(nemesis.plan(draft));
    });
    this.#watch(random);
  }

  /** For a strategy that changes the majority after a write: late messages arrive at the same moment. */
  holdAcrossWrites(): void {
    const preferred = this.#fates.includes('copied')
      ? (['copied', 'copied', 'copied', 'held'] as const)
      : ['held'];
    this.#fates = preferred.filter((fate): fate is Fate => this.#fates.includes(fate as Fate));
    this.#spans = ['write'];
    this.#provokes = false;
    this.#watch(this.#stage.world.choices.stream('messages'));
  }

  /** The n-th message of a kind is hit with odds of about 1 in n, but never less than those of a floor. */
  #watch(random: RandomStream): void {
    const { world } = this.#stage;
    if (this.#fates.length === 0) return;
    const sent = new Map<MessageKind, number>();
    const [start, floor] = [random.pick([2, 4]), random.pick([4, 12, 40])];
    world.subscribe({
      departure: (packet) => {
        const count = sent.get(packet.kind) ?? 0;
        sent.set(packet.kind, count + 1);
        const isHit = random.chance([1, Math.min(floor, start + (count >> 2))]);
        if (isHit && world.nowUs < this.#nemesis.untilUs) this.#hit(packet);
      },
      arrival: (packet) => {
        if (this.#onArrival.length > 0) this.#onArrival = this.#onArrival.filter((hears) => !hears(packet));
      },
    });
    onAcknowledgedWrite(world, () => {
      this.#onWrite = this.#onWrite.filter((hears) => !hears());
    });
  }

  #hit(packet: Packet): void {
    const { world, faults } = this.#stage;
    const nemesis = this.#nemesis;
    this.#count += 1;
    const label = `message ${this.#count}`;
    const random = world.choices.stream(`${label} fate`);
    const fate = random.pick(this.#fates);
    const [sender, receiver] = [world.machines[packet.from]!, world.machines[packet.to]!];
    if (fate === 'sender restarts') {
      restartInstantly(sender, label, nemesis, world);
      return;
    }
    const isReply = packet.role !== 'send' && packet.role !== 'call';
    // A call takes the first reply, and ignores all others.
    if (
      (isReply && fate === 'copied') ||
      ![sender, receiver].some((one) => nemesis.permissions.mayStrike(one))
    )
      return;
    world.at(world.nowUs + 1, () => {
      const fault = faultFor(fate, sender, receiver, packet.kind);
      const started = world.nowUs < nemesis.untilUs ? faults.start(fault, { label }) : undefined;
      if (started === undefined) return;
      const release = (afterUs = 0) =>
        world.at(Math.min(nemesis.untilUs, world.nowUs + 1 + afterUs), () => faults.endNow(started));
      // A reply that comes later would be ignored.
      const usefulUs = isReply ? packet.call!.timeoutAtUs - world.nowUs : heldTimeoutsMax * this.#longestUs;
      release(Math.max(0, Math.floor((usefulUs * 15) / 16)));
      if (fate !== 'lost') this.#holdAcross(random.pick(this.#spans), { packet, label, random, release });
    });
  }

  get #longestUs(): number {
    return this.#timeouts.all.at(-1) ?? this.#nemesis.typicalGapUs;
  }

  #holdAcross(span: Span, held: Held): void {
    const { world, scenario } = this.#stage;
    const { packet, label, random, release } = held;
    const gapUs = this.#nemesis.typicalGapUs;
    const machine = world.machines[random.pick([packet.to, packet.from])]!;
    switch (span) {
      case 'timeout':
        release(this.#timeouts.near(random.below(2 * gapUs), random));
        break;
      case 'retry':
        this.#awaitSuccessors(held, () => true);
        break;
      case 'restart':
        world.at(world.nowUs + 1 + random.below(gapUs), () => {
          restartInstantly(machine, `${label} restart`, this.#nemesis, world);
          // The machine needs a moment to read its disk.
          release(random.below(8 * medianUs(scenario.disk.sync) + Math.ceil(gapUs / 8)));
        });
        break;
      case 'election':
        this.#isolate(machine, held);
        this.#awaitSuccessors(held, ({ from }) => from !== packet.from);
        break;
      case 'write':
        this.#awaitWrites(held, world.machines[packet.from]!);
    }
  }

  /** Releases a message after a few later ones of its kind have reached the same machine. */
  #awaitSuccessors({ packet: own, random, release }: Held, counts: (packet: Packet) => boolean): void {
    let left = 1 + random.below(3);
    this.#onArrival.push((packet) => {
      if (packet !== own && packet.kind === own.kind && packet.to === own.to && counts(packet)) left -= 1;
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
    const { world } = this.#stage;
    const nemesis = this.#nemesis;
    const { permissions } = nemesis;
    const isAllowed = permissions.allows('partition', 'isolate') && permissions.mayStrike(machine);
    if (!this.#provokes || !isAllowed || !world.serverMachines.includes(machine)) return;
    const lastsUs = this.#longestUs * random.pick([1, 2, 3]);
    const fault = { kind: 'partition', shape: 'isolate', targets: [machine.id] } as const;
    const kind = { kind: 'partition', weight: 1 } as const;
    world.at(world.nowUs + 1, () => nemesis.begin({ label: `${label} isolation`, kind, fault, lastsUs }));
  }
}

const faultFor = (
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
