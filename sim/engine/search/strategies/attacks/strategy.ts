/** The strategy that plays the attacks of `table.ts`, many rounds for each start of the system. */

import { createSetting, replacing } from '../../../run/settings/chosen.ts';
import { stopAfter } from '../../../run/settings/slow.ts';
import type { SearchSubject, Strategy } from '../../../run/strategy.ts';
import { formatDuration, rounded } from '../../../scenario/notation/units.ts';
import { isOpen } from '../../../scenario/open.ts';
import { allowsFault } from '../../../world/faults/permissions.ts';
import { Attacker } from '../../nemesis/attacker.ts';
import { unitUsOf } from '../../nemesis/lengths.ts';
import { lead, type Script, withNemesis } from '../../nemesis/script.ts';
import { clientTimeout, mayGoOn, withSlowDisks } from '../../nemesis/settings.ts';
import { stoppingKinds } from '../../nemesis/stops.ts';
import { attacksOn } from './table.ts';

/** Several clients wait for a server that is cut off, while others keep asking the rest. */
const clients = 10;
/** No round begins once a run has had as many events as so many operations take, or at least so many. */
const length = { operations: 400, eventsMin: 5000 };
/** A slow election takes many heartbeats. Such a run may get so many times the events, until it has had this many rounds. */
const [overrunMax, roundsMin] = [3, 8];
/** The most rounds of each entry of the table, and the most units of time of a run. */
const [passesMax, unitsMax] = [2, 100];

const appliesTo = (subject: SearchSubject, directed: Strategy): boolean =>
  isOpen(subject, 'study') &&
  directed.appliesTo(subject) &&
  mayGoOn(subject) &&
  stoppingKinds.some((kind) => allowsFault(subject.nemesis!, kind));

/** @param directed another strategy that directs clients. It lends its settings, and takes over if no attack suits the system */
export const attacksOr = (directed: Strategy): Strategy => ({
  name: 'attacks',
  about:
    'Textbook attacks, such as cutting off the leader until another has accepted a write, and then reading from both.',
  appliesTo: (subject) => appliesTo(subject, directed),
  contention: [1, 1],
  // It waits for the first write by itself.
  skipsWarmUp: true,
  undrawn: [...directed.undrawn!, 'workload.timeout', 'workload.writes'],
  settings(drawn) {
    const { given, choices, calibration } = drawn;
    if (calibration?.study === undefined || !appliesTo(given, directed)) return [];
    const { study, startEvents, operationEvents } = calibration;
    const random = choices.stream('draw attacks');
    const silenceUs = Math.max(0, ...(study.timeoutsUs ?? []));
    const durationUs = (study.startUs ?? 0) + unitsMax * unitUsOf(calibration) + passesMax * silenceUs;
    const shortRunEvents = rounded(
      startEvents + Math.max(length.eventsMin, length.operations * operationEvents),
    );
    const timeoutUs = rounded(unitUsOf(calibration) * random.pick([1.5, 2]));
    // Every round ends with a read, so most runs can overwrite their key. That leaves far less to read back.
    const usual = directed.settings!(drawn).filter(
      ({ path }) => path !== 'workload.writes' || random.below(3) === 0,
    );
    return replacing(usual, [
      createSetting('duration', `up to ${formatDuration(durationUs)}`, { durationUs, shortRunEvents }),
      stopAfter(given, durationUs),
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.keys', 1, { workload: { keys: 1 } }),
      clientTimeout(timeoutUs),
      ...withSlowDisks(given),
    ]);
  },
  install: withNemesis((run) => {
    const { nemesis, calibration } = run;
    if (!appliesTo(run.given, directed) || calibration?.study === undefined) nemesis.start();
    else lead(run, attack(new Attacker(run, calibration), directed));
  }),
});

function* attack(attacker: Attacker, directed: Strategy): Script<Strategy | undefined> {
  if (yield* attacker.awaitStart()) yield* playRounds(attacker);
  // If no attack suits this scenario, the seed must still not go without faults.
  return attacker.run.faults.started.some((fault) => fault.tookEffect()) ? undefined : directed;
}

function* playRounds(attacker: Attacker): Script {
  const { random } = attacker;
  const { scenario, world, nemesis, attacks: tally } = attacker.run;
  // The first operations show whether the workload has writes, and the servers have disks.
  yield* attacker.write(2);
  const suitable = attacksOn(scenario.workload).filter(
    ({ needs, suits }) => needs.every((kind) => nemesis.permissions.allows(kind)) && suits(attacker),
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
