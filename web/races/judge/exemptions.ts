/**
 * The table of *exemptions*: reasons not to report a difference between an experiment and a serial run of the same requests. Each row rests on
 * something that the scenario, the protocol or the kind of experiment declares, or on a *control*: another run that shows the difference to
 * be harmless. A field's name or a value's appearance is never enough, and a passing report lists and counts the rows that were used.
 *
 * To add a row, first add the service that needs it to the generator's catalogue. For each row, `exemptions.slow.test.ts` has an example that it
 * exempts and one that must still be reported. The examples for end states are in `recovery/states.test.ts`.
 */

import { answerOf, isServerFailure, isThrottled } from '../../../sim/check/answers.ts';
import {
  changedBy,
  intersect,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { isQuorumRead } from '../moves.ts';
import type { Call } from '../observation.ts';
import { behaviourOf, callsOf, hasFault, hasSucceeded } from '../observation.ts';
import { mayDisagree } from '../recovery/quorums.ts';
import type { ExemptionName } from '../results.ts';
import {
  followsOtherOrder,
  hasBegunNewWindow,
  isDeadEntry,
  isEmptyLeftover,
  isOnlyTouched,
  isRoutine,
  isUnusedLeftover,
  lacksIdleNotes,
  mayHeal,
  measuresOverlap,
} from './bookkeeping.ts';
import { addedAndDropped, isCappedList } from './capped-lists.ts';
import type { Control } from './controls.ts';
import { goneAfterWaiting, rejectedByTime, rejectionsIn } from './controls.ts';
import type { AnswerDifference, ComparisonEvidence, DataDifference, SerialDifference } from './difference.ts';
import { callsAt, changeOf, isQueried, isSurplus } from './difference.ts';
import { scalarsIn } from './noise.ts';
import { removesOnlyOnce } from './pops.ts';
import { isHarmless } from './second-success.ts';

interface Row {
  readonly name: ExemptionName;
  readonly basis: 'declaration' | 'control run';
}

/** A row that is asked about each difference between an observation and a serial run. */
export interface Exemption extends Row {
  /** Whether the difference is still reported, as a warning. */
  readonly leavesWarning?: boolean;
  covers(difference: SerialDifference, evidence: ComparisonEvidence): boolean;
  /**
   * Set if the exemption relies on the survey, which tries each request before the experiments begin. Replaying a single experiment skips the
   * survey, so a failure file gets `ignore` entries instead.
   */
  readonly needsSurvey?: true;
  /** A further run that must bear the exemption out. It is only played for the serial order that comes closest. */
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

/** Limits an exemption to data left behind by a request that was refused or hit by a fault. Calls to other services are never exempt. */
const ofLeftovers =
  (covers: Asked<DataDifference>): Asked<SerialDifference> =>
  (difference, evidence) =>
    difference.part === 'data' &&
    changeOf(difference).store !== 'call' &&
    (hasFault(evidence.seen) || evidence.serial.order.length < evidence.seen.calls.length) &&
    covers(difference, evidence);

/** Limits an exemption to a row or key that exists after both runs, and differs only in data that even reads change, such as counters. */
const ofRoutine =
  (covers: Asked<DataDifference>): Asked<SerialDifference> =>
  (difference, evidence) =>
    difference.part === 'data' &&
    difference.observed?.after !== undefined &&
    !isSurplus(difference) &&
    isRoutine(difference, evidence) &&
    covers(difference, evidence);

const succeeds = (call: Call | undefined): call is Call => call !== undefined && hasSucceeded(call);

/** The first row that covers a difference counts. `web/reports/omissions.ts` has the words with which a pass lists them. */
export const exemptionTable: readonly (Exemption | Exclusion)[] = [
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
  // The control is a repetition of the same serial order: a value that differs between such runs is noise. In a burst,
  // that holds for all copies if it does for one.
  {
    name: 'varying',
    basis: 'control run',
    appliedIn: 'serial-runs.ts',
  },
  // Ids may differ. They are known from a schema's primary keys and a scenario's captures. Any other value only counts as an id if the same
  // values are handed out when the requests run in reverse order.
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
  // The order of lists is ignored unless the consistency is strict. Reports only count this row where replicas disagree on the order.
  {
    name: 'order',
    basis: 'declaration',
    appliedIn: 'result.ts',
  },
  // Data that changes without any request. The control is the survey's observation of the idle system.
  {
    name: 'ambient',
    basis: 'control run',
    appliedIn: 'agenda.ts',
  },

  // A table that logs only a sample of the requests. The survey repeats a read, once slowly, and sees that it only sometimes adds a row
  // (`survey/sampled-logs.ts`). If samples are rare, the control is a serial order with other random numbers.
  {
    name: 'sampled',
    basis: 'control run',
    needsSurvey: true,
    covers: ofLeftovers(
      (difference, evidence) =>
        evidence.byChance.includes(changeOf(difference).place) && !isQueried(difference, evidence),
    ),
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
    covers: followsFromError,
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
  // A response may show any intermediate step of a background job. The control is a serial order in which the request gets the same status
  // and changes the same places.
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
    control: removesOnlyOnce,
  },

  // A probe that a hang has left unanswered says nothing about the data. The check `requests-answered` reports the hang.
  {
    name: 'hung',
    basis: 'declaration',
    covers: ofProbe((probe, _, { seen }) => seen.hasHung === true && probe.operation.answer === undefined),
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

  // An expiring cache entry that is no longer used. The control repeats the read that filled it, which must not look at it again.
  {
    name: 'dead',
    basis: 'control run',
    covers: (difference, { seen, serial }) =>
      difference.part === 'data' &&
      (difference.observed === undefined || isDeadEntry(difference.observed, seen)) &&
      (difference.serial === undefined || isDeadEntry(difference.serial, serial.samples[0]!)),
  },
  // Changes that the service makes for any request, such as counting it. The controls are the scenario's reads, which make them too.
  {
    name: 'routine',
    basis: 'control run',
    needsSurvey: true,
    covers: ofLeftovers(isRoutine),
  },
  // Routine changes may follow the order of arrival. The extra control is another serial order that leaves the table in the same state.
  {
    name: 'arrival',
    basis: 'control run',
    needsSurvey: true,
    covers: ofRoutine(followsOtherOrder),
  },
  {
    name: 'capped',
    basis: 'control run',
    needsSurvey: true,
    covers: ofRoutine(isCappedList),
    control: addedAndDropped,
  },
  // A number that measures how many requests overlap. The extra controls are the survey's requests, none of which has queried it.
  {
    name: 'gauge',
    basis: 'control run',
    needsSurvey: true,
    covers: ofRoutine(measuresOverlap),
  },
  // A rate limit's counter whose window ended in only one run. The extra control is the serial order, which writes the key just as often.
  {
    name: 'window',
    basis: 'control run',
    needsSurvey: true,
    covers: (difference, evidence) =>
      difference.part === 'data' &&
      hasBegunNewWindow(difference, evidence) &&
      isRoutine(difference, evidence),
  },
  // A worker's log has fewer copies of an entry such as "queue empty". The control is the serial order, where one follows each job.
  {
    name: 'idle-notes',
    basis: 'control run',
    covers: (difference, evidence) => difference.part === 'data' && lacksIdleNotes(difference, evidence),
  },
  {
    name: 'touched',
    basis: 'control run',
    leavesWarning: true,
    covers: ofLeftovers(isOnlyTouched),
  },
  // A new, empty file that was left behind. The controls are the requests that may meet it (`kinds/leftover-file.ts`).
  {
    name: 'empty-file',
    basis: 'control run',
    covers: ofLeftovers(isEmptyLeftover),
  },
  // A minority of a quorum store has missed a write. The controls are the reads of the same object, whose answers are compared as usual.
  // `recovery/read-back.ts` does the same for end states.
  {
    name: 'lagging',
    basis: 'control run',
    covers: ofLeftovers(isBehindQuorumReads),
  },
  // Leftover data that may only record an attempt, or a temporary file. The controls are the requests that might use it.
  {
    name: 'unread',
    basis: 'control run',
    leavesWarning: true,
    covers: ofLeftovers(isUnusedLeftover),
  },
  {
    name: 'healed',
    basis: 'control run',
    leavesWarning: true,
    covers: ofLeftovers(mayHeal),
    control: goneAfterWaiting,
  },

  // The last five rows only apply to the states in which work ends after faults. The first two exempt a library's own data and a job's
  // record of its attempts. Their control is the idle system, which shows who polls a table or key.
  {
    name: 'library',
    basis: 'control run',
    appliedIn: 'recovery/lens.ts',
  },
  {
    name: 'attempts',
    basis: 'control run',
    appliedIn: 'recovery/lens.ts',
  },
  // Keys that expire soon. The control waits until the key is gone, or the system is at rest without having renewed it
  // (`recovery/reference-runs.ts`). Runs with faults do not wait for keys that a run without faults also leaves.
  {
    name: 'expiring',
    basis: 'control run',
    appliedIn: 'recovery/lens.ts',
  },
  // HTTP declares that PUT and DELETE are idempotent, and queues that they deliver a message at least once.
  {
    name: 'copies',
    basis: 'declaration',
    appliedIn: 'recovery/lens.ts',
  },
  // History rows and version counters that triggers maintain. The control is the same work without a fault, in which no statement names the
  // table or column either.
  {
    name: 'histories',
    basis: 'control run',
    appliedIn: 'recovery/lens.ts',
  },
];

/** The rows that are asked about differences. */
export const allExemptions: readonly Exemption[] = exemptionTable.filter((row) => 'covers' in row);

/** Whether an answer is an error after a fault, or that of a read which needs an id from the request that has failed. */
function followsFromError(difference: SerialDifference, { seen, serial }: ComparisonEvidence): boolean {
  if (difference.part === 'data' || !hasFault(seen)) return false;
  const [call, other] = callsAt(difference, seen, serial);
  const lacksId = Boolean(call.isUnsent || other?.isUnsent) && !callsOf(seen).some(hasSucceeded);
  return !hasSucceeded(call) && (difference.part === 'answers' || lacksId);
}

/** Whether a copy in a quorum store is missing, is on another replica than usual, or was left by a write that has failed. */
function isBehindQuorumReads(
  difference: DataDifference,
  { seen, serial, orders }: ComparisonEvidence,
): boolean {
  const samples = orders.find(({ order }) => order.length > 0)?.samples ?? [];
  const [usual] = samples;
  if (usual === undefined || !hasFault(seen)) return false;
  const names = scalarsIn(callsOf(usual).map(({ sent, captured }) => [sent, captured]));
  const reads = usual.probes.filter(({ sent }) => scalarsIn(sent).some((name) => names.includes(name)));
  const isAcknowledged = callsOf(seen).some(hasSucceeded);
  // If a write is read back, the search for its end states measures the redundancy, and reports a store that has none.
  const redundancy = reads.some(({ operation }) => isQuorumRead(operation)) ? 'assumed' : 'unknown';
  const write = { usual: samples.map(({ changes }) => changes), actual: seen.changes, reads, isAcknowledged };
  const isExtra = difference.observed !== undefined && serial.order.length > 0;
  return mayDisagree(changeOf(difference).place, { ...write, redundancy }, isExtra);
}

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
  if (call.isRead) return succeeds(other) || changedBy(call.readWriteSet).length === 0;
  // Whatever its method is, a request that only makes several queries is a read.
  const onlyQueries = ({ readWriteSet }: Call) =>
    readWriteSet.length > 1 && writtenBy(readWriteSet).length === 0;
  return succeeds(other) && onlyQueries(call) && onlyQueries(other) && seen.changes.length > 0;
}

/**
 * Whether a difference may be due to a request that was rejected in only one of the two runs, as when a session expires. A request under
 * test can explain any difference. A follow-up read (a probe) only explains its own answer and the data that it touches.
 */
function mayFollowFromRejection(difference: SerialDifference, { seen, serial }: ComparisonEvidence): boolean {
  const rejections = rejectionsIn(seen, serial);
  if (rejections.some(({ part }) => part === 'calls')) return true;
  if (difference.part !== 'data')
    return rejections.some(({ part, index }) => part === difference.part && index === difference.index);
  const places = rejections.flatMap(({ call, index }) => [
    ...readBy(call.readWriteSet),
    ...[seen, serial.samples[0]!].flatMap(({ probes }) => writtenBy(probes[index]!.readWriteSet)),
  ]);
  return intersect([changeOf(difference).place], places);
}
