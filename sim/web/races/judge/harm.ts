/** Ranks violations, so that a report leads with the one that does the most harm. */

import { bySeverity, type Violation } from '../../../check/index.ts';
import { endVerdicts } from '../../end-states.ts';

/** Tells violations of the same severity apart. Higher is worse. */
function weightOf({ evidence }: Violation): number {
  return evidence?.type === 'end-state' ? endVerdicts.indexOf(evidence.state.verdict) : endVerdicts.length;
}

/** Sorts the worst first. */
export const byHarm = (left: Violation, right: Violation): number =>
  bySeverity(left.cause!, right.cause!) || weightOf(right) - weightOf(left);
