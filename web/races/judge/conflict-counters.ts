/**
 * Recognises counters of conflicts, such as retry attempts or refusal statistics, which a correct service may keep. Serial runs have no
 * conflicts, so these counters are reported as differences. Nothing shows that they are wrong, so the report must not call them a bug.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import {
  changedBy,
  intersect,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasFault, hasSucceeded, writesTo } from '../observation.ts';
import type { DataDifference } from './difference.ts';
import { callsAt, changeOf, differingValues } from './difference.ts';
import type { Deviation, Fit } from './judge.ts';
import { growthOf, isIncrease } from './noise.ts';
import { ignoreEntriesFor } from './result.ts';

/** A write that has failed, or has found nothing left to change. */
const isLost = ({ writes, committedUs, error }: Access): boolean =>
  error !== undefined || (writes.length > 0 && committedUs === undefined);

/**
 * The accesses at which a request has lost to a rival: its lost writes, or else a lock that it was denied. A lock counts as denied if the
 * request asks for it, queries nothing more and is refused.
 */
function conflictsOf(call: Call): Access[] {
  const last = call.readWriteSet.findLast(
    ({ reads, writes, syntax }) => writes.length === 0 && (reads.length > 0 || syntax?.takesLock),
  );
  const isDenied = (access: Access) =>
    access === last && access.syntax?.takesLock && access.reads.length === 0 && !hasSucceeded(call);
  return call.readWriteSet.filter(call.readWriteSet.some(isLost) ? isLost : isDenied);
}

/**
 * Returns the `ignore` entries for a difference that could be a conflict count: a new row or key, or numbers that grew by at most one per
 * conflict. Empty for any other change, and for calls to services.
 */
function grownIn(difference: DataDifference, conflicts: number): string[] {
  const { observed, serial } = difference;
  if (observed?.after === undefined || observed.store === 'call') return [];
  const usual = serial ? serial.after : observed.before;
  if (usual === undefined) return serial ? [] : ignoreEntriesFor(observed, []);
  const found = differingValues(difference);
  return found.length > 0 && found.every((each) => isIncrease(each) && growthOf(each) <= conflicts)
    ? ignoreEntriesFor(
        observed,
        found.map(({ field }) => field[0]!),
      )
    : [];
}

/** Whether a row or key is new, or none of its numbers differs from the serial run by more than `requests`. */
const differsByCount = (difference: DataDifference, requests: number): boolean =>
  changeOf(difference).before === undefined ||
  !differingValues(difference).some((each) => Math.abs(growthOf(each)) > requests);

const isInSpareColumn = ({ observed, serial, mismatches }: DataDifference): boolean =>
  observed?.before !== undefined &&
  serial !== undefined &&
  mismatches.every((each) => each.serial === undefined);

/** The entries for `ignore` that leave out all deviations, if each of them is a count that has grown after a conflict. */
export function conflictCountersIn(
  seen: Observed,
  { deviations, serial }: Pick<Fit, 'deviations' | 'serial'>,
): string[] | undefined {
  const lostBy = (call: Call | undefined) => (call ? conflictsOf(call).length : 0);
  const losers = callsOf(seen).filter((call, at) => lostBy(call) > lostBy(serial.samples[0]!.calls[at]));
  if (losers.length === 0 || hasFault(seen)) return undefined;
  const usualChanges = serial.samples[0]!.changes.map(({ place }) => place);
  const conflicts = losers.reduce((sum, call) => sum + lostBy(call), 0);
  // What a request has written up to its conflict is its real work, and so is what it writes again when it retries.
  const counters = losers.flatMap((call) => {
    const { readWriteSet } = call;
    const conflict = readWriteSet.indexOf(conflictsOf(call)[0]!);
    const work = writtenBy(readWriteSet.slice(0, conflict + 1));
    const later = changedBy(readWriteSet.slice(conflict + 1));
    const isRefused = !hasSucceeded(call) || !serial.order.includes(seen.calls.indexOf(call));
    // A request that neither gives up nor tries again has ignored its conflict, and goes on with the work of the winner.
    const ofWinner = isRefused || intersect(later, work) ? [] : usualChanges;
    return later.filter((place) => !work.includes(place) && !ofWinner.includes(place));
  });
  // A count may also be a column of the contested row, if serial runs leave that column alone.
  const contested = writtenBy(losers.flatMap(({ readWriteSet }) => readWriteSet.filter(isLost)));
  const inRow = deviations.filter(
    (wrong): wrong is DataDifference & Deviation =>
      wrong.part === 'data' && contested.includes(changeOf(wrong).place) && isInSpareColumn(wrong),
  );
  const counted = [...counters, ...inRow.map((wrong) => changeOf(wrong).place)];
  // A request that is refused in the serial run too makes the same number of writes, but may count its refusal under a different reason.
  const [sample] = serial.samples as [Observed];
  const isRefusedAnyway = (loser: Call) =>
    [loser, sample.calls[seen.calls.indexOf(loser)]].every((call) => call && !hasSucceeded(call));
  const isCountedElsewhere = ({ place, store }: Change) =>
    store !== 'call' &&
    counters.includes(place) &&
    losers.every(isRefusedAnyway) &&
    writesTo(place, seen) === writesTo(place, sample);
  const entries = deviations.map((wrong): string[] => {
    if (wrong.part === 'data' && isCountedElsewhere(changeOf(wrong)) && differsByCount(wrong, losers.length))
      return ignoreEntriesFor(changeOf(wrong), []);
    if (wrong.part === 'data')
      return counters.includes(changeOf(wrong).place) || inRow.includes(wrong)
        ? grownIn(wrong, conflicts)
        : [];
    const [call] = callsAt(wrong, seen, serial);
    const isCount =
      wrong.part === 'answers'
        ? losers.includes(call) && wrong.mismatches.every(isIncrease)
        : intersect(readBy(call.readWriteSet), counted);
    return isCount ? wrong.mismatches.map(({ field }) => [call.operation.f, ...field].join('.')) : [];
  });
  return entries.every(({ length }) => length > 0) ? distinctBy(entries.flat()) : undefined;
}
