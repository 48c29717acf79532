/** Says what no serial run explains, in the words of the workload. */

import type { Conflict, DifferingPart, SerialEvidence, SerialRow } from '../evidence.ts';
import { shownByOperations, type Violation } from '../verdict.ts';
import { type Call, overlaps, routeOf, wasCrashed } from './calls.ts';
import type { Mismatch, SerialAnswer } from './comparison.ts';
import { readBy } from './conflicts.ts';
import { type Diagnosis, diagnose, type Surroundings } from './diagnosis.ts';
import type { FieldPath } from './fields.ts';
import type { Obligation } from './obligations.ts';
import type { Omission } from './omissions.ts';
import type { Fit, OrderAttempt } from './orders.ts';

export const serialEquivalenceCheck = 'serial-equivalence';

export interface SerialFit extends Fit {
  /** To the operations of the order, and then to the final reads. */
  readonly answers: readonly SerialAnswer[];
  /** The first answer that differs. */
  readonly wrong: Wrong | undefined;
  /** The differences that did not count. */
  readonly omissions: readonly Omission[];
  /** The revision of the experiments at which the answers were compared. */
  readonly revision: number;
}

interface Wrong {
  readonly at: number;
  readonly call: Call;
  readonly answer: SerialAnswer;
  readonly mismatches: readonly Mismatch[];
}

interface Explained extends Surroundings {
  /** Those that the explanation may mention. */
  readonly calls: readonly Call[];
  readonly finalReads: readonly Call[];
  readonly endUs: number;
  /** The group that has most likely caused the wrong answer. */
  readonly suspect: readonly Call[] | undefined;
}

/** @param closest the order that explains the most */
export function violationOf(
  { calls, finalReads, endUs, suspect = [], ...surroundings }: Explained,
  obligations: readonly Obligation[],
  { order, fit }: OrderAttempt<SerialFit>,
  orders: number,
): Violation {
  const wrong = fit.wrong!;
  const serial = [...order.map((index) => obligations[index]!.source), ...finalReads];
  const isFinal = finalReads.includes(wrong.call);
  const earlier = obligations
    .map(({ source }) => source)
    .filter((call) => calls.includes(call))
    .filter(({ operation }) => isFinal || operation.call <= wrong.call.operation.return!);
  const writes = earlier.filter(({ isRead }) => !isRead);
  const rowOf = (call: Call): SerialRow => {
    const place = serial.indexOf(call);
    return {
      operation: call.operation,
      ...(place >= 0 && place <= wrong.at && { place, serial: withoutRequest(fit.answers[place]!) }),
      ...(call.wasRepeated && { wasRepeated: true }),
    };
  };
  const shown = calls.filter(({ operation }) => isFinal || operation.call <= wrong.call.operation.return!);
  const { cause, conflicts, culprits } = diagnose(suspect, wrong.call, wrong.mismatches, {
    calls,
    ...surroundings,
  });
  const occasion = occasionText({ cause, conflicts, culprits });
  const evidence: SerialEvidence = {
    type: 'serial',
    rows: shown.map(rowOf),
    ...(isFinal && { finalRead: rowOf(wrong.call) }),
    wrongPlace: wrong.at,
    field: wrong.mismatches[0]!.path.slice(1),
    orders,
    conflicts,
    spansMachines: spansMachines(conflicts, wrong.call),
    differences: differencesIn(wrong.mismatches),
    culprits: culprits.map(({ operation }) => operation.call),
  };
  const suspects = shown.filter((call) => call === wrong.call || isSuspect(call, shown));
  return {
    check: serialEquivalenceCheck,
    message:
      occasion !== undefined && wrong.call.isRead
        ? `after ${occasion}, ${readText(wrong, [], [])}`
        : (isFinal || isPlainRead(wrong.call, shown) ? readText : writeText)(wrong, writes, shown),
    about: shownByOperations((suspects.length > 0 ? suspects : shown).map(({ operation }) => operation))
      .about,
    // The final state is part of the evidence, so the run cannot end earlier.
    atUs: endUs,
    evidence,
    cause,
  };
}

/** What has led to the violation, if the history of the clients does not show it. */
function occasionText({ cause, conflicts, culprits: [culprit] }: Diagnosis): string | undefined {
  if (culprit !== undefined) {
    const hasIgnoredFailure =
      culprit.operation.type === 'ok' &&
      !culprit.wasRepeated &&
      conflicts.some(({ role }) => role === 'failed');
    return hasIgnoredFailure
      ? `${nameOf(culprit)} succeeded although one of its writes had failed`
      : undefined;
  }
  if (conflicts.length === 0) return undefined;
  return cause.kind === 'unsafe retry' ? `a ${cause.name}` : 'two background tasks ran at the same time';
}

function spansMachines(conflicts: readonly Conflict[], wrong: Call): boolean {
  const names = [...conflicts.flatMap(({ writes }) => writes), ...readBy(wrong.footprint?.slice(-1))];
  return new Set(names.map((name) => name.split('/')[0])).size > 1;
}

const differencesMax = 4;

function differencesIn(mismatches: readonly Mismatch[]): DifferingPart[] {
  const parts = mismatches
    .filter(({ kind }) => kind === 'value' || kind === 'length')
    .map(({ elements, path, observed, serial }) => elements ?? { field: path.slice(1), observed, serial });
  return [...new Set(parts)].slice(0, differencesMax);
}

const withoutRequest = ({ request: _, copies: __, ...answer }: SerialAnswer) => answer;

/** Whether a wrong answer only shows what others have done before. */
const isPlainRead = (call: Call, all: readonly Call[]): boolean =>
  call.isRead && !all.some((other) => other.operation.type === 'ok' && overlaps(call, other));

const isSuspect = (call: Call, all: readonly Call[]): boolean =>
  call.operation.type === 'info' ||
  call.wasRepeated === true ||
  wasCrashed(call) ||
  all.some((other) => overlaps(call, other));

/** `GET /stock`, `get "a"`. */
export const titleOf = ({ operation: { title, f, key, value } }: Call): string =>
  title ?? [f, ...[key, value].flatMap((part) => JSON.stringify(part) ?? [])].join(' ');

/** A request with a longer title is named by its route. */
const titleLengthMax = 60;

function nameOf(call: Call): string {
  const { route, operation } = call;
  if (route === undefined) return `${operation.client}'s "${operation.f}"`;
  return titleOf(call).length > titleLengthMax ? route : titleOf(call);
}

/** `two POST /bookings`, `POST /bookings and DELETE /bookings/3`. */
function requestsText(calls: readonly Call[]): string {
  const [names, routes] = [nameOf, routeOf].map((name) => [...new Set(calls.map(name))]);
  const count = ['', '', 'two ', 'three '][calls.length] ?? `${calls.length} `;
  if (routes!.length === 1) return count + (names!.length === 1 ? names : routes)![0];
  return calls.length === 2 ? names!.join(' and ') : `${count}requests`;
}

/** `c1's and c2's "book"`. */
function namesOf(calls: readonly Call[]): string {
  if (calls.every(({ route }) => route !== undefined)) return requestsText(calls);
  const kinds = new Set(calls.map(({ operation }) => operation.f));
  const clients = new Set(calls.map(({ operation }) => `${operation.client}'s`));
  const kind = kinds.size === 1 ? ` "${[...kinds][0]}"` : '';
  if (calls.length === 2 && clients.size === 1)
    return `${[...clients][0]} ${kind === '' ? `"${[...kinds].join('" and "')}"` : `two${kind} operations`}`;
  if (calls.length > 3 || clients.size < calls.length) return `${calls.length}${kind} operations`;
  const names = kind === '' ? calls.map(nameOf) : [...clients];
  return `${names.length === 1 ? '' : `${names.slice(0, -1).join(', ')} and `}${names.at(-1)}${kind}`;
}

/** `c1's and c2's "book" both got 201; one at a time, the second gets 409`. */
function writeText({ call, mismatches }: Wrong, writes: readonly Call[], all: readonly Call[]): string {
  const mismatch = mismatches[0]!;
  const [got, gets] = [sideText(mismatch, 'observed') + errorText(call), sideText(mismatch, 'serial')];
  if (mismatch.kind === 'sent')
    return `${causeText(writes, all)}${nameOf(call)} sent ${got}, which it had read; one at a time, it reads ${gets}`;
  const others = (call.isRead ? all : writes).filter(
    (other) => overlaps(call, other) && other.operation.type === 'ok',
  );
  const twin = others.find(({ operation }) => {
    if (operation.f !== call.operation.f || operation.answer?.label !== call.operation.answer?.label)
      return false;
    return mismatch.kind === 'outcome' || valueAt(operation.output, mismatch.path) === mismatch.observed;
  });
  if (twin !== undefined) {
    const both = [twin, call].sort((left, right) => left.operation.call - right.operation.call);
    return `${namesOf(both)} both got ${got}; one at a time, the second gets ${gets}`;
  }
  const isOwnTwin = others.length === 1 && nameOf(others[0]!) === nameOf(call);
  const when =
    others.length > 0
      ? `during ${isOwnTwin ? `another ${routeOf(call)}` : namesOf(others)}, `
      : causeText(
          writes.filter((write) => write !== call),
          all,
        );
  return `${when}${nameOf(call)} got ${got}; one at a time, it gets ${gets}`;
}

/** `after c1's and c2's "add" ran at the same time, GET /stock returned 3; one at a time, it returns 5`. */
function readText({ call, mismatches }: Wrong, writes: readonly Call[], all: readonly Call[]): string {
  const mismatch = mismatches[0]!;
  const [got, gets] = [sideText(mismatch, 'observed') + errorText(call), sideText(mismatch, 'serial')];
  const unknown = writes.filter(({ operation }) => operation.type === 'info');
  const isPartial = unknown.every((write) => wasCrashed(write) && write.route !== undefined);
  const excuse = isPartial
    ? 'the request was neither finished nor undone'
    : `no outcome of ${namesOf(unknown)} explains that`;
  const either = unknown.length === 0 ? '' : `; ${excuse}`;
  // What is seen by looking into a machine has no time.
  const [past, present] =
    call.operation.title && call.operation.callUs === undefined ? ['had', 'has'] : ['returned', 'returns'];
  return `${causeText(writes, all)}${titleOf(call)} ${past} ${got}; one at a time, it ${present} ${gets}${either}`;
}

/** The failed access behind a server error: ` (SQLSTATE 40P01: deadlock detected)`. */
function errorText({ operation, footprint = [] }: Call): string {
  // Later errors tend to follow from the first, as in a transaction that it has aborted.
  const { error } =
    footprint.find((access) => access.error?.isSql) ??
    footprint.find((access) => access.error !== undefined) ??
    {};
  if (operation.answer?.kind !== 'error' || error === undefined) return '';
  return ` (${error.isSql ? `SQLSTATE ${error.code}: ` : ''}${error.message})`;
}

function causeText(writes: readonly Call[], all: readonly Call[]): string {
  const answered = all.filter(({ operation }) => operation.type === 'ok');
  const together = answered.filter((call) =>
    answered.some((other) => overlaps(call, other) && (writes.includes(call) || writes.includes(other))),
  );
  const repeated = writes.filter(({ wasRepeated }) => wasRepeated);
  if (repeated.length > 0) return `after ${namesOf(repeated)} had to be sent again, `;
  const crashed = all.findLast(wasCrashed);
  if (crashed !== undefined)
    return `after ${crashed.interruption!.by === 'kill' ? 'a crash' : 'a lost connection'} in the middle of ${nameOf(crashed)}, `;
  const isOneRound = together.some((hub) => together.every((call) => call === hub || overlaps(hub, call)));
  if (together.length > 1)
    return `after ${namesOf(together)}${isOneRound ? ' ran' : ', some of which ran'} at the same time, `;
  return writes.length === 0 ? '' : `after ${namesOf(writes)}, `;
}

/** Why serial runs of a system cannot serve as its model, and what to do about it. */
export function disagreementText(call: Call, mismatch: Mismatch): string {
  const [first, second] = [sideText(mismatch, 'observed'), sideText(mismatch, 'serial')];
  const field = mismatch.path.slice(mismatch.path.length > 1 ? 1 : 0).join('.');
  const eventual = 'if a request keeps working after it has responded, give it background: true';
  const advice =
    mismatch.kind === 'outcome'
      ? `${eventual}; otherwise leave this operation out`
      : `if that may vary, write ignore: [${/^[\w.]+$/.test(field) ? field : `'${field}'`}] in the workload; ${eventual}`;
  return `two runs with the same operations, one at a time, disagree: ${titleOf(call)} returned ${first} in one and ${second} in the other (${advice})`;
}

/** `409`, `seats: 3`, `2 entries in charges`. */
function sideText(mismatch: Mismatch, side: 'observed' | 'serial'): string {
  const value = mismatch[side];
  const field = mismatch.path.slice(1).filter((step) => step !== '*');
  switch (mismatch.kind) {
    case 'outcome': {
      const { type, answer } = value as SerialAnswer;
      return answer?.label ?? (type === 'ok' ? 'an answer' : 'no answer');
    }
    case 'length':
      return `${value} ${value === 1 ? 'entry' : 'entries'}${field.length === 0 ? '' : ` in ${field.join('.')}`}`;
    case 'distinct':
      return `${value} different ${value === 1 ? 'value' : 'values'}${field.length === 0 ? '' : ` of ${field.join('.')}`}`;
    case 'sent':
    case 'value': {
      const other = mismatch[side === 'observed' ? 'serial' : 'observed'];
      if (value === undefined) return field.length === 0 ? 'nothing' : `no ${field.join('.')}`;
      return `${field.length === 0 ? '' : `${field.join('.')}: `}${excerpt(value, other)}`;
    }
  }
}

const excerptMax = 60;

/** A value as JSON. Of a long one, the part in which it begins to differ from the other. */
function excerpt(value: unknown, other: unknown): string {
  const [text, others] = [JSON.stringify(value), JSON.stringify(other) ?? ''];
  if (text.length <= excerptMax) return text;
  const from = Math.max(0, text.split('').findIndex((letter, at) => letter !== others[at]) - excerptMax / 2);
  const end = from + excerptMax;
  return `${from > 0 ? '…' : ''}${text.slice(from, end)}${end < text.length ? '…' : ''}`;
}

const valueAt = (output: unknown, path: FieldPath): unknown =>
  path.slice(1).reduce((value, step) => (value as Record<string, unknown> | undefined)?.[step], output);
