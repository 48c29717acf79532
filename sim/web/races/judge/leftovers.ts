/** What a single request has left behind although it has failed by itself. */

import { epochUs } from '../../../engine/world/machines/clock.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import { changedBy, type Footprint, intersect } from '../../../engine/world/programs/footprints.ts';
import type { Observed } from '../observation.ts';
import { statusOf } from '../observation.ts';
import { expiresSoon } from './bookkeeping.ts';
import { withJoinedUpdates } from './joined-updates.ts';
import { leavesOf } from './noise.ts';
import { changedPart, isChangeIgnored, isPlainText, sidesOf } from './result.ts';
import { timeOf } from './times.ts';

/**
 * The data that the first request of a round has committed, if it has then answered 500. Other server errors, such as 502, are
 * answers that a program chooses to give. Keys that soon expire, text files, and times that have merely kept up with the clock are no data in this sense.
 */
export function leftoversOfError(
  { calls: [call], changes, periodUs }: Observed,
  ignore: readonly string[],
): Change[] {
  if (call === undefined || statusOf(call) !== '500' || call.operation.answer?.kind !== 'error') return [];
  const committed = changedBy(call.footprint);
  const isOnlyTouched = (change: Change) => {
    const [before, after] = sidesOf(change, ignore);
    const hasMovedOn = ({ field, value }: ReturnType<typeof leavesOf>[number]) =>
      followsClock(
        timeOf(field.reduce((part, name) => Object(part)[name], before)),
        timeOf(value),
        periodUs[1],
      );
    return (
      before !== undefined &&
      after !== undefined &&
      leavesOf(changedPart(before, after) ?? {}).every(hasMovedOn)
    );
  };
  return withJoinedUpdates(changes.filter(({ place }) => intersect([place], committed))).filter(
    (change) =>
      change.store !== 'call' &&
      !(
        isChangeIgnored(change, ignore) ||
        expiresSoon(change) ||
        isPlainText(change) ||
        isOnlyTouched(change)
      ),
  );
}

/** Whether a time was set to a moment of the run, or has moved on by no more than the run has lasted, as a sliding expiry does. */
const followsClock = (oldMs: number, newMs: number, nowUs: number): boolean =>
  oldMs <= newMs &&
  [oldMs, epochUs / 1000].some((fromMs) => fromMs <= newMs && newMs <= fromMs + nowUs / 1000);

/**
 * The mock after whose answer a request has committed nothing more. The request may have failed because that answer is unlike the real one.
 * @param said what the program has said about its error. No answer can cause a `ReferenceError`
 */
export function suspectMockIn(
  footprint: Footprint,
  said: string,
  isMock: (place: string) => boolean,
): string | undefined {
  const last = footprint.findLast(({ store, committedUs }) => store === 'call' || committedUs !== undefined);
  return said.includes('ReferenceError') ? undefined : last && [...last.reads, ...last.writes].find(isMock);
}
