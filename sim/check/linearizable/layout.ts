/** The operations on one key, prepared for the search: typed arrays instead of objects. */
import { endOf, type Operation } from '../history.ts';
import type { Model } from '../models/index.ts';
import { canonical } from '../plain.ts';

/**
 * Arrays are indexed by operation: first the certain ones (`ok`) by call, then the optional ones (`info`). Operations
 * that failed, and optional ones that cannot help to explain an answer, are left out.
 */
export interface HistoryLayout {
  readonly operations: readonly Operation[];
  /** The number of certain operations. */
  readonly certain: number;
  readonly call: Float64Array;
  /** Infinite for optional operations. */
  readonly returned: Float64Array;
  /** The certain operations by return. */
  readonly byReturn: Int32Array;
  readonly isReadOnly: Uint8Array;
  readonly isOverwrite: Uint8Array;
  /** Operations with the same number are identical: they lead from any state to the same one. */
  readonly identity: Int32Array;
  /** The identical operation that comes just before it, by return (certain) or by call (optional); otherwise -1. */
  readonly twin: Int32Array;
  /**
   * The bit of an operation in the window. Two operations share one only if the first returned before the second was
   * called.
   */
  readonly bit: Int32Array;
  /** The 32-bit words of the window for certain operations, and after them those for optional ones. */
  readonly certainWords: number;
  readonly optionalWords: number;
}

export function layOut(history: readonly Operation[], model: Model): HistoryLayout {
  const byCall = (left: Operation, right: Operation): number => left.call - right.call;
  const ok = history.filter(({ type }) => type === 'ok').sort(byCall);
  const matters = model.mattering?.(history) ?? (() => true);
  const optional = history
    .filter((operation) => operation.type === 'info' && !model.isReadOnly(operation) && matters(operation))
    .sort(byCall);
  const operations = [...ok, ...optional];
  const certain = ok.length;
  const call = Float64Array.from(operations, (operation) => operation.call);
  const returned = Float64Array.from(operations, endOf);
  const byReturn = Int32Array.from(ok.keys()).sort((a, b) => returned[a]! - returned[b]! || a - b);
  return {
    operations,
    certain,
    call,
    returned,
    byReturn,
    isReadOnly: Uint8Array.from(operations, (operation) => Number(model.isReadOnly(operation))),
    isOverwrite: Uint8Array.from(operations, (operation) => Number(model.isOverwrite(operation))),
    ...twinsOf(operations, byReturn, model),
    ...bitsOf(call, returned, byReturn),
  };
}

function twinsOf(
  operations: readonly Operation[],
  byReturn: Int32Array,
  { isPersonal = false }: Model,
): Pick<HistoryLayout, 'identity' | 'twin'> {
  const numbers = new Map<string, number>();
  const identity = new Int32Array(operations.length);
  const twin = new Int32Array(operations.length);
  const last: number[] = [];
  const optional = Array.from(operations.keys()).slice(byReturn.length);
  for (const at of [...byReturn, ...optional]) {
    const { type, f, value, output, process } = operations[at]!;
    const answer = type === 'ok' ? canonical(output) : '?';
    const text = `${f} ${canonical(value)} → ${answer}${isPersonal ? ` ${process}` : ''}`;
    const number = numbers.get(text) ?? numbers.size;
    numbers.set(text, number);
    identity[at] = number;
    twin[at] = last[number] ?? -1;
    last[number] = at;
  }
  return { identity, twin };
}

function bitsOf(
  call: Float64Array,
  returned: Float64Array,
  byReturn: Int32Array,
): Pick<HistoryLayout, 'bit' | 'certainWords' | 'optionalWords'> {
  const certain = byReturn.length;
  const bit = new Int32Array(call.length);
  const free: number[] = [];
  let used = 0;
  let returns = 0;
  for (let operation = 0; operation < certain; operation++) {
    while (returned[byReturn[returns]!]! < call[operation]!) free.push(bit[byReturn[returns++]!]!);
    bit[operation] = free.pop() ?? used++;
  }
  const certainWords = Math.ceil(used / 32);
  for (let operation = certain; operation < call.length; operation++) {
    bit[operation] = certainWords * 32 + operation - certain;
  }
  return { bit, certainWords, optionalWords: Math.ceil((call.length - certain) / 32) };
}
