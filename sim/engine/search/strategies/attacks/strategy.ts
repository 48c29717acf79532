/** The strategy that plays the attacks of `table.ts`, many rounds for each start of the system. */
import { type ChosenSetting, createSetting, replacing } from '../../../run/settings/chosen.ts';
import { stopAfter } from '../../../run/settings/slow.ts';
import type { Strategy } from '../../../run/strategy.ts';
import { formatDuration, rounded } from '../../../scenario/notation/units.ts';
import { isOpen } from '../../../scenario/open.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import type { Nemesis } from '../../../world/faults/nemesis.ts';
import { allowsFault } from '../../../world/faults/permissions.ts';
import { mayGoOn, steps } from '../steps/steps.ts';
import { stoppingKinds } from '../stops.ts';
import { Attacker, unitUsOf } from './attacker.ts';
import { attacksOn } from './table.ts';
import { type Coroutine, follow } from './waits.ts';

/** Several clients wait for a server that is cut off, while others keep asking the rest. */
const clients = 10;
/** No round begins once a run has had as many events as so many operations take, or at least so many. */
const length = { operations: 400, eventsMin: 5000 };
/** A slow election takes many heartbeats. Such a run may get so many times the events, until it has had this many rounds. */
const [overrunMax, roundsMin] = [3, 8];
/** The most rounds of each entry of the table, and the most units of time of a run. */
const [passesMax, unitsMax] = [2, 100];

export const attacks: Strategy = {
  name: 'attacks',
  about:
    'Textbook attacks, such as cutting off the leader until another has accepted a write, and then reading from both.',
  appliesTo: (subject) =>
    isOpen(subject, 'study') &&
    steps.appliesTo(subject) &&
    mayGoOn(subject) &&
    stoppingKinds.some((kind) => allowsFault(subject.nemesis!, kind)),
  contention: [1, 1],
  // It waits for the first write by itself.
  skipsWarmUp: true,
  undrawn: [...steps.undrawn!, 'workload.timeout', 'workload.writes'],
  settings(drawn) {
    const { given, choices, calibration } = drawn;
    if (calibration?.study === undefined || !attacks.appliesTo(given)) return [];
    const { study, startEvents, operationEvents } = calibration;
    const random = choices.stream('draw attacks');
    const silenceUs = Math.max(0, ...(study.timeoutsUs ?? []));
    const durationUs = (study.startUs ?? 0) + unitsMax * unitUsOf(calibration) + passesMax * silenceUs;
    const shortRunEvents = rounded(
      startEvents + Math.max(length.eventsMin, length.operations * operationEvents),
    );
    const timeoutUs = rounded(unitUsOf(calibration) * random.pick([1.5, 2]));
    // Every round ends with a read, so most runs can overwrite their key. That leaves far less to read back.
    const usual = steps.settings!(drawn).filter(
      ({ path }) => path !== 'workload.writes' || random.below(3) === 0,
    );
    return replacing(usual, [
      createSetting('duration', `up to ${formatDuration(durationUs)}`, { durationUs, shortRunEvents }),
      stopAfter(given, durationUs),
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.keys', 1, { workload: { keys: 1 } }),
      createSetting('workload.timeout', formatDuration(timeoutUs), {
        temporary: { 'workload.timeout': true },
        workload: { options: { timeout: timeoutUs / 1000 } },
      }),
      ...withSlowDisks(given),
    ]);
  },
  install(run) {
    const { nemesis, phases, pacing, calibration, world } = run;
    if (nemesis === undefined) return;
    if (!attacks.appliesTo(run.given) || calibration?.study === undefined) return nemesis.start();
    nemesis.isStarted = true;
    phases.atLastMoment(() => pacing.free());
    // The safety phase only ends between two rounds.
    phases.safetyEndUsMin = Number.POSITIVE_INFINITY;
    follow(attack(new Attacker(run, nemesis, calibration), nemesis), world, nemesis);
  },
};

/** A system that survives a pause also survives a slow disk. But a scenario may list its kinds of faults, or say how fast disks are. */
export function withSlowDisks(given: Scenario): ChosenSetting[] {
  const nemesis = given.nemesis!;
  if (!isOpen(given, 'disk.write') || !allowsFault(nemesis, 'pause')) return [];
  const faults = [...nemesis.faults, { kind: 'disk', weight: 0 } as const];
  return [
    createSetting(
      'nemesis.faults',
      faults.map(({ kind }) => kind),
      { nemesis: { faults } },
    ),
  ];
}

function* attack(attacker: Attacker, nemesis: Nemesis): Coroutine {
  const { phases, world, faults } = attacker.run;
  if (yield* attacker.awaitStart()) yield* playRounds(attacker, nemesis);
  phases.safetyEndUsMin = 0;
  if (faults.started.some((fault) => fault.tookEffect())) phases.endSafetyAt(world.nowUs + 2);
  // No attack suits this scenario, but the seed must not go without faults.
  else steps.install(attacker.run);
}

function* playRounds(attacker: Attacker, { permissions }: Nemesis): Coroutine {
  const { random } = attacker;
  const { scenario, world, attacks: tally } = attacker.run;
  // The first operations show whether the workload has writes, and the servers have disks.
  yield* attacker.write(2);
  const suitable = attacksOn(scenario.workload).filter(
    ({ needs, suits }) => needs.every((kind) => permissions.allows(kind)) && suits(attacker),
  );
  for (const { name } of suitable) tally.effective[name] = 0;
  const rounds = Array.from({ length: passesMax }, () => random.shuffled(suitable)).flat();
  for (const [round, { name, play }] of rounds.entries()) {
    const eventsMax =
      scenario.shortRunEvents! * (round < roundsMin && attacker.electsLeader ? overrunMax : 1);
    // If the system no longer works, it is for the recovery phase to judge that.
    if (world.loop.event >= eventsMax || !(yield* attacker.awaitRecovery())) return;
    if (!tally.tried.includes(name)) tally.tried.push(name);
    if (yield* play(attacker)) tally.effective[name]! += 1;
    yield* attacker.heal(0.5);
    // The next write would hide a loss.
    yield* attacker.serve('read');
  }
}
