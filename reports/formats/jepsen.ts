/** The history of a run as Jepsen writes it: EDN, one event per line, for Jepsen's own checkers and `skerry check`. */
import type { Operation } from '../../sim/engine/index.ts';
import type { Reporter } from '../style.ts';
import { runsOf } from './runs.ts';

export const jepsenReporter: Reporter = {
  name: 'jepsen',
  needs: 'record',
  about: "the history of the first recorded run in Jepsen's EDN",
  isForPrograms: true,
  end: (report) => jepsenEdn(runsOf(report)[0]?.run.outcome.record?.history ?? []),
};

/** Jepsen's models know registers by these names. */
const functions: Readonly<Record<string, string>> = { get: 'read', put: 'write' };

/** Operations on keys have values `[key value]`, as of `jepsen.independent`. Times are nanoseconds. */
function jepsenEdn(history: readonly Operation[]): string {
  const events = history.flatMap((operation) => {
    const { call, return: end, callUs = call, returnUs = end, type, value, output, f } = operation;
    const isFailedCas = f === 'cas' && output === false;
    const outcome = type === 'ok' && isFailedCas ? 'fail' : type;
    const answer = type === 'ok' && output !== undefined && typeof output !== 'boolean' ? output : value;
    const invoke = { at: call, line: formatEvent(operation, 'invoke', value, callUs) };
    if (end === null) return [invoke];
    return [invoke, { at: end, line: formatEvent(operation, outcome, answer, returnUs ?? callUs) }];
  });
  return events
    .sort((left, right) => left.at - right.at)
    .map(({ line }, index) => `${line}, :index ${index}}`)
    .join('\n');
}

function formatEvent({ process, f, key }: Operation, type: string, value: unknown, atUs: number): string {
  const shown = key === undefined ? edn(value) : `[${edn(key)} ${edn(value)}]`;
  return `{:process ${process}, :type :${type}, :f :${functions[f] ?? f}, :value ${shown}, :time ${Math.round(atUs * 1000)}`;
}

/** Strings have the same escapes in EDN as in JSON. */
function edn(value: unknown): string {
  if (value === undefined || value === null) return 'nil';
  if (Array.isArray(value)) return `[${value.map(edn).join(' ')}]`;
  if (typeof value !== 'object') return JSON.stringify(value);
  return `{${Object.entries(value)
    .map(([key, part]) => `${JSON.stringify(key)} ${edn(part)}`)
    .join(', ')}}`;
}
