/** The operations that a violation is about, as texts for a table. */
import type { Operation } from './history.ts';
import { idOf, show } from './plain.ts';
import type { MicroOperation } from './transactions/transaction.ts';
import type { Violation } from './verdict.ts';
import { calledAt, formatAction, formatCaller, returnedAt } from './wording.ts';

export interface Witness {
  readonly operation: Operation;
  /** The name of a transaction in the message: `T1`. */
  readonly name?: string;
  readonly who: string;
  /** `put 7`, `get → null`, `append x 1, r y [2]`. */
  readonly what: string;
  readonly called: string;
  /** `never` if it was still waiting at the end. */
  readonly returned: string;
}

const witnessesMax = 40;

/** The operations of `about`, by call; at most 40. */
export function witnessesOf({ about: { operations = [] } }: Violation): Witness[] {
  return operations
    .map((operation, at): Witness => {
      const isTransaction = operation.f === 'txn';
      return {
        operation,
        ...(isTransaction && { name: `T${at + 1}` }),
        who: formatCaller(operation),
        what: `${isTransaction ? transactionText(operation) : formatAction(operation)}${operation.type === 'fail' ? ' (failed)' : ''}`,
        called: calledAt(operation),
        returned: returnedAt(operation),
      };
    })
    .sort((left, right) => left.operation.call - right.operation.call)
    .slice(0, witnessesMax);
}

function transactionText({ type, value, output }: Operation): string {
  const steps = type === 'ok' ? output : value;
  if (!Array.isArray(steps)) return `txn ${show(value)}`;
  return (steps as MicroOperation[])
    .map(([f, key, stored]) => `${f} ${idOf(key)} ${f === 'r' && type !== 'ok' ? '?' : show(stored)}`)
    .join(', ');
}
