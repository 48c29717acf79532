/**
 * Lets half of the faults wait for an event, and adds faults right after events that are the first of their kind. It also adds crashes
 * for mistakes with unsynced data that take more than one coincidence to show.
 */
import type { Strategy } from '../../../run/strategy.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import { MessageKind } from '../../../world/network/packet.ts';
import type { FaultOf, Storage } from '../../../world/spec.ts';
import type { World } from '../../../world/world.ts';
import { AimedFaults, quickUsMax } from './aimed-faults.ts';
import type { EventKinds } from './event-kinds.ts';
import { killOf } from './kill-moments.ts';

export const events: Strategy = {
  name: 'events',
  about: 'Faults hit right after events, especially rare ones.',
  appliesTo: ({ nemesis }) => nemesis !== undefined,
  install(run) {
    const { world, nemesis, phases } = run;
    if (nemesis === undefined) return;
    const aimed = new AimedFaults(run, nemesis);
    aimed.start();
    aimed.kinds.atEachFirst(({ machine }) => {
      if (!world.choices.chance(oddsOfFirsts, 'fault after a first event')) return;
      world.at(world.nowUs + 1, () => aimed.inject(machine));
    });
    // A stall that the next fault would end is only judged if there is no next fault.
    phases.finishShortRun = () => {
      const random = world.choices.stream('recovery after an event');
      const pauseUs = 2 + random.below(Math.ceil(nemesis.typicalGapUs / 8));
      aimed.kinds.afterEvent(random, () => phases.endSafetyAt(world.nowUs + pauseUs));
    };
    const kind = nemesis.spec.faults.find(({ kind }) => kind === 'kill');
    if (kind === undefined) return;
    const crash: Crash = (machine, storage, label, interrupts) => {
      const kill = nemesis.drawFault({ label, kind }) as FaultOf<'kill'>;
      if (!nemesis.permissions.allowsStorage(storage) || world.nowUs >= nemesis.untilUs) return;
      if (!aimed.serversAmong(kill).includes(machine)) return;
      const lastsUs = 1 + world.choices.below(quickUsMax, `${label} lasts`);
      nemesis.begin({ label, kind, fault: killOf(kill, [machine], storage), lastsUs }, interrupts);
    };
    nemesis.warmUp.afterwards(() => crashWithUnsyncedData(world, aimed.kinds, crash));
  },
};

/** Kills a machine for a moment, if the scenario allows it. `interrupts` is the effect that the machine is about to have. */
type Crash = (machine: Machine, storage: Storage, label: string, interrupts?: TurnPoint) => void;

/** The odds of a fault at the first event of a kind. They are low, because a run has dozens of kinds of events. */
const oddsOfFirsts = [1, 8] as const;
/** The most crashes for each reason. The program must get something done, too. */
const crashesMax = { overwrite: 10, 'before sync': 4, inherited: 6 };
const oddsBeforeSync = [1, 16] as const;

/**
 * - A machine that has overwritten durable data loses its power before the sync, so that old and new data may mix.
 * - A process crashes before a sync, so that the next one inherits data that is not durable. If that one sends a message before it
 *   has synced the data, it loses its power.
 */
function crashWithUnsyncedData(world: World, events: EventKinds, crash: Crash): void {
  const random = world.choices.stream('crash with unsynced data');
  const counts = { overwrite: 0, 'before sync': 0, inherited: 0 };
  const inject = (
    reason: keyof typeof counts,
    machine: Machine,
    storage: Storage,
    interrupts?: TurnPoint,
  ) => {
    counts[reason] += 1;
    if (counts[reason] <= crashesMax[reason])
      crash(machine, storage, `${reason} ${counts[reason]}`, interrupts);
  };
  /** By index: the machines that have written nothing since they booted. */
  const booted = new Set<number>();
  world.observers.subscribe({
    event(name, machine) {
      if (name === 'boot') booted.add(machine);
    },
  });
  events.beforeEachEffect((kind, point) => {
    const { machine } = point;
    if (kind instanceof MessageKind) {
      if (!booted.has(machine.index) || !machine.files.hasUnsynced || random.below(2) === 0) return;
      booted.delete(machine.index);
      world.at(world.nowUs + 1, () => inject('inherited', machine, 'lose-all'));
    } else if (kind === 'write') booted.delete(machine.index);
    if (kind !== 'sync' && kind !== 'syncNames') return;
    if (machine.files.isOverwriting) inject('overwrite', machine, 'torn', point);
    else if (random.chance(oddsBeforeSync)) inject('before sync', machine, 'keep', point);
  });
}
