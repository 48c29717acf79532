/** Ranks violations, so that a report leads with the one that does the most harm. */

import { bySeverity, type Violation } from '../../../sim/check/index.ts';
import { endVerdicts } from '../../end-states.ts';

/** Whether a race has left wrong data or made a wrong call, rather than only given a wrong answer or upset a library's bookkeeping. */
export const leavesDamage = ({ evidence }: Pick<Violation, 'evidence'>): boolean =>
  evidence?.type !== 'serial' || evidence.leavesNoDamage !== true;

/** Tells violations of the same severity apart. Higher is worse. */
function weightOf({ evidence }: Pick<Violation, 'evidence'>): number {
  if (evidence?.type === 'end-state') return endVerdicts.indexOf(evidence.state.verdict);
  return leavesDamage({ evidence }) ? endVerdicts.length : 0;
}

type Ranked = Pick<Violation, 'cause' | 'evidence'>;

/** Sorts the worst first. */
export const byHarm = (left: Ranked, right: Ranked): number =>
  bySeverity(left.cause!, right.cause!) || weightOf(right) - weightOf(left);
