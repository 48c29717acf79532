/**
 * Compares a collision with one serial order from the same state (Burckhardt, Dern, Musuvathi and Tan, *Line-Up: A Complete and Automatic
 * Linearizability Checker*, PLDI 2010, §2), and says how much each difference matters. It performs no runs.
 */

import { answerOf, bySeverity, isServerFailure, isThrottled, type Severity } from '../../../check/index.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import {
  changedBy,
  intersect,
  isSql,
  kindOfData,
  publishes,
  readBy,
  writtenBy,
} from '../../../engine/world/programs/footprints.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasSucceeded, statusOf } from '../observation.ts';
import type { Omission } from '../results.ts';
import type { Routine } from '../survey/routine.ts';
import { idColumns, repeatedIds, withVaryingIds } from './ids.ts';
import {
  type FieldPath,
  fieldsIn,
  generalized,
  leavesOf,
  type Mismatch,
  mismatches,
  scalarsIn,
  unmatched,
  Varying,
} from './noise.ts';
import {
  type ComparedResult,
  changedPart,
  type Declarations,
  groupedChanges,
  ignoreEntriesFor,
  isDeadEntry,
  resultLike,
} from './result.ts';
import { wrongTimes } from './times.ts';

/** The indexes of the moves of a round, in the order in which they are sent. It may leave some out. */
export type Order = readonly number[];

/** What the runs of one serial order have shown. */
export interface SerialRuns {
  readonly order: Order;
  readonly samples: readonly Observed[];
  readonly results: readonly ComparedResult[];
  readonly template: ComparedResult;
  readonly ids: ReadonlySet<string>;
  /** The fields that vary. */
  readonly noise: readonly Omission[];
}

export function serialRunsOf(
  order: Order,
  samples: readonly Observed[],
  declarations: Declarations,
): SerialRuns {
  const results = samples.map((sample) => resultLike(samples[0]!, sample, declarations));
  // A table that only some runs have changed is an empty list in the others.
  const empty = Object.fromEntries(
    results.flatMap(({ data }) => Object.keys(data).map((group) => [group, []])),
  );
  const common = results
    .map((result): unknown => ({ ...result, data: { ...empty, ...result.data } }))
    .reduce(generalized) as ComparedResult;
  const ids = samples.length > 1 ? idColumns(samples[0]!, results[0]!, common) : new Set<string>();
  const template = withVaryingIds(common, ids);
  const noise = leavesOf(template).flatMap(({ field, value }): Omission[] =>
    value instanceof Varying ? [{ reason: 'varying', path: nameOf(field, samples[0]!) }] : [],
  );
  return { order, samples, results, template, ids, noise };
}

/** A field of a result as people know it: after its request or table. */
function nameOf([part, index, ...rest]: FieldPath, { calls, probes }: Observed): FieldPath {
  if (part === 'data') return [index!, ...rest.slice(rest.length > 2 ? 2 : 1)];
  return [(part === 'answers' ? calls : probes)[Number(index)]?.operation.f ?? '', ...rest];
}

/** Something that a serial order does not explain. It has no mismatches if it is another kind of answer altogether. */
export type Deviation = { readonly severity: Severity; readonly mismatches: readonly Mismatch[] } & (
  | { readonly part: 'answers' | 'probes'; readonly index: number }
  | { readonly part: 'data'; readonly observed: Change | undefined; readonly serial: Change | undefined }
);

export interface Fit {
  readonly serial: SerialRuns;
  /** The same order, followed by the requests that it leaves out. */
  readonly completed?: SerialRuns;
  /** The worst first. Empty if the order explains everything. */
  readonly deviations: readonly Deviation[];
  readonly omissions: readonly Omission[];
}

export const hasFault = (seen: Observed): boolean =>
  callsOf(seen).some(({ fault, wasRepeated }) => fault ?? wasRepeated);

/** The orders that respect real time, the complete ones first. A request that has not succeeded may have had no effect. */
export function ordersOf(seen: Observed): Order[] {
  const calls = callsOf(seen);
  const mustPrecede = (early: number, late: number) =>
    calls[early]!.operation.type === 'ok' && calls[early]!.operation.return! < calls[late]!.operation.call;
  const extend = (order: Order, rest: Order): Order[] => [
    ...rest
      .filter((next) => !order.some((placed) => mustPrecede(next, placed)))
      .flatMap((next) =>
        extend(
          [...order, next],
          rest.filter((other) => other !== next),
        ),
      ),
    ...(rest.some((index) => hasSucceeded(calls[index]!)) ? [] : [order]),
  ];
  return extend([], [...calls.keys()]).sort((left, right) => right.length - left.length);
}

/** What is known from the requests that are not in the round. */
export interface OtherRequests {
  /** The tables and keys that they read. */
  readonly read: readonly string[];
  readonly routine: Routine;
}

export interface JudgeContext extends Declarations, OtherRequests {
  /** The fields that vary in any order of these requests. */
  readonly noise: readonly Omission[];
  /** The kind of the experiment. */
  readonly kind: string;
}

export function fitOf(seen: Observed, serial: SerialRuns, context: JudgeContext): Fit {
  const [sample, result] = [serial.samples[0]!, resultLike(serial.samples[0]!, seen, context)];
  const dead = [seen, sample].flatMap((each) => each.changes.filter((change) => isDeadEntry(change, each)));
  const omissions = [
    ...serial.noise,
    ...dead.map((change): Omission => ({ reason: 'dead', path: ignoreEntriesFor(change, []) })),
  ];
  const deviations: Deviation[] = [];
  const callsAt = (part: 'answers' | 'probes', index: number) =>
    [seen, sample].map(({ calls, probes }) => (part === 'answers' ? calls : probes)[index]) as [Call, Call?];
  /** Without mismatches, it is another kind of answer. */
  const differ = (part: 'answers' | 'probes', index: number, found: readonly Mismatch[]) => {
    const [call, other] = callsAt(part, index);
    const reason =
      part === 'answers' ? waiverOf(call, other, seen, context) : probeWaiverOf(call, other, seen);
    if (reason !== undefined) return void omissions.push({ reason, path: [call.operation.f] });
    const isMild = part === 'answers' && answerOf(call.operation) === 'error';
    const isWarning = part === 'answers' && found.length === 0 && isHarmless(index, seen, serial, result);
    deviations.push({
      part,
      index,
      mismatches: found,
      severity: isMild ? 'error' : isWarning ? 'warning' : 'data',
    });
  };
  const compare = (part: 'answers' | 'probes', index: number) => {
    const [call, other] = callsAt(part, index);
    const isAlike = other !== undefined && statusOf(call) === statusOf(other);
    const found = isAlike ? mismatches(serial.template[part][index], result[part][index]) : [];
    if (!isAlike || found.length > 0) differ(part, index, found);
  };
  for (const index of seen.calls.keys()) compare('answers', index);
  // The requests after a start-up only show whether each replica works. Their clients have logged in at any of them.
  const hasStarted = context.kind === 'start-up';
  // A read that a hang has left without a response says nothing about the data.
  for (const [index, { operation }] of seen.probes.entries())
    if (
      (!hasStarted || isServerFailure(answerOf(operation))) &&
      !(seen.hasHung && operation.answer === undefined)
    )
      compare('probes', index);

  const [observed, expected] = [groupedChanges(seen, context), groupedChanges(sample, context)];
  const mayHaveLeftovers = hasFault(seen) || serial.order.length < seen.calls.length;
  for (const group of new Set([...observed.keys(), ...expected.keys()])) {
    const [templates = [], entries = []] = [serial.template.data[group], result.data[group]];
    for (const [left, right] of unmatched(templates, entries)) {
      const sides = { serial: expected.get(group)?.[left], observed: observed.get(group)?.[right] };
      const found = mismatches(templates[left], entries[right]);
      if (mayHaveLeftovers && isRoutine(sides, context.routine)) {
        const change = (sides.observed ?? sides.serial)!;
        for (const entry of ignoreEntriesFor(change, change.before === undefined ? [] : differingIn(sides)))
          omissions.push({ reason: 'routine', path: [entry] });
        continue;
      }
      const severity = severityOf({ ...sides, mismatches: found }, group, seen, serial, context);
      deviations.push({ part: 'data', ...sides, mismatches: found, severity });
    }
  }

  // The template admits any id and any time, but not all of them are possible.
  const ids = deviations.some(({ severity }) => severity !== 'warning')
    ? []
    : repeatedIds(result, serial.results, serial.ids);
  const times = deviations.some(({ severity }) => severity === 'data')
    ? []
    : wrongTimes(seen, result, serial);
  for (const wrong of [...ids, ...times]) {
    const [part, index = '', ...rest] = wrong.field as [Deviation['part'], ...string[]];
    const found = [{ ...wrong, field: part === 'data' ? rest.slice(1) : rest }];
    if (part !== 'data') {
      if (ids.includes(wrong))
        deviations.push({ part, index: Number(index), severity: 'data', mismatches: found });
      else differ(part, Number(index), found);
      continue;
    }
    const placeOf = (value: unknown, { data }: ComparedResult) =>
      data[index]!.findLastIndex((entry) => leavesOf(entry).some((leaf) => leaf.value === value));
    const sides = {
      observed: observed.get(index)!.at(placeOf(wrong.observed, result)),
      serial: expected.get(index)!.at(placeOf(wrong.serial, serial.results[0]!)),
      mismatches: found,
    };
    const severity = ids.includes(wrong)
      ? 'data'
      : severityOf(sides, index, seen, serial, { ...context, noise: [] });
    deviations.push({ part, ...sides, severity });
  }
  return { serial, deviations: deviations.sort(bySeverity), omissions };
}

/** Why an answer need not be that of the serial order. What its request has changed is compared in any case. */
function waiverOf(
  call: Call,
  other: Call | undefined,
  seen: Observed,
  { consistency, kind: kindOfExperiment }: JudgeContext,
): Omission['reason'] | undefined {
  const kind = answerOf(call.operation);
  // Under overload, a request may get any error. It must then have no effect, so an order in which it succeeds does not explain it.
  if (kindOfExperiment === 'burst' && isServerFailure(kind))
    return other && hasSucceeded(other) ? undefined : 'overload';
  if (!hasSucceeded(call)) {
    if (hasFault(seen)) return 'error';
    if (kind === 'error') return undefined;
    // A refusal promises that nothing was done, whereas a request without an answer may have been carried out.
    const isUnknown = call.operation.type === 'info';
    return isUnknown || call.isRead || other === undefined || !hasSucceeded(other) ? 'refusal' : undefined;
  }
  const doesToo = other !== undefined && hasSucceeded(other);
  if (call.wasRepeated || call.fault) return doesToo ? 'retry' : undefined;
  const meetsWrite = callsOf(seen).some((rival) => rival !== call && !rival.isRead);
  if (!meetsWrite || (consistency === 'strict' && call.staleUs === undefined)) return undefined;
  // Whatever its method is, a request that only makes several queries may see a part of a write.
  const onlyQueries = ({ footprint }: Call) => footprint.length > 1 && writtenBy(footprint).length === 0;
  if (call.isRead) return doesToo || changedBy(call.footprint).length === 0 ? 'overlap' : undefined;
  return doesToo && onlyQueries(call) && onlyQueries(other) && seen.changes.length > 0
    ? 'overlap'
    : undefined;
}

function probeWaiverOf(probe: Call, other: Call | undefined, seen: Observed): Omission['reason'] | undefined {
  if ([probe, other].some((call) => call !== undefined && isThrottled(call.operation))) return 'refusal';
  return hasFault(seen) && answerOf(probe.operation) === 'rejected' ? 'rejected' : undefined;
}

/**
 * Whether an idempotent request has succeeded where a serial order finds nothing left to do, and has given its client nothing by that.
 * A request is idempotent if its protocol says so, or if the same client has sent it twice and all that it does is to remove data.
 */
function isHarmless(
  index: number,
  seen: Observed,
  { samples: [sample], template }: SerialRuns,
  result: ComparedResult,
): boolean {
  const [call, other] = [seen.calls[index]!, sample!.calls[index]];
  if (other === undefined || call.setsCookie) return false;
  const { idempotence, operation } = call;
  // What has become of a call to another program is unknown.
  const called = changedBy(call.footprint.filter(({ store }) => store === 'call'));
  if (called.some((machine) => !seen.changes.some(({ place }) => place === machine))) return false;
  if (hasSucceeded(other))
    return (
      idempotence !== undefined && mismatches(template.answers[index], result.answers[index]).length === 0
    );
  const twin = callsOf(seen).find(
    (rival) =>
      rival !== call && JSON.stringify(rival.operation.request) === JSON.stringify(operation.request),
  );
  const onlyRemoves = seen.changes.length > 0 && seen.changes.every(({ after }) => after === undefined);
  const kind = answerOf(other.operation);
  const isDone =
    (idempotence !== undefined && kind === 'missing') ||
    (idempotence === 'removes' && kind === 'conflict' && twin !== undefined) ||
    (onlyRemoves && twin !== undefined);
  // An answer may describe the thing that its request has named, but not hand out anything else, such as the head of a queue.
  const [given, named] = [scalarsIn(operation.output), scalarsIn(call.sent)];
  if (idempotence !== undefined && given.some((text) => named.includes(text))) return isDone;
  const stored = scalarsIn([seen.changes.map(({ before }) => before), seen.earlier.map(({ sent }) => sent)]);
  // A field that also varies in the refusal, such as the id of the request, is no token.
  const varyingIn = (answer: unknown) =>
    leavesOf(answer).flatMap(({ field, value }) => (value instanceof Varying ? field.join() : []));
  const usual = varyingIn(template.answers[index]);
  const hasToken =
    idempotence === undefined &&
    Object.values(template.answers)
      .flatMap(varyingIn)
      .some((field) => !usual.includes(field));
  return isDone && !hasToken && !given.some((text) => stored.includes(text));
}

type Sides = Pick<Deviation & { part: 'data' }, 'observed' | 'serial'>;

/** Whether a row or key differs only in what reads change, too. A request that has not got through may or may not have done that. */
function isRoutine({ observed, serial }: Sides, routine: Routine): boolean {
  const isSameRowOrKey =
    observed?.place === serial?.place &&
    (!isSql(observed!) ||
      (observed!.before !== undefined && JSON.stringify(observed!.key) === JSON.stringify(serial!.key)));
  return isSameRowOrKey
    ? routine.includes({ ...observed!, before: serial!.after })
    : [observed, serial].every((change) => change === undefined || routine.includes(change));
}

/** The columns in which the two sides of an existing row differ. */
function differingIn({ observed, serial }: Sides): string[] {
  const { before } = (observed ?? serial)!;
  return Object.keys(Object(changedPart(serial?.after ?? before, observed?.after ?? before)));
}

/** A difference in the data that no request can notice is less severe. */
function severityOf(
  { observed, serial, mismatches: found }: Omit<Deviation & { part: 'data' }, 'part' | 'severity'>,
  group: string,
  seen: Observed,
  { order, samples }: SerialRuns,
  { read, noise }: JudgeContext,
): Severity {
  const sides = [observed, serial].flatMap((change) => change ?? []);
  const { store } = sides[0]!;
  if (store === 'call') return 'data';
  const places = sides.map(({ place }) => kindOfData(place));
  const both = [seen, samples[0]!];
  const queries = both
    .flatMap((each) => [...each.earlier, ...callsOf(each), ...each.probes])
    .flatMap(({ footprint }) => footprint.filter(({ writes }) => writes.length === 0));
  const isRead = intersect(places, [...read, ...readBy(queries)].map(kindOfData));
  const isSurplus = serial === undefined && observed!.before === undefined;
  const isFaulty = hasFault(seen);
  if (isFaulty || order.length < seen.calls.length) {
    // These are the traces of a request that did not get through: locks and counters that expire, times of last use, logs, and the
    // number of attempts that a worker has needed.
    const expires = sides.every(
      ({ before, after }) => store === 'redis' && Object(after ?? before).expires === true,
    );
    const isNoise = (field: FieldPath) => noise.some(({ path }) => path.join() === [group, ...field].join());
    const isTouch = found
      .flatMap(({ field, ...values }) => fieldsIn(values.observed ?? values.serial, field))
      .every(
        ([kind, ...field]) =>
          (kind === 'key' && sides.length === 1) ||
          (kind === 'set' && isNoise(field) && Object(sides[0]!.before)[field[0]!] !== null),
      );
    const ofWorkers = both.flatMap(({ background }) =>
      changedBy(background.filter(({ task }) => task.name === 'background')),
    );
    const isTrace = store === 'file' || (isFaulty ? intersect(places, ofWorkers.map(kindOfData)) : isSurplus);
    // A rate limit is charged before a request can fail.
    const chargesFirst = ({ footprint }: Call) =>
      footprint
        .filter(({ writes }) => writes.length > 0)
        .slice(0, 1)
        .some((first) => publishes(first) && sides.some(({ place }) => first.writes.includes(place)));
    const isToll = expires && observed?.after !== undefined && callsOf(seen).some(chargesFirst);
    if ((expires && (isFaulty || isSurplus)) || isToll || isTouch || (!isRead && isTrace)) return 'warning';
  }
  const hasSurplusLine = store === 'file' && found.every((mismatch) => mismatch.serial === undefined);
  return !isRead && (isSurplus || hasSurplusLine) ? 'error' : 'data';
}

/** The order that explains the most: first by the severity of what remains, and then by the amount. */
export function closestOf(fits: readonly Fit[]): Fit {
  const weightOf = ({ deviations }: Fit) =>
    deviations.reduce((sum, { mismatches }) => sum + 1 + mismatches.length / 100, 0);

  const compare = (left: Fit, right: Fit) =>
    bySeverity(right.deviations[0]!, left.deviations[0]!) || weightOf(left) - weightOf(right);
  return fits.find(({ deviations }) => deviations.length === 0) ?? fits.toSorted(compare)[0]!;
}
