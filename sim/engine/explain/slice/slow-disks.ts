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

/** Those that shrinking has found to matter are suspects. Others only count if they are rare, and close to the violation. */
export function slowDiskParts(distances: Distances, { scene, turns }: ReadableRun): Part[] {
  const { record, seenUs, options } = scene;
  return (record.slowDiskOperations ?? [])
    .flatMap((slow) => {
      const turn = slow.atUs <= seenUs ? turns.at(slow.event, slow.host) : undefined;
      const isSuspect = matters(slow, options);
      if (turn === undefined || !(isSuspect || isRareDelay(slow.tookUs, slow.usualUs))) return [];
      const away = distances.of(turn);
      return { slow, turn, away, distance: isSuspect ? weights.suspect : away + weights.related };
    })
    .sort(
      (left, right) =>
        left.distance - right.distance || right.slow.tookUs - left.slow.tookUs || left.away - right.away,
    )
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
