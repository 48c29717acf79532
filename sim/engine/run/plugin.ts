/** What a plug-in can add to each run. */

import type { Violation } from '../../check/verdict.ts';
import type { FinishedRun } from '../scenario/catalogue/content.ts';
import type { ScenarioPlugin } from '../scenario/catalogue/plugin.ts';
import type { Machine } from '../world/machines/machine.ts';
import type { ActiveDriver, DriverContext } from './driver.ts';
import type { Exercised } from './outcome.ts';

export interface RunPlugin extends ScenarioPlugin {
  readonly analysis?: RunAnalysis;
}

/** The parts of a run that an analysis can look at. */
export interface AnalysedRun extends DriverContext {
  readonly driving: ActiveDriver;
  /** Whether the run would keep the log of accesses even if it were not recorded. */
  readonly followsRequests: boolean;
}

/** Adds what the engine cannot know to the facts and the violations of a run. It must not depend on whether the run is recorded. */
export interface RunAnalysis {
  /** Further facts for checks. */
  factsOf(run: AnalysedRun): Partial<FinishedRun>;
  /** What else the run has exercised. */
  exercisedIn(run: AnalysedRun): Partial<Exercised>;
  /** Is called at the moment when a machine has ended with an uncaught error. */
  explainCrash(violation: Violation, machine: Machine, run: AnalysedRun): Violation;
  /** May replace the cause that the engine has given to a violation whose check names none. */
  explain(violation: Violation, run: AnalysedRun): Violation;
  /** Is called when the run has been judged, and may add to its trace. */
  finish(run: AnalysedRun): void;
}

export const analysesOf = ({ plugins }: { readonly plugins: readonly RunPlugin[] }): RunAnalysis[] =>
  plugins.flatMap(({ analysis }) => analysis ?? []);
