/** The steps that explain a violation of `serial-equivalence`: its operations, and what the servers did during the suspects. */
import type { Operation, SerialEvidence, Violation } from '../check/index.ts';
import type { TraceEvent, TraceEventOf } from '../world/events.ts';
import type { Candidate } from './candidates.ts';
import { withoutRepetitions } from './statements.ts';

const operationsMax = 12;
const statementsMax = 24;
/** Statements say more than the lines that programs print. */
const logsMax = { withStatements: 3, alone: 12 };

/** Of the usual steps, a race shows only faults and what they did. */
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
  const isSuspect = ({ call }: Operation) => suspects.some((one) => one.call === call);
  const operations = [...all.filter(isSuspect), ...all.filter((one) => !isSuspect(one)).reverse()].slice(
    0,
    operationsMax,
  );

  // Neither the set-up nor the reads of the final state are part of the race.
  const fromUs = Math.min(...operations.map(({ callUs = 0 }) => callUs));
  const wrongUs = finalRead === undefined ? Math.max(...all.map(({ returnUs }) => returnUs ?? 0)) : endUs;
  const recoveryUs = trace.find(({ type }) => type === 'recovery')?.atUs ?? endUs;
  const inside = trace.filter(({ atUs }) => atUs >= fromUs && atUs <= wrongUs);
  const isDuring = ({ atUs }: TraceEvent) =>
    suspects.some(
      ({ callUs = 0, returnUs, type }) =>
        callUs <= atUs && atUs <= (type === 'info' ? recoveryUs : returnUs!),
    );
  const statements = withoutRepetitions(
    inside.filter((event) => event.type === 'statement').filter(isDuring),
  );
  const logs = inside
    .filter((event) => event.type === 'log')
    .filter(
      ({ fields, atUs }) => !isOperation(fields, all) && (atUs <= recoveryUs || fields.method !== 'GET'),
    );
  const mostLogs = logsMax[statements.length > 0 ? 'withStatements' : 'alone'];

  return [
    ...usual.filter(staysInRace),
    ...statements.slice(-statementsMax).map(eventStep),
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

const eventStep = (event: TraceEventOf<'log' | 'statement'>): Candidate => ({
  step: { type: 'event', atUs: event.atUs, event },
  seq: event.seq,
  score: 0,
});

/** Whether a server has logged a request that is shown as an operation anyway. */
const isOperation = (
  { method, url }: Readonly<Record<string, unknown>>,
  operations: readonly Operation[],
): boolean =>
  operations.some(({ title = '' }) => {
    const [own, address = ''] = title.split(' ');
    return own === method && shortened(address.slice(address.indexOf('/'))) === shortened(String(url));
  });

/** Titles abbreviate UUIDs. */
const shortened = (url: string): string => url.replace(/…|(-[\da-f]{4}){3}-[\da-f]{12}/g, '');
