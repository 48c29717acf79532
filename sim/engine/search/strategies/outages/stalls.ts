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
import { allowsFault } from '../../../world/faults/permissions.ts';
import { Attacker } from '../../nemesis/attacker.ts';
import type { DirectedCall } from '../../nemesis/clients.ts';
import { build } from '../../nemesis/faults.ts';
import { unitUsOf, waitsOf } from '../../nemesis/lengths.ts';
import { lead, next, type Script, withNemesis } from '../../nemesis/script.ts';
import { includingClients } from '../../nemesis/settings.ts';
import { exchangeOf, type PeerMessage, watchSteps } from '../../nemesis/steps.ts';

const [roundsMax, clients] = [30, 4];
/** A system with frequent heartbeats gets fewer and shorter stalls. */
const eventsMax = { run: 8000, stall: 1500 };
/** How many units of time a round may take besides its stall. */
const roundUnits = 40;

/**
 * Whether a system needs these seeds, and lets them direct its clients. Programs get the same among their single faults, the timeouts of
 * built-in protocols are known, and so is the moment at which a client holds a lock of the workload.
 */
export const mayStall = (given: Scenario, { kind, isBuiltIn, calibration }: Profile): boolean =>
  kind.isProtocol &&
  !isBuiltIn &&
  (allowsFault(given.nemesis!, 'pause') || allowsFault(given.nemesis!, 'partition', 'one-way')) &&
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

/** If no stall has had an effect, the seed gets random faults instead. */
function* stallWrites(attacker: Attacker): Script<Pick<Strategy, 'install'> | undefined> {
  const { faults, nemesis } = attacker.run;
  if (yield* attacker.awaitStart()) yield* playRounds(attacker);
  if (faults.started.some((fault) => fault.tookEffect())) return undefined;
  attacker.clients.letGo();
  return { install: () => nemesis.start() };
}

/** The exchanges of a write take turns. */
function* playRounds(attacker: Attacker): Script {
  const { world, scenario } = attacker.run;
  const exchanges = new Set<string | undefined>();
  const stop = watchSteps(world, { sent: (message) => void exchanges.add(exchangeOf(message)) });
  yield* attacker.write(2);
  stop();
  const turns = attacker.random.shuffled([...exchanges].filter((exchange) => exchange !== undefined));
  for (let round = 0; round < roundsMax && world.loop.event < scenario.shortRunEvents!; round += 1) {
    // If the system no longer works, it is for the recovery phase to judge that.
    if (!(yield* attacker.awaitRecovery())) return;
    yield* stall(attacker, turns[round % turns.length]);
  }
}

/** @param exchange undefined if a write takes no message. A replica then stalls as the write begins */
function* stall(attacker: Attacker, exchange: string | undefined): Script {
  const { calibration, faults, random, replicas, run, unitUs } = attacker;
  const write = yield* beginWrite(attacker);
  const isAwaited = (message: PeerMessage) => exchangeOf(message) === exchange;
  const message = yield* next<PeerMessage>(
    (end) => watchSteps(run.world, { sent: (each) => isAwaited(each) && end(each) }),
    { us: exchange === undefined ? 1 : unitUs, until: () => write.isOver },
  );
  if (message === undefined && exchange !== undefined) return;
  const victim = message?.from ?? random.pick(replicas);
  // A sender that is neither paused nor blocked would only send its message again.
  const block = message && random.below(3) === 0 ? faults.start(build.block(victim, message.to)) : undefined;
  const pause = block ? undefined : faults.start(build.pause(victim));
  const delay = block ?? (message && faults.hold(message));
  if ((pause ?? delay) === undefined) return;
  const us = waitsOf(run.scenario, calibration).longestUs;
  yield { us, until: attacker.deadline(us, eventsMax.stall) };
  yield* attacker.write(1, replicas.length > 1 ? attacker.besides(victim) : replicas);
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
