/** The operations of disks whose length may have led to a violation. */
import { diskLabel, type SlowDiskOperation } from '../../world/disk/disks.ts';
import { isRareDelay } from '../../world/distribution.ts';
import type { CounterexampleOptions } from '../scene.ts';
import type { Distances } from './distances.ts';
import { endOf, type Part, stepPart } from './part.ts';
import type { ReadableRun } from './reading.ts';
import { weights } from './weights.ts';

/** How many of them a slice may show. */
const shownMax = 2;

/** If shrinking has left only a few that may matter, they are suspects. Otherwise, they count as much as the turns that have begun them. */
export function slowDiskParts(distances: Distances, { scene, turns }: ReadableRun): Part[] {
  const { record, seenUs, options } = scene;
  const begun = (record.slowDiskOperations ?? []).filter(({ atUs }) => atUs <= seenUs);
  const needed = new Set(begun.filter((slow) => matters(slow, options)));
  return begun
    .flatMap((slow) => {
      const turn = turns.at(slow.event, slow.host);
      if (turn === undefined) return [];
      const away = distances.of(turn);
      if (needed.has(slow))
        return { slow, turn, distance: Math.max(weights.suspect, needed.size > shownMax ? away : 0) };
      return isRareDelay(slow.tookUs, slow.usualUs) ? { slow, turn, distance: away + weights.related } : [];
    })
    .sort((left, right) => left.distance - right.distance || right.slow.tookUs - left.slow.tookUs)
    .slice(0, shownMax)
    .map(({ slow, turn, distance }) =>
      stepPart({ type: 'slow disk', ...slow }, endOf(turn), [slow.host], distance),
    );
}

/** Whether the shrunk run needs the setting, the fault or the random choice that has made an operation slow. */
function matters(
  { host, operation, tookUs, usualUs }: SlowDiskOperation,
  { neededSettings = [], necessity = [], draws }: CounterexampleOptions,
): boolean {
  const hasSlowDisk = necessity.some(
    ({ line: { fault } }) => fault.kind === 'disk' && fault.shape === 'slow' && fault.targets.includes(host),
  );
  return (
    (operation === 'sync' && neededSettings.some(({ type }) => type === 'slow sync')) ||
    (hasSlowDisk && tookUs > usualUs) ||
    draws?.has(diskLabel(host, operation)) === true
  );
}
