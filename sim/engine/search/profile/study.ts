/**
 * Finds out by experiment who leads a system, how long a failover takes, and when callers retry or give up. Timers would not tell: many
 * programs count ticks, or compare deadlines with a clock. The experiments have a fixed seed and a limited number of events, so the result
 * depends on nothing but the scenario and its programs. They only use faults that the scenario allows, and no check judges them.
 */

import { distinctBy } from '../../../check/collections.ts';
import type { Calibration } from '../../run/profile/calibration.ts';
import type { RunAside } from '../../run/strategy.ts';
import { rounded } from '../../scenario/notation/units.ts';
import { isOpen } from '../../scenario/open.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import type { ClusterStudy } from '../../scenario/study.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { Timeouts } from '../../world/machines/timeouts.ts';
import type { Attacker } from '../nemesis/attacker.ts';
import { build } from '../nemesis/faults.ts';
import { laboratoryFor, seedFor, silenceUsMax } from '../nemesis/laboratory.ts';
import { isInForce } from '../nemesis/open-faults.ts';
import type { Script } from '../nemesis/script.ts';
import { watchSteps } from '../nemesis/steps.ts';

/** The longest silence of a server, and the most events that it may take. */
const silenceMax = { us: silenceUsMax, events: 3000 };
/** The same for the wait for a failover. */
const stallMax = { us: 45_000_000, events: 12_000 };
/** For how long an idle system is watched, to tell its heartbeats from its retries. */
const idleMax = { us: 12_000_000, events: 500 };
/** A server leads if its loss holds writes up for so many times as long as that of another one. */
const stallFactor = 4;
/** How many kinds of servers are silenced at most. */
const groupsMax = 3;
/** Only the longest waits are kept. A fault that outlasts them outlasts the others, too. */
const timeoutsMax = 2;
/** Clients wait at least this long for an answer before they ask another server. */
const pauseUsMin = 10_000;

/** Fills in what the scenario's `study` omits. */
export async function studySystem(
  scenario: Scenario,
  calibration: Calibration,
  runAside: RunAside,
): Promise<ClusterStudy | undefined> {
  const { start, operationUs, writeUs = 0 } = calibration;
  if (!isOpen(scenario, 'study') || start === undefined) return scenario.study;
  const known = { startUs: rounded(start.expectedUs), ...scenario.study };
  const perform = (timeoutUs: number, measure: (attacker: Attacker) => Script) =>
    runAside(laboratoryFor(scenario, timeoutUs), seedFor(measure, { ...calibration, study: known }));

  let leadership: ClusterStudy = {};
  const pauseUs = Math.max(pauseUsMin, 2 * operationUs);
  if ((known.leader ?? 'elected') === 'elected' && known.failoverUs === undefined)
    await perform(Math.max(32 * pauseUs, 4 * writeUs), function* (attacker) {
      leadership = yield* findLeadership(attacker);
    });

  const timeouts = new Timeouts();
  if (known.timeoutsUs === undefined)
    await perform(2 * silenceMax.us, (attacker) =>
      findTimeouts(attacker, timeouts, Math.max(4 * pauseUs, 2 * writeUs)),
    );
  return { ...leadership, timeoutsUs: distinctBy(timeouts.all.map(rounded)).slice(-timeoutsMax), ...known };
}

/** Silences a replica that seems to follow, and then the one that seems to lead. The result is empty if that has shown nothing. */
function* findLeadership(attacker: Attacker): Script<ClusterStudy> {
  const { run, replicas } = attacker;
  const pauseUs = Math.max(pauseUsMin, yield* quickestWrite(attacker, replicas));
  if (pauseUs === Infinity) return {};
  if (run.faults.leader.among(replicas) === undefined) return { leader: 'none' };
  const follower = attacker.besides(attacker.leader())[0]!;
  const usualUs = (yield* stallWithout(attacker, follower, pauseUs)) ?? 0;
  // A system that needs all of its servers has no failovers, whoever leads.
  if (usualUs === Infinity) return { leader: 'none' };
  // A chain, or a set of in-sync replicas, also takes a failover to do without a follower. Unlike a timeout, that only holds up one write.
  const hasCoordinator = replicas.length < run.world.servers.length;
  const isReconfigured =
    hasCoordinator &&
    usualUs > stallFactor * stallFactor * pauseUs &&
    (yield* quickestWrite(attacker, attacker.besides(follower))) < usualUs / stallFactor;
  const quickUs = isReconfigured ? pauseUs : Math.max(usualUs, pauseUs);
  const isFailover = (us: number) => us > stallFactor * quickUs;
  const stallsUs: number[] = [];
  for (let left = 2; left > 0; left -= 1) {
    yield* attacker.heal(1);
    yield { us: Math.max(0, ...stallsUs) };
    if (!(yield* attacker.write(4))) break;
    const leader = attacker.leader();
    // Clients may have been sent on to a leader that is cut off, and that does not wait for its replicas. So the second try pauses it.
    const us = yield* stallWithout(attacker, leader, pauseUs, !stallsUs.every(isFailover));
    if (us === Infinity && !stallsUs.some(isFailover)) return { leader: leader.id };
    if (us === undefined || us === Infinity) break;
    stallsUs.push(us);
  }
  if (stallsUs.length === 0) return {};
  const failoversUs = stallsUs.filter(isFailover);
  return failoversUs.length === 0
    ? { leader: 'none' }
    : { leader: 'elected', failoverUs: rounded(Math.max(...failoversUs)) };
}

/** The latency of the quickest of a few writes, since the others may suffer from what came before. Infinite if one of them fails. */
function* quickestWrite(attacker: Attacker, servers: readonly Machine[]): Script<number> {
  const { world } = attacker.run;
  let us = Infinity;
  for (let left = 4; left > 0; left -= 1) {
    const fromUs = world.nowUs;
    if (!(yield* attacker.write(1, servers))) return Infinity;
    us = Math.min(us, world.nowUs - fromUs);
  }
  return us;
}

/** How long the others take to accept a write while a server is silent. Undefined if the scenario or the limit on events keeps that unknown. */
function* stallWithout(
  attacker: Attacker,
  server: Machine,
  pauseUs: number,
  mustPause = false,
): Script<number | undefined> {
  const silence =
    (mustPause && attacker.faults.start(build.pause(server))) || attacker.faults.silence(server);
  if (silence === undefined) return undefined;
  const isTimeUp = attacker.deadline(stallMax.us, stallMax.events);
  const isServed = yield* attacker.clients.askUntilServed(
    'write',
    attacker.besides(server),
    pauseUs,
    isTimeUp,
  );
  if (!isInForce(silence)) return undefined;
  const us = attacker.run.world.nowUs - silence.line.atUs;
  return isServed ? us : us < stallMax.us ? undefined : Infinity;
}

/**
 * Pauses one server of each kind while the others have work to do, and notes how long they wait before they turn to it again, hang up on it,
 * or tell their client. A program may crash at that point, so each finding is noted at once.
 * @param usMin shorter waits are ordinary latencies
 */
function* findTimeouts(attacker: Attacker, timeouts: Timeouts, usMin: number): Script {
  const { clients, faults, replicas } = attacker;
  const { world } = attacker.run;
  if (!(yield* attacker.write(2)) || !attacker.haveServersTalked) return;
  const kinds = distinctBy([attacker.leader(), ...world.serverMachines], ({ group }) => group);
  for (const silent of kinds.slice(0, groupsMax)) {
    const usualGaps = new Timeouts();
    yield* watchGaps(attacker, silent, idleMax, (us) => usualGaps.note(us));
    const note = (us: number) =>
      us >= Math.max(usMin, 1.5 * (usualGaps.all.at(-1) ?? 0)) && timeouts.note(us);
    const silence = faults.start(build.pause(silent)) ?? faults.silence(silent);
    if (silence === undefined) continue;
    const noteIfSilent = (us: number) => void (isInForce(silence) && note(us));
    const unsubscribe = watchSteps(world, {
      operation: (_, stage) => void (stage !== 'invoke' && noteIfSilent(world.nowUs - silence.line.atUs)),
    });
    clients.ask('write', attacker.besides(silent)[0] ?? replicas[0]!);
    yield* watchGaps(attacker, silent, silenceMax, noteIfSilent);
    unsubscribe();
    yield* attacker.heal(1);
  }
}

/** Whenever a server sends something to the target, calls `onGap` with the time since it last did. */
function* watchGaps(
  attacker: Attacker,
  target: Machine,
  { us, events }: typeof idleMax,
  onGap: (us: number) => void,
): Script {
  const { world } = attacker.run;
  const lastUs = new Map<number, number>();
  const unsubscribe = watchSteps(world, {
    transit(stage, _, from, to) {
      if (stage !== 'sent' || to !== target.index || !world.isServer(from)) return;
      if (lastUs.has(from)) onGap(world.nowUs - lastUs.get(from)!);
      lastUs.set(from, world.nowUs);
    },
  });
  yield { us, until: attacker.deadline(us, events) };
  unsubscribe();
}
