/** Turns what a check says at one moment into an entry of `CheckResults`. */
import type { Verdict, Violation } from '../../check/verdict.ts';
import { noSubject, type ResultEntry, undecided, violated, withUnjudged } from './results.ts';

/** The result of a check at one moment. It becomes the check's entry in `CheckResults` if the run stops waiting now. */
export interface CheckLook extends ResultEntry {
  /** Whether the result may still improve if the run goes on, as when replicas have yet to converge. */
  readonly isPending?: boolean;
}

/**
 * Labels a violation with the name of the check in the scenario, because the checker behind it uses a name of its own. Also fills in
 * `about`, which a check that is written in plain JavaScript may omit.
 */
export const asViolationOf = (check: string, { about = {}, ...violation }: Violation): Violation => ({
  ...violation,
  check,
  about,
});

/** @param verdict undefined if the check has no subject */
export function lookOf(
  check: string,
  verdict: Verdict | undefined,
  seen: { readonly judged: number; readonly unit: 'operation' | 'state' },
): CheckLook {
  switch (verdict?.verdict) {
    case undefined:
      return noSubject;
    case 'passed': {
      const { judged = seen.judged, recoveredUs, unjudged } = verdict;
      const result = { is: 'held', judged, unit: seen.unit } as const;
      const entry =
        judged === 0
          ? noSubject
          : { result: recoveredUs ? { recoveredUs, ...result } : result, violations: [] };
      return withUnjudged(entry, unjudged);
    }
    case 'failed': {
      const violations = verdict.violations.map((violation) => asViolationOf(check, violation));
      return { isPending: !verdict.isFinal, ...violated(violations) };
    }
    case 'inconclusive': {
      const { reason: text, budget, mayHideViolation, isPending = false } = verdict;
      const details = { ...(budget && { budget }), ...(mayHideViolation && { mayHideViolation }) };
      return { isPending, ...undecided({ type: 'check', check, text, ...details }) };
    }
  }
}
