/**
 * Keeps a system at a bare majority that changes from round to round, like the partitions of Twins (Bano et al., *Twins: BFT Systems
 * Made Robust*, OPODIS 2021). Random partitions leave gaps, in which the servers that fell behind catch up unnoticed. Here the
 * next majority needs them at once, with whatever they have.
 *
 * Most rounds end right after a client was told that its write has succeeded, and the next majority shares as few machines as
 * possible with that one. Everything then depends on those, so they may be restarted, too.
 */
import type { HostId } from '../../../protocols/host.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import type { Stage, Strategy } from '../../run/strategy.ts';
import { createSampler, medianUs } from '../../world/distribution.ts';
import type { FaultDraft, Nemesis } from '../../world/faults/nemesis.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Timeouts } from '../../world/timeouts.ts';
import { onAcknowledgedWrite, restartInstantly, watchTimeouts } from './aim.ts';
import { MessageFaults } from './messages.ts';

export const majorities: Strategy = {
  name: 'majorities',
  about: 'Only a bare majority is connected, and it keeps changing.',
  // Otherwise the nemesis does not split the servers, or leaves them alone for most of the time.
  appliesTo: ({ nemesis, open = [] }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'partition', 'halves') &&
    (open.includes('nemesis.every') || 2 * medianUs(nemesis.lasts) >= medianUs(nemesis.every)),
  isFavoured: true,
  install(stage) {
    const { scenario, world, nemesis } = stage;
    if (nemesis === undefined) return;
    const replicas = replicasAmong(world.servers);
    if (replicas.length < 3 || !allowsFault(nemesis.spec, 'partition', 'halves')) return nemesis.start();
    new Rounds(stage, nemesis, replicas).start();
    const holdsMessages = scenario.machines === undefined && world.choices.below(2, 'majorities hold') === 1;
    if (holdsMessages) new MessageFaults(stage, nemesis).holdAcrossWrites();
    // A bare majority gets nothing done if its servers keep failing. Members may still change.
    const isSuitable = ({ label, kind: { kind } }: FaultDraft) =>
      kind === 'members' || (kind !== 'partition' && world.choices.below(4, `${label} skipped`) === 0);
    nemesis.start((draft) => {
      if (isSuitable(draft)) nemesis.begin(nemesis.plan(draft));
    });
  },
};

/** The servers of the role that has most of them. Their names differ only in the number. */
export function replicasAmong(servers: readonly HostId[]): readonly HostId[] {
  const roleOf = (id: HostId) => id.replace(/\d+$/, '');
  return [...new Set(servers.map(roleOf))]
    .map((role) => servers.filter((id) => roleOf(id) === role))
    .reduce((most, some) => (some.length > most.length ? some : most), []);
}

/** Cuts off one minority of the replicas after another. Servers of other roles stay with the majority, which could not work without them. */
class Rounds {
  readonly #stage: Stage;
  readonly #nemesis: Nemesis;
  readonly #timeouts: Timeouts;
  /** The majority first, then the minority. */
  #replicas: readonly HostId[];
  #count = 0;
  /** What the current round waits for. */
  #left = { writes: 0, messages: 0, end: () => {} };

  constructor(stage: Stage, nemesis: Nemesis, replicas: readonly HostId[]) {
    this.#stage = stage;
    this.#nemesis = nemesis;
    this.#replicas = replicas;
    this.#timeouts = watchTimeouts(stage);
  }

  start(): void {
    const { world, scenario } = this.#stage;
    const random = world.choices.stream('majorities');
    const isProtocol = scenario.machines === undefined;
    const style = {
      // Otherwise clients reach both groups, and the minority keeps getting requests.
      splitsClients: random.below(2) === 1,
      restartQuarters: isProtocol ? random.pick([0, 0, 2, 4]) : 0,
      endings: isProtocol ? random.pick(endingMixes) : (['time'] as const),
    };
    const countDown = (what: 'writes' | 'messages') => {
      this.#left[what] -= 1;
      if (this.#left[what] === 0) world.at(world.nowUs + 2, this.#left.end);
    };
    onAcknowledgedWrite(world, () => countDown('writes'));
    world.subscribe({ departure: () => countDown('messages') });
    world.at(1, () => this.#round(style));
  }

  #round(style: Style): void {
    const { world, faults } = this.#stage;
    if (world.nowUs >= this.#nemesis.untilUs) return;
    this.#count += 1;
    const label = `majority ${this.#count}`;
    const random = world.choices.stream(`${label} how`);
    const [majority, minority] = this.#shift(random, style, label);
    const groups = [[...majority, ...world.servers.filter((id) => !this.#replicas.includes(id))], minority];
    if (style.splitsClients)
      for (const { id } of world.clientMachines) groups[random.below(3) >> 1]!.push(id);
    const started = faults.start({ kind: 'partition', shape: 'groups', groups }, { label });
    let isOver = false;
    const end = () => {
      if (isOver) return;
      isOver = true;
      if (started !== undefined) faults.endNow(started);
      this.#round(style);
    };
    const ending = random.pick(style.endings);
    this.#left = {
      writes: ending === 'write' ? random.pick([1, 1, 1, 2, 3]) : 0,
      messages: ending === 'message' ? 1 + random.below(4 * world.servers.length) : 0,
      end,
    };
    const lastsUs = 1 + createSampler(this.#nemesis.spec.lasts).next(random);
    const longestUs = this.#timeouts.all.at(-1) ?? lastsUs;
    const forUs =
      ending === 'time' ? this.#timeouts.near(lastsUs, random) : Math.max(lastsUs, patience * longestUs);
    world.at(Math.min(this.#nemesis.untilUs, world.nowUs + forUs), end);
  }

  /** Chooses the next majority and minority. */
  #shift(random: RandomStream, { restartQuarters }: Style, label: string): [HostId[], HostId[]] {
    const { world } = this.#stage;
    const count = this.#replicas.length;
    const size = Math.floor((count - 1) / 2);
    const before = this.#replicas;
    const isFree = this.#count === 1 || random.below(4) === 0;
    const order = isFree
      ? random.shuffled(before)
      : [...before.slice(count - size), ...random.shuffled(before.slice(0, count - size))];
    this.#replicas = order;
    if (!isFree && random.below(4) < restartQuarters)
      restartInstantly(world.machine(order[size]!), `${label} restart`, this.#nemesis, world);
    // Nobody has a majority if an even number is split in the middle, but each half may think so.
    const cut = count % 2 === 0 && random.below(3) === 0 ? count / 2 : count - size;
    return [order.slice(0, cut), order.slice(cut)];
  }
}

/** What ends a round: an acknowledged write, a number of messages, which may be in the middle of an operation, or time. */
type Ending = 'write' | 'message' | 'time';

const endingMixes: readonly (readonly Ending[])[] = [
  ['time'],
  ['write'],
  ['write'],
  ['write', 'write', 'message', 'time'],
  ['message', 'time'],
];

/** A round that waits for something ends after so many of the longest timeouts at the latest. */
const patience = 5;

/** What all rounds of a run have in common. */
interface Style {
  readonly splitsClients: boolean;
  /** How often a machine that belongs to two consecutive majorities is restarted between them. */
  readonly restartQuarters: number;
  readonly endings: readonly Ending[];
}
