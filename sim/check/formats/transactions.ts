/**
 * Transactions as published histories write them. Elle's may lack `:f`, `:process`, or the invocations; Knossos calls
 * the micro-operations `:read` and `:write`.
 *
 *     {:type :ok, :value [[:append :x 1] [:r :y [1]]]}
 */
import { canonical } from '../plain.ts';
import type { EventType } from './format.ts';

const names: ReadonlyMap<unknown, string> = new Map([
  ['r', 'r'],
  ['read', 'r'],
  ['w', 'w'],
  ['write', 'w'],
  ['append', 'append'],
]);

/** The relevant fields of an event or an operation. */
interface Fields {
  readonly f?: unknown;
  readonly value?: unknown;
  readonly output?: unknown;
}

/** Gives the steps of a transaction their usual names. Other operations are returned unchanged. */
export function withUsualNames<Given extends Fields>(fields: Given): Given {
  const { f, value, output } = fields;
  const isNamed = f !== undefined && f !== null;
  if (isNamed && f !== 'txn') return fields;
  const [requested, answered] = [renamed(value), renamed(output)];
  if (requested === undefined && answered === undefined) return fields;
  return {
    ...fields,
    f: 'txn',
    ...(requested !== undefined && { value: requested }),
    ...(answered !== undefined && { output: answered }),
  };
}

/** Undefined if a value is not a list of micro-operations. */
function renamed(value: unknown): unknown[] | undefined {
  if (!Array.isArray(value) || value.length === 0) return undefined;
  const steps = value.map((step: unknown) =>
    Array.isArray(step) && step.length >= 2 && names.has(step[0])
      ? [names.get(step[0]), ...step.slice(1)]
      : undefined,
  );
  return steps.includes(undefined) ? undefined : steps;
}

/** Numbers the processes of transactions without one: each gets its own. */
export class UnnamedProcesses {
  readonly #pending: { readonly process: number; readonly request: string }[] = [];
  #count = 0;

  /** A completion belongs to the first pending invocation with the same request. */
  of(type: EventType, value: unknown): number {
    const request = requestIn(value);
    if (type !== 'invoke') {
      const at = this.#pending.findIndex((pending) => pending.request === request);
      const [invoked] = this.#pending.splice(Math.max(0, at), 1);
      if (invoked !== undefined) return invoked.process;
    }
    const process = this.#count++;
    if (type === 'invoke') this.#pending.push({ process, request });
    return process;
  }
}

/** A transaction without what it read. */
const requestIn = (value: unknown): string =>
  Array.isArray(value)
    ? canonical(value.map(([f, key, argument]) => [f, key, f === 'r' ? null : argument]))
    : '';
