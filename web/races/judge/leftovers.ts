/** Finds the data that a request leaves behind when it fails on its own, without a fault or a concurrent request. */

import { epochUs } from '../../../sim/engine/world/machines/clock.ts';
import {
  changedBy,
  intersect,
  type ReadWriteSet,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Observed } from '../observation.ts';
import { statusOf } from '../observation.ts';
import { expiresSoon } from './bookkeeping.ts';
import { withJoinedUpdates } from './joined-updates.ts';
import { leavesOf, valueAt } from './noise.ts';
import { changedPart, isChangeIgnored, isPlainText, sidesOf } from './result.ts';
import { timeOf } from './times.ts';

/**
 * The changes that the first request committed before it answered 500. Other server errors, such as 502, are taken to be deliberate. Leaves
 * out keys that expire soon, text files, and timestamps that have only advanced with the clock.
 */
export function leftoversOfError(
  { calls: [call], changes, periodUs }: Observed,
  ignore: readonly string[],
): Change[] {
  if (call === undefined || statusOf(call) !== '500' || call.operation.answer?.kind !== 'error') return [];
  const committed = changedBy(call.readWriteSet);
  const isOnlyTouched = (change: Change) => {
    const [before, after] = sidesOf(change, ignore);
    const hasMovedOn = ({ field, value }: ReturnType<typeof leavesOf>[number]) =>
      followsClock(timeOf(valueAt(before, field)), timeOf(value), periodUs[1]);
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
 * The mock that may have caused a request's error by answering unlike the real service: the target of its last call, if it committed
 * nothing afterwards.
 * @param said the program's error message. A `ReferenceError` is never blamed on a mock
 */
export function suspectMockIn(
  readWriteSet: ReadWriteSet,
  said: string,
  isMock: (place: string) => boolean,
): string | undefined {
  const last = readWriteSet.findLast(
    ({ store, committedUs }) => store === 'call' || committedUs !== undefined,
  );
  return said.includes('ReferenceError') ? undefined : last && [...last.reads, ...last.writes].find(isMock);
}
