/** The faults, operations and random choices of a shrunk run, in words. */
import type {
  Decision,
  FaultOf,
  PacketDecision,
  ScriptedOperation,
  TimedFault,
} from '../../sim/engine/index.ts';
import { counted, span } from '../numbers.ts';
import { faultName } from './faults.ts';

/** More random choices than this are counted instead of listed. */
const drawsMax = 20;

export function decisionTexts(decisions: readonly Decision[]): string[] {
  const isDraw = ({ type }: Decision) => type === 'packet' || type === 'draw';
  const draws = decisions.filter(isDraw);
  const more = draws.length - drawsMax;
  const shown = decisions.filter((decision) => !isDraw(decision) || draws.indexOf(decision) < drawsMax);
  return [...shown.map(decisionText), ...(more > 0 ? [`and ${counted(more, 'more random choice')}`] : [])];
}

function decisionText(decision: Decision): string {
  switch (decision.type) {
    case 'fault':
      return faultText(decision.line);
    case 'operation':
      return operationText(decision.operation);
    case 'packet':
      return packetText(decision);
    case 'draw':
      return `${decision.label}, random choice ${decision.ordinal + 1}: ${decision.value}`;
  }
}

function faultText(line: TimedFault): string {
  const { fault, forUs } = line;
  const name = faultName(line);
  const lasts = forUs === undefined ? '' : ` for ${span(forUs)}`;
  return fault.kind === 'kill' ? `${name}${killText(fault, lasts)}` : `${name}${lasts}`;
}

function killText({ afterEffects = [], restartAfterUs, storage }: FaultOf<'kill'>, lasts: string): string {
  const after = afterEffects.some((effects) => effects > 0)
    ? `, ${afterEffects.join(' and ')} effects later`
    : '';
  const back = restartAfterUs === undefined ? lasts : `, restart after ${span(restartAfterUs)}`;
  return `${after}, disk: ${storage}${back}`;
}

function operationText({ client, atUs, f, key, value }: ScriptedOperation): string {
  const on = key === undefined ? '' : ` "${key}"`;
  const asked = value === undefined ? '' : ` ${JSON.stringify(value)}`;
  return `${client} ${f}${on}${asked} at ${atUs / 1_000_000} s`;
}

/** `appendEntries message 3 from n1 to n2: lost`. */
function packetText({ message, ordinal, from, to, aspect, value, delayUs, fault }: PacketDecision): string {
  const why = fault === undefined ? '' : ` (${fault})`;
  const known: Readonly<Record<string, string>> = {
    loss: 'lost',
    duplicate: 'duplicated',
    corrupt: 'corrupted',
    reorder: 'overtaken',
    postponed: 'postponed until after the next event of its receiver',
    tie: 'delivered after another message that arrived at the same time',
    delay: delayUs === undefined ? 'late' : `took ${span(delayUs)}`,
    'copy delay': delayUs === undefined ? 'copy late' : `copy took ${span(delayUs)}`,
  };
  return `${message} message ${ordinal + 1} from ${from} to ${to}: ${known[aspect] ?? `${aspect} ${value}`}${why}`;
}
