/**
 * Distinguishes a service's bookkeeping, such as caches and rate limits, from its real data. The rules in `exemptions.ts` use these predicates
 * to tolerate differences between a run and a serial run of the same requests.
 */

import { propertiesOf } from '../../../sim/check/plain.ts';
import { isCrash } from '../../../sim/engine/scenario/interruption.ts';
import {
  changedBy,
  inheritedBy,
  intersect,
  isFileAmong,
  isSql,
  kindOfData,
  type ReadWriteSet,
  readBy,
  temporaryFilesIn,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { healingUsMax } from '../experiment.ts';
import type { Observed } from '../observation.ts';
import { callsOf, hasFault, requestAccessesIn, writesTo } from '../observation.ts';
import { generalFile } from '../recovery/steps.ts';
import { patternOf } from '../survey/routine.ts';
import type { ComparisonEvidence, DataDifference } from './difference.ts';
import {
  changeOf,
  changesOf,
  differingFields,
  differingValues,
  isQueried,
  isSurplus,
  queriedBy,
} from './difference.ts';
import type { FieldPath } from './noise.ts';
import { growthOf, isIncrease, leavesOf, mismatches } from './noise.ts';
import { changedPart, groupOf, parsed } from './result.ts';
import type { SerialRuns } from './serial-runs.ts';
import { isTime } from './times.ts';

/** Whether a read has filled an entry of a cache that expires, and no longer looks at that entry when it is repeated. */
export function isDeadEntry({ store, place, after }: Change, seen: Observed): boolean {
  if (store !== 'redis' || propertiesOf(after).expires !== true) return false;
  const writers = callsOf(seen).filter(({ readWriteSet }) => writtenBy(readWriteSet).includes(place));
  const [filler] = writers;
  if (filler === undefined || !writers.every(({ isRead }) => isRead)) return false;
  const { title, client } = filler.operation;
  const ofClient = seen.probes.filter(({ operation }) => operation.client === client);
  return (
    (ofClient.length > 0 ? ofClient : seen.probes).some(({ operation }) => operation.title === title) &&
    !intersect([place], readBy(seen.probes.flatMap(({ readWriteSet }) => readWriteSet)))
  );
}

/**
 * Whether a row or key differs only in data that read requests also change, such as a session's last use. A failed request may or may not
 * have got far enough to update it.
 */
export function isRoutine(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const [{ observed, serial }, { routine }] = [difference, evidence];
  // A removed key counts as queried, so that the lenient rule for statistics cannot exempt a deletion.
  const queried = [
    ...queriedBy(evidence),
    ...changesOf(difference).flatMap(({ place, after }) => (after === undefined ? place : [])),
  ];
  const isSameRowOrKey =
    observed?.place === serial?.place &&
    (!isSql(observed!) ||
      (observed!.before !== undefined && JSON.stringify(observed!.key) === JSON.stringify(serial!.key)));
  const onlyCounts =
    (observed === undefined || routine.onlyCounts(observed, writesTo(observed.place, evidence.seen))) &&
    (serial === undefined || routine.onlyCounts(serial, writesTo(serial.place, evidence.serial.samples[0]!)));
  return (isSameRowOrKey ? [{ ...observed!, before: serial!.after }] : changesOf(difference)).every(
    (change) => routine.includes(change) || (onlyCounts && routine.mayBeStatistics(change, queried)),
  );
}

/**
 * Whether the differing table matches another serial order of the same requests. The order can vary between tables: a request may be the
 * first to update a session, but the second to get a lock.
 */
export function followsOtherOrder(
  difference: DataDifference,
  { serial, result, orders }: ComparisonEvidence,
): boolean {
  const change = changeOf(difference);
  const isPermutation = ({ order }: SerialRuns) => `${order.toSorted()}` === `${serial.order.toSorted()}`;
  const explains = ({ template }: SerialRuns) =>
    mismatches(template.data[change.place], result.data[change.place]).length === 0;
  return isSql(change) && !explains(serial) && orders.filter(isPermutation).some(explains);
}

/** Whether both runs have written to the place equally often, and no request has been seen to query it. */
export function isOnlyWritten(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const { place } = changeOf(difference);
  return (
    writesTo(place, evidence.seen) === writesTo(place, evidence.serial.samples[0]!) &&
    !isQueried(difference, evidence)
  );
}

/**
 * Whether the differing numbers seem to count concurrent requests: they are too high by at most one for each other request, both runs wrote
 * them equally often, and no request queries them.
 */
export function measuresOverlap(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const found = differingValues(difference);
  return (
    found.length > 0 &&
    found.every((each) => isIncrease(each) && growthOf(each) < evidence.seen.calls.length) &&
    isOnlyWritten(difference, evidence)
  );
}

/** The shortest window that a rate limit is assumed to have. */
const windowMsMin = 1000;

/**
 * Whether a counter differs only because a rate limit began a new window in one of the runs, which take different amounts of time. The sign
 * is a lower count in a newer key, which both runs wrote equally often and no request queries.
 */
export function hasBegunNewWindow(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const countIn = ({ after }: Change) => Number(propertiesOf(after).value);
  const changes = changesOf(difference).sort((left, right) => countIn(left) - countIn(right));
  if (changes.some(({ after, lifetimeMs }) => after === undefined || lifetimeMs === undefined)) return false;
  const [lower, higher] = changes as [Change, Change?];
  const writes = writesTo(lower.place, evidence.seen);
  const old = Number(propertiesOf(lower.before).value);
  const fitsNewWindow = (count: number) => count >= 1 && count <= writes;
  // A run shows no change if its new window happens to reach the count that the old one had.
  const isNew = higher
    ? countIn(lower) <= writes && lower.lifetimeMs! >= higher.lifetimeMs! + windowMsMin
    : fitsNewWindow(old) && (fitsNewWindow(countIn(lower)) || countIn(lower) === old + writes);
  return isNew && isOnlyWritten(difference, evidence);
}

/** Whether a field of a change also varies between serial runs. */
export const varies = (change: Change, field: FieldPath, { noise }: Pick<SerialRuns, 'noise'>): boolean =>
  noise.some(
    ({ reason, path }) => reason === 'varying' && path.join() === [groupOf(change), ...field].join(),
  );

/**
 * Whether a worker's log in Redis only has fewer copies of one of its entries, and no request queries it. A queue may note each time that it
 * runs empty, which happens less often when jobs come together.
 */
export function lacksIdleNotes(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const change = changeOf(difference);
  const { value: entries } = propertiesOf(parsed(difference.observed?.after, false));
  if (change.store !== 'redis' || !Array.isArray(entries) || queriedBy(evidence).includes(change.place))
    return false;
  // Copies may differ in their time, with which the id of an entry in a stream begins, too.
  const isCopy = (entry: unknown) =>
    mismatches(difference.mismatches[0]?.serial, entry, ['value', '*']).every(
      ({ field, observed }) =>
        varies(change, field, evidence) && isTime(String(observed).replace(/-\d+$/, '')),
    );
  return (
    writtenBy(evidence.seen.background).includes(change.place) &&
    difference.mismatches.every(({ observed, serial }) => observed === undefined && isCopy(serial)) &&
    entries.some(isCopy) &&
    !entries.every(isCopy)
  );
}

/** Whether a row or key differs only in times that already had a value and also vary between serial runs, such as that of its last use. */
export function isOnlyTouched(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const changes = changesOf(difference);
  const written = changes.flatMap(({ before, after }) =>
    leavesOf(changedPart(parsed(before, false), parsed(after, false))),
  );
  // Only timestamps count as noise. Other varying values may matter, such as the id of something never created, or a secret never
  // delivered.
  const isTimestamp = (field: FieldPath) =>
    written.every((leaf) => leaf.field.join() !== field.join() || isTime(leaf.value));
  const isNoise = (field: FieldPath) => isTimestamp(field) && varies(changes[0]!, field, evidence);
  return differingFields(difference).every(
    ([part, ...field]) =>
      (part === 'key' && changes.length === 1) ||
      (part === 'set' && isNoise(field) && propertiesOf(changes[0]!.before)[field[0]!] !== null),
  );
}

/**
 * Whether a difference may merely record an attempt: a file, a sum in statistics, a surplus row after a refusal, or what a worker writes
 * after a fault.
 */
function mayRecordAttempt(
  difference: DataDifference,
  { seen, serial, routine }: ComparisonEvidence,
): boolean {
  const isSum = (change: Change) =>
    routine.mayBeStatistics(change, []) && routine.onlyCounts(change, Number.POSITIVE_INFINITY);
  if (changeOf(difference).store === 'file' || changesOf(difference).every(isSum)) return true;
  if (!hasFault(seen)) return isSurplus(difference);
  const ofWorkers = [seen, serial.samples[0]!].flatMap(({ background }) =>
    changedBy(background.filter(({ task }) => task.name === 'background')),
  );
  return intersect(
    changesOf(difference).map(({ place }) => kindOfData(place)),
    ofWorkers.map(kindOfData),
  );
}

/** The accesses of each serial run that makes a surplus file, and then renames or removes it. Empty for any other difference. */
function usesOfTemporaryFile(difference: DataDifference, { orders }: ComparisonEvidence): ReadWriteSet[] {
  const name = generalFile(changeOf(difference).place);
  const runs = isSurplus(difference) ? orders.flatMap(({ samples }) => samples.map(requestAccessesIn)) : [];
  return runs.filter((accesses) => temporaryFilesIn(accesses).map(generalFile).includes(name));
}

/** Whether a request has created a file that is meant to last, but was stopped before it wrote anything. */
export function isEmptyLeftover(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const { store, place, after } = changeOf(difference);
  return (
    store === 'file' &&
    propertiesOf(after).text === '' &&
    isSurplus(difference) &&
    usesOfTemporaryFile(difference, evidence).length === 0 &&
    !changedBy(evidence.seen.probes.flatMap(({ readWriteSet }) => readWriteSet)).includes(place)
  );
}

/**
 * Whether a leftover is a temporary file that is in nobody's way, or a mere record of the attempt, of a kind that no request queries.
 * After a crash, `kinds/leftover-file.ts` finds out whether a temporary file is in the way. A request that was not killed could have cleaned
 * up, so then no request may read the file, list it, or take it as it is.
 */
export function isUnusedLeftover(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const { place } = changeOf(difference);
  // If the name is random, some of these runs have no use for it.
  const firstUses = usesOfTemporaryFile(difference, evidence).map((run) => inheritedBy(run).get(place));
  if (firstUses.length === 0)
    return mayRecordAttempt(difference, evidence) && !isQueried(difference, evidence);
  // Writing into the file without emptying it may keep old bytes, even if the values that we try happen to cover them all.
  if (callsOf(evidence.seen).some(({ fault }) => isCrash(fault)))
    return !firstUses.every((use) => use?.fileUse === 'opens' && use.writes.length > 0);
  const isInherited = !firstUses.includes(undefined) || evidence.inherited?.includes(place);
  return !isInherited && !isFileAmong(generalFile(place), queriedBy(evidence).map(generalFile));
}

/** Whether an expiry may soon undo a difference. A key that a refused request has removed, such as another's lock, does not come back. */
export function mayHeal(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  return (
    (hasFault(evidence.seen) || difference.observed?.after !== undefined) &&
    changesOf(difference).every(expiresSoon) &&
    (countsAttempts(difference, evidence) || !isMainEffect(changeOf(difference), evidence))
  );
}

export const expiresSoon = ({ lifetimeMs = Number.POSITIVE_INFINITY }: Change): boolean =>
  1000 * lifetimeMs <= healingUsMax;

/** Whether a key holds a number that is too high by at most one for each write, as that of a rate limit may be. */
function countsAttempts({ observed, serial }: DataDifference, { seen }: ComparisonEvidence): boolean {
  if (observed === undefined) return false;
  const surplus =
    Number(propertiesOf(observed.after).value) -
    Number(propertiesOf(serial ? serial.after : observed.before).value ?? 0);
  return surplus > 0 && surplus <= writesTo(observed.place, seen);
}

/**
 * Whether an expiring key holds a request's real data: the request writes several such keys, and nothing permanent that matters. Expiry
 * then repairs nothing, since an item that is lost between two of the keys stays lost for as long as they are in use.
 */
function isMainEffect({ place }: Change, evidence: ComparisonEvidence): boolean {
  const { orders, routine, seen } = evidence;
  const complete = orders.find(({ order }) => order.length === seen.calls.length)?.samples[0];
  if (complete === undefined) return false;
  const ofProbes = writtenBy(complete.probes.flatMap(({ readWriteSet }) => readWriteSet));
  const effects = complete.changes.filter(
    (change) => !routine.includes(change) && !ofProbes.includes(change.place),
  );
  const keys = effects.filter(expiresSoon);
  const matters = (change: Change) =>
    change.store === 'call' || intersect([kindOfData(change.place)], queriedBy(evidence).map(kindOfData));
  return (
    keys.length > seen.calls.length &&
    keys.some((key) => patternOf(key.place) === patternOf(place)) &&
    !effects.some((change) => !expiresSoon(change) && matters(change))
  );
}
