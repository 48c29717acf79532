/** What a serial run must have in common with each operation of a concurrent one. */
import type { FaultPeriod } from '../availability.ts';
import type { Operation } from '../history.ts';
import type { Interval } from './orders.ts';

/** What only the workload knows about an operation. */
export interface OperationTraits {
  /** It is not meant to change anything. */
  readonly isRead: boolean;
  /** Later operations use a part of its answer. */
  readonly isUsed?: boolean;
  /** It was sent again after an attempt of unknown outcome, so its answer may be one for duplicates. */
  readonly wasRepeated?: boolean;
}

export interface Call extends OperationTraits {
  readonly operation: Operation;
}

/**
 * - `strict`: every answer counts, and the order of lists.
 * - `relaxed`: a read that overlaps a write may see a part of it, as a read with several statements does. Lists may have any order.
 * - `eventual`: only the final state counts.
 */
export type Consistency = 'strict' | 'relaxed' | 'eventual';

export interface Circumstances {
  readonly consistency: Consistency;
  readonly faults: readonly FaultPeriod[];
}

/** An operation that may have taken effect. */
export interface Obligation extends Interval {
  readonly source: Call;
  /** What a serial run must answer if it contains the operation: the same, any success, or anything. */
  readonly demands: 'answer' | 'success' | 'nothing';
  /** A read without a demand, which matters only if it changes something after all. */
  readonly isIdle: boolean;
}

export const isRefusal = ({ status = 0, output }: Pick<Operation, 'status' | 'output'>): boolean =>
  status >= 400 || (status === 0 ? output === false : hasErrors(output));

/** GraphQL reports errors with the status 200, next to `data` that is missing or null. */
function hasErrors(output: unknown): boolean {
  const { errors, data } = (output ?? {}) as { readonly errors?: unknown; readonly data?: object };
  return Array.isArray(errors) && errors.length > 0 && Object.values(data ?? {}).every((one) => one === null);
}

const isUnknown = ({ operation, wasRepeated = false }: Call): boolean =>
  operation.type === 'info' || (wasRepeated && isRefusal(operation));

const endOf = (call: Call): number => (isUnknown(call) ? Number.POSITIVE_INFINITY : call.operation.return!);

/** Whether two operations may have been under way at the same time. */
export const overlaps = (one: Call, other: Call): boolean =>
  one !== other && one.operation.call <= endOf(other) && other.operation.call <= endOf(one);

/** Too Many Requests: the answer depends on time, and promises that nothing was done. */
const rateLimited = 429;

export function obligationsOf(all: readonly Call[], { consistency, faults }: Circumstances): Obligation[] {
  const calls = all.filter(({ operation }) => operation.type !== 'fail' && operation.status !== rateLimited);
  const writes = calls.filter(({ isRead }) => !isRead);
  return calls.map((source): Obligation => {
    const { operation, isRead, isUsed = false, wasRepeated = false } = source;
    const { callUs = 0 } = operation;
    const returnUs = operation.returnUs ?? Number.POSITIVE_INFINITY;
    const own = { source, call: operation.call, end: endOf(source), isOptional: false, isIdle: false };
    const isContended = writes.some((write) => overlaps(source, write));
    // Services report the failure of a database in many ways, also some time after it has ended.
    const mayBeError = isRefusal(operation) && faults.some(({ fromUs }) => fromUs <= returnUs);
    if (isRead) {
      const mayDiffer = consistency === 'eventual' || (consistency === 'relaxed' && isContended);
      if (!isUnknown(source) && !mayDiffer && !mayBeError) return { ...own, demands: 'answer' };
      return { ...own, demands: 'nothing', isOptional: !isUsed, isIdle: !isUsed };
    }
    if (isUnknown(source)) return { ...own, demands: 'nothing', isOptional: true };
    if (consistency === 'eventual') return { ...own, demands: 'nothing', isOptional: isRefusal(operation) };
    if (!isRefusal(operation)) return { ...own, demands: wasRepeated ? 'success' : 'answer' };
    const isDisturbed = faults.some(({ fromUs, toUs }) => fromUs <= returnUs && callUs <= toUs);
    return { ...own, demands: isDisturbed ? 'nothing' : 'answer', isOptional: isContended || mayBeError };
  });
}
