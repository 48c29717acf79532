/** What a plug-in can say about the findings of its own checks. */

import type { AcceptedFinding } from '../../../reports/result.ts';
import type { Catalogue, Cause, Scenario, Violation } from '../../engine/index.ts';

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

/** The hooks of the plug-ins that a scenario has loaded. */
export const findingsPluginsOf = ({ plugins }: Catalogue): FindingsPlugin[] =>
  plugins.flatMap((plugin) => (plugin as { readonly findings?: FindingsPlugin }).findings ?? []);

/** A key that is equal for causes that differ at most in their faults, their severity and their wording. It is usually the name and the anomaly. */
export const symptomOf = (catalogue: Catalogue, cause: Cause): string =>
  findingsPluginsOf(catalogue).flatMap((plugin) => plugin.symptomOf(cause) ?? [])[0] ??
  [cause.name, cause.anomaly ?? []].flat().join(': ');

export const hasSameSymptom = (catalogue: Catalogue, left: Cause, right: Cause): boolean =>
  (left.name === right.name && left.anomaly === right.anomaly) ||
  symptomOf(catalogue, left) === symptomOf(catalogue, right);

export const restsOnLongRuns = (catalogue: Catalogue, violation: Violation | undefined): boolean =>
  violation !== undefined && findingsPluginsOf(catalogue).some((plugin) => plugin.restsOnLongRuns(violation));

/** A regression test with what the plug-ins learn from the violation that it was made from. */
export const withEvidenceOf = (catalogue: Catalogue, regression: Scenario, violation: Violation): Scenario =>
  findingsPluginsOf(catalogue).reduce(
    (scenario, plugin) => plugin.asRegression(scenario, violation),
    regression,
  );
