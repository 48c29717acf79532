/** How quickly workers take up what a request has left for them. */

import {
  changedBy,
  intersect,
  type ReadWriteSet,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Call, Observed } from '../observation.ts';

/** The longest interval between two polls of the given tables or keys while the system is idle. Infinite if they are never polled. */
export function pollPeriodUsOf(places: readonly string[], idle: Observed | undefined): number {
  const polls =
    idle?.background.filter(({ reads, writes }) => intersect([...reads, ...writes], places)) ?? [];
  if (polls.length === 0) return Number.POSITIVE_INFINITY;
  const [fromUs, toUs] = idle!.periodUs;
  // Accesses this close together may be a single poll, whose interval is unknown. Use the length of the whole observation.
  if (polls.at(-1)!.atUs - polls[0]!.atUs < (toUs - fromUs) / 4) return toUs - fromUs;
  return polls.slice(1).reduce((longest, { atUs }, at) => Math.max(longest, atUs - polls[at]!.atUs), 0);
}

/** How long after a response the background has first made a change that counts. Infinite if it has made none. */
export function reactionUsOf(
  { operation }: Call,
  background: ReadWriteSet,
  counts: (place: string) => boolean,
): number {
  const first = background.find((access) => changedBy([access]).some(counts));
  return (first?.atUs ?? Number.POSITIVE_INFINITY) - (operation.returnUs ?? 0);
}
