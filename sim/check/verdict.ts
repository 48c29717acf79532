/**
 * What a checker can say: passed, failed or inconclusive. A check that ran out of its budget, or had nothing to judge,
 * has not passed.
 */
import type { Cause } from './cause.ts';
import type { Evidence, ShownState } from './evidence.ts';
import type { Operation } from './history.ts';

/**
 * What a violation is about, as data. Counterexamples, shrinking and reports select from the trace and the history by these
 * fields; they never read `Violation.message`. Every built-in check fills in at least one operation, machine or id.
 */
export interface Subject {
  /**
   * The operations that contradict each other: in the order of their calls, or, for transactions, in the order in
   * which the message calls them T1, T2 …
   */
  readonly operations?: readonly Operation[];
  /**
   * The machines whose exposed state shows the violation: servers, or clients that both believe they hold a lock. The
   * clients of `operations` are not repeated here.
   */
  readonly hosts?: readonly string[];
  readonly key?: string;
  /** The term, epoch, view or ballot number in which it happened. */
  readonly epoch?: number;
  /**
   * Identifiers that also occur in logs and answers: of transactions, sagas or lock owners, or an id that was issued
   * twice.
   */
  readonly ids?: readonly string[];
  /**
   * Virtual microseconds at which the states in conflict began, such as the moments at which two clients acquired one
   * lock.
   */
  readonly sinceUs?: readonly number[];
}

/** One violation of a guarantee, as plain JSON data. */
export interface Violation {
  /** The name of the check that failed. */
  readonly check: string;
  /** An English sentence for people. Code never extracts facts from it. */
  readonly message: string;
  readonly about: Subject;
  /** Virtual microseconds since the start of the run at which the violation became visible. */
  readonly atUs?: number;
  /** The argument for people, one step per sentence. */
  readonly explanation?: readonly string[];
  /** Facts beyond `about`, in a shape of their own for each kind of checker. */
  readonly evidence?: Evidence;
  /** Which bug it shows. A run fills this in, unless the check has. */
  readonly cause?: Cause;
}

/** The check had something to judge, and found no violation. */
export interface Passed {
  readonly verdict: 'passed';
}

/** The check found a violation. A larger budget would not change that. */
export interface Failed {
  readonly verdict: 'failed';
  /** At least one. */
  readonly violations: readonly Violation[];
}

/** The budgets of checkers. */
export type Budget = 'steps' | 'memory' | 'time';

/** The check could not decide: its budget ran out, or there was nothing to judge. This never counts as passed. */
export interface Inconclusive {
  readonly verdict: 'inconclusive';
  /** An English sentence: why nothing can be said, and how far the checker got. */
  readonly reason: string;
  /** The budget that ran out: a larger one may decide it. Without one, the history or run does not show enough. */
  readonly budget?: Budget;
}

/**
 * The result of a check. Tell the three cases apart by the field `verdict`; create them with `passed`, `failed` and `inconclusive`.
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
 * The verdict of a check that found these violations.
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
 * @throws RangeError if there is no violation
 */
export function failed(...violations: readonly Violation[]): Failed {
  if (violations.length === 0) throw new RangeError('a failed verdict needs at least one violation');
  return { verdict: 'failed', violations };
}

/**
 * The verdict of a check that cannot decide. See `failed` for an example.
 * @param reason why, as an English sentence without a full stop: `there were no requests`
 * @param budget the budget that ran out, if a larger one might decide it
 */
export function inconclusive(reason: string, budget?: Budget): Inconclusive {
  return { verdict: 'inconclusive', reason, ...(budget !== undefined && { budget }) };
}

/**
 * Combines verdicts: failed if any is, with all violations in order; otherwise inconclusive if any is, with all reasons;
 * otherwise passed, even if there are none.
 */
export function combined(verdicts: Iterable<Verdict>): Verdict {
  const violations: Violation[] = [];
  const reasons: string[] = [];
  let budget: Budget | undefined;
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
        break;
      default:
        unreachable(verdict);
    }
  }
  if (violations.length > 0) return failed(...violations);
  return reasons.length > 0 ? inconclusive(reasons.join('; '), budget) : passed;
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
