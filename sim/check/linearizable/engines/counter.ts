/**
 * Counters to which the same amount is always added, in time n log n.
 *
 * As in alternation.ts, the state is the number k of additions so far, and an addition takes effect no earlier than
 * it must: when it returns, or when a read that saw more returns, those that return first going first. A read that
 * saw k additions is satisfied if there were that many at some time since its call; and k takes every value in
 * between. By the argument given there, no linearization is ever behind.
 */
import { endOf, type Operation } from '../../history.ts';
import { amountOf } from '../../models/counter.ts';
import { counted } from '../../plain.ts';
import { calledAt, named, returnedAt } from '../../wording.ts';
import { type EngineDecision, type Illegal, illegalBecause, type LinearizabilityEngine } from '../engine.ts';
import { eventsOf } from './events.ts';
import { PendingByReturn } from './pending.ts';

const conflictMax = 6;

export const counterEngine: LinearizabilityEngine = {
  name: 'equal steps',
  models: ['counter'],
  judge(history, model) {
    let step = 0;
    const operations: Operation[] = [];
    for (const operation of history) {
      const isRead = operation.f === 'read';
      const amount = isRead ? 0 : amountOf(operation);
      if (isRead ? operation.type !== 'ok' : amount === 0) continue;
      operations.push(operation);
      if (isRead) continue;
      if (step !== 0 && amount !== step) {
        return { verdict: 'undecided', reason: `both ${step} and ${amount} are added` };
      }
      step = amount;
    }
    return judgeSteps(operations, model.initial as number, step);
  },
};

function judgeSteps(operations: readonly Operation[], initial: number, step: number): EngineDecision {
  const call = Float64Array.from(operations, (operation) => operation.call);
  const returned = Float64Array.from(operations, endOf);
  const pending = new PendingByReturn(returned);
  const hasCounted = new Uint8Array(operations.length);
  const countAtCall = new Int32Array(operations.length);
  /** For each addition that counts: the operation whose return required it. */
  const requiredBy: Operation[] = [];
  for (const event of eventsOf(call, returned)) {
    const at = event < 0 ? ~event : event;
    const operation = operations[at]!;
    const isRead = operation.f === 'read';
    if (event >= 0) {
      countAtCall[at] = requiredBy.length;
      if (!isRead) pending.add(at);
      continue;
    }
    let goal = requiredBy.length;
    if (isRead) {
      const difference = (operation.output as number) - initial;
      const seen = difference === 0 ? 0 : difference / step;
      if (!Number.isSafeInteger(seen) || seen < 0) return impossibleSum(operation, initial, step);
      const cause = requiredBy[seen];
      if (seen < countAtCall[at]! && cause !== undefined) return tooFew(operations, operation, cause, seen);
      const most = requiredBy.length + pending.size;
      if (seen > most) return tooMany(operation, most, seen);
      goal = Math.max(goal, seen);
    } else if (hasCounted[at] === 0) goal++;
    while (requiredBy.length < goal) {
      const next = pending.take();
      if (next !== undefined) hasCounted[next] = 1;
      requiredBy.push(operation);
    }
  }
  return { verdict: 'linearizable' };
}

function impossibleSum(read: Operation, initial: number, step: number): Illegal {
  const reason =
    step === 0
      ? `nothing was ever added to ${initial}`
      : `no number of additions of ${step} to ${initial} gives that`;
  return illegalBecause('impossible-sum', `${named(read)} returned at ${returnedAt(read)}, but ${reason}`, [
    read,
  ]);
}

function tooMany(read: Operation, most: number, seen: number): Illegal {
  const why =
    `${named(read)} returned at ${returnedAt(read)}. That takes ${counted(seen, 'addition')}, but only ` +
    `${most} had been called by then`;
  return illegalBecause('sum-too-far', why, [read]);
}

/** @param cause returned before the read was called, and required one more addition than the read saw */
function tooFew(operations: readonly Operation[], read: Operation, cause: Operation, seen: number): Illegal {
  const before = operations.filter((operation) => operation.f !== 'read' && endOf(operation) < read.call);
  // Without the additions that it saw, a read would be wrong for another reason.
  let conflict = [read];
  if (cause.f === 'read') conflict = [cause, read];
  else if (before.length > seen && seen < conflictMax - 1) conflict = [...before.slice(0, seen + 1), read];
  const why =
    `${named(read)} was called at ${calledAt(read)}, after ${named(cause)} had returned at ` +
    `${returnedAt(cause)}: by then there had been at least ${counted(seen + 1, 'addition')}`;
  return illegalBecause('sum-too-near', why, conflict);
}
