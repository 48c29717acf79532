/** The steps of a counterexample in words. */

import { isFileCall } from '../../sim/engine/explain/notes.ts';
import type { CounterexampleStep, Operation, TraceEventOf } from '../../sim/engine/index.ts';
import { counted, span } from '../numbers.ts';
import { faultBegan, faultEnded, listed } from './faults.ts';
import { lockPauseText } from './lock-pauses.ts';
import { bytesText, fieldsText, lossTexts, messageText } from './messages.ts';
import type { PluginWords } from './plugin.ts';
import { askPlugins } from './plugin.ts';
import { briefFieldsText, repetitionText, sliceStepText } from './slice.ts';
import { briefly, sessionText, statementText } from './statements.ts';
import { effectTexts, expiryText, pushText } from './stores.ts';
import { valueText } from './values.ts';

/** @param isOverlapping of an operation: see `operationText` */
export function stepText(
  step: CounterexampleStep,
  isOverlapping = true,
  plugins?: readonly PluginWords[],
): string {
  switch (step.type) {
    case 'event':
      return eventText(step, plugins) + repetitionText(step.repetition);
    case 'recovery':
      return recoveryText(step);
    case 'packet':
      return packetText(step);
    case 'operation':
      return operationText(step.operation, isOverlapping);
    case 'violation':
      return step.violation.message;
    default:
      return sliceStepText(step);
  }
}

function eventText(
  step: Extract<CounterexampleStep, { type: 'event' }>,
  plugins?: readonly PluginWords[],
): string {
  const { event, boot, copies, missed, lastedUs, others = [] } = step;
  const hosts = [...others, event.host ?? ''].sort();
  const back = boot && backText(boot, boot.atUs - step.atUs);
  switch (event.type) {
    case 'fault':
      return lastedUs === undefined ? faultBegan(event) : `${faultBegan(event)} (for ${span(lastedUs)})`;
    case 'heal':
      return faultEnded(event);
    case 'kill':
      return `${listed(hosts)} ${killText(event, back, hosts.length > 1)}`;
    case 'halt':
      return `${listed(hosts)} ${exitText(event)}${back === undefined ? '' : `, and ${back}`}`;
    case 'boot':
      return `${listed(hosts)} ${bootText(event)}`;
    case 'statement':
      return [`${sessionText(event)}: ${statementText(briefly(event))}`, ...effectTexts(event, missed)].join(
        '; ',
      );
    case 'expiry':
      return `${event.host}: ${expiryText(event)}`;
    case 'push':
      return pushText(event, copies);
    case 'log':
      return (
        askPlugins(plugins, (plugin) => plugin.faultText(event)) ??
        `${hosts.join(', ')}: ${lockPauseText(event) ?? logText(event)}`
      );
    case 'fact': {
      const { type: name, ...fields } = event.fact;
      return `${hosts.join(', ')}: ${name}${Object.keys(fields).length === 0 ? '' : ` (${briefFieldsText(fields)})`}`;
    }
  }
}

/** `leader elected (term 3)`; for ordinary programs `GET /notes/a → 200`, `rename /new → /old`, `stdout: ready`. */
function logText(event: TraceEventOf<'log'>): string {
  const { name, fields } = event;
  const { method, url, body, status, path, dest, line } = fields;
  // Other programs may use the same names for events with other fields.
  if (name === 'http/request' && url !== undefined) {
    return `${method} ${url}${typeof body === 'string' ? ` ${bytesText(body)}` : ''} → ${status}`;
  }
  if ((name === 'stdout' || name === 'stderr') && line !== undefined) return `${name}: ${line}`;
  if (isFileCall(event)) {
    return `${name} ${path}${dest === undefined ? '' : ` → ${dest}`}`;
  }
  const parts = Object.entries(fields).map(([field, value]) => `${field} ${fieldText(value)}`);
  return parts.length === 0 ? name : `${name} (${parts.join(', ')})`;
}

/** `exited with status 1`. */
export const exitText = ({ code }: Pick<TraceEventOf<'halt'>, 'code'>): string =>
  typeof code === 'number' ? `exited with status ${code}` : `exited because of a disk error (${code})`;

/** A machine that restarts at once was never seen to be down. */
const backText = (boot: TraceEventOf<'boot'>, afterUs: number): string =>
  bootText(boot, afterUs < 1000 ? ' at once' : ` ${span(Math.round(afterUs / 1000) * 1000)} later`);

/** `restarted`; `rebooted 1 s later, losing the writes to log whose sync had failed`. */
function bootText({ reboot }: TraceEventOf<'boot'>, when = ''): string {
  if (reboot === undefined) return `restarted${when}`;
  const { dropped, inMemory } = reboot;
  const losses = [
    ...(dropped.length === 0 ? [] : [`the writes to ${filesText(dropped)} whose sync had failed`]),
    ...(inMemory.length === 0 ? [] : [inMemoryText(inMemory)]),
  ];
  return `rebooted${when}${losses.length === 0 ? '' : `, losing ${listed(losses)}`}`;
}

/** `the recovery phase began; n4 stayed down, n5 stayed partitioned`. */
function recoveryText({ unhealed }: Extract<CounterexampleStep, { type: 'recovery' }>): string {
  const parts = unhealed.flatMap(({ host, is }) =>
    is === 'up' || is === 'wrong clock'
      ? []
      : [`${host} ${is === 'unable to start' ? 'was' : 'stayed'} ${is}`],
  );
  if (unhealed.some(({ is }) => is === 'wrong clock')) parts.push('the clocks stayed wrong');
  const rest = parts.length === 0 ? 'no fault was left' : parts.join(', ');
  return `the recovery phase began: ${rest}`;
}

/**
 * `was killed`, if only the process died; `was killed by a power failure and lost 2 unsynced writes to map`.
 * @param back when the machine restarted, if it did
 */
export function killText(kill: TraceEventOf<'kill'>, back?: string, isOfSeveral = false): string {
  const how = kill.storage === 'keep' || kill.storage === 'wipe' ? '' : ' by a power failure';
  return listed([
    `${isOfSeveral ? 'were' : 'was'} killed${how}`,
    ...diskLossTexts(kill),
    ...(back === undefined ? [] : [back]),
  ]);
}

/** At most this many of the files that have lost writes are named. */
const filesMax = 2;

const filesText = (files: readonly string[]): string =>
  files.length > filesMax ? counted(files.length, 'file') : listed(files);

const inMemoryText = (files: readonly string[]): string =>
  `${filesText(files)} (kept only in memory, on tmpfs)`;

function diskLossTexts({ storage, changesLost, namesLost = [], writesLost }: TraceEventOf<'kill'>): string[] {
  if (storage === 'wipe') return ['lost its disk'];
  // The last rename says most: programs commit their data with it.
  const name = namesLost.findLast(({ kind }) => kind === 'rename') ?? namesLost.at(-1);
  const onDisk = writesLost?.filter(({ wasInMemory }) => !wasInMemory);
  const inMemory = writesLost?.filter(({ wasInMemory }) => wasInMemory) ?? [];
  const known = onDisk?.reduce((sum, { count }) => sum + count, 0);
  const writes = known ?? (name === undefined ? changesLost : 0);
  return [
    ...(name === undefined ? [] : [`lost the unsynced ${nameChangeText(name)}`]),
    ...(writes === 0 ? [] : [lostWritesText(writes, onDisk ?? [], storage === 'torn')]),
    ...(inMemory.length === 0 ? [] : [`lost ${inMemoryText(inMemory.map(({ file }) => file))}`]),
  ];
}

/** @param isTorn whether each sector of a write has survived or been lost by itself */
function lostWritesText(
  count: number,
  losses: NonNullable<TraceEventOf<'kill'>['writesLost']>,
  isTorn: boolean,
): string {
  const writes = isTorn
    ? `${counted(count, 'sector')} of its unsynced writes`
    : counted(count, 'unsynced write');
  const place = losses.length > 0 ? ` to ${filesText(losses.map(({ file }) => file))}` : '';
  const renamed = losses.find(({ writtenAs }) => writtenAs !== undefined);
  return `lost ${writes}${place}${renamed ? ` (${earlyRenameText(renamed.writtenAs!, renamed.file)})` : ''}`;
}

/** Leaves out the folder of the files, if it is the same. */
function earlyRenameText(from: string, to: string): string {
  const folder = to.slice(0, to.lastIndexOf('/') + 1);
  const start = from.startsWith(folder) ? folder.length : 0;
  return `${from.slice(start)} was renamed to ${to.slice(start)} before it was synced`;
}

function nameChangeText({ kind, name, to }: NonNullable<TraceEventOf<'kill'>['namesLost']>[number]): string {
  if (kind === 'rename') return `rename of ${name} to ${to}`;
  return `${kind === 'create' ? 'creation' : 'removal'} of ${name}`;
}

const contentsMax = 200;

/** `the expire message (key "a") from c3 to n1 was lost`; for sockets `n1 → n2 (dropped by a partition): {type: "vote"}`. */
function packetText({ event, underWayUs }: Extract<CounterexampleStep, { type: 'packet' }>): string {
  const { type, message, from, to } = event;
  const became = {
    lost: 'was lost',
    held: 'was held up',
    duplicated: 'arrived twice',
    deliver: `took ${span(underWayUs)} to arrive`,
  }[type];
  if (event.content !== undefined) {
    const fate = type === 'lost' ? lossTexts[event.why] : became;
    return `${from} → ${to} (${fate.replace(/^was /, '')}): ${messageText(message, event, contentsMax)}`;
  }
  const contents = fieldsText(event.body);
  const packet = `the ${message} message${contents === '' ? '' : ` (${contents})`}`;
  return `${packet} from ${from} to ${to} ${became}`;
}

/**
 * `c1: get "a" → 25 (called at 0.810 s)`.
 * @param isOverlapping whether something else happened during the operation: then the time of the call matters
 */
export function operationText(operation: Operation, isOverlapping = true): string {
  const { client, callUs = 0, type } = operation;
  const { by } = operation.answer ?? {};
  const said = answerText(operation);
  const answer = said === '' ? '' : ` → ${said}`;
  const notes = [
    ...(isOverlapping && type !== 'info' ? [`called at ${(callUs / 1_000_000).toFixed(3)} s`] : []),
    ...(type === 'fail' ? ['refused'] : type === 'info' ? [unknownText(operation)] : []),
  ];
  const ended = notes.length === 0 ? '' : ` (${notes.join(', ')})`;
  return `${client ?? 'a client'}: ${invocationText(operation)}${by === undefined ? '' : ` on ${by}`}${(answer + ended).replace(/(\(status \d+)\) \(/, '$1, ')}`;
}

function unknownText({ return: end, returnUs, answer }: Operation): string {
  // A checker cites a write as unknown if it has not needed its acknowledgement.
  if (end === null && answer?.kind === 'success') return 'the failure does not depend on this answer';
  return returnUs === null ? 'still running' : 'outcome unknown';
}

/** `25`, `409 { error: "sold out" }`; for the operation of a model, `25 (status 200)`. Empty if there is nothing to show. */
export function answerText({ answer, output, key }: Pick<Operation, 'answer' | 'output' | 'key'>): string {
  const { label } = answer ?? {};
  const value = output === undefined ? undefined : valueText(output);
  if (label === undefined || !/^\d{3}\b/.test(label) || key === undefined)
    return [label, value].filter((part) => part !== undefined).join(' ');
  return value === undefined ? `status ${label}` : `${value} (status ${label})`;
}

/** `put "a" 25`. */
export const invocationText = ({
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

/** Formats a field of a log event. Names and identifiers need no quotes. */
const fieldText = (value: unknown): string =>
  typeof value === 'string' && value.length <= 60 ? value : valueText(value);
