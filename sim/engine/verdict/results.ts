/** One result for each check, as plain data, and the verdict that follows from them. Jepsen composes its checkers in the same way. */

import { isWarning, type Violation } from '../../check/verdict.ts';
import { invariant } from '../kernel/invariant.ts';
import { mayHideViolation, type RunReason } from './reason.ts';

/** The check that a run violates if its driver, such as the body of a test, fails or does not finish. */
export const testCheck = 'test';

/** The exemptions for a violation. `exemptions.ts` says when each applies, except for `not promised`; see `notPromised`. */
export type RunExemption =
  'lost lease' | 'late expiry' | 'overruled write' | 'crashed holder' | 'damaged disk' | 'not promised';

/** What a run has shown about one check. `unjudged` counts what it has left out, by the reasons in `exemptions.ts`. */
export type CheckResult = CheckFinding & { readonly unjudged?: Readonly<Record<string, number>> };

type CheckFinding =
  | {
      readonly is: 'held';
      /** How many operations or states it has judged, which is at least one. */
      readonly judged: number;
      readonly unit: 'operation' | 'state';
      /** How long the system took to recover, in virtual microseconds, if the check measures that. */
      readonly recoveredUs?: number;
    }
  /** `isWarning` is set if all of its violations are warnings. */
  | { readonly is: 'violated'; readonly isWarning?: true }
  /** `isWarning` is set unless the scenario has declared the exemption. */
  | { readonly is: 'exempt'; readonly by: RunExemption; readonly isWarning?: true }
  | { readonly is: 'undecided'; readonly why: RunReason; readonly recoveredUs?: number }
  /** The check had nothing to judge in this run. For example, `fencing-tokens` has no subject if the lock issues no tokens. */
  | { readonly is: 'no-subject' };

/** A result, and the violations to report for it. */
export interface ResultEntry {
  readonly result: CheckResult;
  readonly violations: readonly Violation[];
}

/** An entry with the name of its check. */
export type NamedEntry = readonly [check: string, entry: ResultEntry];

export const noSubject: ResultEntry = { result: { is: 'no-subject' }, violations: [] };

/** The entry for a violation of a check that is only tried; see `CheckSpec.triedBy`. */
export const notPromised: ResultEntry = { result: { is: 'exempt', by: 'not promised' }, violations: [] };

export const undecided = (why: RunReason): ResultEntry => ({
  result: { is: 'undecided', why },
  violations: [],
});

export const violated = (violations: readonly Violation[]): ResultEntry => ({
  result: violations.every(isWarning) ? { is: 'violated', isWarning: true } : { is: 'violated' },
  violations,
});

/** Counts of 0 are dropped. */
export function withUnjudged(entry: ResultEntry, counts: CheckResult['unjudged'] = {}): ResultEntry {
  const some = Object.entries(counts).filter(([, count]) => count > 0);
  return some.length === 0
    ? entry
    : { ...entry, result: { ...entry.result, unjudged: Object.fromEntries(some) } };
}

export const isError = (result: CheckResult): boolean => result.is === 'violated' && !result.isWarning;

/**
 * Ranks the results of a check that is judged more than once, from the lightest to the heaviest. The heavier result is kept, or the later
 * one if they tie. So a check that holds at a later stage never cancels an earlier violation or warning.
 */
const weights = [
  'not judged',
  'no subject',
  'judged',
  'exempt',
  'warning',
  'may hide a violation',
  'error',
] as const;

function weightOf(result: CheckResult): (typeof weights)[number] {
  switch (result.is) {
    case 'undecided':
      if (result.why.type === 'not-judged') return 'not judged';
      return result.why.type !== 'missing-facts' && mayHideViolation(result.why)
        ? 'may hide a violation'
        : 'judged';
    case 'no-subject':
      return 'no subject';
    case 'held':
      return 'judged';
    case 'exempt':
      // A broken guarantee stays broken, whatever a later stage cannot decide.
      if (result.by === 'not promised') return 'error';
      return result.isWarning ? 'warning' : 'exempt';
    case 'violated':
      return result.isWarning ? 'warning' : 'error';
  }
}

/** The result of a check that was judged twice. */
function mergedResult(earlier: CheckResult, later: CheckResult): CheckResult {
  const heavier = weights.indexOf(weightOf(later)) >= weights.indexOf(weightOf(earlier)) ? later : earlier;
  const unjudged = (earlier.unjudged ?? later.unjudged) && { ...earlier.unjudged, ...later.unjudged };
  const result = unjudged ? { ...heavier, unjudged } : heavier;
  const isTimed = 'recoveredUs' in earlier && (result.is === 'held' || result.is === 'undecided');
  return isTimed ? { recoveredUs: earlier.recoveredUs!, ...result } : result;
}

/** Whether two violations of one check have the same cause and are equally serious. */
const isSameFinding = (left: Violation, right: Violation): boolean =>
  left.cause?.name === right.cause?.name && isWarning(left) === isWarning(right);

/** The entries of one run, by the name of their check. A check is undecided until something is recorded for it. */
export class CheckResults {
  readonly #entries = new Map<string, ResultEntry>();

  entryOf(check: string): ResultEntry {
    return this.#entries.get(check) ?? undecided({ type: 'not-judged', check });
  }

  has(check: string): boolean {
    return this.#entries.has(check);
  }

  record(check: string, { result, violations }: ResultEntry): void {
    if (result.is === 'held') invariant(result.judged > 0, 'a check that has held has judged something');
    const isReported = result.is === 'violated' || (result.is === 'exempt' && result.isWarning === true);
    invariant(isReported === violations.length > 0, 'exactly the results that are reported have violations');
    const earlier = this.entryOf(check);
    // A later stage usually sees the same violations again.
    const isNew = (violation: Violation) =>
      !earlier.violations.some((known) => isSameFinding(known, violation));
    this.#entries.set(check, {
      result: mergedResult(earlier.result, result),
      violations: [...earlier.violations, ...violations.filter(isNew)],
    });
  }

  /** Whether a check is violated, and no exemption applies. */
  get hasFailed(): boolean {
    return [...this.#entries.values()].some(({ result }) => isError(result));
  }
}

/** What a scenario says about the results that it accepts. */
export interface Policy {
  readonly warnings?: 'pass' | 'fail' | undefined;
  /**
   * In a regression test, the name of the check that originally failed. The run is inconclusive if that check had nothing to judge. The
   * other checks may have seen too little to decide.
   */
  readonly regression?: string | undefined;
}

export interface RunVerdict {
  /**
   * The worst result of any check. `inconclusive` means that the run did not provide enough evidence to pass. A run whose worst result is
   * a warning counts as `failed`, so that it is shrunk and reported, but it does not fail its sweep.
   */
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** The violations that were found, with the warnings last. Empty unless the run failed. */
  readonly violations: readonly Violation[];
  /** The reasons why the run is inconclusive. Empty for other verdicts. */
  readonly reasons: readonly RunReason[];
}

/**
 * The verdict of a run, from the results of its checks. A violation outweighs a reason to be inconclusive, which outweighs a warning.
 * @param runReasons reasons to be inconclusive that concern the whole run and not one check, such as a limit that the run has exceeded
 */
export function verdictOf(
  entries: ReadonlyMap<string, ResultEntry> | readonly NamedEntry[],
  runReasons: readonly RunReason[],
  { warnings, regression }: Policy,
): RunVerdict {
  const violations = [...entries]
    .flatMap(([, entry]) => entry.violations)
    .sort((left, right) => Number(isWarning(left)) - Number(isWarning(right)));
  const reasons = [...entries].flatMap(([check, { result }]): RunReason[] => {
    if (result.is === 'no-subject' && check === regression)
      return [{ type: 'check', check, text: 'the test gave it nothing to judge' }];
    if (result.is !== 'undecided') return [];
    // Do not list each check that was never judged if a reason about the whole run, such as a failed set-up, already explains that.
    if (
      result.why.type === 'not-judged' &&
      runReasons.some((reason) => reason.type === 'set-up' || mayHideViolation(reason))
    )
      return [];
    return regression === undefined || check === regression || mayHideViolation(result.why)
      ? [result.why]
      : [];
  });
  reasons.push(...runReasons);
  const hasFailed = violations.some((violation) => warnings === 'fail' || !isWarning(violation));
  if (!hasFailed && reasons.length > 0) return { verdict: 'inconclusive', violations: [], reasons };
  return { verdict: violations.length > 0 ? 'failed' : 'passed', violations, reasons: [] };
}

type JudgedRun = RunVerdict & { readonly checks: Readonly<Record<string, CheckResult>> };

/** The entries for violations that were found after a run, as by comparing it with other runs. */
export const violationEntries = (violations: readonly Violation[]): NamedEntry[] =>
  violations.map((violation) => [violation.check, violated([violation])]);

/** The entry for a check that has turned out after its run to be undecided. */
export const undecidedEntry = (check: string, text: string): NamedEntry => [
  check,
  undecided({ type: 'check', check, text }),
];

/**
 * Adds entries to the results of a finished run. They are merged and weighed like those of the run itself, so they cannot make up for
 * anything, and a late warning does not hide a reason to be inconclusive. Their violations come before those of the run.
 */
export function amended<Judged extends JudgedRun>(
  outcome: Judged,
  late: readonly NamedEntry[],
  { warnings }: Policy,
): Judged {
  const checks = { ...outcome.checks };
  for (const [check, { result }] of late) checks[check] = mergedResult(checks[check] ?? result, result);
  const isRepeated = (violation: Violation) =>
    late.some(
      ([check, entry]) =>
        check === violation.check && entry.violations.some((other) => isSameFinding(violation, other)),
    );
  const earlier = violationEntries(outcome.violations.filter((violation) => !isRepeated(violation)));
  return { ...outcome, checks, ...verdictOf([...late, ...earlier], outcome.reasons, { warnings }) };
}
