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

/** Whether a violation of linearizability is about plain reads and writes. A model of the user's may have one of these names, too. */
export const isAboutRegisters = ({ evidence, about: { operations = [] } }: Violation): boolean =>
  evidence?.type === 'linearizability' &&
  ['kv', 'register', 'cas-register'].includes(evidence.model) &&
  operations.every(isWellFormed);

export const isWellFormed = ({ f, value }: Operation): boolean => f !== 'cas' || Array.isArray(value);

/** The value that an operation has left behind, or found. */
export const valueAfter = (operation: Operation): unknown =>
  (writtenBy(operation) ?? readBy(operation))?.value ?? null;

/** Undefined if the violation is not about registers, or if what the read has returned is not an older value. */
export function missedWriteIn(violation: Violation): MissedWrite | undefined {
  const { evidence, about } = violation;
  const { operations = [] } = about;
  const read =
    evidence?.type === 'linearizability' && isAboutRegisters(violation)
      ? evidence.next[0]?.operation
      : evidence?.type === 'reads' && evidence.rule === 'stale-read'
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
