/**
 * Keeps a system at a bare majority that keeps changing, like the partitions of Twins (Bano et al., *Twins: BFT Systems
 * Made Robust*, OPODIS 2021). Random partitions leave gaps, in which the servers that fell behind catch up unnoticed. Here the
 * next majority needs them at once, with whatever they have.
 *
 * Most splits end right after a client was told that its write has succeeded, and the next majority shares as few machines as
 * possible with that one. Everything then depends on those, so they may be restarted, too.
 */

import type { HostId } from '../../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import type { RunContext, Strategy } from '../../run/strategy.ts';
import { replicasAmong } from '../../scenario/hosts.ts';
import { isOpen } from '../../scenario/open.ts';
import { createSampler, medianUs } from '../../world/distribution.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Timeouts } from '../../world/machines/timeouts.ts';
import type { Packet } from '../../world/network/packet.ts';
import { onAcknowledgedWrite, restartInstantly, startThinned, watchTimeouts } from './aim.ts';
import { allowedFates, type Fate, type FaultSpan, MessageFaults } from './message-faults.ts';

export const majorities: Strategy = {
  name: 'majorities',
  about: 'Only a bare majority is connected, and it keeps changing.',
  // The strategy applies only if the nemesis splits the servers, and does so for much of the time.
  appliesTo: ({ nemesis, varied }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'partition', 'halves') &&
    (isOpen({ varied }, 'nemesis.every') || 2 * medianUs(nemesis.lasts) >= medianUs(nemesis.every)),
  contention: [1, 6],
  install(run) {
    const { world, nemesis, settings } = run;
    if (nemesis === undefined) return;
    const replicas = replicasAmong(world);
    const subject = { nemesis: nemesis.spec, varied: settings.map(({ path }) => ({ path })) };
    const splits = majorities.appliesTo(subject);
    if (replicas.length < 3 || !splits) return nemesis.start();
    new Splits(run, nemesis, replicas).start();
    // A bare majority gets nothing done if its servers keep failing.
    startThinned(nemesis, world, 1, 'partition');
  },
};

/**
 * What ends a split: an acknowledged write; a number of messages, which may be in the middle of an operation; or time. With `late
 * message`, it is a message between two servers that is held up while its receiver is cut off, as the last renewal of a lease might be.
 */
type Ending = 'write' | 'message' | 'time' | 'late message';

const endingMixes: readonly (readonly Ending[])[] = [
  ['time'],
  ['write'],
  ['write'],
  ['write', 'write', 'message', 'time'],
  ['message', 'time'],
  ['late message'],
  ['late message'],
];

/** A split that waits for something ends after so many of the longest timeouts at the latest. */
const timeoutFactor = 5;

/** Cuts off one minority of the replicas after another. Servers of other roles stay with the majority, which could not work without them. */
class Splits {
  readonly #run: RunContext;
  readonly #nemesis: Nemesis;
  readonly #timeouts: Timeouts;
  readonly #endings: readonly Ending[];
  /** Whether clients are split, too. If not, they reach both groups, and the minority keeps getting requests. */
  readonly #splitsClients: boolean;
  /** How often a machine that belongs to two consecutive majorities is restarted between them. */
  readonly #restartQuarters: number;
  /** Messages that arrive just as the majority changes, when their senders can no longer repair what they do. */
  readonly #stragglers: MessageFaults | undefined;
  readonly #lateMessages: MessageFaults | undefined;
  /** Whether those who are cut off also lose track of time, so that they may not notice that they were replaced. */
  readonly #distortsTime: boolean;
  /** Whether the minority may still reach some servers; see `#outOfReach`. */
  readonly #cutsPartly: boolean;
  /** When the last server that was paused for that purpose goes on. */
  #resumesUs = 0;
  /** The replicas, ordered so that the majority comes first. */
  #replicas: readonly HostId[];
  #minority: readonly HostId[] = [];
  #count = 0;
  /** What the current split still waits for. */
  #left = { writes: 0, messages: 0, lateFromUs: Infinity, end: (_victim?: HostId) => {} };

  constructor(run: RunContext, nemesis: Nemesis, replicas: readonly HostId[]) {
    this.#run = run;
    this.#nemesis = nemesis;
    this.#replicas = replicas;
    this.#timeouts = watchTimeouts(run);
    const random = run.world.choices.stream('majorities');
    const isOneCluster = run.kind.isCluster;
    const allowed = isOneCluster ? allowedFates(nemesis) : [];
    const create = (wanted: readonly Fate[], spans: readonly FaultSpan[]) =>
      new MessageFaults(run, nemesis, {
        fates: wanted.filter((fate) => allowed.includes(fate)),
        spans,
        isolates: false,
      });
    this.#endings = isOneCluster ? random.pick(endingMixes) : ['time'];
    this.#splitsClients = random.below(2) === 1;
    this.#restartQuarters = isOneCluster ? random.pick([0, 0, 2, 4]) : 0;
    const { choices } = run.world;
    const isShort = run.scenario.shortRunEvents !== undefined;
    this.#distortsTime = isShort && choices.chance([1, 2], 'distorts time');
    this.#cutsPartly =
      isShort && nemesis.permissions.allows('partition', 'bridge') && choices.chance([1, 3], 'cuts partly');
    if (this.#endings.includes('late message')) this.#lateMessages = create(['held'], ['timeout']);
    else if (random.below(2) === 1) this.#stragglers = create(['copied', 'copied', 'copied', 'held'], []);
  }

  start(): void {
    const { world } = this.#run;
    this.#stragglers?.hitRareKinds();
    onAcknowledgedWrite(world, () => {
      if (--this.#left.writes === 0) world.at(world.nowUs + 2, this.#left.end);
    });
    world.observers.subscribe({ departure: (packet) => this.#departs(packet) });
    this.#nemesis.warmUp.afterwards(() => world.at(world.nowUs + 1, () => this.#split()));
  }

  #departs(packet: Packet): void {
    const { world } = this.#run;
    const left = this.#left;
    if (--left.messages === 0) world.at(world.nowUs + 2, left.end);
    if (world.nowUs < left.lateFromUs) return;
    const [from, to] = [world.names[packet.from]!, world.names[packet.to]!];
    const isInMajority =
      world.servers.includes(from) && !this.#minority.includes(from) && !this.#minority.includes(to);
    if (!isInMajority || !this.#replicas.includes(to) || world.choices.below(2, 'late message') === 0) return;
    left.lateFromUs = Infinity;
    if (this.#distortsTime && this.#nemesis.permissions.allows('pause')) {
      // The message arrives in time, but its receiver only handles it after it has been cut off and replaced.
      const longestUs = this.#timeouts.all.at(-1) ?? this.#nemesis.typicalGapUs;
      const lastsUs = longestUs * (2 + world.choices.below(6, 'late message pause'));
      this.#resumesUs = world.nowUs + lastsUs;
      world.at(world.nowUs + 1, () => this.#distort('pause', to, lastsUs));
      world.at(world.nowUs + 2 + Math.floor(longestUs / 4), () => left.end(to));
      return;
    }
    this.#lateMessages?.hit(packet);
    world.at(world.nowUs + 2, () => left.end(to));
  }

  /** Does nothing unless the nemesis may do this to the server. */
  #distort(name: 'pause' | 'clock', server: HostId, lastsUs: number): void {
    const nemesis = this.#nemesis;
    const kind = nemesis.spec.faults.find(({ kind }) => kind === name);
    if (kind === undefined || !nemesis.permissions.mayTarget(this.#run.world.machine(server))) return;
    const draft = { label: `majority ${this.#count} ${name}`, kind };
    const fault = Object.assign(nemesis.drawFault(draft), { targets: [server] });
    nemesis.begin({ fault, lastsUs, ...draft });
  }

  /** @param victim a machine that must be cut off */
  #split(victim?: HostId): void {
    const { world, faults } = this.#run;
    if (world.nowUs >= this.#nemesis.untilUs) return;
    this.#count += 1;
    const label = `majority ${this.#count}`;
    const random = world.choices.stream(`${label} how`);
    this.#shift(random, label, victim);
    const groups = [this.#outOfReach(label), [...this.#minority]];
    // One client stays with the majority, so that something is acknowledged.
    const clients = this.#splitsClients ? random.shuffled(world.clientMachines) : [];
    for (const [place, { id }] of clients.entries()) groups[place === 0 ? 0 : random.below(2)]!.push(id);
    const started = this.#nemesis.inject({ kind: 'partition', shape: 'groups', groups }, { label });
    const count = this.#count;
    const end = (next?: HostId) => {
      if (count !== this.#count) return;
      if (started !== undefined) faults.endNow(started);
      this.#stragglers?.releaseAll();
      this.#split(next);
    };
    const ending = random.pick(this.#endings);
    const lastsUs = 1 + createSampler(this.#nemesis.spec.lasts).next(random);
    const longestUs = this.#timeouts.all.at(-1) ?? lastsUs;
    const fromUs = Math.max(world.nowUs, this.#resumesUs);
    this.#left = {
      writes: ending === 'write' ? random.pick([1, 1, 1, 2, 3]) : 0,
      messages: ending === 'message' ? 1 + random.below(4 * world.servers.length) : 0,
      // One timeout for the previous late message, and one for what it has granted.
      lateFromUs: ending === 'late message' ? fromUs + 2 * longestUs : Infinity,
      end,
    };
    const forUs =
      ending === 'time' ? this.#timeouts.near(lastsUs, random) : Math.max(lastsUs, timeoutFactor * longestUs);
    const { untilUs, lastsUsMax } = this.#nemesis;
    if (this.#distortsTime) this.#distort('clock', this.#minority.at(-1)!, forUs);
    const endUs = Math.min(fromUs + forUs, world.nowUs + lastsUsMax);
    world.at(Math.min(untilUs, Math.max(world.nowUs + 1, endUs)), end);
  }

  /**
   * The servers that the minority cannot reach. With several roles, these may be only the other replicas, so that a coordinator notices
   * nothing, or only the other roles, so that the minority goes on with outdated orders.
   */
  #outOfReach(label: string): HostId[] {
    const { world } = this.#run;
    const all = world.servers.filter((id) => !this.#minority.includes(id));
    const others = all.filter((id) => !this.#replicas.includes(id));
    if (others.length === 0 || !this.#cutsPartly) return all;
    return world.choices
      .stream(`${label} reach`)
      .pick([all, others, all.filter((id) => !others.includes(id))]);
  }

  /** Chooses the next minority: mostly from the previous majority. */
  #shift(random: RandomStream, label: string, victim: HostId | undefined): void {
    const { world } = this.#run;
    const before = this.#replicas;
    const count = before.length;
    const size = Math.floor((count - 1) / 2);
    const isFree = this.#count === 1 || random.below(4) === 0;
    const drawn = isFree
      ? random.shuffled(before)
      : [...before.slice(-size), ...random.shuffled(before.slice(0, -size))];
    const order = victim === undefined ? drawn : [...drawn.filter((id) => id !== victim), victim];
    if (!isFree && random.below(4) < this.#restartQuarters)
      restartInstantly(world.machine(order[size]!), `${label} restart`, this.#nemesis, world);
    this.#replicas = order;
    // Nobody has a majority if an even number is split in the middle, but each half may think so.
    this.#minority = order.slice(count % 2 === 0 && random.below(3) === 0 ? count / 2 : -size);
  }
}
