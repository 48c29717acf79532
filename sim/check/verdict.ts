/**
 * What a checker can say: passed, failed or inconclusive. A check that ran out of its budget, or had nothing to judge,
 * has not passed.
 */

import type { Cause } from './cause.ts';
import type { ViolationDiagnosis } from './diagnosis.ts';
import type { Evidence, ShownState } from './evidence.ts';
import type { Operation } from './history.ts';

/**
 * Identifies what is involved in a violation. Counterexamples, shrinking and reports use these fields to select the relevant
 * parts of the trace and history, and never parse `Violation.message`. Every built-in check provides at least one operation,
 * machine or id.
 */
export interface Subject {
  /**
   * The operations that contradict each other, in the order in which they were called. Transactions are instead ordered as the
   * message numbers them (T1, T2 and so on).
   */
  readonly operations?: readonly Operation[];
  /**
   * The machines whose exposed state shows the violation. These can be servers or clients, such as two clients that both believe
   * they hold a lock. The clients that performed `operations` are not repeated here.
   */
  readonly hosts?: readonly string[];
  readonly key?: string;
  /** The term, epoch, view or ballot number in which the violation occurred. */
  readonly epoch?: number;
  /**
   * Identifiers that also appear in logs and responses, such as the id of a transaction, saga or lock owner, or an id that was
   * issued twice.
   */
  readonly ids?: readonly string[];
  /**
   * The times at which the conflicting states began, in virtual microseconds. For example, these could be the moments at which
   * two clients acquired the same lock.
   */
  readonly sinceUs?: readonly number[];
  /** The first of the rows for which an invariant about data does not hold, as JSON. */
  readonly rows?: readonly unknown[];
  /** The queries with which that invariant has found them. */
  readonly queries?: readonly string[];
}

/** One violation of a guarantee, as plain JSON data. */
export interface Violation {
  /** The name of the check that failed. */
  readonly check: string;
  /** A human-readable sentence that describes the violation. It is not meant to be parsed. */
  readonly message: string;
  readonly about: Subject;
  /** The time at which the violation became visible, in virtual microseconds since the start of the run. */
  readonly atUs?: number;
  /** A human-readable explanation, with one sentence for each step of the reasoning. */
  readonly explanation?: readonly string[];
  /** Further details that `about` does not cover. Their structure depends on the kind of checker. */
  readonly evidence?: Evidence;
  /** Identifies the bug behind the violation. If the check does not set it, skerry fills it in during the run. */
  readonly cause?: Cause;
  /**
   * Shrinking only accepts a smaller run whose violation has the same variant. Without one, it compares whether `about` has operations,
   * machines and ids.
   */
  readonly variant?: string;
  /** Set by skerry if the run has another anomaly of this check too, to which shrinking must not stray. */
  readonly keepsAnomaly?: true;
  /** What else the run shows about it. skerry fills this in, and leaves it out if there is nothing to add. */
  readonly diagnoses?: readonly ViolationDiagnosis[];
}

/** The check had something to judge, and found no violation. */
export interface Passed {
  readonly verdict: 'passed';
  /** How many operations or states it has judged. Default: all that it has seen. With 0, it counts as having had no subject. */
  readonly judged?: number;
  /** How long the system took to recover from its faults, in virtual microseconds, if the check measures that. */
  readonly recoveredUs?: number;
  /** How much it has left out, by reason. Reports show these counts. */
  readonly unjudged?: Readonly<Record<string, number>>;
}

/** The check found a violation. A larger budget would not change that. */
export interface Failed {
  readonly verdict: 'failed';
  /** The violations that were found. There is always at least one. */
  readonly violations: readonly Violation[];
  /** Set by a liveness check if there is no point in waiting any longer. */
  readonly isFinal?: true;
}

/** The budgets of checkers. */
export type Budget = 'steps' | 'memory' | 'time';

/** The check could not decide: its budget ran out, or there was nothing to judge. This never counts as passed. */
export interface Inconclusive {
  readonly verdict: 'inconclusive';
  /** A sentence that explains why the check could not decide and how far it got. */
  readonly reason: string;
  /**
   * The budget that ran out. Increasing it may allow the check to decide. If this is absent, the history or run did not contain
   * enough evidence.
   */
  readonly budget?: Budget;
  /** Set if the check has seen something that may be a violation, such as operations that it cannot read. No other seed makes up for that. */
  readonly mayHideViolation?: true;
  /** Set by a liveness check if waiting may decide it. */
  readonly isPending?: boolean;
}

/**
 * The result of a check. Use the `verdict` field to tell the three cases apart, and use `passed`, `failed` and `inconclusive` to
 * create them.
 *
 * @example
 * import type { Verdict } from 'skerry';
 *
 * const messagesOf = (result: Verdict) => (result.verdict === 'failed' ? result.violations.map(({ message }) => message) : []);
 */
export type Verdict = Passed | Failed | Inconclusive;

/** The verdict of a check that found no violation. See `failed` for an example. */
export const passed: Passed = { verdict: 'passed' };

/**
 * Creates a failed verdict from one or more violations.
 *
 * @example
 * import { type Check, failed, inconclusive, passed } from 'skerry';
 *
 * const name = 'short-visits';
 * export const shortVisits: Check = {
 *   name,
 *   about: 'Clients make at most ten requests.',
 *   kind: 'history',
 *   judge({ history }) {
 *     if (history.length === 0) return inconclusive('there were no requests');
 *     const [eleventh] = history.slice(10);
 *     if (eleventh === undefined) return passed;
 *     return failed({ check: name, message: `${history.length} requests`, about: { operations: [eleventh] } });
 *   },
 * };
 *
 * @throws RangeError if you pass no violations.
 */
export function failed(...violations: readonly Violation[]): Failed {
  if (violations.length === 0) throw new RangeError('a failed verdict needs at least one violation');
  return { verdict: 'failed', violations };
}

/**
 * Creates the verdict for a check that cannot decide. See `failed` for an example.
 *
 * @param reason An explanation, written as a sentence without a full stop, such as `there were no requests`.
 * @param budget The budget that ran out, if increasing it might allow the check to decide.
 */
export function inconclusive(reason: string, budget?: Budget): Inconclusive {
  return { verdict: 'inconclusive', reason, ...(budget !== undefined && { budget }) };
}

/** The verdict of a liveness check that waiting cannot change. */
export const failedForGood = (...violations: readonly Violation[]): Failed => ({
  isFinal: true,
  ...failed(...violations),
});

/** The verdict of a liveness check that needs more time to decide. The reason is shown if it does not get that. */
export const pending = (reason: string): Inconclusive => ({ isPending: true, ...inconclusive(reason) });

/**
 * Combines verdicts: failed if any is, with all violations in order; otherwise inconclusive if any is, with all reasons;
 * otherwise passed, even if there are none.
 */
export function combined(verdicts: Iterable<Verdict>): Verdict {
  const violations: Violation[] = [];
  const reasons: string[] = [];
  let budget: Budget | undefined;
  let mayHideViolation = false;
  for (const verdict of verdicts) {
    switch (verdict.verdict) {
      case 'passed':
        break;
      case 'failed':
        violations.push(...verdict.violations);
        break;
      case 'inconclusive':
        reasons.push(verdict.reason);
        budget ??= verdict.budget;
        mayHideViolation ||= verdict.mayHideViolation === true;
        break;
      default:
        unreachable(verdict);
    }
  }
  if (violations.length > 0) return failed(...violations);
  if (reasons.length === 0) return passed;
  return { ...inconclusive(reasons.join('; '), budget), ...(mayHideViolation && { mayHideViolation }) };
}

/** The subject and time of a violation that operations show: each once, by call, with the key that they share. */
export function shownByOperations(operations: Iterable<Operation>): Pick<Violation, 'about' | 'atUs'> {
  const byCall = [...new Set(operations)].sort((left, right) => left.call - right.call);
  const key = byCall[0]?.key;
  const isShared = key !== undefined && byCall.every((operation) => operation.key === key);
  const atUs = Math.max(...byCall.map(({ returnUs }) => returnUs ?? Number.NEGATIVE_INFINITY));
  return {
    about: { operations: byCall, ...(isShared && { key }) },
    ...(Number.isFinite(atUs) && { atUs }),
  };
}

/** The subject and evidence of a violation that exposed states show. */
export function shownByStates(
  states: readonly ShownState[],
  { hosts = [], ...more }: Omit<Subject, 'sinceUs'> = {},
): Pick<Violation, 'about' | 'evidence'> {
  return {
    about: {
      hosts: [...new Set([...states.map(({ host }) => host), ...hosts])],
      ...more,
      sinceUs: states.map(({ sinceUs }) => sinceUs),
    },
    evidence: { type: 'states', states },
  };
}

/** Closes a switch over a union: the compiler rejects a call that can be reached. */
function unreachable(value: never): never {
  throw new Error(`unreachable: ${JSON.stringify(value)}`);
}

export const isWarning = ({ cause }: Pick<Violation, 'cause'>): boolean => cause?.severity === 'warning';
