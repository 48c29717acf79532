/**
 * Stops the holder of a lock until another client has been granted it, however long the lease is, and lets it go on at the worst moments:
 * while its successor has the lock, or when the lock is free again. Nothing else goes wrong, so no other holder has an excuse.
 */
import type { Hold, LockLog } from '../../check/index.ts';
import { createSetting } from '../../run/settings/chosen.ts';
import type { Stage, Strategy } from '../../run/strategy.ts';
import { usesLocks } from '../../scenario/cluster.ts';
import { formatDuration } from '../../scenario/notation/units.ts';
import { writeDistribution } from '../../scenario/notation/write-values.ts';
import { isOpen } from '../../scenario/open.ts';
import type { StartedFault } from '../../world/faults/faults.ts';
import type { Nemesis } from '../../world/faults/nemesis.ts';
import { allowsFault } from '../../world/faults/permissions.ts';
import type { Fault } from '../../world/spec.ts';

/** Longer than the usual default of a lease, which is up to half a minute. */
const stopUsMin = 40_000_000;
/** A run whose length is open ends after so many stops, or after the first one that ends beyond so many events. */
const [stopsMax, eventsMax] = [6, 2000];
/** How often clients ask for the lock during the longest hold. */
const requestsPerHold = 10;

export const leases: Strategy = {
  name: 'leases',
  about: 'The holder of a lock is paused or cut off until another client has got the lock.',
  appliesTo: ({ nemesis, ...system }) =>
    usesLocks(system) &&
    nemesis !== undefined &&
    (allowsFault(nemesis, 'pause') || allowsFault(nemesis, 'partition', 'isolate')),
  keepsDefaults: true,
  settings(scenario, choices) {
    if (!leases.appliesTo(scenario)) return [];
    const { hold, lease } = scenario.workload.options;
    const holdUs = 1000 * Number(hold);
    const maxUs = 4 * holdUs + (2000 * Number(lease) || stopUsMin);
    const lasts = { dist: 'uniform', minUs: 0, maxUs } as const;
    const rate = Math.ceil((requestsPerHold * 1_000_000) / holdUs);
    const durationUs = 3 * maxUs;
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
    ].filter(({ path }) => isOpen(scenario, path));
  },
  install(stage) {
    const { nemesis, locks } = stage;
    if (nemesis === undefined) return;
    if (locks === undefined || !leases.appliesTo(stage.scenario)) return nemesis.start();
    stopHolders(stage, nemesis, locks);
  },
};

function stopHolders(
  { world, faults, phases, scenario }: Stage,
  nemesis: Nemesis,
  { holds, terms }: LockLog,
): void {
  const { permissions } = nemesis;
  const random = world.choices.stream('leases');
  const isShort = scenario.shortRunEvents !== undefined;
  const isLong = ({ workUs }: Hold) => 4 * workUs >= terms.holdUs;
  let [count, seen] = [0, 0];
  /** Undefined between two stops. */
  let stop: { isOver(): boolean; end(): void } | undefined;

  const strike = (hold: Hold) => {
    const targets = [hold.machine];
    const kinds: Fault[] = [
      ...(permissions.allows('pause') ? Array<Fault>(3).fill({ kind: 'pause', targets }) : []),
      ...(permissions.allows('partition', 'isolate')
        ? [{ kind: 'partition', shape: 'isolate', targets } as const]
        : []),
    ];
    const { downMax } = permissions;
    const options = { label: `lease ${count + 1}`, ...(downMax !== undefined && { downMax }) };
    const mayStrike = hold.untilUs === undefined && world.nowUs < nemesis.untilUs - 1;
    const started = mayStrike ? faults.start(random.pick(kinds), options) : undefined;
    stop = started && stopUntilOvertaken(hold, started);
  };

  const stopUntilOvertaken = (hold: Hold, started: StartedFault) => {
    count += 1;
    // The run must not end before the lease does.
    phases.safetyEndUsMin = phases.safetyEndUs;
    const first = holds.length;
    const waitsForRelease = scenario.workload.clients === 2 || random.below(3) === 0;
    const isOver = () => {
      const successor = holds.slice(first).findLast(({ key }) => key === hold.key);
      if (successor === undefined) return false;
      return waitsForRelease ? successor.release?.toUs !== undefined : isLong(successor);
    };
    const end = () => {
      if (started.endedUs !== undefined) return;
      faults.endNow(started);
      phases.safetyEndUsMin = 0;
      // What the former holder does next must not be blamed on the next stop.
      world.at(world.nowUs + terms.holdUs, () => {
        stop = undefined;
        const isEnough = count >= stopsMax || world.loop.event >= eventsMax;
        if (isShort && isEnough) phases.endSafetyAt(world.nowUs + 2);
      });
    };
    world.at(Math.min(world.nowUs + nemesis.lastsUsMax, nemesis.untilUs - 1), end);
    return { isOver, end };
  };

  const pending = { isOver: () => false, end() {} };
  world.observers.subscribe({
    turn() {
      if (stop?.isOver()) {
        world.at(world.nowUs + 1, stop.end);
        stop = pending;
      }
      const hold = holds[seen];
      if (hold === undefined) return;
      seen += 1;
      if (stop !== undefined || !permissions.mayStrike(world.machine(hold.machine))) return;
      if (!isLong(hold) && random.below(4) > 0) return;
      stop = pending;
      world.at(world.nowUs + 1 + random.below(Math.max(1, hold.workUs)), () => strike(hold));
    },
  });
}
