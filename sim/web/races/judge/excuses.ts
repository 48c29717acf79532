/**
 * Everything that keeps a difference from being a finding. Each row rests on something that the scenario or the protocol declares, or on a
 * control run. The name of a field and the look of a value excuse nothing. A pass lists and counts the rows that it has needed.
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
import type { Call, Observed } from '../observation.ts';
import { behaviourOf, callsOf, hasFault, hasSucceeded } from '../observation.ts';
import { patternOf } from '../survey/routine.ts';
import type { Control } from './controls.ts';
import { goneAfterWaiting, healingMsMax, latestRejectionIn, rejectedByTime } from './controls.ts';
import type { AnswerDifference, DataDifference, Difference, Evidence } from './difference.ts';
import { callsAt, changeOf, changesOf, isQueried, isSurplus, queriedBy } from './difference.ts';
import type { FieldPath } from './noise.ts';
import { fieldsIn } from './noise.ts';
import { groupOf } from './result.ts';
import { isHarmless } from './second-success.ts';

export type ExcuseName =
  | 'ignored'
  | 'stale'
  | 'partial'
  | 'varying'
  | 'replica'
  | 'order'
  | 'ambient'
  | 'sampled'
  | 'overload'
  | 'error'
  | 'soft-refusal'
  | 'refusal'
  | 'retry'
  | 'overlap'
  | 'mid-job'
  | 'second-success'
  | 'throttled'
  | 'rejected'
  | 'expired'
  | 'dead'
  | 'routine'
  | 'touched'
  | 'unread'
  | 'healed';

interface Row {
  readonly name: ExcuseName;
  readonly basis: 'declaration' | 'control run';
  /** The words under which a report lists it. */
  readonly title: string;
}

/** A row that is asked about each difference between an observation and a serial run. */
export interface Excuse extends Row {
  /** Whether the difference is still reported, as a warning. */
  readonly leavesWarning?: boolean;
  covers(difference: Difference, evidence: Evidence): boolean;
  /** A further run that must bear the excuse out. It is only played for the serial order that comes closest. */
  readonly control?: Control;
}

/** A row that takes effect before there are any differences to ask about. */
interface Exclusion extends Row {
  /** The file of this folder or the one above that applies it. */
  readonly appliedIn: string;
}

type Asked<D> = (difference: D, evidence: Evidence) => boolean;

const ofPart =
  (part: AnswerDifference['part']) =>
  (covers: (call: Call, other: Call | undefined, evidence: Evidence) => boolean): Asked<Difference> =>
  (difference, evidence) =>
    difference.part === part && covers(...callsAt(difference, evidence.seen, evidence.serial), evidence);
const [ofAnswer, ofProbe] = [ofPart('answers'), ofPart('probes')];

/** For data that a request has left which was refused or has met a fault. What it has sent to another service is never excused. */
const ofLeftovers =
  (covers: Asked<DataDifference>): Asked<Difference> =>
  (difference, evidence) =>
    difference.part === 'data' &&
    changeOf(difference).store !== 'call' &&
    (hasFault(evidence.seen) || evidence.serial.order.length < evidence.seen.calls.length) &&
    covers(difference, evidence);

const succeeds = (call: Call | undefined): call is Call => call !== undefined && hasSucceeded(call);

/** The first row that covers a difference counts. A report lists them in this order. */
export const excuseTable: readonly (Excuse | Exclusion)[] = [
  {
    name: 'ignored',
    basis: 'declaration',
    title: 'what the scenario ignores',
    appliedIn: 'result.ts',
  },
  {
    name: 'stale',
    basis: 'declaration',
    title: 'reads while they may be stale',
    appliedIn: 'lab/bench.ts',
  },
  {
    name: 'partial',
    basis: 'declaration',
    title: 'partial writes after a fault',
    covers: (_, { seen }) =>
      callsOf(seen).some(
        (call) => call.mayBePartial && call.fault && (call.wasRepeated || !hasSucceeded(call)),
      ),
  },
  // The control is a repetition of the same serial order: a value that differs between such runs is noise.
  {
    name: 'varying',
    basis: 'control run',
    title: 'values that also vary one at a time, such as new ids and times',
    appliedIn: 'serial-runs.ts',
  },
  // The controls are the same reads without the write, and the same reads sent to a single replica. If the answers still differ, the write is not the cause.
  {
    name: 'replica',
    basis: 'control run',
    title: 'fields or words that differ between replicas, with no sign that a write is the cause',
    appliedIn: 'agreement.ts',
  },
  {
    name: 'order',
    basis: 'declaration',
    title: 'the order of lists, which differs between replicas (write consistency: strict if it counts)',
    appliedIn: 'agreement.ts',
  },
  // The survey watches the system while it is idle.
  {
    name: 'ambient',
    basis: 'control run',
    title: 'data that changes without any request',
    appliedIn: 'agenda.ts',
  },

  // The same read, sent again and again during the survey, only sometimes adds a row.
  {
    name: 'sampled',
    basis: 'control run',
    title: 'tables that get a sample of all requests, and that none reads',
    appliedIn: 'survey/sampled-logs.ts',
  },

  // For the next five rows, the control is the serial order that leaves the request out or also refuses it. It must explain all data.
  {
    name: 'overload',
    basis: 'control run',
    title: 'errors and harmless differences in bursts',
    covers: ofAnswer(
      (call, other, { kind }) =>
        kind === 'burst' && isServerFailure(answerOf(call.operation)) && !succeeds(other),
    ),
  },
  {
    name: 'error',
    basis: 'control run',
    title: 'error responses after faults',
    covers: ofAnswer((call, _, { seen }) => !hasSucceeded(call) && hasFault(seen)),
  },
  {
    name: 'soft-refusal',
    basis: 'control run',
    title: 'refusals with a successful status, which had no effect',
    covers: ofAnswer((call, other) => call.isSoftRefusal === true && other === undefined),
  },
  {
    name: 'refusal',
    basis: 'control run',
    title: 'the wording of refusals under contention',
    covers: ofAnswer((call, other, { kind }) => {
      const answer = answerOf(call.operation);
      if (
        hasSucceeded(call) ||
        call.isSoftRefusal ||
        answer === 'error' ||
        (kind === 'burst' && isServerFailure(answer))
      )
        return false;
      // A refusal promises that nothing was done, whereas a request without an answer may have been carried out.
      return call.operation.type === 'info' || call.isRead || !succeeds(other);
    }),
  },
  {
    name: 'retry',
    basis: 'control run',
    title: 'the bodies of responses after faults',
    covers: ofAnswer(
      (call, other) => hasSucceeded(call) && Boolean(call.wasRepeated || call.fault) && succeeds(other),
    ),
  },
  {
    name: 'overlap',
    basis: 'declaration',
    title: 'reads during a write',
    covers: ofAnswer(seesPartOfWrite),
  },
  // The control is a serial order in which the request gets the same status and changes the same places. A job has several steps by design, and an answer may show any.
  {
    name: 'mid-job',
    basis: 'control run',
    title: 'the bodies of responses while a job is half done',
    covers: ofAnswer(
      (call, other, { kind, seen }) =>
        kind === 'worker' &&
        call === seen.calls[1] &&
        succeeds(other) &&
        behaviourOf(call) === behaviourOf(other),
    ),
  },
  {
    name: 'second-success',
    basis: 'declaration',
    title: 'second successes that change and return nothing new',
    leavesWarning: true,
    covers: (difference, evidence) =>
      difference.part === 'answers' &&
      difference.mismatches.length === 0 &&
      answerOf(evidence.seen.calls[difference.index]!.operation) !== 'error' &&
      isHarmless(difference.index, evidence),
  },

  // A status such as 429 declares that a response says nothing about the data.
  {
    name: 'throttled',
    basis: 'declaration',
    title: 'later reads that a rate limit has turned away',
    covers: ofProbe((probe, other) =>
      [probe, other].some((call) => call !== undefined && isThrottled(call.operation)),
    ),
  },
  {
    name: 'rejected',
    basis: 'declaration',
    title: 'reads that were rejected after a fault (was the login lost?)',
    covers: ofProbe((probe, _, { seen }) => hasFault(seen) && answerOf(probe.operation) === 'rejected'),
  },
  {
    name: 'expired',
    basis: 'control run',
    title: 'collisions during which a session or another deadline has run out',
    covers: (_, { seen, serial }) => latestRejectionIn(seen, serial) !== undefined,
    control: rejectedByTime,
  },

  // The control is the same read, sent once more.
  {
    name: 'dead',
    basis: 'control run',
    title: 'entries of a cache that are no longer looked up',
    covers: (difference, { seen, serial }) =>
      difference.part === 'data' &&
      (difference.observed === undefined || isDeadEntry(difference.observed, seen)) &&
      (difference.serial === undefined || isDeadEntry(difference.serial, serial.samples[0]!)),
  },
  // The controls are the reads of the scenario, each by itself.
  {
    name: 'routine',
    basis: 'control run',
    title: 'what even reads change, if a request did not get through',
    covers: ofLeftovers(isRoutine),
  },
  {
    name: 'touched',
    basis: 'control run',
    title: 'leftovers in values that vary anyway',
    leavesWarning: true,
    covers: ofLeftovers(isOnlyTouched),
  },
  // The controls are all requests of the survey, none of which has queried such data.
  {
    name: 'unread',
    basis: 'control run',
    title: "leftovers in logs, files and workers' records that no request reads",
    leavesWarning: true,
    covers: ofLeftovers(
      (difference, evidence) => isTrace(difference, evidence) && !isQueried(difference, evidence),
    ),
  },
  {
    name: 'healed',
    basis: 'control run',
    title: 'leftovers in keys that were seen to expire within an hour',
    leavesWarning: true,
    covers: ofLeftovers(mayHeal),
    control: goneAfterWaiting,
  },
];

/** The rows that are asked about differences. */
export const allExcuses: readonly Excuse[] = excuseTable.filter((row) => 'covers' in row);

export const excuseFor = (difference: Difference, evidence: Evidence): Excuse | undefined =>
  evidence.excuses.find((row) => row.covers(difference, evidence) && !evidence.refuted(row, difference));

/** Unless the consistency is strict, a read with several statements may see a part of a write that it overlaps. */
function seesPartOfWrite(call: Call, other: Call | undefined, { seen, consistency }: Evidence): boolean {
  const meetsWrite = callsOf(seen).some((rival) => rival !== call && !rival.isRead);
  if (!hasSucceeded(call) || call.wasRepeated || call.fault || !meetsWrite) return false;
  if (consistency === 'strict' && call.staleUs === undefined) return false;
  if (call.isRead) return succeeds(other) || changedBy(call.footprint).length === 0;
  // Whatever its method is, a request that only makes several queries is a read.
  const onlyQueries = ({ footprint }: Call) => footprint.length > 1 && writtenBy(footprint).length === 0;
  return succeeds(other) && onlyQueries(call) && onlyQueries(other) && seen.changes.length > 0;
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
function isRoutine(difference: DataDifference, evidence: Evidence): boolean {
  const [{ observed, serial }, { routine }] = [difference, evidence];
  // Statistics by route or status are a hash in which each request has a field of its own.
  const isStatistic = (change: Change) =>
    routine.sharesKey(change) && !queriedBy(evidence).map(patternOf).includes(patternOf(change.place));
  if (changesOf(difference).every(isStatistic)) return true;
  const isSameRowOrKey =
    observed?.place === serial?.place &&
    (!isSql(observed!) ||
      (observed!.before !== undefined && JSON.stringify(observed!.key) === JSON.stringify(serial!.key)));
  return isSameRowOrKey
    ? routine.includes({ ...observed!, before: serial!.after })
    : [observed, serial].every((change) => change === undefined || routine.includes(change));
}

/** Whether a row or key differs only in fields that already had a value and also vary between serial runs, such as a time of last use. */
function isOnlyTouched(difference: DataDifference, { noise }: Evidence): boolean {
  const changes = changesOf(difference);
  const isNoise = (field: FieldPath) =>
    noise.some(({ path }) => path.join() === [groupOf(changes[0]!), ...field].join());
  return difference.mismatches
    .flatMap(({ field, observed, serial }) => fieldsIn(observed ?? serial, field))
    .every(
      ([part, ...field]) =>
        (part === 'key' && changes.length === 1) ||
        (part === 'set' && isNoise(field) && Object(changes[0]!.before)[field[0]!] !== null),
    );
}

/** Whether it may merely record an attempt: a file, a surplus row after a refusal, or what a worker writes after a fault. */
function isTrace(difference: DataDifference, { seen, serial }: Evidence): boolean {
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
function mayHeal(difference: DataDifference, { seen }: Evidence): boolean {
  return (
    (hasFault(seen) || difference.observed?.after !== undefined) &&
    changesOf(difference).every(({ lifetimeMs = Number.POSITIVE_INFINITY }) => lifetimeMs <= healingMsMax)
  );
}
