/** Turns what a check says at one moment into an entry for the ledger. */
import type { Verdict, Violation } from '../../check/verdict.ts';
import { type LedgerEntry, noSubject, undecided, violated, withUnjudged } from './ledger.ts';

/** The entry that a check gets if the run waits no longer for it. */
export interface CheckLook extends LedgerEntry {
  /** Whether waiting may still change it for the better. */
  readonly isPending?: boolean;
}

/** Checkers use their own names in violations, and a check in plain JavaScript may leave out what its violation is about. */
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
