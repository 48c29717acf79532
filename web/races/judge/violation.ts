/** Builds the violation for a run that matches no serial order of its requests, and describes it in terms of the scenario's requests. */

import type { Cause } from '../../../sim/check/cause.ts';
import { shownByOperations, type Violation } from '../../../sim/check/verdict.ts';
import { isSql, readBy, writtenBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { AdditionCounts, ChangedData, SerialEvidence, SerialRow } from '../../evidence.ts';
import { serialEquivalenceCheck } from '../../evidence.ts';
import { hangsUp } from '../experiment.ts';
import {
  type Call,
  callsOf,
  hasSucceeded,
  isTurnedAway,
  type Observed,
  requestAccessesIn,
  routeOf,
  routeTextOf,
  statusOf,
} from '../observation.ts';
import { patternOf } from '../survey/routine.ts';
import { conflictCountersIn } from './conflict-counters.ts';
import type { Diagnosis } from './diagnosis.ts';
import { dataIn, diagnose } from './diagnosis.ts';
import type { AnswerDifference, DataDifference } from './difference.ts';
import { changeOf, differingValues } from './difference.ts';
import { replacedRowIn } from './joined-updates.ts';
import type { Deviation, Fit } from './judge.ts';
import { growthOf, isFields, type Mismatch, valueAt } from './noise.ts';
import { ignoreEntriesFor, parsed, qualifiedPlaceOf } from './result.ts';

type WrongData = Deviation & DataDifference;
type WrongAnswer = Deviation & AnswerDifference;

const shownMax = 4;
const columnsMax = 3;

/**
 * @param entries maps each machine to its name in the scenario, such as `api2` to `api`
 * @param occasion describes what happened, if that cannot be derived from the calls: `api1 and api2 started together`
 * @param diagnosis who is to blame, if that is known
 */
export function violationOf(
  seen: Observed,
  fit: Fit,
  entries: ReadonlyMap<string, string>,
  { occasion, diagnosis: given }: { readonly occasion?: string; readonly diagnosis?: Diagnosis } = {},
): Violation {
  const [calls, { deviations }] = [callsOf(seen), fit];
  const { severity } = deviations[0]!;
  const grave = deviations.filter((wrong) => wrong.severity !== 'warning' || severity === 'warning');
  const isAboutLibrary = grave.every(({ isOfLibrary }) => isOfLibrary);
  const leavesDamage = grave.some(({ part, isOfLibrary }) => part !== 'answers' && !isOfLibrary);
  const telling = grave.filter(({ isOfLibrary }) => !(isOfLibrary && leavesDamage));
  const wrongIn = (part: WrongAnswer['part']) =>
    telling.find((wrong): wrong is WrongAnswer => wrong.part === part);
  const [answer, probe] = [wrongIn('answers'), wrongIn('probes')];
  const data = telling.filter((wrong) => wrong.part === 'data').map((wrong) => withoutNoise(wrong, fit));
  const broken =
    answer && calls[answer.index]!.operation.answer?.kind === 'error' ? calls[answer.index] : undefined;
  // The closest order may leave out a request that got a server error. Prefer one that includes it, to show what it should have got.
  const serial = (broken && severity === 'error' && fit.completed) || fit.serial;
  const sample = serial.samples[0]!;
  const places = [
    ...data.map((wrong) => changeOf(wrong).place),
    ...(probe ? readBy(seen.probes[probe.index]!.readWriteSet) : []),
  ];
  const diagnosis = given ?? diagnose(seen, { broken, places, entries });
  const { conflicts } = diagnosis;
  // For a burst, show only two requests side by side, including one that was turned away if there is one.
  const [first, second] = diagnosis.culprits;
  const culprits =
    calls.length > 2 &&
    diagnosis.culprits.length === calls.length &&
    new Set(calls.map(routeTextOf)).size === 1
      ? [
          first!,
          calls.find((call) => call !== first && isTurnedAway(call) !== isTurnedAway(first!)) ?? second!,
        ]
      : diagnosis.culprits;

  const readText = ({ index, mismatches: [mismatch] }: WrongAnswer) => {
    const [got, gets] = sidesOf(seen.probes[index]!, sample.probes[index], mismatch);
    return `${titleOf(seen.probes[index]!)} returned ${got}; one at a time, it returns ${gets}`;
  };
  const leftText = data[0] ? dataText(data[0], seen, sample) : probe && readText(probe);
  const isWorse = broken !== undefined && severity === 'data';
  const additions = data[0] && additionsAt(data[0], seen, sample);
  // Extra rows or calls from background jobs are mentioned in the message, since the requests' own statements do not show them.
  const hasSurplusEffect =
    additions !== undefined &&
    additions.observed > additions.serial &&
    writtenBy(seen.background).includes(places[0]!);
  const isTorn = diagnosis.cause.kind === 'partial write' && severity === 'data' && !calls.some(hasSucceeded);
  // After a retry, a number that is one too high may be a harmless version or request count, or a real double increment. So it is still
  // reported, but with advice on how to ignore it.
  const mayCountAttempts =
    calls.some(({ wasRepeated }) => wasRepeated) &&
    data.every((wrong) => isOneThing(wrong) && differingValues(wrong).every((each) => growthOf(each) === 1));
  const mayBeHarmless =
    answer === undefined && data[0] !== undefined && (severity !== 'data' || mayCountAttempts);
  const advice = mayBeHarmless
    ? ` (if that is harmless, write ignore: [${quotedList(ignoring(data[0]!))}] in the workload)`
    : '';
  // Do not look for conflict counters in a mere warning, since finding one would turn it into an error.
  const counters =
    severity === 'warning' || isAboutLibrary
      ? undefined
      : conflictCountersIn(seen, { ...fit, deviations: telling });
  const message = answer
    ? answerText(answer, calls, sample) +
      ((isWorse || (hasSurplusEffect && leavesDamage && severity === 'data')) && leftText
        ? `. It also leaves wrong data: ${leftText}`
        : '')
    : `after ${occasion ?? occasionOf(calls, culprits.length === 0)}, ${leftText}${isTorn ? '; the request was neither finished nor undone' : counters ? '' : advice}`;
  const stray = data[0] && changeOf(data[0]).store === 'file' ? 'a stray file' : 'an unread row';
  const unnoticed = isAboutLibrary ? 'other data in a library' : stray;
  const leaves = isWorse ? 'wrong data' : severity === 'error' && !broken ? unnoticed : undefined;
  const named =
    severity !== 'warning'
      ? withLeftovers(diagnosis.cause, leaves)
      : answer
        ? harmlessRaceIn(calls[answer.index]!)
        : (isAboutLibrary ? bookkeepingIn : leftoversIn)(dataIn(places.slice(0, 1), entries));

  const earlier = seen.earlier.filter(({ isUnsent }) => !isUnsent);
  const rowOf = ({ operation, wasRepeated }: Call, other: Call | undefined, place: number): SerialRow => ({
    operation,
    ...(other && {
      place,
      serial: { type: other.operation.type, answer: other.operation.answer, output: other.operation.output },
    }),
    ...(wasRepeated && { wasRepeated }),
  });
  const placeOf = (index: number) =>
    serial.order.includes(index) ? earlier.length + serial.order.indexOf(index) : -1;
  const lastPlace = earlier.length + calls.length;
  const read = answer === undefined && data.length === 0 ? probe : undefined;
  const { mismatches = [] } = answer ?? read ?? {};
  const machines = [
    ...conflicts.flatMap(({ writes }) => writes),
    ...data.map((wrong) => changeOf(wrong).place),
  ];
  const evidence: SerialEvidence = {
    type: 'web/serial',
    rows: [
      ...earlier.map((call, at) => rowOf(call, call, at)),
      ...calls.map((call, at) => rowOf(call, sample.calls[at], placeOf(at))),
    ],
    ...(read && { finalRead: rowOf(seen.probes[read.index]!, sample.probes[read.index], lastPlace) }),
    wrongPlace: answer ? placeOf(answer.index) : lastPlace,
    culprits: culprits.map(({ operation }) => operation.call),
    // If only conflict counters differ, mark no accesses, since that would suggest that a request acted on stale data.
    conflicts: counters ? [] : conflicts,
    spansMachines:
      new Set([...machines, ...writtenBy(requestAccessesIn(sample))].map((place) => place.split('/')[0]))
        .size > 1,
    differences: mismatches.slice(0, shownMax),
    ...(!leavesDamage && { leavesNoDamage: true }),
    changes: data
      .slice(0, shownMax)
      .flatMap((wrong) =>
        changedData(wrong).map((change) => withAdditions(change, additionsAt(wrong, seen, sample))),
      )
      .map((change) => ({
        ...change,
        ...(change.before === undefined && { before: replacedRowIn(change.place, seen.changes) }),
      })),
  };
  const { about } = shownByOperations(calls.map(({ operation }) => operation));
  return {
    check: serialEquivalenceCheck,
    message: counters ? `${message}. ${counterAdvice(counters)}` : message,
    about,
    evidence,
    cause: counters ? counterCause(counters) : { ...diagnosis.cause, ...named, severity },
  };
}

/** The evidence of a violation that compares no answers or data with a serial order. */
export const evidenceOf = (
  rows: SerialEvidence['rows'],
  culprits: readonly Call[],
  conflicts: SerialEvidence['conflicts'],
): SerialEvidence => ({
  type: 'web/serial',
  rows,
  wrongPlace: 0,
  culprits: culprits.map(({ operation }) => operation.call),
  conflicts,
  spansMachines: false,
  differences: [],
  changes: [],
});

type Named = Pick<Cause, 'name' | 'identity'>;

const withLeftovers = (cause: Cause, leaves: string | undefined): Named =>
  leaves === undefined
    ? cause
    : {
        name: `${cause.name}, that leaves ${leaves}`,
        identity: { ...cause.identity!, details: [...(cause.identity!.details ?? []), `leaves ${leaves}`] },
      };

const harmlessRaceIn = (call: Call): Named => ({
  name: `harmless race condition in ${routeTextOf(call)}`,
  identity: { kind: 'harmless race condition', routes: [routeOf(call)] },
});

export const quotedList = (entries: readonly string[]): string =>
  entries.map((entry) => `'${entry}'`).join(', ');

const counterAdvice = (entries: readonly string[]): string =>
  `All other data agrees, so this may only count a conflict that the service has handled. If so, write ignore: [${quotedList(entries)}] in the workload`;

/** The cause for a run in which only conflict counters differ. It has no `kind`, so that the report does not name a bug pattern. */
const counterCause = (entries: readonly string[]): Cause => ({
  name: `different count of conflicts in ${entries.at(-1)}`,
  identity: { kind: 'count of conflicts', details: entries },
  severity: 'error',
});

const bookkeepingIn = (data: string[]): Named => ({
  name: `difference in a library's bookkeeping in ${data.join()}`,
  identity: { kind: 'bookkeeping', data },
});

const leftoversIn = (data: string[]): Named => ({
  name: `leftovers in ${data.join()}`,
  identity: { kind: 'leftovers', data },
});

const ignoring = (wrong: WrongData): string[] =>
  ignoreEntriesFor(
    changeOf(wrong),
    isOneThing(wrong) ? wrong.mismatches.flatMap(({ field }) => field[1] ?? []) : [],
  );

/** Leaves out the columns that vary anyway, unless nothing else is wrong with a row. */
function withoutNoise(wrong: WrongData, { omissions }: Fit): WrongData {
  const { place } = changeOf(wrong);
  const isNoise = (column: unknown) =>
    omissions.some(({ reason, path }) => reason === 'varying' && path.join() === [place, column].join());
  const [observed, serial] = [wrong.observed, wrong.serial].map((change) => {
    if (!isFields(change?.before) || !isFields(change.after) || !isSql(change)) return change;
    const after = {
      ...change.after,
      ...Object.fromEntries(Object.entries(change.before).filter(([column]) => isNoise(column))),
    };
    return JSON.stringify(after) === JSON.stringify(change.before) ? change : { ...change, after };
  });
  return isOneThing(wrong) ? wrong : { ...wrong, observed, serial };
}

/**
 * Whether the observed and the serial change concern the same row, key or file. Two new rows in a table count as the same, whatever their
 * keys.
 */
const isOneThing = ({ observed, serial }: WrongData): boolean =>
  observed !== undefined &&
  serial !== undefined &&
  patternOf(observed.place) === patternOf(serial.place) &&
  JSON.stringify(observed.before) === JSON.stringify(serial.before);

/** Converts a difference in data into evidence for the report. For a row that exists in both runs, only the differing columns are kept. */
function changedData(wrong: WrongData): ChangedData[] {
  const { observed, serial, mismatches } = wrong;
  if (observed && serial && !isOneThing(wrong))
    return [
      ...changedData({ ...wrong, serial: undefined }),
      ...changedData({ ...wrong, observed: undefined }),
    ];
  const { place, schema, key, before, store } = changeOf(wrong);
  const sides = [before, serial ? serial.after : before, observed ? observed.after : before];
  const [, subject, other] = sides;
  const named = isOneThing(wrong) ? mismatches.map(({ field }) => field[1]) : [];
  const differs = (name: string) =>
    !isFields(subject) ||
    !isFields(other) ||
    (named.some(Boolean)
      ? named.includes(name)
      : JSON.stringify(subject[name]) !== JSON.stringify(other[name]));
  const [first, expected, got] = sides.map((side) => {
    if (!isFields(side) || store === 'call') return side;
    if (isSql({ store })) return Object.fromEntries(Object.entries(side).filter(([name]) => differs(name)));
    return named.includes('expires') ? side : parsed(side.value ?? side.text ?? side, false);
  });
  // Likewise, keep only the differing fields of a Redis hash or JSON value.
  const telling = (side: unknown) =>
    store === 'redis' && isFields(side) && isFields(expected) && isFields(got)
      ? Object.fromEntries(
          Object.entries(side).filter(
            ([name]) => JSON.stringify(expected[name]) !== JSON.stringify(got[name]),
          ),
        )
      : side;
  return [
    {
      place,
      ...(schema && { qualifiedPlace: qualifiedPlaceOf({ place, schema }) }),
      ...(key && before !== undefined && { key }),
      before: telling(first),
      serial: telling(expected),
      observed: telling(got),
    },
  ];
}

/** Counts the rows that each run added to the differing table, or its calls to the differing mock. Undefined for a key or a file. */
function additionsAt(wrong: WrongData, seen: Observed, sample: Observed): AdditionCounts | undefined {
  const { place, store } = changeOf(wrong);
  if (!isSql({ store }) && store !== 'call') return undefined;
  const countIn = ({ changes }: Observed) =>
    changes.filter((other) => other.place === place && other.before === undefined).length;
  return { kind: store === 'call' ? 'call' : 'row', observed: countIn(seen), serial: countIn(sample) };
}

/** Attaches the counts to a new row or call that only one run has. Without them, the other run would seem to have added none at all. */
function withAdditions(change: ChangedData, additions: AdditionCounts | undefined): ChangedData {
  const { before, serial, observed } = change;
  const isSurplus = before === undefined && (serial === undefined || observed === undefined);
  return isSurplus && additions?.serial && additions.observed ? { ...change, additions } : change;
}

/** `db/account had balance: 5; one at a time, it has balance: 10`. */
function dataText(wrong: WrongData, seen: Observed, sample: Observed): string {
  const change = changeOf(wrong);
  const place = qualifiedPlaceOf(change);
  const added = additionsAt(wrong, seen, sample);
  const [{ serial, observed }] = changedData(wrong) as [ChangedData];
  if (added !== undefined && added.observed !== added.serial) {
    const noun = `${added.kind === 'call' ? 'call' : 'new row'}${added.observed === 1 ? '' : 's'}`;
    return `${place} got ${added.observed || 'no'} ${noun}; one at a time, it gets ${added.serial || 'none'}`;
  }
  const textOf = (side: unknown, other: unknown) => {
    if (side === undefined) return isSql(change) ? 'no such row' : 'nothing';
    if (!isSql(change) || !isFields(side) || !isFields(other)) return excerpt(side, other);
    const columns = Object.entries(side).map(
      ([name, value]) => `${name}: ${excerpt(value ?? null, other[name])}`,
    );
    return columns.slice(0, columnsMax).join(', ') + (columns.length > columnsMax ? ', …' : '');
  };
  return `${place} had ${textOf(observed, serial)}; one at a time, it has ${textOf(serial, observed)}`;
}

/** `two POST /bookings both got 201; one at a time, the second gets 409`. */
function answerText(
  { index, mismatches: [mismatch] }: WrongAnswer,
  calls: readonly Call[],
  sample: Observed,
): string {
  const call = calls[index]!;
  if (
    calls.length > 2 &&
    mismatch === undefined &&
    calls.every((other) => routeTextOf(other) === routeTextOf(call))
  ) {
    const [got, gets] = [calls, callsOf(sample)].map(
      (all) => all.filter((other) => statusOf(other) === statusOf(call)).length,
    );
    return `of ${namesOf(calls)} at once, ${got} got ${statusOf(call)}${errorText(call)}; one at a time, ${gets || 'none'} ${gets! > 1 ? 'do' : 'does'}`;
  }
  const [got, gets] = sidesOf(call, sample.calls[index], mismatch);
  const serially = sample.calls[index] === undefined ? 'does not' : `gets ${gets}`;
  const others = calls.filter((other) => other !== call);
  const twin = others.find(
    (other) =>
      routeTextOf(other) === routeTextOf(call) &&
      statusOf(other) === statusOf(call) &&
      !mismatch?.field.includes('*') &&
      (mismatch === undefined || valueAt(other.operation.output, mismatch.field) === mismatch.observed),
  );
  if (twin !== undefined)
    return `${namesOf(calls.filter((subject) => subject === call || subject === twin))} both got ${got}; one at a time, the second ${serially}`;
  const rivals =
    others.length === 1 && shortTitleOf(others[0]!) === shortTitleOf(call)
      ? `another ${routeTextOf(call)}`
      : namesOf(others);
  return `${others.length > 0 ? `during ${rivals}, ` : ''}${shortTitleOf(call)} got ${got}; one at a time, it ${serially}`;
}

/** What has happened to some calls: `two POST /bookings ran at the same time`. */
export function occasionOf(calls: readonly Call[], areWorkersToBlame = false): string {
  const left = calls.find(({ operation, wasRepeated }) => hangsUp(operation) && !wasRepeated);
  if (left?.operation.type === 'info') return `a client hung up during ${shortTitleOf(left)}`;
  const disturbed = calls.find(({ fault }) => fault);
  const repeated = calls.filter(({ wasRepeated }) => wasRepeated);
  if (repeated.length > 0) return `${namesOf(repeated)} had to be sent again`;
  if (disturbed === undefined)
    return areWorkersToBlame || calls.length === 1
      ? 'two background tasks ran at the same time'
      : `${namesOf(calls)} ran at the same time`;
  const { by, on } = disturbed.fault!;
  const when =
    on === 'response'
      ? 'right after'
      : on === 'background'
        ? 'in the background work of'
        : 'in the middle of';
  const faults = {
    others: `a delay ${when}`,
    kill: `a crash ${when}`,
    'power-loss': `a power loss ${when}`,
    disconnect: `a lost connection ${when}`,
    delay: `a late reply ${when}`,
    error: `${on} failed a call for`,
    timeout: `${on} did not answer a call for`,
    late: 'a late webhook for',
    twice: 'a repeated webhook for',
  };
  return `${faults[by]} ${shortTitleOf(disturbed)}`;
}

/** `GET /stock`, `get "a"`. */
const titleOf = ({ operation: { title, f, key, value } }: Call): string =>
  title ?? [f, ...[key, value].flatMap((part) => JSON.stringify(part) ?? [])].join(' ');

/** Longer titles and values are cut. */
const lengthMax = 60;

export function shortTitleOf(call: Call): string {
  if (call.route === undefined) return `${call.operation.client}'s "${call.operation.f}"`;
  return titleOf(call).length > lengthMax ? routeTextOf(call) : titleOf(call);
}

/** `two POST /bookings`, `POST /bookings and DELETE /bookings/3`. */
export function namesOf(calls: readonly Call[]): string {
  const [names, routes] = [new Set(calls.map(shortTitleOf)), new Set(calls.map(routeTextOf))];
  if (routes.size > 1 || calls.some(({ route }) => route === undefined))
    return calls.map(shortTitleOf).join(' and ');
  return (
    (['', '', 'two ', 'three ', 'four '][calls.length] ?? `${calls.length} `) +
    [...(names.size === 1 ? names : routes)][0]
  );
}

/** What a call has got, and what it gets one at a time: `409`, or `seats: 3`. */
export function sidesOf(call: Call, other: Call | undefined, mismatch: Mismatch | undefined): string[] {
  const labelOf = (subject: Call | undefined) =>
    subject?.operation.answer?.label ?? (subject?.operation.type === 'ok' ? 'an answer' : 'no answer');
  if (mismatch === undefined) return [labelOf(call) + errorText(call), labelOf(other)];
  const { observed, serial } = mismatch;
  const field = mismatch.field.filter((name) => name !== '*').join('.');
  const isEntry = mismatch.field.at(-1) === '*' && (observed === undefined || serial === undefined);
  const textOf = (value: unknown, opposite: unknown) => {
    if (value === undefined)
      return isEntry
        ? observed === undefined
          ? 'a list that lacks an entry'
          : 'no such entry'
        : field === ''
          ? 'nothing'
          : `no ${field}`;
    return isEntry
      ? `the extra entry ${excerpt(value, opposite)}${field && ` in ${field}`}`
      : `${field && `${field}: `}${excerpt(value, opposite)}`;
  };
  return [textOf(observed, serial), textOf(serial, observed)];
}

/** The failed access behind a server error: ` (SQLSTATE 40P01: deadlock detected)`. */
function errorText({ operation, readWriteSet }: Call): string {
  // Later errors tend to follow from the first, as in a transaction that it has aborted.
  const { error } =
    readWriteSet.find((access) => access.error?.isSql) ?? readWriteSet.find((access) => access.error) ?? {};
  if (operation.answer?.kind !== 'error' || error === undefined) return '';
  return ` (${error.isSql ? `SQLSTATE ${error.code}: ` : ''}${error.message})`;
}

/** Formats a value as JSON. A long one is cut down to the part where it begins to differ from `other`. */
export function excerpt(value: unknown, other?: unknown): string {
  const [text, others] = [JSON.stringify(value), JSON.stringify(other) ?? ''];
  if (text.length <= lengthMax) return text;
  const from = Math.max(0, text.split('').findIndex((letter, at) => letter !== others[at]) - lengthMax / 2);
  return `${from > 0 ? '…' : ''}${text.slice(from, from + lengthMax)}${from + lengthMax < text.length ? '…' : ''}`;
}
