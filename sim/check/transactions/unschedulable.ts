/** Decides whether transactions have a schedule, and finds a few of them that have none. */
import type { History, Operation } from '../history.ts';
import { type Analysis, type AnalysisOptions, analyze } from './analysis.ts';
import type { ScheduleRules } from './levels.ts';
import { hasSchedule } from './schedule.ts';
import { StepBudget } from './step-budget.ts';
import { identity, type MicroOperation, microOperations } from './transaction.ts';

/** The orders to try, up to the one that is required. A schedule for a stricter one will do, and is easier to find. */
const orders = ['real-time', 'session', 'none'] as const;

/** The steps of one search: enough for a long history whose first guesses are mostly right, and over within seconds. */
const stepsFor = (transactions: number): number => 10_000_000 + 1000 * transactions;

/** Undefined if the budget ran out. */
export function isSchedulable(
  analysis: Analysis,
  rules: ScheduleRules,
  stepsMax = Number.POSITIVE_INFINITY,
): boolean | undefined {
  const steps = Math.min(stepsMax, stepsFor(analysis.versions.history.length));
  let result: boolean | undefined;
  for (const order of orders.slice(0, orders.indexOf(rules.order) + 1)) {
    result = hasSchedule(analysis, { ...rules, order }, new StepBudget(steps));
    if (result === true) break;
  }
  return result;
}

/** The work of making a counterexample smaller: transactions in all attempts together, and steps in each. */
const transactionsMax = 300_000;
const attemptSteps = 100_000;

/**
 * Leaves out more and more transactions as long as `isWrong` says that the rest contradict each other. Those that read from one
 * that is left out go with it.
 */
export function fewWrong(history: History, isWrong: (part: History) => boolean): History {
  let core = history;
  let left = transactionsMax;
  for (let size = core.length >> 1; size >= 1; size = size === 1 ? 0 : (size + 1) >> 1) {
    // From the end, because nothing depends on the last transactions.
    for (let end = core.length; end > 0 && left > 0; end = Math.min(end - size, core.length)) {
      left -= core.length;
      const part = without(core, core.slice(Math.max(0, end - size), end));
      if (part.length > 0 && isWrong(part)) core = part;
    }
  }
  return core;
}

/** A few transactions of a history without a schedule that have none either. */
export function fewUnschedulable(history: History, options: AnalysisOptions, rules: ScheduleRules): History {
  // Given orders name the writes of all transactions.
  if (Object.keys(options.versionOrders ?? {}).length > 0) return history;
  return fewWrong(
    history,
    (part) => hasSchedule(analyze(part, options), rules, new StepBudget(attemptSteps)) === false,
  );
}

function without(history: History, removed: History): Operation[] {
  const gone = new Set<Operation>();
  const lost = new Set<string>();
  const remove = (operation: Operation) => {
    gone.add(operation);
    for (const step of microOperations(operation)) if (step[0] !== 'r') lost.add(versionsIn(step)[0]!);
  };
  const readsLost = (step: MicroOperation) =>
    step[0] === 'r' && versionsIn(step).some((version) => lost.has(version));
  removed.forEach(remove);
  for (let count = -1; count < gone.size;) {
    count = gone.size;
    for (const operation of history)
      if (!gone.has(operation) && microOperations(operation).some(readsLost)) remove(operation);
  }
  return history.filter((operation) => !gone.has(operation));
}

/** The value of a step together with its key. A list may also be the elements that were appended one by one. */
const versionsIn = ([, key, value]: MicroOperation): string[] =>
  [value, ...(Array.isArray(value) ? value : [])].map((part) => JSON.stringify([key, identity(part)]));
