/**
 * Sequential consistency (Lamport, *How to Make a Multiprocessor Computer That Correctly Executes Multiprocess
 * Programs*, IEEE TC 1979): one order of all operations, on all keys, explains every answer and keeps the order of
 * each process. Unlike linearizability, it may ignore real time between processes.
 *
 * A history that is linearizable is also sequentially consistent, and one that is sequentially consistent is causally
 * convergent. Both are quickly decided. In between the problem is NP-complete (Gibbons & Korach, *Testing Shared
 * Memories*, SIAM J. Comput. 1997), so an order is searched for with a budget.
 */

import type { CheckerLimits } from '../checker.ts';
import { assertWellFormed, type History, type Operation } from '../history.ts';
import { smallest } from '../linearizable/engines/smallest.ts';
import { linearizable } from '../linearizable/linearizable.ts';
import { assertUnderstood, kv } from '../models/index.ts';
import { canonical, counted } from '../plain.ts';
import { failed, inconclusive, passed, shownByOperations, type Verdict, type Violation } from '../verdict.ts';
import { namedWithKey } from '../wording.ts';
import { causal } from './causal.ts';
import { findOrder, type OrderBudget } from './interleaving.ts';
import { readBy, writtenBy } from './registers.ts';

export interface SequentialOptions extends CheckerLimits {
  readonly initial?: unknown;
}

const name = 'sequential';
const answering: ReadonlySet<string> = new Set(['read', 'get', 'cas']);
const stepsDefault = 5_000_000;
const linearizableSteps = 1_000_000;
/** The steps for each attempt to explain a violation with fewer operations, and of all of them. */
const coreSteps = 50_000;
const coreStepsMax = 2_000_000;
const namedMax = 6;

/**
 * Judges reads, writes, deletes and cas. An operation of unknown outcome is the last one of its process. It may take
 * effect at any time after the others of its process, or never.
 * @throws HistoryError if the history is malformed, or has other functions
 */
export function sequential(history: History, options: SequentialOptions = {}): Verdict {
  assertWellFormed(history);
  assertUnderstood(kv, history);
  const { initial = null, steps = stepsDefault, watch } = options;
  const relevant = history.filter(({ type }) => type !== 'fail');
  if (!relevant.some(({ f, type }) => type === 'ok' && answering.has(f))) {
    return inconclusive('no read succeeded, so there was nothing to judge');
  }
  const isOver = (): boolean => watch?.(0, 0) === false;
  if (!touches(relevant)) {
    const model = { ...kv, initial };
    const limits = { budget: { steps: linearizableSteps }, coreSteps: 0, ...(watch && { watch }) };
    if (linearizable(relevant, model, limits).verdict === 'passed') return passed;
  }
  const weaker = causal(history, { variant: 'convergence', session: 'process', initial });
  if (weaker.verdict === 'failed') {
    return failed(...weaker.violations.map((violation) => ({ ...violation, check: name })));
  }
  const outcome = findOrder(relevant, initial, { steps, isOver });
  if (outcome === 'found') return passed;
  if (outcome === 'none') return failed(violationBy(relevant, initial, isOver));
  const reason = `the search for one order of ${counted(relevant.length, 'operation')} ran out of ${outcome}`;
  return inconclusive(reason, outcome);
}

/** Whether a process begins an operation at the very time at which another one returns: linearizability may swap them. */
function touches(history: History): boolean {
  const returns = new Set<string>();
  for (const { process, return: returned } of history) returns.add(`${process} ${returned}`);
  return history.some(({ process, call }) => returns.has(`${process} ${call}`));
}

function violationBy(history: History, initial: unknown, isOver: () => boolean): Violation {
  let left = coreStepsMax;
  const budget: OrderBudget = { steps: coreSteps, isOver: () => left <= 0 || isOver() };
  const few = smallest(history, (some) => {
    const rest = closed(some, history);
    left -= rest.length + 1;
    return findOrder(rest, initial, budget, () => left--) === 'none';
  });
  const core = closed(few, history);
  const byCall = core.toSorted((first, right) => first.call - right.call);
  const byProcess = Map.groupBy(byCall, ({ process }) => process);
  const listed = core.slice(0, namedMax).map(namedWithKey).join(', ');
  const more = core.length > namedMax ? ` and ${core.length - namedMax} others` : '';
  return {
    check: name,
    message: `no single order of the operations, in which each process keeps its own order, explains ${listed}${more}`,
    ...shownByOperations(core),
    explanation: [
      ...[...byProcess.values()]
        .filter(({ length }) => length > 1)
        .map(
          (ofProcess) =>
            `One process ran these operations in order: ${ofProcess.slice(0, namedMax).map(namedWithKey).join('; ')}.`,
        ),
      'No sequence that keeps these orders lets every read return what was written last.',
    ],
    evidence: { type: 'reads', rule: 'no-order' },
  };
}

/**
 * Leaves out operations that may have found what some other operation of the history wrote. What remains has an order
 * if the history has one: without some writes, everything else still finds the value that it found.
 */
function closed(some: readonly Operation[], history: History): readonly Operation[] {
  const nameOf = ({ key }: Operation, value: unknown): string => canonical([key, value]);
  let rest = some;
  for (;;) {
    const present = new Set(rest);
    const missing = new Set<string>();
    const changedKeys = new Set<string | undefined>();
    for (const operation of history) {
      const written = writtenBy(operation);
      if (written === undefined || present.has(operation)) continue;
      missing.add(nameOf(operation, written.value));
      changedKeys.add(operation.key);
    }
    const kept = rest.filter((operation) => {
      const { f, key, value, output } = operation;
      // A refused cas found any other value.
      if (f === 'cas' && output === false) return !changedKeys.has(key);
      const found = f === 'cas' ? { value: (value as [unknown, unknown])[0] } : readBy(operation);
      return found === undefined || !missing.has(nameOf(operation, found.value));
    });
    if (kept.length === rest.length) return rest;
    rest = kept;
  }
}
