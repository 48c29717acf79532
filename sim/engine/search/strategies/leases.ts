/**
 * Stops the holder of a lock until another client has been granted it, however long the lease is, and lets it go on at the worst moments:
 * while its successor has the lock, or when the lock is free again. Nothing else goes wrong, so no other holder has an exemption.
 *
 * A holder that was stopped may notice its loss by its own clock, and never ask its store. So the lock is also taken from holders that keep running.
 */

import { isLong, type LockHold, type LockLog } from '../../../check/index.ts';
import type { RandomStream } from '../../kernel/choices.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import type { Strategy } from '../../run/strategy.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { formatDuration } from '../../scenario/notation/units.ts';
import { writeDistribution } from '../../scenario/notation/write-values.ts';
import { isOpen } from '../../scenario/open.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Machine } from '../../world/machines/machine.ts';
import type { Fault } from '../../world/spec.ts';
import { build } from '../nemesis/faults.ts';
import {
  finishSafety,
  hasTimeLeft,
  holdSafety,
  type NemesisRun,
  next,
  play,
  type Script,
  sleep,
  soon,
  withNemesis,
} from '../nemesis/script.ts';
import { includingClients } from '../nemesis/settings.ts';
import { watchSteps } from '../nemesis/steps.ts';

/** Longer than the usual default of a lease, which is up to half a minute. */
const stopUsMin = 40_000_000;
/** A run whose length is open has so many stops, and more as long as it has few events. The first ones are those that show most. */
const [stopsMin, stopsMax, eventsMax] = [2, 8, 2500];
/** How often clients ask for the lock during the longest hold, and in a second at most. */
const [requestsPerHold, rateMax] = [10, 50];
/** Long enough for a client to be granted the lock, and for Redis to look for expired keys. */
const revocationUs = 200_000;

const stoppedHolder = 'holder stopped until it lost its lock';

export const leases: Strategy = {
  name: 'leases',
  about: 'The holder of a lock is paused or cut off until another client has got the lock.',
  appliesTo: ({ nemesis, machines, workload, varied }) =>
    workload?.type === 'mutex' &&
    systemKindOf({ machines, workload }).callsFunctions &&
    nemesis !== undefined &&
    // Clients that run the lock themselves are targeted unless the scenario's targets leave them out.
    (workload.settings?.run === undefined ||
      isOpen({ varied }, 'nemesis.targets') ||
      // No setting is open once a seed has drawn them, but by then `includingClients` has let the nemesis target clients.
      nemesis.clients !== undefined ||
      nemesis.targets.some((targets) => targets === 'one-client' || typeof targets !== 'string')) &&
    (allowsFault(nemesis, 'pause') || allowsFault(nemesis, 'partition', 'isolate')),
  keepsDefaults: true,
  settings({ given: scenario, choices }) {
    if (!leases.appliesTo(scenario)) return [];
    const { hold, lease } = scenario.workload.options;
    const holdUs = 1000 * Number(hold);
    const maxUs = 4 * holdUs + (2000 * Number(lease) || stopUsMin);
    const lasts = { dist: 'uniform', minUs: 0, maxUs } as const;
    const rate = Math.min(rateMax, Math.ceil((requestsPerHold * 1_000_000) / holdUs));
    const durationUs = (stopsMin + 2) * maxUs;
    // With two clients, the lock is often free. It takes a third to find out that the successor has been robbed of it.
    const clients = choices.below(2, 'draw workload.clients') === 0 ? 2 : 4;
    return [
      createSetting('workload.clients', clients, { workload: { clients } }),
      createSetting('workload.keys', 1, { workload: { keys: 1 } }),
      createSetting('workload.rate', rate, { workload: { rate } }),
      createSetting('nemesis.lasts', writeDistribution(lasts), { nemesis: { lasts } }),
      createSetting('duration', `up to ${formatDuration(durationUs)}`, {
        durationUs,
        shortRunEvents: eventsMax,
      }),
      ...includingClients(scenario),
    ];
  },
  install: withNemesis((run) => {
    if (run.locks === undefined || !leases.appliesTo(run.scenario)) run.nemesis.start();
    else play(run.world, stopHolders(run, run.locks));
  }),
};

/** A fault that may cost a running holder its lock. */
interface Revocation {
  /** As a report lists it. */
  readonly name: string;
  readonly fault: Fault;
  readonly forUs: number;
}

/** A machine that is about to be stopped. */
interface Stop {
  readonly machine: Machine;
  /** Whether it goes on when a successor has released the lock, rather than when one has got it. */
  readonly waitsForRelease: boolean;
}

function* stopHolders(run: NemesisRun, locks: LockLog): Script {
  const { world, nemesis, scenario, attacks } = run;
  const random = world.choices.stream('leases');
  const [mayPause, mayCutOff] = [
    nemesis.permissions.allows('pause'),
    nemesis.permissions.allows('partition', 'isolate'),
  ];
  /** Those that are still to come. They follow the first stop. */
  let revocations: Revocation[] | undefined;
  /** Whether the lock lasts as long as its connection does. */
  let survivesPauses = false;
  attacks.effective[stoppedHolder] = 0;
  for (let count = 0; ;) {
    const hold = yield* nextHold(run, locks, random);
    revocations ??= revocationsFor(run, locks, hold, random);
    for (const { name } of revocations) attacks.effective[name] ??= 0;
    if (revocations.length > 0 && isLong(hold, locks.terms) && count > 0) {
      const revocation = revocations.shift()!;
      holdSafety(run);
      revoke(run, revocation, hold, `revocation ${revocations.length}`);
      yield sleep(revocation.forUs + locks.terms.holdUs);
      continue;
    }

    const stop = yield* awaitMoment(run, hold, count === 0, random);
    if (stop === undefined) continue;
    const isPause: boolean =
      !mayCutOff || (mayPause && !survivesPauses && (count < stopsMin || random.below(4) > 0));
    const fault: Fault = isPause ? build.pause(stop.machine) : build.isolate(stop.machine);
    const started: StartedFault | undefined = hasTimeLeft(run)
      ? nemesis.inject(fault, { label: `lease ${count + 1}` })
      : undefined;
    if (started === undefined) continue;
    if (++count === 1) attacks.tried.push(stoppedHolder);
    // From now on, the stops decide when the run ends.
    holdSafety(run);
    const isTakenOver: boolean = yield* awaitSuccessor(run, locks, hold.key, stop, started);
    run.faults.endNow(started);
    survivesPauses ||= !isTakenOver && count === 1;

    // The next stop must not be an exemption for what the former holder does now.
    yield sleep(locks.terms.holdUs);
    // If nobody has taken over, the lock does not expire. A partition may still end it, but further stops would only take time.
    const isInVain = !isTakenOver && !(isPause && mayCutOff);
    const isEnough = isInVain || count >= (world.loop.event < eventsMax ? stopsMax : stopsMin);
    if (isEnough && scenario.shortRunEvents !== undefined) finishSafety(run);
  }
}

/** Waits for a hold that is worth a fault. Most of those are long. */
function nextHold(
  { world, nemesis }: NemesisRun,
  { holds, terms }: LockLog,
  random: RandomStream,
): Script<LockHold> {
  let seen = holds.length;
  const isWorthIt = (hold: LockHold) =>
    nemesis.permissions.mayTarget(world.machine(hold.machine)) &&
    (isLong(hold, terms) || random.below(8) === 0);
  const watchHolds = (end: (hold: LockHold) => void) =>
    watchSteps(world, {
      turn() {
        const hold = holds.slice(seen).find(isWorthIt);
        seen = holds.length;
        if (hold !== undefined) end(hold);
      },
    });
  return next(watchHolds, { isExact: true });
}

/** Waits until the holder works, or a client is between two steps of a function. Undefined if the hold has ended before. */
function* awaitMoment(
  run: NemesisRun,
  hold: LockHold,
  isFirst: boolean,
  random: RandomStream,
): Script<Stop | undefined> {
  const { world, nemesis, scenario } = run;
  const holder = world.machine(hold.machine);
  const isPair = scenario.workload.clients === 2;
  const moment = isPair || isFirst ? 'work' : random.pick(['work', 'release', 'acquire'] as const);
  if (moment === 'work') {
    const waitsForRelease = isPair || random.below(4) === 0;
    yield sleep(1 + random.below(Math.max(1, hold.workUs)));
    return hold.untilUs === undefined ? { machine: holder, waitsForRelease } : undefined;
  }
  // After the first step of `release`, or after the first that any client takes once the lock is free.
  const isDue = (acting: Machine) =>
    hold.untilUs !== undefined &&
    acting.database === undefined &&
    nemesis.permissions.mayTarget(acting) &&
    (!holder.up || (moment === 'release' ? acting === holder : hold.release?.toUs !== undefined));
  return yield* next<Stop>((end) =>
    watchSteps(world, {
      effect: ({ machine }) => isDue(machine) && end({ machine, waitsForRelease: false }),
    }),
  );
}

/** Waits for as long as a fault may last. Returns whether another client has got the lock in that time. */
function* awaitSuccessor(
  run: NemesisRun,
  { holds, terms }: LockLog,
  key: string,
  stop: Stop,
  started: StartedFault,
): Script<boolean> {
  const { world, nemesis, attacks } = run;
  const first = holds.length;
  let isTakenOver = false;
  const watchHolds = (end: () => void) =>
    watchSteps(world, {
      turn() {
        const successor = holds.slice(first).findLast((hold) => hold.key === key);
        if (successor === undefined || isTakenOver) return;
        if (stop.waitsForRelease ? successor.release?.toUs === undefined : !isLong(successor, terms)) return;
        isTakenOver = true;
        if (started.endedUs === undefined) attacks.effective[stoppedHolder]! += 1;
        soon(world, end);
      },
    });
  yield { on: watchHolds, ...sleep(Math.min(nemesis.lastsUsMax, nemesis.untilUs - 1 - world.nowUs)) };
  return isTakenOver;
}

/** The clock of a store jumps past the lease, and the store restarts. A token may come from a clock, so one is also set back. */
function revocationsFor(
  run: NemesisRun,
  { terms: { holdUs } }: LockLog,
  { machine, token }: LockHold,
  random: RandomStream,
): Revocation[] {
  const { world, faults, nemesis } = run;
  const { permissions, lastsUsMax } = nemesis;
  // If the holder is a server, then the other programs are its rivals.
  const areStores =
    !world.servers.includes(machine) && !world.serverMachines.some(({ database }) => database);
  const stores = world.serverMachines.filter(
    (each) => (areStores || each.database) && permissions.mayTarget(each),
  );
  const store = stores.length === 0 ? undefined : (faults.leader.among(stores) ?? random.pick(stores));
  const kill = store && build.kill(store, 'keep');
  const jump = {
    name: 'clock of a store jumps',
    fault: store && build.clockJump(store, lastsUsMax),
    forUs: revocationUs,
  };
  const stepBack = token === undefined ? undefined : build.clockJump([machine], -lastsUsMax);
  return [
    // A lock on a quorum of stores must do without one of them for a whole hold, with all of its renewals.
    {
      name: 'store down for a whole hold',
      fault: stores.length > 2 ? kill : undefined,
      forUs: Math.min(holdUs, lastsUsMax),
    },
    jump,
    // A clock that is set back must stay so until its machine has been granted the lock again.
    { name: 'clock of a holder set back', fault: stepBack, forUs: 2 * holdUs },
    // Another client must happen to ask before the holder next renews the lock.
    jump,
    { name: 'store restarts during a hold', fault: kill, forUs: revocationUs },
  ].flatMap(({ fault, ...rest }) => (fault && nemesis.allows(fault) ? { ...rest, fault } : []));
}

function revoke(
  { world, nemesis, attacks }: NemesisRun,
  { name, fault, forUs }: Revocation,
  hold: LockHold,
  label: string,
): void {
  if (world.nowUs + forUs >= nemesis.untilUs - 1) return;
  soon(world, () => {
    const isHeld = hold.untilUs === undefined;
    attacks.tried.push(name);
    if (nemesis.inject(fault, { label, forUs }) && isHeld) attacks.effective[name]! += 1;
  });
}
