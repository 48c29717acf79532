/** What the caller of a run can ask for. */

import type { Scenario } from '../scenario/index.ts';
import type { BuildOptions, Run } from './build.ts';
import type { TrialInspection } from './drivers/trial.ts';
import type { CalibrationCache } from './fault-free-run.ts';
import type { GuardHooks } from './judging/guard-reports.ts';
import type { Tap } from './observing/tap.ts';
import type { Outcome } from './outcome.ts';
import type { Calibration } from './settings/calibration.ts';
import type { Observer, RunAside } from './strategy.ts';

/** What the caller of a run can ask of a search method whose seeds consist of many runs. */
interface MethodControls {
  /** Runs a script without the further runs that judge it. The verdict then leaves out the checks that need those. */
  readonly isAlone?: boolean;
  /** Whether a seed ends at its first run that damages data. */
  readonly stopsAtDamage?: boolean;
  /** Whether to search on where a bug has shown, since the user may have accepted that bug. */
  readonly isExhaustive?: boolean;
  /** Whether the sweep may run out of time, so that the most telling runs should come first. */
  readonly hasBudget?: boolean;
}

/** How far a run goes, and what its outcome contains. */
export interface RunControls
  extends MethodControls,
    Omit<BuildOptions, 'driver' | 'setUp' | 'watchTrace' | 'calibration'> {
  /** Only sets the system up and tries the requests, without faults. A mistake becomes a reason of the type `set-up`. */
  readonly isTrial?: boolean;
  /** Measures how well clients were served by the operations of this function only. Default: by all. */
  readonly operation?: string;
  /** Stops the run at this virtual time, in microseconds. Only what was violated until then is reported. */
  readonly untilUs?: number;
}

/**
 * Measures how a system behaves under faults, such as its failover time, in separate runs. It fills in what the scenario's `study` omits.
 */
export type StudyProcedure = (
  scenario: Scenario,
  calibration: Calibration,
  runAside: RunAside,
) => Promise<Scenario['study']>;

/** Code that takes part in a run. */
export interface RunHooks extends Pick<BuildOptions, 'driver' | 'setUp' | 'watchTrace'>, GuardHooks {
  readonly observer?: Observer;

  /** Saves the fault-free run that the settings of all seeds are scaled to. It must only be shared by runs of the same programs. */
  readonly calibrationCache?: CalibrationCache;
  /** Saves each scenario with what its checks have learnt from fault-free runs. Only runs of the same programs may share it. */
  readonly endingsCache?: WeakMap<WeakKey, Scenario>;
  /** Saves when the system of a regression test is ready. Only runs of the same programs may share it. */
  readonly readinessCache?: WeakMap<Scenario, number | undefined>;
  /** Saves what a search method has worked out about a scenario for all of its seeds. Only runs of the same programs may share it. */
  readonly methodCache?: WeakMap<WeakKey, unknown>;
  /** Performs the recorded run with which a search method confirms a finding, and may remember it for the report. */
  readonly remember?: (scenario: Scenario, seed: string, run: () => Promise<Outcome>) => Promise<Outcome>;
  /** Is called with the seed's run before its first event. It is not called for auxiliary runs, such as the fault-free one. */
  readonly watch?: (run: Run) => void;
  /** With `isTrial`: looks inside the programs during the trial run. */
  readonly inspection?: TrialInspection;
  /** Is called with everything that affects the run. */
  readonly tap?: Tap;
}
