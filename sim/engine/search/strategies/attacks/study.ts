/**
 * Finds out by experiment who leads a system, how long a failover takes, and when callers retry or give up. Timers would not tell: many
 * programs count ticks, or compare deadlines with a clock. The experiments have a fixed seed and a limited number of events, so the result
 * depends on nothing but the scenario and its programs. They only use faults that the scenario allows, and no check judges them.
 */
import { distinctBy } from '../../../../check/collections.ts';
import type { StudyProcedure } from '../../../run/options.ts';
import type { Timescales } from '../../../run/settings/timescales.ts';
import { plainSeed, type RunContext } from '../../../run/strategy.ts';
import { merged } from '../../../scenario/changes.ts';
import { isClusterOfPrograms } from '../../../scenario/cluster.ts';
import { faultFreeScenario } from '../../../scenario/fault-free.ts';
import { rounded } from '../../../scenario/notation/units.ts';
import { isOpen } from '../../../scenario/open.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import { withPatientClients } from '../../../scenario/slow-start.ts';
import type { Study } from '../../../scenario/study.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import { Timeouts } from '../../../world/machines/timeouts.ts';
import { Attacker } from './attacker.ts';
import { isInForce } from './faults.ts';
import { follow, type Waiting } from './waits.ts';

/** The longest silence of a server, and the most events that it may take. */
const silenceMax = { us: 65_000_000, events: 3000 };
/** A server leads if its loss holds writes up for so many times as long as that of another one. */
const stallFactor = 4;
/** How many kinds of servers are silenced at most. */
const groupsMax = 3;
/** Only the longest waits are kept. The shorter ones are mostly the pauses between heartbeats. */
const timeoutsMax = 2;
/** Clients wait at least this long for an answer before they ask another server. */
const pauseUsMin = 10_000;

/** Whether seeds are free to adapt to a study. Clients of `mutex` wait without a limit, and their lease sets the pace. */
const isStudied = (scenario: Scenario): boolean =>
  isClusterOfPrograms(scenario) && isOpen(scenario, 'nemesis.lasts') && scenario.workload.type !== 'mutex';

export const studySystem: StudyProcedure = async (scenario, timescales, runAside) => {
  const { start, operationUs } = timescales;
  if (!isStudied(scenario) || start === undefined) return scenario.study;
  const known = { startUs: rounded(start.expectedUs), ...scenario.study };
  const perform = (patienceUs: number, experiment: (attacker: Attacker) => Waiting) =>
    runAside(laboratoryFor(scenario, patienceUs), seedFor(experiment, { ...timescales, study: known }));

  let leadership: Study = {};
  const pauseUs = Math.max(pauseUsMin, 2 * operationUs);
  if ((known.leader ?? 'elected') === 'elected' && known.failoverUs === undefined)
    await perform(32 * pauseUs, function* (attacker) {
      leadership = yield* findLeadership(attacker, pauseUs);
    });

  const timeouts = new Timeouts();
  if (known.timeoutsUs === undefined)
    await perform(2 * silenceMax.us, (attacker) => findTimeouts(attacker, timeouts, 4 * pauseUs));
  return { ...leadership, timeoutsUs: distinctBy(timeouts.all.map(rounded)).slice(-timeoutsMax), ...known };
};

/** The scenario in which nothing goes wrong by chance, and clients wait for `patienceUs`. */
function laboratoryFor(scenario: Scenario, patienceUs: number): Scenario {
  const calm = faultFreeScenario(scenario);
  const nemesis = { ...scenario.nemesis!, lasts: { dist: 'constant', valueUs: silenceMax.us } } as const;
  return merged(
    { ...withPatientClients(calm, calm.durationUs), nemesis, readBack: 'none' },
    {
      workload: {
        ...(isOpen(scenario, 'workload.clients') && { clients: 6 }),
        ...('timeout' in scenario.workload.options && { options: { timeout: patienceUs / 1000 } }),
      },
    },
  );
}

function seedFor(experiment: (attacker: Attacker) => Waiting, timescales: Timescales) {
  function* afterStart(attacker: Attacker): Waiting {
    if (yield* attacker.awaitStart()) yield* experiment(attacker);
    attacker.run.world.loop.stop({ reason: 'interrupted' });
  }
  const install = (run: RunContext) =>
    follow(afterStart(new Attacker(run, run.nemesis!, timescales)), run.world, run.nemesis!);
  const seed = plainSeed('1');
  return { ...seed, strategy: { ...seed.strategy, install } };
}

/** Silences a replica that seems to follow, and then the one that seems to lead. The result is empty if that has shown nothing. */
function* findLeadership(attacker: Attacker, pauseUs: number): Waiting<Study> {
  const { run, replicas } = attacker;
  yield* attacker.write(4);
  if (run.faults.leader.among(replicas) === undefined) return { leader: 'none' };
  const usualUs = yield* stallWithout(attacker, attacker.besides(attacker.leader())[0]!, pauseUs);
  if (usualUs === undefined) return {};
  // A system that needs all of its servers has no failovers, whoever leads.
  if (usualUs === Infinity) return { leader: 'none' };
  const stallsUs: number[] = [];
  for (let left = 2; left > 0; left -= 1) {
    yield* attacker.heal(1);
    yield { us: Math.max(0, ...stallsUs) };
    if (!(yield* attacker.write(4))) break;
    const leader = attacker.leader();
    const us = yield* stallWithout(attacker, leader, pauseUs);
    if (us === Infinity && stallsUs.length === 0) return { leader: leader.id };
    if (us !== undefined && us < Infinity) stallsUs.push(us);
  }
  if (stallsUs.length === 0) return {};
  const failoversUs = stallsUs.filter((us) => us > stallFactor * Math.max(usualUs, pauseUs));
  return failoversUs.length === 0
    ? { leader: 'none' }
    : { leader: 'elected', failoverUs: rounded(Math.max(...failoversUs)) };
}

/** How long the others take to accept a write while a server is silent. Undefined if the scenario allows no such silence. */
function* stallWithout(attacker: Attacker, server: Machine, pauseUs: number): Waiting<number | undefined> {
  const silence = attacker.faults.silence(server);
  if (silence === undefined) return undefined;
  const isTimeUp = attacker.deadline(silenceMax.us);
  const isServed = yield* attacker.clients.askUntilServed(
    'write',
    attacker.besides(server),
    pauseUs,
    isTimeUp,
  );
  if (!isInForce(silence)) return undefined;
  return isServed ? attacker.run.world.nowUs - silence.line.atUs : Infinity;
}

/**
 * Pauses one server of each kind while the others have work to do, and notes how long they wait before they turn to it again, hang up on it,
 * or tell their client. A program may crash at that point, so each finding is noted at once.
 * @param usMin shorter waits are ordinary latencies
 */
function* findTimeouts(attacker: Attacker, timeouts: Timeouts, usMin: number): Waiting {
  const { clients, faults, replicas } = attacker;
  const { world } = attacker.run;
  const note = (sinceUs = world.nowUs) =>
    world.nowUs - sinceUs >= usMin && timeouts.note(world.nowUs - sinceUs);
  if (world.serverMachines.length < 2 || !(yield* attacker.write(2))) return;
  for (const silent of distinctBy([attacker.leader(), ...world.serverMachines], ({ group }) => group).slice(
    0,
    groupsMax,
  )) {
    const silence = faults.pause(silent) ?? faults.silence(silent);
    if (silence === undefined) continue;
    const fromUs = world.nowUs;
    /** When each server has last sent it something. */
    const lastUs = new Map<number, number>();
    const unsubscribe = world.observers.subscribe({
      transit(stage, _, from, to) {
        if (stage !== 'sent' || to !== silent.index || from >= world.serverMachines.length) return;
        note(lastUs.get(from));
        lastUs.set(from, world.nowUs);
      },
      operation: (_, stage) => void (stage !== 'invoke' && note(fromUs)),
    });
    clients.ask('write', attacker.besides(silent)[0] ?? replicas[0]!);
    const isTimeUp = attacker.deadline(silenceMax.us, silenceMax.events);
    yield { us: silenceMax.us, until: () => isTimeUp() || !isInForce(silence) };
    unsubscribe();
    yield* attacker.heal(1);
  }
}
