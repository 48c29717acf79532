/** What a serial run must have in common with each operation of a concurrent one. */
import { isThrottled } from '../answers.ts';
import type { FaultPeriod } from '../availability.ts';
import type { Operation } from '../history.ts';
import type { Omission } from './omissions.ts';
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
  /** Why its answer is not compared, if less than that is demanded or an order leaves it out. */
  readonly waiver?: Omission['reason'];
  /** A read without a demand, which matters only if it changes something after all. */
  readonly isIdle: boolean;
}

/** Whether the system has turned an operation down. Without a classification, that is a condition which did not hold. */
export const isRefusal = ({ answer, output }: Pick<Operation, 'answer' | 'output'>): boolean =>
  answer === undefined ? output === false : answer.kind !== 'success';

const isUnknown = ({ operation, wasRepeated = false }: Call): boolean =>
  operation.type === 'info' || (wasRepeated && isRefusal(operation));

const endOf = (call: Call): number => (isUnknown(call) ? Number.POSITIVE_INFINITY : call.operation.return!);

/** Whether two operations may have been under way at the same time. */
export const overlaps = (left: Call, right: Call): boolean =>
  left !== right && left.operation.call <= endOf(right) && right.operation.call <= endOf(left);

export function obligationsOf(all: readonly Call[], { consistency, faults }: Circumstances): Obligation[] {
  const calls = all.filter(({ operation }) => operation.type !== 'fail' && !isThrottled(operation));
  const writes = calls.filter(({ isRead }) => !isRead);
  return calls.map((source): Obligation => {
    const { operation, isRead, isUsed = false, wasRepeated = false } = source;
    const { callUs = 0 } = operation;
    const returnUs = operation.returnUs ?? Number.POSITIVE_INFINITY;
    const usual = { source, call: operation.call, end: endOf(source), isOptional: false, isIdle: false };
    const isContended = writes.some((write) => overlaps(source, write));
    // Services report the failure of a database in many ways, also some time after it has ended.
    const mayBeError = isRefusal(operation) && faults.some(({ fromUs }) => fromUs <= returnUs);
    if (isRead) {
      const mayDiffer = consistency === 'eventual' || (consistency === 'relaxed' && isContended);
      if (!isUnknown(source) && !mayDiffer && !mayBeError) return { ...usual, demands: 'answer' };
      const waiver = !mayDiffer ? 'refusal' : consistency === 'eventual' ? 'eventual' : 'overlap';
      return { ...usual, demands: 'nothing', waiver, isOptional: !isUsed, isIdle: !isUsed };
    }
    if (isUnknown(source)) return { ...usual, demands: 'nothing', waiver: 'retry', isOptional: true };
    if (consistency === 'eventual')
      return { ...usual, demands: 'nothing', waiver: 'eventual', isOptional: isRefusal(operation) };
    if (!isRefusal(operation))
      return { ...usual, demands: wasRepeated ? 'success' : 'answer', waiver: 'retry' };
    const isDisturbed = faults.some(({ fromUs, toUs }) => fromUs <= returnUs && callUs <= toUs);
    return {
      ...usual,
      demands: isDisturbed ? 'nothing' : 'answer',
      waiver: 'refusal',
      isOptional: isContended || mayBeError,
    };
  });
}
