/**
 * The *staggered stop*: replicas stop one by one while clients write, so each is left with other data. Then a bare majority starts again,
 * and must find the latest data among its members, whichever of them comes first.
 */
import type { RandomStream } from '../../kernel/choices.ts';
import type { Machine } from '../../world/machines/machine.ts';
import { build } from './faults.ts';
import type { AttemptedFault, OpenFaults } from './open-faults.ts';
import type { Script } from './script.ts';

/** With fewer replicas, a bare majority is all of them. */
export const staggeredReplicasMin = 3;

/** The order in which replicas stop, and that of the majority which starts again. The first to stop is often among those, since it knows least. */
export function drawStaggeredOrder(replicas: readonly Machine[], random: RandomStream) {
  const stopping = random.shuffled(replicas);
  const candidates = random.below(2) === 0 ? stopping : random.shuffled(stopping);
  return { stopping, starting: random.shuffled(candidates.slice(0, (replicas.length >> 1) + 1)) };
}

/** What clients do meanwhile. Each wait ends soon if the replicas that are up serve nobody. */
interface Pauses {
  afterStop(up: readonly Machine[]): Script<unknown>;
  afterStart(up: readonly Machine[], isMajority: boolean): Script<unknown>;
}

/** Returns the kills of the replicas that are still down. There are none if the scenario rules the fault out. */
export function* stopOneByOne(
  faults: OpenFaults,
  replicas: readonly Machine[],
  random: RandomStream,
  pauses: Pauses,
): Script<AttemptedFault[]> {
  const { stopping, starting } = drawStaggeredOrder(replicas, random);
  const kills = new Map<Machine, AttemptedFault>();
  for (const replica of stopping) {
    const kill = faults.start(build.crash([replica], 'keep'));
    if (kill === undefined) {
      faults.end(...kills.values());
      return [];
    }
    kills.set(replica, kill);
    const up = stopping.slice(kills.size);
    yield* up.length > 0 ? pauses.afterStop(up) : [{ us: 1 }];
  }
  for (const [at, replica] of starting.entries()) {
    faults.end(kills.get(replica));
    kills.delete(replica);
    yield* pauses.afterStart(starting.slice(0, at + 1), at === starting.length - 1);
  }
  return [...kills.values()];
}
