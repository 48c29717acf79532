/** The state of one key at one server, and the decisions that depend on it. */
import type { Value } from '../clients.ts';
import type { OperationId } from './client-sessions.ts';
import type { Completed, Operation, Result } from './messages.ts';

export interface KeyRecord {
  readonly key: string;
  readonly value: Value;
  /** The first view of the term for which the server obtained the key. */
  readonly since: number;
  /** The first view of the next owner's term, once that one has taken over. */
  readonly handedOver: number | null;
  readonly completed: readonly Completed[];
}

/**
 * Whether a server may serve a key in the term that starts with view `since`. A copy from an earlier term that was never
 * handed over is still the latest one. It is obtained again all the same, so that every term starts in one way.
 */
export const isServable = (record: KeyRecord | undefined, since: number): boolean =>
  record !== undefined && record.handedOver === null && record.since >= since;

export type HandoverDecision =
  | 'hand over'
  /** The reply was lost. */
  | 'repeat'
  /** This server has not obtained the key from its own predecessor yet. */
  | 'fetch first'
  /** The request is an old duplicate: the key has moved on since. */
  | 'refuse';

/**
 * What to do when the owner since view `since` asks for a key.
 * @param term the first view of the term of this server, which ended with view `since`
 */
export function decideHandover(record: KeyRecord | undefined, since: number, term: number): HandoverDecision {
  if (record?.handedOver === since) return 'repeat';
  if (record !== undefined && (record.since >= since || (record.handedOver ?? 0) > since)) return 'refuse';
  return isServable(record, term) ? 'hand over' : 'fetch first';
}

/**
 * How many sessions are remembered per key. A duplicate that arrives after so many other sessions takes effect again.
 */
const sessionsMax = 64;

/**
 * Applies an operation once: a duplicate gets the result of the first copy. Returns null if the session has moved on
 * since.
 */
export function applyOnce(
  record: KeyRecord,
  operation: Operation,
  { session, sequence }: OperationId,
): { readonly record: KeyRecord; readonly result: Result } | null {
  if (operation.f === 'get') return { record, result: record.value };
  const last = record.completed.find(([name]) => name === session);
  if (last !== undefined && last[1] > sequence) return null;
  if (last !== undefined && last[1] === sequence) return { record, result: last[2] };
  const isPut = operation.f === 'put';
  const succeeds = isPut || record.value === operation.from;
  const result = isPut ? null : succeeds;
  const value = isPut ? operation.value : succeeds ? operation.to : record.value;
  const others = record.completed.filter(([name]) => name !== session).slice(1 - sessionsMax);
  const completed: readonly Completed[] = [...others, [session, sequence, result]];
  return { record: { ...record, value, completed }, result };
}
