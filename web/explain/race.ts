/**
 * Selects the steps that explain a violation of `serial-equivalence`: its operations, and what the servers did while handling the suspected
 * ones.
 */

import type { PeriodUs } from '../../sim/check/availability.ts';
import type { Operation } from '../../sim/check/history.ts';
import type { Violation } from '../../sim/check/verdict.ts';
import {
  type Candidate,
  eventStep,
  isAboutFault,
  operationStep,
  type StatementRole,
} from '../../sim/engine/explain/candidates.ts';
import { deadlockIn } from '../../sim/engine/explain/deadlock.ts';
import { withoutFailedLookups } from '../../sim/engine/explain/statements.ts';
import type { TraceEvent, TraceEventOf } from '../../sim/engine/world/events.ts';
import type { Conflict, SerialEvidence } from '../evidence.ts';
import { statementsOf, statementsOfRace } from './race-statements.ts';

const operationsMax = 12;
/** If more operations than this have the same name and response, they are collapsed into one step. */
const alikeMax = 3;
/**
 * The most log lines to show. Statements are more informative, so with them fewer lines are shown, and none from standard output, which is
 * mostly an access log.
 */
const logsMax = { withStatements: 3, alone: 12 };

/** @param usual the steps chosen by the generic explanation. Only those about faults are kept. */
export function raceSteps(
  { about, cause, atUs: endUs = 0 }: Violation,
  { rows, finalRead, culprits, conflicts, wrongPlace, changes }: SerialEvidence,
  trace: readonly TraceEvent[],
  usual: readonly Candidate[],
): Candidate[] {
  const all = rows.map(({ operation }) => operation);
  const wrong = rows.find(({ place }) => place === wrongPlace)?.operation;
  const traced = trace.filter((event) => event.type === 'statement');
  const deadlock =
    cause?.kind === 'deadlock' ? (deadlockIn(traced, wrong?.id) ?? deadlockIn(traced, undefined)) : undefined;
  const blamed = all.filter(({ call, id }) => deadlock?.operations.includes(id) ?? culprits.includes(call));
  const suspects = blamed.length > 0 ? blamed : (about.operations ?? []);
  const isSuspect = ({ call }: Operation) => [...suspects, wrong].some((suspect) => suspect?.call === call);
  if (deadlock !== undefined) {
    // Hide the other concurrent requests, which merely queued behind the two sides of the deadlock.
    const shown = all.filter(
      (operation) =>
        [...blamed, wrong].includes(operation) ||
        !about.operations?.some(({ call }) => call === operation.call),
    );
    return [
      ...usual.filter(isAboutFault),
      ...deadlock.steps,
      ...shown.slice(-operationsMax).map((operation) => operationStep(operation, trace.length)),
    ];
  }
  // Collapse many similar requests, such as a burst or the repetitions that use up a limit, and show only the last.
  const beginUs = Math.min(...suspects.map(({ callUs = 0 }) => callUs));
  const groups = Map.groupBy(
    all.filter((operation) => !isSuspect(operation)),
    ({ f, answer, returnUs }) => `${f} ${answer?.label} ${returnUs! < beginUs}`,
  );
  const many = [...groups.values()].filter(({ length }) => length > alikeMax);
  const hidden = many.flatMap((group) => group.slice(0, -1));
  const operations = [
    ...all.filter(isSuspect),
    ...all.filter((operation) => !isSuspect(operation) && !hidden.includes(operation)).reverse(),
  ].slice(0, operationsMax);

  // Neither the set-up nor the reads of the final state are part of the race.
  const fromUs = Math.min(...operations.map(({ callUs = 0 }) => callUs));
  const lastUs = Math.max(...all.map(({ returnUs }) => returnUs ?? 0));
  const wrongUs = finalRead === undefined && changes.length === 0 ? lastUs : endUs;
  const recoveryUs = trace.find(({ type }) => type === 'recovery')?.atUs ?? endUs;
  const inside = trace.filter(({ atUs }) => atUs >= fromUs && atUs <= wrongUs);
  const sent = statementsOf(
    new Set(suspects.map(({ id }) => id)),
    withoutFailedLookups(traced.filter(({ atUs }) => atUs <= wrongUs)),
  );
  const periods = joined(
    suspects.map((suspect) => {
      const { callUs = 0, returnUs, type } = suspect;
      // A request may go on after its response.
      const last = sent.findLast(({ task }) => task.operation !== undefined && task.operation === suspect.id);
      return { fromUs: callUs, toUs: Math.max(type === 'info' ? recoveryUs : returnUs!, last?.atUs ?? 0) };
    }),
  );
  const isDuring = (event: TraceEvent) => periods.some((period) => contains(period, event));
  const jobsUs = conflicts.flatMap(({ operation, atUs }) => (operation === undefined ? atUs : []));
  const ofWorkers = inside
    .filter((event) => event.type === 'statement')
    .filter(
      (event) =>
        event.task.operation === undefined &&
        contains({ fromUs: Math.min(...jobsUs), toUs: Math.max(...jobsUs) }, event),
    );
  // A worker may have got in the way of another worker, or of a request.
  const involvesRequest = jobsUs.length === 0 || jobsUs.length < conflicts.length;
  const involved = new Set([...ofWorkers, ...(involvesRequest ? sent.filter(isDuring) : [])]);
  const during = [...involved].sort((left, right) => left.atUs - right.atUs);
  const roles = rolesOf(conflicts, during);
  const statements =
    roles.size > 0
      ? aroundConflicts(during, roles)
      : statementsOfRace(
          periods.map((period) => sent.filter((event) => contains(period, event))),
          finalRead === undefined,
        );
  const logs = inside
    .filter((event) => event.type === 'log')
    .filter(({ name }) => statements.length === 0 || name !== 'stdout')
    .filter((log) => !repeats(log, [...statements, ...traced.filter(({ isError }) => isError)]))
    .filter(({ fields, atUs }) => !isOperation(fields, all) && (atUs <= lastUs || fields.method !== 'GET'));
  const mostLogs = logsMax[statements.length > 0 ? 'withStatements' : 'alone'];

  return [
    ...usual.filter(isAboutFault),
    ...statements.map((event) => eventStep(event, roles.get(event))),
    ...[...logs.filter(isDuring), ...logs.filter((event) => !isDuring(event))]
      .slice(0, mostLogs)
      .map((event) => eventStep(event)),
    ...operations.map((operation) =>
      operationStep(operation, trace.length, many.find((group) => group.includes(operation))?.length),
    ),
    ...(finalRead === undefined ? [] : [finalRead.operation]).map(
      (operation): Candidate => ({
        step: { type: 'operation', atUs: operation.returnUs ?? endUs, operation, isFinalRead: true },
        seq: trace.length,
        score: 0,
      }),
    ),
  ];
}

type Statement = TraceEventOf<'statement'>;
type RolesOfStatements = ReadonlyMap<Statement, StatementRole>;

const rolesOf = (conflicts: readonly Conflict[], sent: readonly Statement[]): RolesOfStatements =>
  new Map(
    conflicts.flatMap(({ operation, atUs, reads, writes, role }) =>
      sent
        .filter(
          (event) => event.stage === 'done' && event.task.operation === operation && event.atUs === atUs,
        )
        .filter((event) => JSON.stringify([event.reads, event.writes]) === JSON.stringify([reads, writes]))
        .map((event) => [event, role] as const),
    ),
  );

const fewStatements = 12;

/** The statements that conflict, and those that begin and end their transactions. Other writes and reads are added if there is room. */
function aroundConflicts(sent: readonly Statement[], roles: RolesOfStatements): Statement[] {
  const isEssential = (event: Statement) =>
    roles.has(event) ||
    (event.task.operation !== undefined && (event.isError || event.reads.length + event.writes.length === 0));
  const twins = new Set([...roles.keys()].map(({ text }) => text));
  const isTelling = (event: Statement) =>
    isEssential(event) || (twins.has(event.text) && event.stage === 'done');
  const choices = [sent, sent.filter((event) => isTelling(event) || event.writes.length > 0)];
  return (choices.find(({ length }) => length <= fewStatements) ?? sent.filter(isTelling)).filter(
    (event, at) => at < 2 * fewStatements || roles.has(event),
  );
}

const contains = ({ fromUs, toUs }: PeriodUs, { atUs }: TraceEvent): boolean =>
  fromUs <= atUs && atUs <= toUs;

/** Sorts periods by time, and joins those that overlap. */
function joined(periods: readonly PeriodUs[]): PeriodUs[] {
  const all: PeriodUs[] = [];
  for (const period of periods.toSorted((left, right) => left.fromUs - right.fromUs)) {
    const last = all.at(-1);
    if (last === undefined || last.toUs < period.fromUs) all.push(period);
    else all[all.length - 1] = { fromUs: last.fromUs, toUs: Math.max(last.toUs, period.toUs) };
  }
  return all;
}

/** Whether a log is about a file operation or a call that is shown anyway. */
const repeats = ({ event, fields }: TraceEventOf<'log'>, shown: readonly TraceEvent[]): boolean =>
  ('path' in fields || 'url' in fields) && shown.some((statement) => statement.event === event);

/** Whether a server has logged a request that is shown as an operation anyway. */
const isOperation = (fields: Readonly<Record<string, unknown>>, operations: readonly Operation[]): boolean =>
  operations.some(({ request = {} }) => {
    const logged = Object.keys(request).filter((name) => name in fields);
    return logged.length > 1 && logged.every((name) => fields[name] === request[name]);
  });
