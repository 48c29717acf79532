/** How quickly workers take up what a request has left for them. */

import type { Footprint } from '../../../engine/world/programs/footprints.ts';
import { changedBy, intersect } from '../../../engine/world/programs/footprints.ts';
import type { Call, Observed } from '../observation.ts';

/** The longest time for which an idle system has not looked at any of some places. Infinite if it never has. */
export function pollPeriodUsOf(places: readonly string[], idle: Observed | undefined): number {
  const polls =
    idle?.background.filter(({ reads, writes }) => intersect([...reads, ...writes], places)) ?? [];
  if (polls.length === 0) return Number.POSITIVE_INFINITY;
  const [fromUs, toUs] = idle!.periodUs;
  // The period of a single poll may reach beyond either end.
  if (polls.at(-1)!.atUs - polls[0]!.atUs < (toUs - fromUs) / 4) return toUs - fromUs;
  return polls.slice(1).reduce((longest, { atUs }, at) => Math.max(longest, atUs - polls[at]!.atUs), 0);
}

/** How long after a response the background has first made a change that counts. Infinite if it has made none. */
export function reactionUsOf(
  { operation }: Call,
  background: Footprint,
  counts: (place: string) => boolean,
): number {
  const first = background.find((access) => changedBy([access]).some(counts));
  return (first?.atUs ?? Number.POSITIVE_INFINITY) - (operation.returnUs ?? 0);
}
