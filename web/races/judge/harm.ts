/** Ranks violations, so that a report leads with the one that does the most harm. */

import { bySeverity } from '../../../sim/check/cause.ts';
import type { Violation } from '../../../sim/check/verdict.ts';
import { endVerdicts } from '../../end-states.ts';
import { serialEvidenceOf, webEvidenceOf } from '../../violations.ts';

/** Whether a race has left wrong data or made a wrong call, rather than only given a wrong answer or upset a library's bookkeeping. */
export const leavesDamage = (violation: Pick<Violation, 'evidence'>): boolean =>
  serialEvidenceOf(violation)?.leavesNoDamage !== true;

/** Tells violations of the same severity apart. Higher is worse. */
function weightOf(violation: Pick<Violation, 'evidence'>): number {
  const evidence = webEvidenceOf(violation);
  if (evidence?.type === 'web/end-state') return endVerdicts.indexOf(evidence.state.verdict);
  return leavesDamage(violation) ? endVerdicts.length : 0;
}

type Ranked = Pick<Violation, 'cause' | 'evidence'>;

/** Sorts the worst first. */
export const byHarm = (left: Ranked, right: Ranked): number =>
  bySeverity(left.cause!, right.cause!) || weightOf(right) - weightOf(left);
