/** Parts of verdicts, for assertions. */

import { expect } from 'vitest';
import type { Evidence } from '../../sim/check/evidence.ts';
import type { Verdict, Violation } from '../../sim/check/index.ts';

/** The violations of a verdict; none if it is not broken. */
export const violationsOf = (verdict: Verdict): readonly Violation[] =>
  verdict.verdict === 'failed' ? verdict.violations : [];

/** The first violation of a verdict, which must be broken. */
export function violationOf(verdict: Verdict): Violation {
  const [first] = violationsOf(verdict);
  return first ?? expect.fail(`it should be broken, not ${verdict.verdict}`);
}

/** The evidence of a violation, which must be of this type. */
export function evidenceOf<Type extends Evidence['type']>(
  { evidence }: Violation,
  type: Type,
): Extract<Evidence, { readonly type: Type }> {
  const isExpected = (
    candidate: Evidence | undefined,
  ): candidate is Extract<Evidence, { readonly type: Type }> => candidate?.type === type;
  return isExpected(evidence)
    ? evidence
    : expect.fail(`the evidence should be of type ${type}, not ${evidence?.type}`);
}

/** The rule that the first violation of reads breaks, or else the verdict. */
export const ruleOf = (verdict: Verdict): string =>
  verdict.verdict === 'failed' ? evidenceOf(violationOf(verdict), 'reads').rule : verdict.verdict;
