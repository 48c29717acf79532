/** What a plug-in can say about the findings of its own checks. */

import type { AcceptedFinding } from '../../../reports/result.ts';
import type { Cause, Scenario, Violation } from '../../engine/index.ts';

export interface FindingsPlugin {
  /** A key that is equal for causes that are the same bug although their names differ. Undefined if the name will do. */
  symptomOf(cause: Cause): string | undefined;
  /** Whether a finding neither passes nor fails by itself, so that the user has to review it. */
  needsReview(cause: Cause): boolean;
  /** The `details` of another entry of `skerry-accepted.yaml` that accepts a finding, too. */
  widerDetailsOf(finding: Pick<AcceptedFinding, 'kind' | 'details'>): readonly string[] | undefined;
  /** Whether a sweep of this scenario would show an accepted finding. It would not if it is limited to other requests. */
  wouldShow(entry: AcceptedFinding, scenario: Scenario): boolean;
  /** Whether a violation leaves no wrong data behind. A report prefers an example that does. */
  isHarmless(violation: Violation): boolean;
  /** Whether the verdict on a violation rests on several long runs, which are neither repeated for the report nor recorded. */
  restsOnLongRuns(violation: Violation): boolean;
  /** The types of its reasons for an inconclusive sweep which mean that a saved failure may still be there. */
  readonly hidingReasons: readonly string[];
  /** Adds to a regression test what the violation from which it was made says about it. */
  asRegression(regression: Scenario, violation: Violation): Scenario;
}

/** A plug-in adds itself when it is loaded. */
export const findingsPlugins: FindingsPlugin[] = [];

/** A key that is equal for causes that differ at most in their faults, their severity and their wording. It is usually the name. */
export const symptomOf = (cause: Cause): string =>
  findingsPlugins.flatMap((plugin) => plugin.symptomOf(cause) ?? [])[0] ?? cause.name;

export const hasSameSymptom = (left: Cause, right: Cause): boolean =>
  left.name === right.name || symptomOf(left) === symptomOf(right);

export const restsOnLongRuns = (violation: Violation | undefined): boolean =>
  violation !== undefined && findingsPlugins.some((plugin) => plugin.restsOnLongRuns(violation));

/** A regression test with what the plug-ins learn from the violation that it was made from. */
export const withEvidenceOf = (regression: Scenario, violation: Violation): Scenario =>
  findingsPlugins.reduce((scenario, plugin) => plugin.asRegression(scenario, violation), regression);
