/**
 * Eventual convergence (Vogels, *Eventually Consistent*, CACM 2009): after the last write, all reads come to agree.
 */
import { assertWellFormed, type History, type Operation } from '../history.ts';
import { assertUnderstood, kv } from '../models/index.ts';
import { canonical, counted, show, showUs } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { calledAt, named, namedWithKey, returnedAt } from '../wording.ts';
import { readBy, writtenBy } from './registers.ts';

export interface ConvergenceOptions {
  /**
   * How long after the last write to a key ended, or was given up, reads may still disagree, in virtual microseconds.
   */
  readonly settleUs: number;
  readonly initial?: unknown;
}

const name = 'convergence';

/**
 * Reads of a key that are called more than `settleUs` after its last write ended all return the same value, and one
 * that was written: the initial one only if no write succeeded. Which of the writes wins does not matter.
 *
 * A key is judged if it has two such reads and no write to it was pending at the end. Inconclusive if there is no such
 * key. Without virtual times, positions count as microseconds.
 * @throws HistoryError if the history is malformed, or has functions other than reads, writes, deletes and cas
 */
export function convergence(history: History, { settleUs, initial = null }: ConvergenceOptions): Verdict {
  assertWellFormed(history);
  assertUnderstood(kv, history);
  const violations: Violation[] = [];
  let judged = 0;
  const parts = Map.groupBy(history, (operation) => operation.key);
  for (const part of parts.values()) {
    const last = lastWriteIn(part);
    if (last === 'pending') continue;
    const [first, ...others] = part
      .filter((operation) => readBy(operation) !== undefined && writtenBy(operation) === undefined)
      .filter((read) => last === undefined || isAfter(read, last, settleUs))
      .sort((left, right) => left.call - right.call);
    if (first === undefined || others.length === 0) continue;
    judged++;
    const violation = disagreement(first, others, last, settleUs) ?? wrongValue(first, part, initial);
    if (violation !== undefined) violations.push(violation);
  }
  if (violations.length > 0) return failed(...violations);
  if (judged > 0) return passed;
  const settled = settleUs === 0 ? '' : ` and ${showUs(settleUs)} had passed`;
  return inconclusive(
    `none of ${counted(parts.size, 'key')} was read twice after its last write had ended${settled}, so ` +
      'nothing shows whether reads converge',
  );
}

/** The write that ended last; `pending` if one never did. */
function lastWriteIn(part: readonly Operation[]): Operation | 'pending' | undefined {
  let last: Operation | undefined;
  for (const operation of part) {
    if (operation.type === 'fail' || writtenBy(operation) === undefined) continue;
    if (operation.return === null) return 'pending';
    if (last === undefined || endedAt(last) < operation.return) last = operation;
  }
  return last;
}

/** Where an operation returned or was given up. */
const endedAt = (operation: Operation): number => operation.return ?? Number.POSITIVE_INFINITY;

function isAfter(read: Operation, last: Operation, settleUs: number): boolean {
  if (endedAt(last) >= read.call) return false;
  return settleUs === 0 || (last.returnUs ?? endedAt(last)) + settleUs < (read.callUs ?? read.call);
}

function disagreement(
  first: Operation,
  others: readonly Operation[],
  last: Operation | undefined,
  settleUs: number,
): Violation | undefined {
  const agreed = canonical(readBy(first)?.value);
  const other = others.find((read) => canonical(readBy(read)?.value) !== agreed);
  if (other === undefined) return undefined;
  const settled = settleUs === 0 ? '' : `, more than ${showUs(settleUs)} before`;
  const quiet =
    last === undefined
      ? 'although the key was never written'
      : `although the last write, ${named(last)}, had ${last.type === 'info' ? 'been given up' : 'ended'} at ${returnedAt(last)}${settled}`;
  return {
    check: name,
    message:
      `${namedWithKey(first)} (called at ${calledAt(first)}) and ${named(other)} (called at ` +
      `${calledAt(other)}) disagree, ${quiet}`,
    ...shownByOperations(last === undefined ? [first, other] : [last, first, other]),
    evidence: { type: 'reads', rule: 'disagreement' },
  };
}

/** All reads agree on a value that was never written, or on the initial one although a write succeeded. */
function wrongValue(read: Operation, part: readonly Operation[], initial: unknown): Violation | undefined {
  const value = canonical(readBy(read)?.value);
  let succeeded: Operation | undefined;
  for (const operation of part) {
    const written = writtenBy(operation);
    if (written === undefined || operation.type === 'fail') continue;
    if (canonical(written.value) === value) return undefined;
    if (operation.type === 'ok') succeeded = operation;
  }
  const isInitial = value === canonical(initial);
  if (isInitial && succeeded === undefined) return undefined;
  const why =
    isInitial && succeeded !== undefined
      ? `the initial value, although ${namedWithKey(succeeded)} succeeded`
      : 'which was never written';
  return {
    check: name,
    message: `all reads agree on ${show(readBy(read)?.value)} at the end, ${why}; the first is ${namedWithKey(read)}`,
    ...shownByOperations(succeeded === undefined ? [read] : [succeeded, read]),
    evidence: { type: 'reads', rule: isInitial ? 'lost-write' : 'thin-air-read' },
  };
}
