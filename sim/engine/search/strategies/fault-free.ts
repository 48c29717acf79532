/**
 * Exhaustive exploration of a small scenario: all runs that differ from a fault-free one in a few choices. In the fault-free run no packet is
 * lost or late, and no machine crashes. This is delay-bounded scheduling (Emmi, Qadeer, Rakamarić, POPL 2011), extended to
 * faults.
 *
 * Partial-order reduction: events of different machines at the same time cannot affect each other, so their order is no choice.
 * Events of one machine change places if a packet or a file operation is late, or if a packet is postponed when it is due.
 */

import type { EventHandle } from '../../kernel/event-queue.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { RunContext, Strategy } from '../../run/strategy.ts';
import { withinOutage } from '../../scenario/assumptions.ts';
import type { Sampler } from '../../world/distribution.ts';
import { type EventOrder, longest } from '../../world/event-order.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import type { Packet } from '../../world/network/packet.ts';
import { aspects, labelSuffix, readPacketLabel } from '../../world/network/packet-draws.ts';
import type { Storage } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';
import { after } from '../nemesis/script.ts';
import { watchSteps } from '../nemesis/steps.ts';

export const faultFree: Strategy = {
  name: 'fault-free',
  about: 'There are no random faults, and the network and the disks are as fast as they can be.',
  // An exploration makes its own seeds.
  appliesTo: () => false,
  keepsDefaults: true,
  skipsWarmUp: true,
  choices: ({ changes }) => ({ replay: { tape: changes, fallback: 'seeded' }, isZero: isEnvironment }),
  install(run) {
    run.world.order = new Postponements(run.world);
    offerCrashes(run);
  },
};

/** Where an exploration begins. Its variations make the same random choices otherwise. */
export const faultFreeSeed = `1+${faultFree.name}`;

/**
 * The latencies that an exploration tries: the median, so that other packets arrive first, and the longest, so that
 * timeouts fire first.
 */
const delays = [2 ** 31, longest];
/** How long a crashed machine is down. */
const downUs = 50_000;
/** What a crash does to the disk, indexed by the value of its draw, so that the seed alone determines it. */
const crashes: readonly (Storage | undefined)[] = [
  undefined,
  'lose-unsynced',
  'keep',
  'lose-all',
  'torn',
  'wipe',
];

/**
 * Whether a draw concerns the network, disks or crashes, where 0 is the fault-free outcome. The choices of programs and
 * clients have no such outcome.
 */
const isEnvironment = (label: string): boolean =>
  /^\S+ (crashes|disk (read|write|sync))$/.test(label) || readPacketLabel(label) !== undefined;

/**
 * Lets each server crash before any of its effects, and restarts it soon. Only if the nemesis of the scenario could do so:
 * otherwise the protocol need not survive it.
 */
function offerCrashes({ world, scenario, nemesis, seed }: RunContext): void {
  const permissions = nemesis?.permissions;
  // A shrunk scenario has no nemesis, but keeps the crashes of its seed.
  const hasCrashes = [...seed.changes.keys()].some((label) => label.endsWith(' crashes'));
  if (!(permissions?.allows('kill') ?? hasCrashes)) return;
  const usual = permissions ? crashes.indexOf(permissions.storage('lose-unsynced')) : crashes.length - 1;
  // The usual power failure keeps a random part of what is not synced, and so may happen to keep all that matters.
  const withUnsynced = Math.max(
    usual,
    permissions?.allowsStorage('lose-all') ? crashes.indexOf('lose-all') : 0,
  );
  watchSteps(world, {
    effect({ machine }) {
      if (world.nowUs >= scenario.durationUs || !world.serverMachines.includes(machine)) return;
      if (permissions?.mayTarget(machine) === false) return;
      const highest = machine.files.hasUnsynced ? withUnsynced : usual;
      const storage = crashes[world.choices.below(highest + 1, `${machine.id} crashes`)];
      const down = world.serverMachines.filter(({ up, boots }) => !up && boots > 0).length;
      if (storage === undefined || down >= (permissions?.downMax ?? Number.POSITIVE_INFINITY)) return;
      machine.kill(storage);
      after(world, withinOutage(downUs, scenario), () => world.restart(machine));
    },
  });
}

/** Collects the seeds of all runs that differ from this one in one more choice, after the last change that its seed names. */
export function observeAlternatives({ world, scenario, seed, nemesis }: RunContext): () => readonly string[] {
  const seeds: string[] = [];
  const drawn = new Set<string>();
  let ahead = [...seed.changes.values()].reduce((sum, { size }) => sum + size, 0);
  world.choices.subscribe((_hash, ordinal, limit, label) => {
    const draw = `~${label}~${ordinal}`;
    if (world.nowUs >= scenario.durationUs || !isEnvironment(label) || drawn.has(draw)) return;
    drawn.add(draw);
    if (seed.changes.get(label)?.has(ordinal)) ahead -= 1;
    else if (ahead === 0)
      for (const other of otherValues(label, limit, nemesis?.permissions))
        seeds.push(`${seed.text}${draw}~${other}`);
  });
  return () => seeds;
}

/** The seeds that a run with `observe: 'alternatives'` has collected. */
export const alternativesOf = ({ observed = [] }: Outcome) => observed as readonly string[];

/** The values of a draw that an exploration tries. They represent all other values. */
function otherValues(
  label: string,
  limit: number,
  permissions: Nemesis['permissions'] | undefined,
): readonly number[] {
  if (label.endsWith(' crashes'))
    return crashes
      .slice(0, limit)
      .flatMap((storage, value) => (storage && permissions?.allowsStorage(storage) ? value : []));
  // A packet that is postponed also arrives after those of the same instant.
  if (readPacketLabel(label)?.aspect === 'tie') return [];
  // For all other draws, the highest value means that something happens.
  return limit === 2 ** 32 ? delays : [limit - 1];
}

interface Transit {
  readonly hash: number;
  readonly ordinal: number;
  /** The event that sent the packet. */
  readonly cause: number;
  /** When the packet would arrive with the longest latency of its link. */
  readonly deadlineUs: number;
  /** How often the packet was taken from the event queue. */
  taken: number;
}

/** Comes after all other events of the same instant. */
const lastTie = 2 ** 32 - 1;

/**
 * Chooses the order of a machine's messages when they are taken from the event queue: each may wait until the machine has handled
 * another event, and then again. With enough postponements, the messages arrive in any order that their latencies allow.
 */
class Postponements implements EventOrder {
  readonly #world: World;
  readonly #transits = new WeakMap<Packet, Transit>();
  /** The postponed packets, with their arrivals at the deadline. */
  readonly #waiting = new Map<Packet, EventHandle>();

  constructor(world: World) {
    this.#world = world;
    watchSteps(world, { turn: ({ index }) => this.#release(index) });
  }

  packetLatencyUs(latency: Sampler, drawn: number, packet: Packet, hash: number, ordinal: number): number {
    const { nowUs, event } = this.#world.loop;
    const deadlineUs = nowUs + latency.sample(longest);
    this.#transits.set(packet, { hash, ordinal, cause: event, deadlineUs, taken: 0 });
    return latency.sample(drawn);
  }

  postpones(packet: Packet): boolean {
    const world = this.#world;
    const transit = this.#transits.get(packet);
    if (transit === undefined || world.nowUs > transit.deadlineUs || this.#waiting.has(packet)) return false;
    const { hash, ordinal, cause, deadlineUs } = transit;
    const suffix = transit.taken === 0 ? undefined : labelSuffix(`try ${transit.taken + 1}`);
    transit.taken += 1;
    if (!world.network.path.draws.hits(packet, hash, aspects.postponed, ordinal, [1, 2], suffix))
      return false;
    this.#waiting.set(
      packet,
      world.dispatcher.deliverAfter(deadlineUs - world.nowUs, lastTie, packet, cause),
    );
    return true;
  }

  #release(host: number): void {
    const world = this.#world;
    for (const [packet, arrival] of this.#waiting) {
      if (packet.to !== host) continue;
      this.#waiting.delete(packet);
      if (world.dispatcher.cancelDelivery(arrival))
        world.dispatcher.deliverAfter(0, 0, packet, this.#transits.get(packet)!.cause);
    }
  }
}
