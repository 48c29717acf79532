/** What a plug-in can add to the sweep of a scenario. */

import type { ReportedFinding } from '../../../reports/index.ts';
import type { Catalogue, Outcome, RunSettings, Scenario, Sweep } from '../../engine/index.ts';
import type { TrialInspection } from '../../engine/run/drivers/trial.ts';
import type { SweepFacts } from '../../engine/search/sweep-result.ts';
import type { AcceptedFindings } from '../findings/accepted-findings.ts';
import type { FindingSubject } from '../findings/subject.ts';
import type { Loaded } from '../load/load.ts';

export interface SweepPlugin {
  /**
   * What it wants to find out in the trial run before a sweep, as plain data. A later request is only tried if the earlier ones have taken
   * their worker down.
   */
  inspectionsFor(loaded: Loaded): readonly object[];
  /** Serves such a request in a worker. The run fills `found` as it goes, so that one which ends early loses nothing. */
  inspect(request: object): Promise<{ readonly inspection: TrialInspection; readonly found: object }>;
  /** What its trial run has found, going by the `methodResults` of a stored sweep. */
  foundIn(results: object): object;
  /** Whether the page of a sweep shows the lines of code that never ran. */
  countsLines(scenario: Scenario): boolean;
  /** Undefined if it has nothing to say about this sweep. */
  conclude(sweep: FinishedSweep): Conclusion | undefined;
  /**
   * Completes a regression test that is about to be saved.
   * @param run runs a scenario with its pinned seed, and tells the user what for
   */
  completeRegression(
    regression: Scenario,
    stillFails: boolean,
    run: (purpose: string, settings: RunSettings) => Promise<Outcome>,
  ): Promise<Scenario>;
}

/** A sweep whose failures have been examined. */
export interface FinishedSweep {
  readonly subject: FindingSubject & { readonly name: string };
  readonly outcomes: readonly Outcome[];
  readonly findings: readonly ReportedFinding[];
  /** What the trial run has found. */
  readonly found: object | undefined;
  /** Absent if overrides may have removed the cause of an accepted finding for this sweep only. */
  readonly acceptedFindings: AcceptedFindings | undefined;
}

export interface Conclusion {
  /** What the verdict of the sweep must take into account. */
  readonly facts: SweepFacts;
  /** Adds the plug-in's results to the sweep, once that has been judged. */
  applyTo<Judged extends Pick<Sweep, 'reasons'>>(sweep: Judged): Judged;
}

/** The hooks of the plug-ins that a scenario has loaded. */
export const sweepPluginsOf = ({ plugins }: Catalogue): SweepPlugin[] =>
  plugins.flatMap((plugin) => (plugin as { readonly sweeps?: SweepPlugin }).sweeps ?? []);

/** The conclusion of the first plug-in that has one. */
export const conclusionOf = (sweep: FinishedSweep): Conclusion | undefined =>
  sweepPluginsOf(sweep.subject.catalogue).flatMap((plugin) => plugin.conclude(sweep) ?? [])[0];
