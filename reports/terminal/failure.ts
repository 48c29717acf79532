/** A failure in brief: its steps, and the few lines around them. `explanation.ts` has the long form, for replays and the verbose report. */

import type { Finding, Violation } from '../../sim/engine/index.ts';
import { indented, type Style } from '../style.ts';
import { exclusionTexts } from '../words/assumptions.ts';
import { relianceTexts } from '../words/facts.ts';
import { cureOf, leaseHint } from '../words/leases.ts';
import { needsTexts } from '../words/necessity.ts';
import { shrinkingCaveats } from '../words/plans.ts';
import { capitalized } from '../words/sentences.ts';
import { counterexampleLines, violationsOf } from './counterexample.ts';

/** The steps, what the failure needs, and the advice that matters most. */
export function briefExplanationLines(finding: Finding, style: Style): string[] {
  const { caution } = style.palette;
  const { shrunk = {} } = finding;
  const { errors, ...others } = shrunk as Parameters<typeof shrinkingCaveats>[0];
  const [advice = []] = [
    exclusionTexts(finding),
    lockAdviceTexts(finding),
    shrinkingCaveats(others).slice(0, 1),
    relianceTexts(finding).map((text) => `${capitalized(text)}.`),
  ].filter(({ length }) => length > 0);
  const sentences = [...needsTexts(finding), ...advice];
  return [
    ...counterexampleLines(finding, violationsOf(finding)[0], style),
    ...(sentences.length === 0 ? [] : [indented(sentences.join(' '), style)]),
    // Such errors may be bugs in skerry, so they are never left out.
    ...shrinkingCaveats({ ...(errors && { errors }) }).map((text) => indented(text, style, caution)),
  ];
}

/** The usual fix of a failure of a lock, or a hint that a lock may be involved. */
export function lockAdviceTexts(finding: Finding): string[] {
  const [cure, hint] = [cureOf(violationsOf(finding)[0] ?? {}), leaseHint(finding)];
  return cure !== undefined ? [`Usual fix: ${cure}`] : hint !== undefined ? [`Lost lease? ${hint}`] : [];
}

/** ` failed the check linearizable`, by the name that scenarios use. Empty if the violation has a name of its own, as a race has. */
export const failedCheckText = (violation: Violation | undefined): string =>
  violation === undefined || violation.cause?.kind !== undefined
    ? ''
    : ` failed the check ${violation.check}`;
