/** Loses single messages, or holds them back until something has happened. The strategies choose which. */

import { drawable, type RandomStream } from '../../kernel/choices.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { MessageKind, Packet } from '../../world/network/packet.ts';
import { Segment } from '../../world/sockets/segments.ts';
import { build, type MessageFate } from './faults.ts';
import { after, type NemesisRun, soon } from './script.ts';
import { isReply, listens, type PeerMessage, watchSteps, watchTimeouts } from './steps.ts';
import { restartInstantly } from './stops.ts';

export type Fate = MessageFate | 'sender restarts';

/** The events that a message, or its copy, can be held back across. */
export const spans = ['timeout', 'retry', 'restart', 'election', 'write'] as const;

export type FaultSpan = (typeof spans)[number];

/** What is worth trying on a message, since the nemesis may do it. */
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
  /** The fates to choose from. Those that the nemesis rules out are left out, and if none is left, nothing happens. */
  readonly fates: readonly Fate[];
  /** What held messages may wait for. If the list is empty, they are held until `releaseAll`. */
  readonly spans: readonly FaultSpan[];
  /** Whether servers may be isolated to bring about what a message waits for. Default: no. */
  readonly isolates?: boolean;
}

/** A message that is being held. */
interface Held extends PeerMessage {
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

/** @param owner begins the labels of its faults, if a run calls this more than once */
export function messageFaults(run: NemesisRun, { spans, isolates, ...style }: Style, owner?: string) {
  const { world, nemesis, faults } = run;
  const prefix = owner === undefined ? '' : `${owner} `;
  const fates = style.fates.filter((fate) => allowedFates(nemesis).includes(fate));
  const timeouts = watchTimeouts(run);
  /** The tasks that wait for a packet to arrive, and for a write to be acknowledged. A task returns true when it is done. */
  let onArrival: ((packet: Packet) => boolean)[] = [];
  let onWrite: (() => boolean)[] = [];
  /** The messages that wait for `releaseAll`. */
  const unassigned: Held[] = [];
  let hits = 0;
  watchSteps(world, {
    received({ packet }) {
      if (onArrival.length > 0) onArrival = onArrival.filter((hears) => !hears(packet));
    },
    acknowledged() {
      onWrite = onWrite.filter((hears) => !hears());
    },
  });

  /** Hits many of the first messages of each kind, and fewer and fewer of the later ones: most votes, but hardly any heartbeat. */
  function hitRareKinds(): void {
    const random = world.choices.stream('rare kinds');
    const sent = new Map<MessageKind, number>();
    const [atFirst, inTheEnd] = [random.pick([2, 4]), random.pick([4, 12, 40])];
    watchSteps(world, {
      sent: (message) => {
        const count = sent.get(message.packet.kind) ?? 0;
        sent.set(message.packet.kind, count + 1);
        if (random.chance([1, Math.min(inTheEnd, atFirst + (count >> 2))])) hit(message);
      },
    });
  }

  /** To be called when a message is sent. */
  function hit(message: PeerMessage): void {
    const { from, packet } = message;
    const isSpent = hits >= hitsAtFirst + world.loop.event / eventsPerHit;
    if (fates.length === 0 || isSpent || !nemesis.warmUp.isOver || world.nowUs >= nemesis.untilUs) return;
    hits += 1;
    const label = `${prefix}message ${hits}`;
    const random = world.choices.stream(`${label} fate`);
    const fate = random.pick(fates);
    if (fate === 'sender restarts') {
      restartInstantly(run, from, label);
      return;
    }
    // A call takes the first reply, and ignores all others. TCP ignores every copy.
    if (fate === 'copied' && (isReply(packet) || packet.carrier instanceof Segment)) return;
    const fault = build.message(fate, message);
    if (!nemesis.allows(fault)) return;
    soon(world, () => {
      const started = world.nowUs < nemesis.untilUs ? nemesis.inject(fault, { label }) : undefined;
      if (started === undefined) return;
      const release = (afterUs = 0) =>
        after(world, Math.min(nemesis.untilUs - world.nowUs, 1 + afterUs), () => faults.endNow(started));
      // A reply that comes later would be ignored.
      const usefulUs = isReply(packet)
        ? packet.call!.timeoutAtUs - world.nowUs
        : heldTimeoutsMax * longestUs();
      release(Math.max(0, Math.floor((usefulUs * 15) / 16)));
      if (fate === 'lost') return;
      if (spans.length === 0) unassigned.push({ ...message, label, random, release });
      else holdAcross(random.pick(spans), { ...message, label, random, release });
    });
  }

  /** The machines to which `releaseAll` would deliver a request. */
  function receivers(): Machine[] {
    return unassigned.filter(({ packet }) => !isReply(packet)).map(({ to }) => to);
  }

  function releaseAll(): void {
    for (const { release } of unassigned.splice(0)) release();
  }

  function longestUs(): number {
    return timeouts.all.at(-1) ?? drawable(nemesis.typicalGapUs);
  }

  function holdAcross(span: FaultSpan, held: Held): void {
    const { from, to, packet, random, release } = held;
    switch (span) {
      case 'timeout':
        // A reply arrives just before its call times out in any case.
        if (!isReply(packet)) release(timeouts.near(random.below(longestUs()), random));
        break;
      case 'retry':
        awaitSuccessors(held, () => true);
        break;
      case 'restart':
        awaitRestart(held);
        break;
      case 'election':
        isolate(isReply(packet) ? to : random.pick([to, from]), held);
        awaitSuccessors(held, (other) => other.from !== packet.from);
        break;
      case 'write':
        awaitWrites(held);
    }
  }

  /** Restarts the receiver between two messages: once it has reacted to another one. Or restarts the sender, which forgets this one. */
  function awaitRestart({ from, to, packet, label, random, release }: Held): void {
    const isSender = isReply(packet) || random.below(4) === 0;
    const machine = isSender ? from : to;
    const { boots } = machine;
    let left = 1 + random.below(2);
    const unsubscribe = watchSteps(world, {
      sent: (next) => {
        if (next.from === machine && --left === 0) restartInstantly(run, machine, `${label} restart`);
      },
      turn: ({ index, incarnation }) => {
        const isBack = index === machine.index && machine.boots > boots && incarnation !== undefined;
        if (!isBack || !(isSender || listens(machine, world, packet.kind))) return;
        unsubscribe();
        release(isSender ? random.below(drawable(nemesis.typicalGapUs)) : 0);
      },
    });
    after(world, longestUs(), unsubscribe);
  }

  /** Releases a message after a few later ones of its kind have reached the same machine. */
  function awaitSuccessors(
    { packet: heldPacket, random, release }: Held,
    counts: (packet: Packet) => boolean,
  ): void {
    let left = random.pick([1, 1, 2, 3]);
    onArrival.push((packet) => {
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
  function awaitWrites(held: Held): void {
    let left = held.random.pick([1, 1, 2, 3]);
    onWrite.push(() => {
      left -= 1;
      if (left > 0) return false;
      held.release();
      if (held.random.below(4) === 0) isolate(held.from, held);
      return true;
    });
  }

  /** Cuts a server off from the others until they have replaced it. Clients still reach it. */
  function isolate(machine: Machine, { label, random }: Held): void {
    const fault = build.isolate(machine);
    if (!isolates || !world.serverMachines.includes(machine) || !nemesis.allows(fault)) return;
    const lastsUs = longestUs() * random.pick([1, 2, 3]);
    soon(world, () => nemesis.begin({ label: `${label} isolation`, fault, lastsUs }));
  }

  return { hit, hitRareKinds, receivers, releaseAll };
}
