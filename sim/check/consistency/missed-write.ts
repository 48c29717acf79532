/** Finds the stale read among the operations that a violation cites. */
import { endOf, type Operation } from '../history.ts';
import { same } from '../plain.ts';
import type { Violation } from '../verdict.ts';
import { readBy, writtenBy } from './registers.ts';

export interface MissedWrite {
  /** A read, or a compare-and-set that has succeeded. */
  readonly read: Operation;
  /** The latest operation that had returned before `read` was called, and had written or found another value under its key. */
  readonly newer: Operation;
}

const registerModels = ['kv', 'register', 'cas-register'];
const rulesOfMissedWrites = ['stale-read', 'cycle', 'WriteCOInitRead', 'WriteCORead', 'WriteHBInitRead'];

/** The value that an operation has left behind, or found. */
export const valueAfter = (operation: Operation): unknown =>
  (writtenBy(operation) ?? readBy(operation))?.value ?? null;

/** Undefined if the violation is not about registers, or if what the read has returned is not an older value. */
export function missedWriteIn({ evidence, about: { operations = [] } }: Violation): MissedWrite | undefined {
  const read =
    evidence?.type === 'linearizability' && registerModels.includes(evidence.model)
      ? evidence.next[0]?.operation
      : evidence?.type === 'reads' && rulesOfMissedWrites.includes(evidence.rule)
        ? operations.findLast((operation) => readBy(operation) !== undefined)
        : undefined;
  const found = read && readBy(read);
  if (read === undefined || found === undefined) return undefined;
  const value = found.value ?? null;
  const others = operations.filter(({ call, key }) => call !== read.call && key === read.key);
  const isFromFuture = others.some((other) => other.call > endOf(read) && same(valueAfter(other), value));
  const newer = others.findLast(
    (other) =>
      other.type === 'ok' &&
      endOf(other) < read.call &&
      (writtenBy(other) ?? readBy(other)) !== undefined &&
      !same(valueAfter(other), value),
  );
  return newer === undefined || isFromFuture ? undefined : { read, newer };
}
