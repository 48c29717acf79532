/**
 * Stalls a write at one of its messages for longer than any lease, while other clients overwrite its key. Then the message arrives, and
 * clients read. Clients that are left to themselves rarely do all of that in one outage.
 */

import type { Profile } from '../../../run/profile/profile.ts';
import { createSetting } from '../../../run/settings/chosen.ts';
import { stopAfter } from '../../../run/settings/slow.ts';
import type { Strategy } from '../../../run/strategy.ts';
import { rounded } from '../../../scenario/notation/units.ts';
import { writeDistribution } from '../../../scenario/notation/write-values.ts';
import { fixedPaceOf } from '../../../scenario/open.ts';
import type { Scenario } from '../../../scenario/scenario.ts';
import { Attacker } from '../../nemesis/attacker.ts';
import type { DirectedCall } from '../../nemesis/clients.ts';
import { build } from '../../nemesis/faults.ts';
import { unitUsOf, waitsOf } from '../../nemesis/lengths.ts';
import { lead, next, type Script, withNemesis } from '../../nemesis/script.ts';
import { includingClients } from '../../nemesis/settings.ts';
import { exchangeOf, type PeerMessage, watchSteps } from '../../nemesis/steps.ts';

const [roundsMax, clients] = [30, 4];
/** A system with frequent heartbeats gets fewer and shorter stalls. */
const eventsMax = { run: 6000, stall: 1500 };
/** How many units of time a round may take besides its stall. */
const roundUnits = 40;

/**
 * Whether a system needs these seeds, and lets them direct its clients. Programs get the same among their single faults, the timeouts of
 * built-in protocols are known, and so is the moment at which a client holds a lock of the workload.
 */
export const mayStall = (given: Scenario, { kind, isBuiltIn, calibration }: Profile): boolean =>
  kind.isProtocol &&
  !isBuiltIn &&
  calibration?.writeUs !== undefined &&
  calibration.leasesUs.length === 0 &&
  fixedPaceOf(given).length === 0;

export const stalls: Pick<Strategy, 'undrawn' | 'settings' | 'install'> = {
  // The waits of a round follow from the calm run.
  undrawn: ['network', 'disk', 'workload', 'nemesis.faults', 'nemesis.every'],
  settings({ given, scenario, calibration }) {
    const [{ longestUs }, unitUs] = [waitsOf(given, calibration!), unitUsOf(calibration!)];
    const lasts = {
      dist: 'exponential',
      meanUs: unitUs,
      maxUs: rounded(longestUs + roundUnits * unitUs),
    } as const;
    const durationUs = roundsMax * lasts.maxUs;
    const shortRunEvents = calibration!.startEvents + eventsMax.run;
    return [
      createSetting('duration', 'as long as its stalls take', { durationUs, shortRunEvents }),
      stopAfter(given, durationUs),
      createSetting('nemesis.lasts', writeDistribution(lasts), { nemesis: { lasts } }),
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.keys', 1, { workload: { keys: 1 } }),
      ...includingClients(scenario),
    ];
  },
  install: withNemesis((run) => {
    if (run.scenario.shortRunEvents === undefined) run.nemesis.start();
    else lead(run, stallWrites(new Attacker(run, run.calibration!)));
  }),
};

/** The exchanges of a write take turns. */
function* stallWrites(attacker: Attacker): Script<undefined> {
  const { world } = attacker.run;
  if (!(yield* attacker.awaitStart())) return;
  const exchanges = new Set<string | undefined>();
  const stop = watchSteps(world, { sent: (message) => void exchanges.add(exchangeOf(message)) });
  yield* attacker.write(2);
  stop();
  const turns = attacker.random.shuffled([...exchanges].filter((exchange) => exchange !== undefined));
  for (let round = 0; round < roundsMax && turns.length > 0; round += 1) {
    // If the system no longer works, it is for the recovery phase to judge that.
    if (!(yield* attacker.awaitRecovery())) return;
    yield* stall(attacker, turns[round % turns.length]!);
  }
}

function* stall(attacker: Attacker, exchange: string): Script {
  const { calibration, faults, random, replicas, run, unitUs } = attacker;
  const write = yield* beginWrite(attacker);
  const message = yield* next<PeerMessage>(
    (end) => watchSteps(run.world, { sent: (each) => exchangeOf(each) === exchange && end(each) }),
    { us: unitUs, until: () => write.isOver },
  );
  if (message === undefined) return;
  // A sender that is neither paused nor blocked would only send its message again.
  const pause = random.below(3) > 0 ? faults.start(build.pause(message.from)) : undefined;
  const delay = pause ? faults.hold(message) : faults.start(build.block(message.from, message.to));
  if ((pause ?? delay) === undefined) return;
  const us = waitsOf(run.scenario, calibration).longestUs;
  yield { us, until: attacker.deadline(us, eventsMax.stall) };
  const others = replicas.length > 1 ? attacker.besides(message.from) : replicas;
  yield* attacker.write(1, others);
  faults.endAll();
  yield { us: 4 * unitUs, until: () => write.isOver };
  yield { us: unitUs };
  yield* attacker.readEverywhere();
}

/** Its client reads first, so that a conditional write goes all the way. */
function* beginWrite(attacker: Attacker): Script<DirectedCall> {
  const server = attacker.random.pick(attacker.replicas);
  const read = attacker.clients.ask('read', server);
  yield { us: attacker.unitUs, until: () => read.isOver };
  return attacker.clients.ask('write', server, (client) => client === read.client);
}
