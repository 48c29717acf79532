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
import type { Strategy } from '../../run/strategy.ts';
import { replicasAmong } from '../../scenario/hosts.ts';
import { isOpen } from '../../scenario/open.ts';
import { createSampler, medianUs } from '../../world/distribution.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import { build } from '../nemesis/faults.ts';
import { messageFaults } from '../nemesis/message-faults.ts';
import { drawFor, startThinned } from '../nemesis/odds.ts';
import {
  after,
  type NemesisRun,
  next,
  playAfterWarmUp,
  type Script,
  sleep,
  soon,
  withNemesis,
} from '../nemesis/script.ts';
import { type PeerMessage, watchSteps, watchTimeouts } from '../nemesis/steps.ts';
import { restartInstantly } from '../nemesis/stops.ts';

export const majorities: Strategy = {
  name: 'majorities',
  about: 'Only a bare majority is connected, and it keeps changing.',
  // The strategy applies only if the nemesis splits the servers, and does so for much of the time.
  appliesTo: ({ nemesis, varied }) =>
    nemesis !== undefined &&
    allowsFault(nemesis, 'partition', 'halves') &&
    (isOpen({ varied }, 'nemesis.every') || 2 * medianUs(nemesis.lasts) >= medianUs(nemesis.every)),
  contention: [1, 6],
  install: withNemesis((run) => {
    const { world, nemesis, settings } = run;
    const replicas = replicasAmong(world);
    const subject = { nemesis: nemesis.spec, varied: settings.map(({ path }) => ({ path })) };
    const splits = majorities.appliesTo(subject);
    if (replicas.length < 3 || !splits) return nemesis.start();
    keepSplitting(run, replicas);
    // A bare majority gets nothing done if its servers keep failing.
    startThinned(run, 1, 'partition');
  }),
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
function keepSplitting(run: NemesisRun, replicas: readonly HostId[]): void {
  const { world, nemesis, faults, scenario } = run;
  const { choices } = world;
  const timeouts = watchTimeouts(run);
  const style = choices.stream('majorities');
  const [isOneCluster, isShort] = [run.kind.isCluster, scenario.shortRunEvents !== undefined];
  const endings = isOneCluster ? style.pick(endingMixes) : ['time'];
  /** Whether clients are split, too. If not, they reach both groups, and the minority keeps getting requests. */
  const splitsClients = style.below(2) === 1;
  /** How often a machine that belongs to two consecutive majorities is restarted between them. */
  const restartQuarters = isOneCluster ? style.pick([0, 0, 2, 4]) : 0;
  /** Whether those who are cut off also lose track of time, so that they may not notice that they were replaced. */
  const distortsTime = isShort && choices.chance([1, 2], 'distorts time');
  /** Whether the minority may still reach some servers; see `outOfReach`. */
  const cutsPartly =
    isShort && nemesis.permissions.allows('partition', 'bridge') && choices.chance([1, 3], 'cuts partly');
  const lateMessages = endings.includes('late message')
    ? messageFaults(run, { fates: ['held'], spans: ['timeout'] })
    : undefined;
  /** Messages that arrive just as the majority changes, when their senders can no longer repair what they do. */
  const stragglers =
    lateMessages === undefined && style.below(2) === 1 && isOneCluster
      ? messageFaults(run, { fates: ['copied', 'copied', 'copied', 'held'], spans: [] })
      : undefined;

  /** The replicas, ordered so that the majority comes first. */
  let order = replicas;
  let minority: readonly HostId[] = [];
  let label = '';
  /** When the last server that was paused to distort its time goes on. */
  let resumesUs = 0;
  /** What the current split still waits for. `end` may name a machine that the next one must cut off. */
  let left = { writes: 0, messages: 0, lateFromUs: Infinity, end: (_victim?: HostId) => {} };

  function* splits(): Script {
    yield sleep(1);
    let victim: HostId | undefined;
    for (let count = 1; world.nowUs < nemesis.untilUs; count += 1) {
      label = `majority ${count}`;
      const random = choices.stream(`${label} how`);
      shift(random, count === 1, victim);
      const groups = [outOfReach(), [...minority]];
      // One client stays with the majority, so that something is acknowledged.
      const clients = splitsClients ? random.shuffled(world.clientMachines) : [];
      for (const [place, { id }] of clients.entries()) groups[place === 0 ? 0 : random.below(2)]!.push(id);
      const started = nemesis.inject(build.separate(...groups), { label });
      victim = yield* awaitEnding(random);
      if (started !== undefined) faults.endNow(started);
      stragglers?.releaseAll();
    }
  }

  /** Chooses the next minority: mostly from the previous majority. */
  function shift(random: RandomStream, isFirst: boolean, victim: HostId | undefined): void {
    const count = order.length;
    const size = Math.floor((count - 1) / 2);
    const isFree = isFirst || random.below(4) === 0;
    const drawn = isFree
      ? random.shuffled(order)
      : [...order.slice(-size), ...random.shuffled(order.slice(0, -size))];
    order = victim === undefined ? drawn : [...drawn.filter((id) => id !== victim), victim];
    if (!isFree && random.below(4) < restartQuarters)
      restartInstantly(run, world.machine(order[size]!), `${label} restart`);
    // Nobody has a majority if an even number is split in the middle, but each half may think so.
    minority = order.slice(count % 2 === 0 && random.below(3) === 0 ? count / 2 : -size);
  }

  /**
   * The servers that the minority cannot reach. With several roles, these may be only the other replicas, so that a coordinator notices
   * nothing, or only the other roles, so that the minority goes on with outdated orders.
   */
  function outOfReach(): HostId[] {
    const all = world.servers.filter((id) => !minority.includes(id));
    const others = all.filter((id) => !replicas.includes(id));
    if (others.length === 0 || !cutsPartly) return all;
    return choices.stream(`${label} reach`).pick([all, others, all.filter((id) => !others.includes(id))]);
  }

  function awaitEnding(random: RandomStream): Script<HostId | undefined> {
    const ending = random.pick(endings);
    const lastsUs = 1 + createSampler(nemesis.spec.lasts).next(random);
    const longestUs = timeouts.all.at(-1) ?? lastsUs;
    const fromUs = Math.max(world.nowUs, resumesUs);
    const awaited = {
      writes: ending === 'write' ? random.pick([1, 1, 1, 2, 3]) : 0,
      messages: ending === 'message' ? 1 + random.below(4 * world.servers.length) : 0,
      // One timeout for the previous late message, and one for what it has granted.
      lateFromUs: ending === 'late message' ? fromUs + 2 * longestUs : Infinity,
    };
    const forUs =
      ending === 'time' ? timeouts.near(lastsUs, random) : Math.max(lastsUs, timeoutFactor * longestUs);
    if (distortsTime) distort('clock', minority.at(-1)!, forUs);
    const wantedUs = Math.max(1, Math.min(fromUs + forUs - world.nowUs, nemesis.lastsUsMax));
    const listen = (end: typeof left.end) => {
      left = { ...awaited, end };
    };
    return next<HostId | undefined>(listen, sleep(Math.min(wantedUs, nemesis.untilUs - world.nowUs)));
  }

  function distort(kind: 'pause' | 'clock', server: HostId, lastsUs: number): void {
    const drawn = drawFor(nemesis, kind, [server], `${label} ${kind}`);
    if (drawn) nemesis.begin({ ...drawn, lastsUs });
  }

  function sent(message: PeerMessage): void {
    const [{ end }, from, to] = [left, message.from.id, message.to.id];
    if (--left.messages === 0) after(world, 2, end);
    if (world.nowUs < left.lateFromUs) return;
    const isInMajority = world.servers.includes(from) && !minority.includes(from) && !minority.includes(to);
    if (!isInMajority || !replicas.includes(to) || choices.below(2, 'late message') === 0) return;
    left.lateFromUs = Infinity;
    if (distortsTime && nemesis.permissions.allows('pause')) {
      // The message arrives in time, but its receiver only handles it after it has been cut off and replaced.
      const longestUs = timeouts.all.at(-1) ?? nemesis.typicalGapUs;
      const lastsUs = longestUs * (2 + choices.below(6, 'late message pause'));
      resumesUs = world.nowUs + lastsUs;
      soon(world, () => distort('pause', to, lastsUs));
      after(world, 2 + Math.floor(longestUs / 4), () => end(to));
    } else {
      lateMessages?.hit(message);
      after(world, 2, () => end(to));
    }
  }

  stragglers?.hitRareKinds();
  watchSteps(world, { sent, acknowledged: () => --left.writes === 0 && after(world, 2, left.end) });
  playAfterWarmUp(run, splits());
}
