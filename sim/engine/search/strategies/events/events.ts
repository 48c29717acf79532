/**
 * Lets half of the faults wait for an event, and adds faults right after events that are the first of their kind. It also adds crashes
 * for mistakes with unsynced data that take more than one coincidence to show.
 */

import type { Strategy } from '../../../run/strategy.ts';
import type { TurnPoint } from '../../../world/faults/context.ts';
import type { Machine } from '../../../world/machines/machine.ts';
import { MessageKind } from '../../../world/network/packet.ts';
import type { FaultOf, Storage } from '../../../world/spec.ts';
import type { EventKinds } from '../../nemesis/event-kinds.ts';
import { build } from '../../nemesis/faults.ts';
import { endShortRunAfter, type NemesisRun, type Script, soon, withNemesis } from '../../nemesis/script.ts';
import { watchSteps } from '../../nemesis/steps.ts';
import { type AimedFaults, quickUsMax, startAimedFaults } from './aimed-faults.ts';

export const events: Strategy = {
  name: 'events',
  about: 'Faults hit right after events, especially rare ones.',
  appliesTo: ({ nemesis }) => nemesis !== undefined,
  install: withNemesis((run) => {
    const { world, nemesis } = run;
    const aimed = startAimedFaults(run);
    aimed.kinds.atEachFirst(({ machine }) => {
      if (world.choices.chance(oddsOfFirsts, 'fault after a first event'))
        soon(world, () => aimed.inject(machine));
    });
    endShortRunAfter(run, nextEvent(run, aimed.kinds));
    if (nemesis.permissions.allows('kill'))
      nemesis.warmUp.afterwards(() => crashWithUnsyncedData(run, aimed));
  }),
};

/** A stall that the next fault would end is only judged if there is no next fault. Returns how long the safety phase still goes on. */
function* nextEvent({ world, nemesis }: NemesisRun, kinds: EventKinds): Script<number> {
  const random = world.choices.stream('recovery after an event');
  const pauseUs = 2 + random.below(Math.ceil(nemesis.typicalGapUs / 8));
  yield { on: (end) => kinds.afterEvent(random, () => end()), isExact: true };
  return pauseUs;
}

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
function crashWithUnsyncedData({ world, nemesis }: NemesisRun, aimed: AimedFaults): void {
  const random = world.choices.stream('crash with unsynced data');
  const counts = { overwrite: 0, 'before sync': 0, inherited: 0 };
  const crash = (reason: keyof typeof counts, machine: Machine, storage: Storage, interrupts?: TurnPoint) => {
    const label = `${reason} ${++counts[reason]}`;
    // A milder crash would show nothing.
    if (counts[reason] > crashesMax[reason] || !nemesis.permissions.allowsStorage(storage)) return;
    const drawn = nemesis.drawFault(nemesis.draftOf('kill', label)!) as FaultOf<'kill'>;
    if (!aimed.serversAmong(drawn).includes(machine)) return;
    const lastsUs = 1 + world.choices.below(quickUsMax, `${label} lasts`);
    nemesis.begin({ label, fault: build.crash([machine], storage), lastsUs }, interrupts);
  };
  /** The machines that have written nothing since they booted. */
  const booted = new Set<Machine>();
  watchSteps(world, {
    event: (name, machine) => name === 'boot' && booted.add(machine),
    effect(effect) {
      const { machine, kind } = effect;
      if (kind instanceof MessageKind) {
        if (!booted.has(machine) || !machine.files.hasUnsynced || random.below(2) === 0) return;
        booted.delete(machine);
        soon(world, () => crash('inherited', machine, 'lose-all'));
      } else if (kind === 'write') booted.delete(machine);
      if (kind !== 'sync' && kind !== 'syncNames') return;
      if (machine.files.isOverwriting) crash('overwrite', machine, 'torn', effect);
      else if (random.chance(oddsBeforeSync)) crash('before sync', machine, 'keep', effect);
    },
  });
}
