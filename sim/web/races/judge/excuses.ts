/**
 * Everything that keeps a difference from being a finding. Each row rests on something that the scenario, the protocol or the kind of experiment
 * declares, or on a control run. The name of a field and the look of a value excuse nothing. A pass lists and counts the rows that it has needed.
 *
 * To add a row, first add the service that needs it to the generator's catalogue. `excuses.test.ts` has an example that each row excuses,
 * and one that it must still report.
 */

import { answerOf, isServerFailure, isThrottled } from '../../../check/index.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import {
  changedBy,
  intersect,
  isSql,
  kindOfData,
  readBy,
  writtenBy,
} from '../../../engine/world/programs/footprints.ts';
import { healingUsMax } from '../experiment.ts';
import type { Call, Observed } from '../observation.ts';
import { behaviourOf, callsOf, hasFault, hasSucceeded, writesTo } from '../observation.ts';
import type { ExcuseName } from '../results.ts';
import type { Control } from './controls.ts';
import { goneAfterWaiting, rejectedByTime, rejectionsIn } from './controls.ts';
import type { AnswerDifference, ComparisonEvidence, DataDifference, SerialDifference } from './difference.ts';
import { callsAt, changeOf, changesOf, isQueried, isSurplus, queriedBy } from './difference.ts';
import type { FieldPath } from './noise.ts';
import { fieldsIn, isIncrease, leavesOf, mismatches } from './noise.ts';
import { changedPart, groupOf, parsed } from './result.ts';
import { isHarmless } from './second-success.ts';
import type { SerialRuns } from './serial-runs.ts';
import { isTime } from './times.ts';

interface Row {
  readonly name: ExcuseName;
  readonly basis: 'declaration' | 'control run';
}

/** A row that is asked about each difference between an observation and a serial run. */
export interface Excuse extends Row {
  /** Whether the difference is still reported, as a warning. */
  readonly leavesWarning?: boolean;
  covers(difference: SerialDifference, evidence: ComparisonEvidence): boolean;
  /** A further run that must bear the excuse out. It is only played for the serial order that comes closest. */
  readonly control?: Control;
}

/** A row that takes effect before there are any differences to ask about. */
interface Exclusion extends Row {
  /** The file of this folder or the one above that applies it. */
  readonly appliedIn: string;
}

type Asked<D> = (difference: D, evidence: ComparisonEvidence) => boolean;

const ofPart =
  (part: AnswerDifference['part']) =>
  (
    covers: (call: Call, other: Call | undefined, evidence: ComparisonEvidence) => boolean,
  ): Asked<SerialDifference> =>
  (difference, evidence) =>
    difference.part === part && covers(...callsAt(difference, evidence.seen, evidence.serial), evidence);
const [ofAnswer, ofProbe] = [ofPart('answers'), ofPart('probes')];

/** For data that a request has left which was refused or has met a fault. What it has sent to another service is never excused. */
const ofLeftovers =
  (covers: Asked<DataDifference>): Asked<SerialDifference> =>
  (difference, evidence) =>
    difference.part === 'data' &&
    changeOf(difference).store !== 'call' &&
    (hasFault(evidence.seen) || evidence.serial.order.length < evidence.seen.calls.length) &&
    covers(difference, evidence);

/** For a row or key that both runs have, and that only differs in what reads change, too. */
const ofRoutine =
  (covers: Asked<DataDifference>): Asked<SerialDifference> =>
  (difference, evidence) =>
    difference.part === 'data' &&
    difference.observed?.after !== undefined &&
    !isSurplus(difference) &&
    isRoutine(difference, evidence) &&
    covers(difference, evidence);

const succeeds = (call: Call | undefined): call is Call => call !== undefined && hasSucceeded(call);

/** The first row that covers a difference counts. `reports/words/omissions.ts` has the words with which a pass lists them. */
export const excuseTable: readonly (Excuse | Exclusion)[] = [
  {
    name: 'ignored',
    basis: 'declaration',
    appliedIn: 'result.ts',
  },
  {
    name: 'stale',
    basis: 'declaration',
    appliedIn: 'lab/bench.ts',
  },
  {
    name: 'partial',
    basis: 'declaration',
    covers: (_, { seen }) =>
      callsOf(seen).some(
        (call) => call.mayBePartial && call.fault && (call.wasRepeated || !hasSucceeded(call)),
      ),
  },
  // The control is a repetition of the same serial order: a value that differs between such runs is noise. In a burst,
  // that holds for all copies if it does for one.
  {
    name: 'varying',
    basis: 'control run',
    appliedIn: 'serial-runs.ts',
  },
  // A schema declares its primary keys, and a scenario what it captures. Other ids must be the same in the opposite order.
  {
    name: 'id',
    basis: 'declaration',
    appliedIn: 'ids.ts',
  },
  // The controls are the same reads without the write, and the same reads sent to a single replica. If the answers still differ, the write
  // is not the cause.
  {
    name: 'replica',
    basis: 'control run',
    appliedIn: 'agreement.ts',
  },
  // Unless the consistency is strict, lists have no order. This is only counted where it differs between replicas.
  {
    name: 'order',
    basis: 'declaration',
    appliedIn: 'result.ts',
  },
  // The survey watches the system while it is idle.
  {
    name: 'ambient',
    basis: 'control run',
    appliedIn: 'agenda.ts',
  },

  // The same read, sent again and again during the survey, only sometimes adds a row.
  {
    name: 'sampled',
    basis: 'control run',
    appliedIn: 'survey/sampled-logs.ts',
  },

  // For the next five rows, the control is the serial order that leaves the request out or also refuses it. It must explain all data.
  {
    name: 'overload',
    basis: 'control run',
    covers: ofAnswer(
      (call, other, { claimed }) =>
        claimed.includes('overload') && isServerFailure(answerOf(call.operation)) && !succeeds(other),
    ),
  },
  {
    name: 'error',
    basis: 'control run',
    covers: ofAnswer((call, _, { seen }) => !hasSucceeded(call) && hasFault(seen)),
  },
  {
    name: 'soft-refusal',
    basis: 'control run',
    covers: ofAnswer((call, other) => call.isSoftRefusal === true && other === undefined),
  },
  {
    name: 'refusal',
    basis: 'control run',
    covers: ofAnswer((call, other, { claimed }) => {
      const answer = answerOf(call.operation);
      if (
        hasSucceeded(call) ||
        call.isSoftRefusal ||
        answer === 'error' ||
        (claimed.includes('overload') && isServerFailure(answer))
      )
        return false;
      // A refusal promises that nothing was done, whereas a request without an answer may have been carried out.
      return call.operation.type === 'info' || call.isRead || !succeeds(other);
    }),
  },
  {
    name: 'retry',
    basis: 'control run',
    covers: ofAnswer(
      (call, other) => hasSucceeded(call) && Boolean(call.wasRepeated || call.fault) && succeeds(other),
    ),
  },
  {
    name: 'overlap',
    basis: 'declaration',
    covers: ofAnswer(seesPartOfWrite),
  },
  // The control is a serial order in which the request gets the same status and changes the same places. A job has several steps by
  // design, and an answer may show any.
  {
    name: 'mid-job',
    basis: 'control run',
    covers: ofAnswer(
      (call, other, { claimed, seen }) =>
        claimed.includes('mid-job') &&
        call === seen.calls[1] &&
        succeeds(other) &&
        behaviourOf(call) === behaviourOf(other),
    ),
  },
  {
    name: 'second-success',
    basis: 'declaration',
    leavesWarning: true,
    covers: (difference, evidence) =>
      difference.part === 'answers' &&
      difference.mismatches.length === 0 &&
      answerOf(evidence.seen.calls[difference.index]!.operation) !== 'error' &&
      isHarmless(difference.index, evidence),
  },

  // A probe that a hang has left unanswered says nothing about the data. The check `requests-answered` reports the hang.
  {
    name: 'hung',
    basis: 'declaration',
    covers: ofProbe((probe, _, { seen }) => seen.hasHung === true && probe.operation.answer === undefined),
  },
  // A start-up declares that its probes only show whether each replica works. A client may have logged in at another one.
  {
    name: 'started',
    basis: 'declaration',
    covers: ofProbe(
      (probe, _, { claimed }) => claimed.includes('started') && !isServerFailure(answerOf(probe.operation)),
    ),
  },
  // A status such as 429 declares that a response says nothing about the data.
  {
    name: 'throttled',
    basis: 'declaration',
    covers: ofProbe((probe, other) =>
      [probe, other].some((call) => call !== undefined && isThrottled(call.operation)),
    ),
  },
  {
    name: 'rejected',
    basis: 'declaration',
    covers: ofProbe((probe, _, { seen }) => hasFault(seen) && answerOf(probe.operation) === 'rejected'),
  },
  {
    name: 'expired',
    basis: 'control run',
    covers: mayFollowFromRejection,
    control: rejectedByTime,
  },

  // The control is the same read, sent once more.
  {
    name: 'dead',
    basis: 'control run',
    covers: (difference, { seen, serial }) =>
      difference.part === 'data' &&
      (difference.observed === undefined || isDeadEntry(difference.observed, seen)) &&
      (difference.serial === undefined || isDeadEntry(difference.serial, serial.samples[0]!)),
  },
  // The controls are the reads of the scenario, each by itself.
  {
    name: 'routine',
    basis: 'control run',
    covers: ofLeftovers(isRoutine),
  },
  // The further control is another serial order of the same requests.
  {
    name: 'arrival',
    basis: 'control run',
    covers: ofRoutine(followsOtherOrder),
  },
  // The further controls are all requests of the survey, none of which has queried such data.
  {
    name: 'gauge',
    basis: 'control run',
    covers: ofRoutine(measuresOverlap),
  },
  {
    name: 'touched',
    basis: 'control run',
    leavesWarning: true,
    covers: ofLeftovers(isOnlyTouched),
  },
  // The controls are all requests of the survey, none of which has queried such data.
  {
    name: 'unread',
    basis: 'control run',
    leavesWarning: true,
    covers: ofLeftovers(
      (difference, evidence) => mayRecordAttempt(difference, evidence) && !isQueried(difference, evidence),
    ),
  },
  {
    name: 'healed',
    basis: 'control run',
    leavesWarning: true,
    covers: ofLeftovers(mayHeal),
    control: goneAfterWaiting,
  },
];

/** The rows that are asked about differences. */
export const allExcuses: readonly Excuse[] = excuseTable.filter((row) => 'covers' in row);

/** Unless the consistency is strict, a read with several statements may see a part of a write that it overlaps. */
function seesPartOfWrite(
  call: Call,
  other: Call | undefined,
  { seen, consistency }: ComparisonEvidence,
): boolean {
  const meetsWrite = callsOf(seen).some((rival) => rival !== call && !rival.isRead);
  if (!hasSucceeded(call) || call.wasRepeated || call.fault || !meetsWrite) return false;
  if (consistency === 'strict' && call.staleUs === undefined) return false;
  if (other !== undefined && answerOf(other.operation) === 'rejected') return false;
  if (call.isRead) return succeeds(other) || changedBy(call.footprint).length === 0;
  // Whatever its method is, a request that only makes several queries is a read.
  const onlyQueries = ({ footprint }: Call) => footprint.length > 1 && writtenBy(footprint).length === 0;
  return succeeds(other) && onlyQueries(call) && onlyQueries(other) && seen.changes.length > 0;
}

/** A request of the round that only one side has rejected may explain any difference, but a probe only what probes do. */
function mayFollowFromRejection(difference: SerialDifference, { seen, serial }: ComparisonEvidence): boolean {
  const rejections = rejectionsIn(seen, serial);
  if (rejections.some(({ part }) => part === 'calls')) return true;
  if (difference.part !== 'data')
    return rejections.some(({ part, index }) => part === difference.part && index === difference.index);
  const places = rejections.flatMap(({ call, index }) => [
    ...readBy(call.footprint),
    ...[seen, serial.samples[0]!].flatMap(({ probes }) => writtenBy(probes[index]!.footprint)),
  ]);
  return intersect([changeOf(difference).place], places);
}

/** Whether a read has filled an entry of a cache that expires, and no longer looks at that entry when it is repeated. */
function isDeadEntry({ store, place, after }: Change, seen: Observed): boolean {
  if (store !== 'redis' || Object(after).expires !== true) return false;
  const writers = callsOf(seen).filter(({ footprint }) => writtenBy(footprint).includes(place));
  const [filler] = writers;
  if (filler === undefined || !writers.every(({ isRead }) => isRead)) return false;
  const { title, client } = filler.operation;
  const ofClient = seen.probes.filter(({ operation }) => operation.client === client);
  return (
    (ofClient.length > 0 ? ofClient : seen.probes).some(({ operation }) => operation.title === title) &&
    !intersect([place], readBy(seen.probes.flatMap(({ footprint }) => footprint)))
  );
}

/** Whether a row or key differs only in what reads change, too. A request that has not got through may or may not have done that. */
function isRoutine(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const [{ observed, serial }, { routine }] = [difference, evidence];
  // A removed key counts as queried, so that the lenient rule for statistics cannot excuse a deletion.
  const queried = [
    ...queriedBy(evidence),
    ...changesOf(difference).flatMap(({ place, after }) => (after === undefined ? place : [])),
  ];
  const isSameRowOrKey =
    observed?.place === serial?.place &&
    (!isSql(observed!) ||
      (observed!.before !== undefined && JSON.stringify(observed!.key) === JSON.stringify(serial!.key)));
  const onlyCounts =
    (observed === undefined || routine.onlyCounts(observed, evidence.seen)) &&
    (serial === undefined || routine.onlyCounts(serial, evidence.serial.samples[0]!));
  return (isSameRowOrKey ? [{ ...observed!, before: serial!.after }] : changesOf(difference)).every(
    (change) => routine.includes(change) || (onlyCounts && routine.mayBeStatistics(change, queried)),
  );
}

/** Whether a table is as another order leaves it. A request may be the first to be noted in a session, and the second to get a lock. */
function followsOtherOrder(
  difference: DataDifference,
  { serial, result, orders }: ComparisonEvidence,
): boolean {
  const change = changeOf(difference);
  const isPermutation = ({ order }: SerialRuns) => `${order.toSorted()}` === `${serial.order.toSorted()}`;
  const explains = ({ template }: SerialRuns) =>
    mismatches(template.data[change.place], result.data[change.place]).length === 0;
  return (
    isSql(change) &&
    orders.filter(isPermutation).some((other) => `${other.order}` !== `${serial.order}` && explains(other))
  );
}

/** The fields in which two changes differ. Each path begins with `key`, `added`, `set` or `removed`. */
const differingFields = (difference: DataDifference): FieldPath[] =>
  difference.mismatches.flatMap(({ field, observed, serial }) => fieldsIn(observed ?? serial, field));

/** Whether the usual writes have stored higher numbers that no request queries, such as the peak of requests in flight. */
function measuresOverlap(difference: DataDifference, evidence: ComparisonEvidence): boolean {
  const { place, before, after } = changeOf(difference);
  const differing = differingFields(difference).map((field) => field.slice(1).join());
  const found = mismatches(parsed(difference.serial?.after ?? before, false), parsed(after, false)).filter(
    ({ field }) => differing.includes(field.join()),
  );
  return (
    found.length > 0 &&
    found.every(isIncrease) &&
    writesTo(place, evidence.seen) === writesTo(place, evidence.serial.samples[0]!) &&
    !isQueried(difference, evidence)
  );
}

/** Whether a row or key differs only in times that already had a value and also vary between serial runs, such as that of its last use. */
function isOnlyTouched(difference: DataDifference, { noise }: ComparisonEvidence): boolean {
  const changes = changesOf(difference);
  const written = changes.flatMap(({ before, after }) =>
    leavesOf(changedPart(parsed(before, false), parsed(after, false))),
  );
  // A random value may be the id of something that the request has not created, or a secret that its client has not received.
  const isTimestamp = (field: FieldPath) =>
    written.every((leaf) => leaf.field.join() !== field.join() || isTime(leaf.value));
  const isNoise = (field: FieldPath) =>
    isTimestamp(field) && noise.some(({ path }) => path.join() === [groupOf(changes[0]!), ...field].join());
  return differingFields(difference).every(
    ([part, ...field]) =>
      (part === 'key' && changes.length === 1) ||
      (part === 'set' && isNoise(field) && Object(changes[0]!.before)[field[0]!] !== null),
  );
}

/** Whether a difference may merely record an attempt: a file, a surplus row after a refusal, or what a worker writes after a fault. */
function mayRecordAttempt(difference: DataDifference, { seen, serial }: ComparisonEvidence): boolean {
  if (changeOf(difference).store === 'file') return true;
  if (!hasFault(seen)) return isSurplus(difference);
  const ofWorkers = [seen, serial.samples[0]!].flatMap(({ background }) =>
    changedBy(background.filter(({ task }) => task.name === 'background')),
  );
  return intersect(
    changesOf(difference).map(({ place }) => kindOfData(place)),
    ofWorkers.map(kindOfData),
  );
}

/** A key that a refused request has removed, such as the lock of another, does not come back with time. */
function mayHeal(difference: DataDifference, { seen }: ComparisonEvidence): boolean {
  return (
    (hasFault(seen) || difference.observed?.after !== undefined) &&
    changesOf(difference).every(
      ({ lifetimeMs = Number.POSITIVE_INFINITY }) => 1000 * lifetimeMs <= healingUsMax,
    )
  );
}
