/**
 * Probabilistic concurrency testing (Burckhardt et al., *A Randomized Scheduler with Probabilistic Guarantees of Finding Bugs*,
 * ASPLOS 2010, §2), adapted to virtual time. If each latency is drawn by itself, one activity hardly ever falls far behind the
 * others. Here each activity has a random priority, and at a few points one of them gets the lowest.
 *
 * An activity is the disk of a machine, or a group of messages. The lower its priority, the longer each of its steps takes. Timers
 * still fire on time, so the paper's bound on the probability of finding a bug does not apply.
 */
import type { Phases } from '../../run/phases.ts';
import type { Stage, Strategy } from '../../run/strategy.ts';
import { createSampler, type Sampler } from '../../world/distribution.ts';
import { type EventOrder, longest } from '../../world/event-order.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import { Permissions } from '../../world/faults/permissions.ts';
import type { MessageKind, Packet } from '../../world/packet.ts';
import type { NemesisSpec } from '../../world/spec.ts';
import type { World } from '../../world/world.ts';

export const priorities: Strategy = {
  name: 'priorities',
  about: 'A few activities fall far behind the others.',
  // A scenario without random faults shows one course of events and may rely on its timing.
  appliesTo: ({ nemesis, wantsPriorities = false }) => nemesis !== undefined || wantsPriorities,
  install(stage) {
    const { scenario, world, nemesis, phases } = stage;
    world.order = new Priorities(world, phases);
    nemesis?.start();
    if (scenario.nemesis !== undefined) starveMessages(stage, scenario.nemesis);
  },
};

interface Activity {
  /** Its priority, as the least latency of its steps. */
  readonly latency: number;
}

/** Each run groups its messages in one of these ways. */
const groupings: readonly ((from: string, to: string, kind: string) => string)[] = [
  (from) => `messages from ${from}`,
  (_, to) => `messages to ${to}`,
  (_, __, kind) => kind,
  (_, to, kind) => `${kind} to ${to}`,
];
/** The longest time between two changes of priorities. */
const gapUsMax = 2_000_000;

export class Priorities implements EventOrder {
  readonly #world: World;
  readonly #phases: Pick<Phases, 'safetyEndUs'>;
  readonly #groupOf: (typeof groupings)[number];
  readonly #byName = new Map<string, Activity>();
  /** Saves making a name for each packet. */
  readonly #byHash = new Map<number, Activity>();
  /** By machine. */
  readonly #disks: Activity[] = [];
  #lowest: Activity | undefined;

  /** Priorities only apply to steps that begin in the safety phase. A system need not recover while a part of it is kept slow. */
  constructor(world: World, phases: Pick<Phases, 'safetyEndUs'>) {
    this.#world = world;
    this.#phases = phases;
    this.#groupOf = world.choices.stream('priority groups').pick(groupings);
    this.#scheduleChange();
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
    if (this.#world.nowUs >= this.#phases.safetyEndUs) return latency.sample(drawn);
    const leastUs = latency.sample(activity === this.#lowest ? longest : activity.latency);
    // Steps that are late by chance stay late, or the messages of one activity would never overtake each other.
    return Math.max(latency.sample(drawn), leastUs);
  }

  #activity(name: string): Activity {
    let activity = this.#byName.get(name);
    if (activity === undefined) {
      activity = { latency: this.#world.choices.below(longest, `priority of ${name}`) };
      this.#byName.set(name, activity);
    }
    return activity;
  }

  #scheduleChange(): void {
    const world = this.#world;
    const atUs = world.nowUs + gapUsMax - world.choices.below(gapUsMax, 'priority change');
    if (atUs >= this.#phases.safetyEndUs) return;
    world.at(atUs, () => {
      this.#lowest = world.choices.stream('lowest priority').pick([undefined, ...this.#byName.values()]);
      this.#scheduleChange();
    });
  }
}

/** The delays reach from 10 to 640 ms, so that one of them is close to each timeout. */
const delayUsChoices = [10_000, 20_000, 40_000, 80_000, 160_000, 320_000];

/**
 * Delays or loses one kind of message at a time, while all others get through. A fault of a whole link hardly ever does that: it
 * also stops the heartbeats, and then the system no longer relies on the link.
 *
 * Starts such faults during the safety phase, as far as the nemesis may delay or lose packets. They last as long as its own faults, with
 * similar gaps in between. None persists into the recovery phase: no protocol can replace a leader that loses nothing but its
 * replies to clients.
 */
function starveMessages({ world, faults, phases }: Stage, spec: NemesisSpec): void {
  const permissions = new Permissions(spec, world);
  const ways = (['delay', 'delay', 'loss'] as const).filter((way) => permissions.allows('packet', way));
  if (ways.length === 0) return;
  const kinds = new Set<MessageKind>();
  world.subscribe({ arrival: ({ kind }) => void kinds.add(kind) });
  let latest: StartedFault | undefined;
  phases.atLastMoment(() => latest && faults.endNow(latest));
  const schedule = (count: number, afterUs: number) => {
    const label = `starvation ${count}`;
    const random = world.choices.stream(`${label} how`);
    const atUs = afterUs + 1 + createSampler(spec.every).next(random);
    const forUs = createSampler(spec.lasts).next(random);
    world.at(atUs, () => {
      if (atUs >= phases.safetyEndUs - 1) return;
      schedule(count + 1, atUs + forUs);
      if (kinds.size === 0) return;
      const isLost = random.pick(ways) === 'loss';
      const minUs = random.pick(delayUsChoices);
      const some = random.pick(spec.targets);
      latest = faults.start(
        {
          kind: 'packet',
          targets: random.pick([some, permissions.mayStrikeAll ? 'all' : some] as const),
          message: random.pick([...kinds]).name,
          loss: [isLost ? 1 : 0, 1],
          duplicate: [0, 1],
          delay: isLost ? { dist: 'constant', valueUs: 0 } : { dist: 'uniform', minUs, maxUs: 2 * minUs },
        },
        { label, forUs },
      );
    });
  };
  schedule(1, 0);
}
