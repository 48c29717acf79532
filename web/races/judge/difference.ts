/** The ways in which an observation can differ from a serial run, and the evidence by which each is weighed. */

import { intersect, kindOfData, queriedIn } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';
import type { ExemptionName, Omission } from '../results.ts';
import type { Routine } from '../survey/routine.ts';
import { type FieldPath, fieldsIn, isFields, type Mismatch, mismatches } from './noise.ts';
import { type ComparedResult, type Declarations, parsed } from './result.ts';
import type { SerialRuns } from './serial-runs.ts';

/**
 * A response that differs from the one in a serial run. `mismatches` is empty if the status differs, or if the serial order leaves the
 * request out.
 */
export interface AnswerDifference {
  readonly part: 'answers' | 'probes';
  readonly index: number;
  readonly mismatches: readonly Mismatch[];
}

/** A row, key, file or outgoing call that differs from a serial run. `observed` or `serial` is undefined if that run made no such change. */
export interface DataDifference {
  readonly part: 'data';
  readonly observed: Change | undefined;
  readonly serial: Change | undefined;
  readonly mismatches: readonly Mismatch[];
}

export type SerialDifference = AnswerDifference | DataDifference;

/** What is known about the scenario's other requests, which the experiment does not send concurrently. */
export interface OtherRequests {
  /** The tables and keys that they read. */
  readonly read: readonly string[];
  /** The files that they take as they find them. */
  readonly inherited?: readonly string[];
  /** The tables, keys and files that read requests access after a write, and whose contents clients may therefore see. */
  readonly shown?: readonly string[];
  readonly routine: Routine;
}

export interface JudgeContext extends Declarations, OtherRequests {
  /** Whether the service can tell its clients apart. */
  readonly hasUsers: boolean;
  /** The exemptions in `exemptions.ts` that this kind of experiment opts in to. An exemption is a rule for tolerating a difference. */
  readonly claimed: readonly ExemptionName[];
  /** The serial orders of these requests that have been run so far. */
  readonly orders: readonly SerialRuns[];
  /** The tables to which these requests only sometimes add rows, depending on the random numbers that they draw. */
  readonly byChance: readonly string[];
  /** The fields that vary in any order of these requests. */
  readonly noise: readonly Omission[];
}

export interface ComparisonEvidence extends JudgeContext {
  readonly seen: Observed;
  /** The part of `seen` that is compared with the serial runs. */
  readonly result: ComparedResult;
  readonly serial: SerialRuns;
}

/** The call whose answer differs, and the same one in the serial run. */
export function callsAt(
  { part, index }: Omit<AnswerDifference, 'mismatches'>,
  seen: Observed,
  { samples }: SerialRuns,
): [Call, Call | undefined] {
  const callIn = ({ calls, probes }: Observed) => (part === 'answers' ? calls : probes)[index];
  return [callIn(seen)!, callIn(samples[0]!)];
}

export const changeOf = ({ observed, serial }: DataDifference): Change => (observed ?? serial)!;

export const changesOf = ({ observed, serial }: DataDifference): Change[] =>
  [observed, serial].flatMap((change) => change ?? []);

/** The fields in which two changes differ. Each path begins with `key`, `added`, `set` or `removed`. */
export const differingFields = (difference: DataDifference): FieldPath[] =>
  difference.mismatches.flatMap(({ field, observed, serial }) => fieldsIn(observed ?? serial, field));

/** The final values of the differing fields in both runs. If the serial run made no change, its side has the original values. */
export function differingValues(difference: DataDifference): Mismatch[] {
  const { observed, serial } = difference;
  const fields = differingFields(difference).map((field) => field.slice(1).join());
  return mismatches(
    parsed(serial ? serial.after : observed?.before, false),
    parsed(observed?.after, false),
  ).filter(({ field }) => fields.some((differing) => `${differing},`.startsWith(`${field},`)));
}

/** Whether it is a new row, key or file that the serial run lacks. */
export const isSurplus = ({ observed, serial }: DataDifference): boolean =>
  serial === undefined && observed!.before === undefined;

/** The places that any request has been seen to query. */
export function queriedBy({ seen, serial, read }: ComparisonEvidence): string[] {
  const calls = [seen, serial.samples[0]!].flatMap((run) => [...run.earlier, ...callsOf(run), ...run.probes]);
  return [...read, ...calls.flatMap(({ readWriteSet }) => queriedIn(readWriteSet))];
}

/** Whether any request has been seen to query data of this kind. */
export const isQueried = (difference: DataDifference, evidence: ComparisonEvidence): boolean =>
  intersect(
    changesOf(difference).map(({ place }) => kindOfData(place)),
    queriedBy(evidence).map(kindOfData),
  );

/** Whether both runs have left a plain number in the same key, as a sequence of job ids does. */
export const isCounter = ({ observed, serial }: DataDifference): boolean =>
  observed?.place === serial?.place &&
  [observed!, serial!].every(
    ({ store, after }) =>
      store === 'redis' &&
      isFields(after) &&
      typeof after.value === 'string' &&
      /^\d{1,9}$/.test(after.value),
  );
