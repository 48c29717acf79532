/** Compares the verdict of a sweep with the label of its service. */
import type { Label } from './spec.ts';

export type Outcome =
  | 'passed'
  | 'found'
  | 'false alarm'
  | 'false pass'
  /** A defective service has failed, but not because of its defect. */
  | 'other finding'
  | 'inconclusive'
  /** The sweep ran out of time, or ended without a verdict. */
  | 'unfinished';

/** The part of a violation in skerry's JSON report that is needed here. */
export interface ReportedViolation {
  readonly message: string;
  readonly cause?: {
    readonly name: string;
    readonly severity: string;
    readonly identity?: { readonly data?: readonly string[] };
  };
}

export const isRight = (outcome: Outcome): boolean => outcome === 'passed' || outcome === 'found';

/** Returns the outcome, and the violation that has decided it. */
export function judge(
  { defect }: Label,
  exitCode: number,
  violations: readonly ReportedViolation[],
): { outcome: Outcome; violation?: ReportedViolation } {
  if (exitCode === 0)
    return { outcome: defect === undefined ? 'passed' : 'false pass', violation: violations[0] };
  if (exitCode === 2) return { outcome: 'inconclusive' };
  const failures = violations.filter(({ cause }) => cause?.severity !== 'warning');
  // Node also exits with 1 if it cannot start skerry.
  if (exitCode !== 1 || failures.length === 0) return { outcome: 'unfinished' };
  if (defect === undefined) return { outcome: 'false alarm', violation: failures[0] };
  const violation = failures.find((failure) => concerns(failure, defect.feature));
  return violation ? { outcome: 'found', violation } : { outcome: 'other finding', violation: failures[0] };
}

/** A violation concerns a feature if it names one of its routes, tables, keys or workers, unless it only blames the data of noise. */
function concerns({ message, cause }: ReportedViolation, feature: string): boolean {
  const data = cause?.identity?.data ?? [];
  if (data.length > 0 && data.every((name) => /\/ops[_:]/.test(name))) return false;
  return new RegExp(`/${feature}(?![a-z])|\\b${feature}-`).test(JSON.stringify([message, cause]));
}
