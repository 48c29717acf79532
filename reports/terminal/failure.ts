/** A failure in brief: its steps, and the few lines around them. `explanation.ts` has the long form, for replays and the verbose report. */

import type { Finding } from '../../sim/engine/index.ts';
import { testCheck } from '../../sim/engine/verdict/results.ts';
import { indented, type Style } from '../style.ts';
import { exclusionTexts } from '../words/assumptions.ts';
import { relianceTexts } from '../words/facts.ts';
import { listed } from '../words/faults.ts';
import { cureOf, leaseHint } from '../words/leases.ts';
import { needsTexts } from '../words/necessity.ts';
import { shrinkingCaveats } from '../words/plans.ts';
import { capitalized } from '../words/sentences.ts';
import { counterexampleLines, violationsOf } from './counterexample.ts';

/** The steps, and then in one line what the failure needs, what it rests on, and what to do about it. */
export function briefExplanationLines(finding: Finding, style: Style): string[] {
  const { planDifference, keptOperations, errors } = finding.shrunk ?? {};
  const exclusions = exclusionTexts(finding);
  const sentences = [
    ...needsTexts(finding),
    ...relianceTexts(finding).map((text) => `${capitalized(text)}.`),
    ...(exclusions.length > 0 ? exclusions : lockAdviceTexts(finding)),
    ...shrinkingCaveats({
      ...(planDifference && { planDifference }),
      ...(keptOperations && { keptOperations }),
    }),
  ];
  return [
    ...counterexampleLines(finding, violationsOf(finding)[0], style),
    ...(sentences.length === 0 ? [] : [indented(sentences.join(' '), style)]),
    // Such errors may be bugs in skerry, and come with a stack trace.
    ...shrinkingCaveats({ ...(errors && { errors }) }).map((text) =>
      indented(text, style, style.palette.caution),
    ),
  ];
}

/** The usual fix of a failure of a lock, or a hint that a lock may be involved. */
export function lockAdviceTexts(finding: Finding): string[] {
  const [cure, hint] = [cureOf(violationsOf(finding)[0] ?? {}), leaseHint(finding)];
  return cure !== undefined ? [`Usual fix: ${cure}`] : hint !== undefined ? [`Lost lease? ${hint}`] : [];
}

/** ` failed the check linearizable`, by the names that scenarios use. Empty if the violation has a name of its own, as a race has, or is an error of a test. */
export function failedChecksText(finding: Pick<Finding, 'outcome' | 'run'>): string {
  const violations = violationsOf(finding);
  const [first] = violations;
  if (first === undefined || first.check === testCheck || first.cause?.kind !== undefined) return '';
  return ` failed the ${violations.length === 1 ? 'check' : 'checks'} ${listed(violations.map(({ check }) => check))}`;
}
