/** What a single request has left behind although it has failed by itself. */

import { type Change, withJoinedUpdates } from '../../../engine/world/programs/changes.ts';
import { changedBy, intersect } from '../../../engine/world/programs/footprints.ts';
import type { Observed } from '../observation.ts';
import { statusOf } from '../observation.ts';
import { expiresSoon } from './bookkeeping.ts';
import { leavesOf } from './noise.ts';
import { changedPart, isIgnored, isPlainText, sidesOf } from './result.ts';
import { isTime } from './times.ts';

/**
 * The data that the first request of a round has committed, if it has then answered 500. Other server errors, such as 502, are
 * answers that a program chooses to give. Keys that soon expire, text files, and times that have merely moved on are no data in this sense.
 */
export function leftoversOfError({ calls: [call], changes }: Observed, ignore: readonly string[]): Change[] {
  if (call === undefined || statusOf(call) !== '500' || call.operation.answer?.kind !== 'error') return [];
  const committed = changedBy(call.footprint);
  const isOnlyTouched = (change: Change) => {
    const [before, after] = sidesOf(change, ignore);
    const hasMovedOn = ({ field, value }: ReturnType<typeof leavesOf>[number]) =>
      isTime(value) && Object(before)[field[0]!] !== null;
    return (
      before !== undefined &&
      after !== undefined &&
      leavesOf(changedPart(before, after) ?? {}).every(hasMovedOn)
    );
  };
  return withJoinedUpdates(changes).filter(
    (change) =>
      change.store !== 'call' &&
      intersect([change.place], committed) &&
      !(
        isIgnored(change.place, ignore) ||
        expiresSoon(change) ||
        isPlainText(change) ||
        isOnlyTouched(change)
      ),
  );
}
