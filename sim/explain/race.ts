/** The steps that explain a violation of `serial-equivalence`: its operations, and what the servers did during the suspects. */

import type { Operation, SerialEvidence, Violation } from '../check/index.ts';
import { labelOf } from '../run/attribution.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import { statementsOf, statementsOfRace } from './statements.ts';

const operationsMax = 12;
/** Statements say more than the lines that programs print. Next to them, standard output is left out: it is mostly an access log. */
const logsMax = { withStatements: 3, alone: 12 };

/** Whether one of the usual steps is also shown in a race. Only faults and their effects are. */
export const staysInRace = ({ step }: Candidate): boolean =>
  step.type === 'packet' || (step.type === 'event' && step.event.type !== 'log');

/** @param usual the steps that were chosen as for any violation. Their faults stay. */
export function raceSteps(
  { about: { operations: suspects = [] }, atUs: endUs = 0 }: Violation,
  { rows, finalRead }: SerialEvidence,
  trace: readonly TraceEvent[],
  usual: readonly Candidate[],
): Candidate[] {
  const all = rows.map(({ operation }) => operation);
  const isSuspect = ({ call }: Operation) => suspects.some((suspect) => suspect.call === call);
  const operations = [
    ...all.filter(isSuspect),
    ...all.filter((operation) => !isSuspect(operation)).reverse(),
  ].slice(0, operationsMax);

  // Neither the set-up nor the reads of the final state are part of the race.
  const fromUs = Math.min(...operations.map(({ callUs = 0 }) => callUs));
  const wrongUs = finalRead === undefined ? Math.max(...all.map(({ returnUs }) => returnUs ?? 0)) : endUs;
  const recoveryUs = trace.find(({ type }) => type === 'recovery')?.atUs ?? endUs;
  const inside = trace.filter(({ atUs }) => atUs >= fromUs && atUs <= wrongUs);
  const sent = statementsOf(
    new Set(suspects.map(labelOf)),
    trace.filter((event) => event.type === 'statement').filter(({ atUs }) => atUs <= wrongUs),
  );
  const periods = joined(
    suspects.map((suspect) => {
      const { callUs = 0, returnUs, type } = suspect;
      // A request may go on after its response.
      const last = sent.findLast(
        ({ task }) => task.operation !== undefined && task.operation === labelOf(suspect),
      );
      return { fromUs: callUs, toUs: Math.max(type === 'info' ? recoveryUs : returnUs!, last?.atUs ?? 0) };
    }),
  );
  const isDuring = (event: TraceEvent) => periods.some((period) => contains(period, event));
  const statements = statementsOfRace(
    periods.map((period) => sent.filter((event) => contains(period, event))),
    finalRead === undefined,
  );
  const logs = inside
    .filter((event) => event.type === 'log')
    .filter(({ name }) => statements.length === 0 || name !== 'stdout')
    .filter((log) => !repeats(log, statements))
    .filter(
      ({ fields, atUs }) => !isOperation(fields, all) && (atUs <= recoveryUs || fields.method !== 'GET'),
    );
  const mostLogs = logsMax[statements.length > 0 ? 'withStatements' : 'alone'];

  return [
    ...usual.filter(staysInRace),
    ...statements.map(eventStep),
    ...[...logs.filter(isDuring), ...logs.filter((event) => !isDuring(event))]
      .slice(0, mostLogs)
      .map(eventStep),
    ...[...operations, ...(finalRead === undefined ? [] : [finalRead.operation])].map(
      (operation): Candidate => ({
        step: { type: 'operation', atUs: operation.returnUs ?? operation.callUs ?? endUs, operation },
        seq: trace.length,
        score: 0,
      }),
    ),
  ];
}

interface Period {
  readonly fromUs: number;
  readonly toUs: number;
}

const contains = ({ fromUs, toUs }: Period, { atUs }: TraceEvent): boolean => fromUs <= atUs && atUs <= toUs;

/** Sorts periods by time, and joins those that overlap. */
function joined(periods: readonly Period[]): Period[] {
  const all: Period[] = [];
  for (const period of periods.toSorted((left, right) => left.fromUs - right.fromUs)) {
    const last = all.at(-1);
    if (last === undefined || last.toUs < period.fromUs) all.push(period);
    else all[all.length - 1] = { fromUs: last.fromUs, toUs: Math.max(last.toUs, period.toUs) };
  }
  return all;
}

const eventStep = (event: TraceEventOf<'log' | 'statement'>): Candidate => ({
  step: { type: 'event', atUs: event.atUs, event },
  seq: event.seq,
  score: 0,
});

/** Whether a log is about a file operation or a call that is shown anyway. */
const repeats = ({ event, fields }: TraceEventOf<'log'>, shown: readonly TraceEvent[]): boolean =>
  ('path' in fields || 'url' in fields) && shown.some((statement) => statement.event === event);

/** Whether a server has logged a request that is shown as an operation anyway. */
const isOperation = (fields: Readonly<Record<string, unknown>>, operations: readonly Operation[]): boolean =>
  operations.some(({ request = {} }) => {
    const logged = Object.keys(request).filter((name) => name in fields);
    return logged.length > 1 && logged.every((name) => fields[name] === request[name]);
  });
