/**
 * Probabilistic concurrency testing (Burckhardt et al., *A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs*,
 * ASPLOS 2010, §2), adapted to virtual time. If each latency is drawn by itself, one activity hardly ever falls far behind the
 * others. Here each activity has a random priority, and at a few points one of them gets the lowest.
 *
 * An activity is the disk of a machine, or a group of messages. The lower its priority, the longer each of its steps takes. Timers
 * still fire on time, so the paper's bound on the probability of finding a bug does not apply.
 */

import type { Phases } from '../../run/phases/phases.ts';
import type { Strategy } from '../../run/strategy.ts';
import type { Sampler } from '../../world/distribution.ts';
import { type EventOrder, longest } from '../../world/event-order.ts';
import type { Packet } from '../../world/network/packet.ts';
import type { World } from '../../world/world.ts';
import { holdSafety, play, type Script, sleep, withNemesis } from '../nemesis/script.ts';
import { starveMessages } from '../nemesis/starvation.ts';

export const priorities: Strategy = {
  name: 'priorities',
  about: 'A few activities fall far behind the others.',
  // A scenario without random faults shows one course of events and may rely on its timing.
  appliesTo: ({ nemesis, wantsPriorities = false }) => nemesis !== undefined || wantsPriorities,
  allowsIncidents: true,
  install(run) {
    const { world, nemesis } = run;
    world.order = new Priorities(world, run.phases);
    nemesis?.start();
    withNemesis(starveMessages)(run);
  },
};

interface Activity {
  /** The priority of the activity, expressed as the least latency of its steps. */
  readonly latency: number;
}

/** Each run groups its messages in one of these ways. */
const groupings: readonly ((from: string, to: string, kind: string) => string)[] = [
  (from) => `messages from ${from}`,
  (_, to) => `messages to ${to}`,
  (_, __, kind) => kind,
  (_, to, kind) => `${kind} to ${to}`,
];
/** A step that begins at the end of the safety phase must leave the system its time to recover. */
const slowestUs = 500_000;
/** The longest time between two changes of priorities. */
const gapUsMax = 2_000_000;

type SafetyPhase = Pick<Phases, 'safetyEndUs' | 'safetyEndUsMin'>;

export class Priorities implements EventOrder {
  readonly #world: World;
  readonly #phases: SafetyPhase;
  readonly #groupOf: (typeof groupings)[number];
  readonly #byName = new Map<string, Activity>();
  /** The activities by the hash of a packet, which saves making a name for each packet. */
  readonly #byHash = new Map<number, Activity>();
  /** The activity of each machine's disk. */
  readonly #disks: Activity[] = [];
  #lowest: Activity | undefined;

  /** Priorities only apply to the safety phase. A system need not recover while a part of it is kept slow. */
  constructor(world: World, phases: SafetyPhase) {
    this.#world = world;
    this.#phases = phases;
    this.#groupOf = world.choices.stream('priority groups').pick(groupings);
    play(world, this.#changes());
  }

  packetLatencyUs(latency: Sampler, drawn: number, { from, to, kind }: Packet, hash: number): number {
    let activity = this.#byHash.get(hash);
    if (activity === undefined) {
      const { names } = this.#world;
      activity = this.#activity(this.#groupOf(names[from]!, names[to]!, kind.name));
      this.#byHash.set(hash, activity);
    }
    return this.#latencyUs(latency, drawn, activity);
  }

  diskLatencyUs(latency: Sampler, drawn: number, host: number): number {
    this.#disks[host] ??= this.#activity(`the disk of ${this.#world.names[host]}`);
    return this.#latencyUs(latency, drawn, this.#disks[host]);
  }

  #latencyUs(latency: Sampler, drawn: number, activity: Activity): number {
    const [{ nowUs }, phases] = [this.#world, this.#phases];
    const leastUs = latency.sample(activity === this.#lowest ? longest : activity.latency);
    const dueUs = Math.min(nowUs + Math.min(leastUs, slowestUs), phases.safetyEndUs);
    holdSafety({ phases }, dueUs);
    // Steps that are late by chance stay late, or the messages of one activity would never overtake each other.
    return Math.max(latency.sample(drawn), dueUs - nowUs);
  }

  #activity(name: string): Activity {
    let activity = this.#byName.get(name);
    if (activity === undefined) {
      activity = { latency: this.#world.choices.below(longest, `priority of ${name}`) };
      this.#byName.set(name, activity);
    }
    return activity;
  }

  *#changes(): Script {
    const world = this.#world;
    for (;;) {
      yield sleep(gapUsMax - world.choices.below(gapUsMax, 'priority change'));
      // The end of the safety phase cannot be checked in advance, because a warm-up moves it.
      if (world.nowUs >= this.#phases.safetyEndUs) return;
      this.#lowest = world.choices.stream('lowest priority').pick([undefined, ...this.#byName.values()]);
    }
  }
}
