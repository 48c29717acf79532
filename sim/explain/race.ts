/** The steps that explain a violation of `serial-equivalence`: all its operations, and what the servers did during the suspects. */
import type { Operation, SerialEvidence, Violation } from '../check/index.ts';
import type { TraceEvent } from '../world/events.ts';
import type { Candidate } from './candidates.ts';

const operationsMax = 12;
const logsMax = 12;

/** @param others the steps that were chosen as for any violation. Their faults stay. */
export function raceSteps(
  { about, atUs: endedUs = 0 }: Violation,
  { rows, finalRead }: SerialEvidence,
  trace: readonly TraceEvent[],
  others: readonly Candidate[],
): Candidate[] {
  const all = rows.map(({ operation }) => operation);
  const suspects = about.operations ?? [];
  const isSuspect = ({ call }: Operation) => suspects.some((one) => one.call === call);
  const operations = [...all.filter(isSuspect), ...all.filter((one) => !isSuspect(one)).reverse()].slice(
    0,
    operationsMax,
  );
  const fromUs = Math.min(...operations.map(({ callUs = 0 }) => callUs));
  const isDuring = ({ atUs }: TraceEvent) =>
    suspects.some(
      ({ callUs = 0, returnUs, type }) => callUs <= atUs && (type === 'info' || atUs <= returnUs!),
    );
  const endUs = trace.find(({ type }) => type === 'recovery')?.atUs ?? Number.POSITIVE_INFINITY;
  const logs = trace.filter(
    (event): event is Extract<TraceEvent, { type: 'log' }> =>
      event.type === 'log' &&
      event.atUs >= fromUs &&
      !isOperation(event.fields, all) &&
      !(event.atUs > endUs && event.fields.method === 'GET'),
  );
  return [
    ...others.filter(
      ({ step }) =>
        step.type !== 'operation' &&
        step.type !== 'recovery' &&
        !(step.type === 'event' && step.event.type === 'log'),
    ),
    ...[...operations, ...(finalRead === undefined ? [] : [finalRead.operation])].map(
      (operation): Candidate => {
        const atUs = operation.returnUs ?? operation.callUs ?? endedUs;
        return { step: { type: 'operation', atUs, operation }, seq: Number.MAX_SAFE_INTEGER, score: 0 };
      },
    ),
    ...[...logs.filter(isDuring), ...logs.filter((event) => !isDuring(event))].slice(0, logsMax).map(
      (event): Candidate => ({
        step: { type: 'event', atUs: event.atUs, event },
        seq: event.seq,
        score: 0,
      }),
    ),
  ];
}

/** Whether a server has logged a request that is shown as an operation anyway. */
const isOperation = (
  { method, url }: Readonly<Record<string, unknown>>,
  operations: readonly Operation[],
): boolean =>
  typeof url === 'string' &&
  operations.some(({ title = '' }) => {
    const [own, address = ''] = title.split(' ');
    return own === method && address.startsWith('/') === (address === url) && address.endsWith(url);
  });
