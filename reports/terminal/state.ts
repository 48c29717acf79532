/** The state of all machines at a time of a run, and what they had logged. */

import { addTo } from '../../sim/check/collections.ts';
import type { MachineState, Outcome, TraceEvent, TraceEventOf } from '../../sim/engine/index.ts';
import { grouped, moment } from '../numbers.ts';
import { withoutLineBreaks } from '../printable.ts';
import { type Style, wrapped } from '../style.ts';
import { exitText, killText } from '../words/counterexample.ts';
import { lockPauseText } from '../words/lock-pauses.ts';
import { sessionText, statementText } from '../words/statements.ts';
import { effectTexts, expiryText, pushEventText } from '../words/stores.ts';

/** Longer values are cut. */
const valueMax = 120;
/** Longer values are printed below the table. */
const cellMax = 12;
/** An object with more fields is shown as one value instead of a row for each field. */
const partsMax = 12;
/** What stands for null, an empty list, or a field that a machine does not have. */
const nothing = '-';

/** The fields of each machine, by name, in the order in which the machine exposes them. */
type Fields = ReadonlyMap<string, string>;

/**
 * The state of every host: one table for the machines that expose the same fields, as wide as the terminal. Machines that expose nothing are
 * listed together.
 */
export function stateText(name: string, outcome: Outcome, style: Style): string {
  const { strong, faint } = style.palette;
  const tables = new Map<string, Map<string, Fields>>();
  const silent = new Map<string, string[]>();
  for (const now of withoutLineBreaks(outcome.record?.hosts ?? [])) {
    const { host, state } = now;
    if (state === undefined) addTo(silent, formatCondition(now), host);
    else {
      const kind = typeof state === 'object' && state !== null ? Object.keys(state).join() : '';
      tables.set(kind, (tables.get(kind) ?? new Map()).set(host, fieldsOf(now)));
    }
  }
  const events = `${grouped(outcome.events)} events`;
  return [
    `${strong(name)}  seed ${outcome.seed} at ${moment(outcome.virtualUs)}  ${faint(events)}`,
    ...[...tables.values()].flatMap((hosts) => formatTable(hosts, style)),
    ...[...silent].map(([condition, hosts]) => {
      const what = condition === 'up' ? 'up, with no exposed state' : condition;
      return faint(`  ${wrapped(`${what}: ${hosts.join(', ')}`, 4, 2, style.columns)}`);
    }),
  ].join('\n');
}

const formatCondition = ({ isUp, isPaused }: MachineState): string =>
  isPaused ? 'paused' : isUp ? 'up' : 'down';

function fieldsOf(now: MachineState): Fields {
  const { state, boots } = now;
  const condition = formatCondition(now);
  const fields = new Map([['status', boots > 1 ? `${condition}, boot ${boots}` : condition]]);
  if (!isRecord(state)) return fields.set('state', formatCell(state));
  const { role, ...others } = state;
  if (role !== undefined) fields.set('role', formatCell(role));
  for (const [name, value] of Object.entries(others)) {
    const parts = isRecord(value) ? Object.entries(value) : [];
    const isFlat =
      parts.length > 0 && parts.length <= partsMax && parts.every(([, partValue]) => isScalar(partValue));
    if (!isFlat) fields.set(name, formatCell(value));
    else for (const [part, partValue] of parts) fields.set(`${name}.${part}`, formatCell(partValue));
  }
  return fields;
}

const isScalar = (value: unknown): boolean => typeof value !== 'object' || value === null;
const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  !isScalar(value) && !Array.isArray(value);

/** Fields as rows, and machines as columns. */
function formatTable(hosts: ReadonlyMap<string, Fields>, style: Style): string[] {
  const { strong, faint } = style.palette;
  const valuesOf = (name: string) => [...hosts.values()].map((fields) => fields.get(name) ?? nothing);
  const names = [...new Set([...hosts.values()].flatMap((fields) => [...fields.keys()]))].filter((name) =>
    valuesOf(name).some((value) => value !== nothing),
  );
  const isShort = (name: string) => valuesOf(name).every((value) => value.length <= cellMax);
  const rows = names.filter(isShort);
  const labelWidth = Math.max(...rows.map((name) => name.length));
  const parts: { readonly host: string; readonly width: number }[][] = [[]];
  let left = (style.columns ?? Number.POSITIVE_INFINITY) - labelWidth - 2;
  for (const [host, fields] of hosts) {
    const width = Math.max(host.length, ...rows.map((name) => (fields.get(name) ?? nothing).length));
    if (left < width + 2 && parts.at(-1)!.length > 0) {
      parts.push([]);
      left = (style.columns ?? 0) - labelWidth - 2;
    }
    parts.at(-1)!.push({ host, width });
    left -= width + 2;
  }
  const lineOf = (label: string, part: (typeof parts)[number], cellOf: (host: string) => string) =>
    `  ${faint(label.padEnd(labelWidth))}  ${part.map(({ host, width }) => cellOf(host).padEnd(width)).join('  ')}`.trimEnd();
  return [
    ...parts.flatMap((part) => [
      strong(lineOf('', part, (host) => host)),
      ...rows.map((name) => lineOf(name, part, (host) => hosts.get(host)!.get(name) ?? nothing)),
    ]),
    ...names.filter((name) => !isShort(name)).flatMap((name) => longValues(name, hosts, style)),
  ];
}

/** One line for each value of a field, with the machines that have it. */
function longValues(name: string, hosts: ReadonlyMap<string, Fields>, style: Style): string[] {
  const byValue = new Map<string, string[]>();
  for (const [host, fields] of hosts) addTo(byValue, fields.get(name) ?? nothing, host);
  byValue.delete(nothing);
  return [...byValue].map(([value, its]) => {
    const label = its.length < hosts.size ? `${name} of ${its.join(', ')}` : name;
    return `  ${style.palette.faint(label)}  ${wrapped(value, 4, label.length + 4, style.columns)}`;
  });
}

function formatCell(value: unknown): string {
  if (value === undefined || value === null || (typeof value === 'object' && Object.keys(value).length === 0))
    return nothing;
  if (typeof value === 'number') return String(Number(value.toFixed(3)));
  return short(Array.isArray(value) && value.every(isScalar) ? value.join(' ') : value);
}

function short(value: unknown): string {
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  if (text.length <= valueMax) return text;
  const size = isScalar(value) ? '' : ` (${grouped(Object.keys(value as object).length)} items)`;
  return `${text.slice(0, valueMax)}…${size}`;
}

/** `6.306s  n1  leader elected (term 3)`: what machines logged, and what happened to them. */
export function logLines(trace: readonly TraceEvent[], hosts: readonly string[]): string[] {
  const lines = trace.flatMap((event) => {
    const text = event.host !== undefined && hosts.includes(event.host) ? lifeText(event) : undefined;
    return text === undefined ? [] : [{ at: moment(event.atUs), host: event.host, text }];
  });
  const width = Math.max(0, ...lines.map(({ at }) => at.length));
  return lines.map(({ at, host, text }) => `${at.padStart(width)}  ${host}  ${text}`);
}

/** Undefined for packets, timers and the like. */
export function lifeText(event: TraceEvent): string | undefined {
  switch (event.type) {
    case 'log':
      return printedText(event) ?? lockPauseText(event) ?? event.name + fieldsText(event.fields);
    case 'fact': {
      const { type, ...fields } = event.fact;
      return `reports ${type}${fieldsText(fields)}`;
    }
    case 'statement':
      return [`${sessionText(event)}: ${statementText(event)}`, ...effectTexts(event)].join('; ');
    case 'expiry':
      return expiryText(event);
    case 'push':
      return pushEventText(event);
    case 'boot':
      return `started (incarnation ${event.incarnation})`;
    case 'kill':
      return killText(event);
    case 'halt':
      return exitText(event);
    case 'pause':
      return 'was paused';
    case 'resume':
      return `resumed${fieldsText({ 'events that had waited': event.events })}`;
    default:
      return undefined;
  }
}

/** What a machine has printed is shown in full. */
function printedText({ name, fields: { line } }: TraceEventOf<'log'>): string | undefined {
  if (typeof line !== 'string') return undefined;
  if (name === 'console') return line;
  return name === 'stdout' || name === 'stderr' ? `${name}: ${line}` : undefined;
}

export function fieldsText(fields: Readonly<Record<string, unknown>>): string {
  const parts = Object.entries(fields).map(([name, value]) => `${name} ${short(value)}`);
  return parts.length === 0 ? '' : ` (${parts.join(', ')})`;
}
