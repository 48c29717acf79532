/** The steps of a counterexample in words. */
import type { CounterexampleStep, Operation, PacketEventType, TraceEventOf } from '../../sim/index.ts';
import { counted, span } from '../numbers.ts';
import { faultBegan, faultEnded, listed } from './faults.ts';
import { sessionText, statementText } from './statements.ts';
import { valueText } from './values.ts';

/** @param isOverlapping of an operation: see `operationText` */
export function stepText(step: CounterexampleStep, isOverlapping = true): string {
  switch (step.type) {
    case 'event':
      return eventText(step.event, step.boot && backText(step.boot.atUs - step.atUs));
    case 'recovery':
      return recoveryText(step);
    case 'packet':
      return packetText(step.event, step.underWayUs);
    case 'operation':
      return operationText(step.operation, isOverlapping);
    case 'violation':
      return step.violation.message;
  }
}

/** @param back when the machine restarted, if it did */
function eventText(event: Extract<CounterexampleStep, { type: 'event' }>['event'], back?: string): string {
  switch (event.type) {
    case 'fault':
      return faultBegan(event);
    case 'heal':
      return faultEnded(event);
    case 'kill':
      return `${event.host} ${killText(event, back)}`;
    case 'halt':
      return `${event.host} ${exitText(event)}${back === undefined ? '' : `, and ${back}`}`;
    case 'boot':
      return `${event.host} restarted`;
    case 'statement':
      return `${sessionText(event)}: ${statementText(event)}`;
    case 'log':
      return `${event.host}: ${logText(event)}`;
  }
}

/** `leader elected (term 3)`; for ordinary programs `GET /notes/a → 200`, `rename /new → /old`, `stdout: ready`. */
function logText({ name, fields }: TraceEventOf<'log'>): string {
  const { method, url, status, path, dest, line } = fields;
  // Other programs may use the same names for events with other fields.
  if (name === 'http/request' && url !== undefined) return `${method} ${url} → ${status}`;
  if ((name === 'stdout' || name === 'stderr') && line !== undefined) return `${name}: ${line}`;
  if (path !== undefined && fileCalls.has(name)) {
    return `${name} ${path}${dest === undefined ? '' : ` → ${dest}`}`;
  }
  const parts = Object.entries(fields).map(([field, value]) => `${field} ${fieldText(value)}`);
  return parts.length === 0 ? name : `${name} (${parts.join(', ')})`;
}

const fileCalls = new Set(['open', 'rename', 'unlink', 'mkdir', 'rmdir', 'link', 'symlink', 'fsync']);

/** `exited with status 1`. */
export const exitText = ({ code }: Pick<TraceEventOf<'halt'>, 'code'>): string =>
  typeof code === 'number' ? `exited with status ${code}` : `exited because of a disk error (${code})`;

/** A machine that restarts at once was never seen to be down. */
const backText = (afterUs: number): string =>
  `restarted ${afterUs < 1000 ? 'at once' : `${span(Math.round(afterUs / 1000) * 1000)} later`}`;

/** `the recovery phase began; n4 stayed down, n5 stayed partitioned`. */
function recoveryText({ unhealed }: Extract<CounterexampleStep, { type: 'recovery' }>): string {
  const parts = unhealed.flatMap(({ host, is }) =>
    is === 'up' ? [] : [`${host} ${is === 'unable to start' ? 'was' : 'stayed'} ${is}`],
  );
  const rest = parts.length === 0 ? 'no fault was left' : parts.join(', ');
  return `the recovery phase began: ${rest}`;
}

/**
 * `was killed and lost 2 unsynced writes`.
 * @param back when the machine restarted, if it did
 */
export function killText(kill: TraceEventOf<'kill'>, back?: string): string {
  return listed(['was killed', ...lossTexts(kill), ...(back === undefined ? [] : [back])]);
}

/** Of the lost names, the last rename says most: programs commit their data with it. */
function lossTexts({ storage, changesLost, namesLost = [] }: TraceEventOf<'kill'>): string[] {
  if (storage === 'wipe') return ['lost its disk'];
  const rename = namesLost.findLast(({ kind }) => kind === 'rename');
  const others = changesLost - (rename === undefined ? 0 : 1);
  return [
    ...(rename === undefined ? [] : [`lost the unsynced rename of ${rename.name} to ${rename.to}`]),
    ...(others === 0 ? [] : [`lost ${counted(others, 'unsynced write')}`]),
  ];
}

/** `the expire message from c3 to n1 was lost`. */
function packetText(event: TraceEventOf<PacketEventType>, underWayUs: number): string {
  const became = {
    lost: 'was lost',
    duplicated: 'arrived twice',
    deliver: `took ${span(underWayUs)} to arrive`,
  }[event.type];
  return `the ${event.message} message from ${event.from} to ${event.to} ${became}`;
}

/**
 * `c1: get "a" → 25 (called at 0.810 s)`.
 * @param isOverlapping whether something else happened during the operation: then the time of the call matters
 */
export function operationText(operation: Operation, isOverlapping = true): string {
  const { client, callUs = 0, type } = operation;
  const said = answerText(operation);
  const answer = said === '' ? '' : ` → ${said}`;
  const notes = [
    ...(isOverlapping && type !== 'info' ? [`called at ${(callUs / 1_000_000).toFixed(3)} s`] : []),
    ...(type === 'fail' ? ['refused'] : type === 'info' ? ['outcome unknown'] : []),
  ];
  const ended = notes.length === 0 ? '' : ` (${notes.join(', ')})`;
  return `${client ?? 'a client'}: ${questionText(operation)}${answer}${ended}`;
}

/** `25`, `409 { error: "sold out" }`. Empty if there is nothing to show. */
export const answerText = ({ status, output }: Pick<Operation, 'status' | 'output'>): string =>
  [status, output === undefined ? undefined : valueText(output)]
    .filter((part) => part !== undefined)
    .join(' ');

/** `put "a" 25`. */
export const questionText = ({
  title,
  f,
  key,
  value,
}: Pick<Operation, 'title' | 'f' | 'key' | 'value'>): string =>
  title ??
  [
    f,
    ...(key === undefined ? [] : [JSON.stringify(key)]),
    ...(value === undefined ? [] : [valueText(value)]),
  ].join(' ');

/** Of a log: names and identifiers need no quotes. */
const fieldText = (value: unknown): string =>
  typeof value === 'string' && value.length <= 60 ? value : valueText(value);
