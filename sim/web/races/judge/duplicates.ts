/**
 * A service that recognises a client's retry as a duplicate skips its work, but may still log the request or pass through an optimistic
 * lock. This file has the condition of the row `duplicate` in `excuses.ts`.
 */

import { changedBy, type Footprint, readBy } from '../../../engine/world/programs/footprints.ts';
import { type Call, callsOf, comparedAccessesOf } from '../observation.ts';
import type { ComparisonEvidence, DataDifference } from './difference.ts';
import { changeOf, differingValues, isQueried, isSurplus } from './difference.ts';
import { growthOf, leavesOf, wordsOf } from './noise.ts';
import { parsed } from './result.ts';

/** Whether a difference is only the log entry or the lock version of a retry that the service has recognised. */
export function isTraceOfDuplicate(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  return callsOf(evidence.seen).some((call) => {
    const retry = recognisedRetryOf(call, changeOf(difference).place, evidence);
    if (retry === undefined) return false;
    return isSurplus(difference)
      ? namesPathOf(call, difference) && !isQueried(difference, evidence)
      : raisesLockVersion(retry, difference);
  });
}

/**
 * The last attempt of a call to change a place, if it has looked at the work of an earlier attempt and left it alone. One that changes a
 * place for the first time does not count, since it finishes that work.
 */
function recognisedRetryOf(
  call: Call,
  place: string,
  { seen, routine }: ComparisonEvidence,
): Footprint | undefined {
  if (!call.wasRepeated) return undefined;
  const [footprint, routinePlaces] = [comparedAccessesOf(call), routine.placesIn(seen)];
  const writers = footprint.filter((access) => changedBy([access]).includes(place)).map(({ task }) => task);
  // Attempts may overlap, so they are ordered by their beginnings.
  const last = [...new Set(footprint.map(({ task }) => task))].findLast((task) => writers.includes(task));
  const retry = footprint.filter(({ task }) => task === last);
  const workIn = (accesses: Footprint) => changedBy(accesses).filter((name) => !routinePlaces.includes(name));
  const [done, doneAgain] = [workIn(footprint.filter(({ task }) => task !== last)), workIn(retry)];
  const skipped = done.filter((name) => !doneAgain.includes(name));
  const isRecognised = readBy(retry).some((name) => skipped.includes(name));
  return isRecognised && doneAgain.every((name) => done.includes(name)) ? retry : undefined;
}

/** A row that holds the path of a request records that request, and there really were two. */
function namesPathOf({ operation }: Call, { observed }: DataDifference): boolean {
  const path = operation.request?.url?.split('?')[0];
  const words = leavesOf(parsed(observed!.after, false)).flatMap(({ value }) => wordsOf(value) ?? []);
  return words.some((word) => word.split('?')[0] === path);
}

/** Whether a single column is higher by one, and the retry has only updated it on the condition that it still had a certain value. */
function raisesLockVersion(retry: Footprint, difference: DataDifference): boolean {
  const [raised, ...others] = differingValues(difference);
  if (raised === undefined || others.length > 0 || growthOf(raised) !== 1) return false;
  return retry
    .filter(({ writes }) => writes.includes(changeOf(difference).place))
    .every(({ syntax }) => syntax?.condition?.equated?.includes(raised.field[0]!));
}
