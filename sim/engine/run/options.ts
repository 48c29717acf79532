/** What the caller of a run can ask for. */

import type { Scenario } from '../scenario/index.ts';
import type { BuildOptions, Run } from './build.ts';
import type { TrialInspection } from './drivers/trial.ts';
import type { GuardHooks } from './judging/guard-reports.ts';
import type { Tap } from './observing/tap.ts';
import type { Outcome } from './outcome.ts';
import type { Observer } from './strategy.ts';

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
export interface RunControls extends MethodControls, Omit<BuildOptions, 'driver' | 'setUp' | 'watchTrace'> {
  /** Only sets the system up and tries the requests, without faults. A mistake becomes a reason of the type `set-up`. */
  readonly isTrial?: boolean;
  /** Measures how well clients were served by the operations of this function only. Default: by all. */
  readonly operation?: string;
  /** Stops the run at this virtual time, in microseconds. Only what was violated until then is reported. */
  readonly untilUs?: number;
}

/** Code that takes part in a run. */
export interface RunHooks extends Pick<BuildOptions, 'driver' | 'setUp' | 'watchTrace'>, GuardHooks {
  readonly observer?: Observer;

  /** Performs the recorded run with which a search method confirms a finding, and may remember it for the report. */
  readonly remember?: (scenario: Scenario, seed: string, run: () => Promise<Outcome>) => Promise<Outcome>;
  /** Is called with the seed's run before its first event. It is not called for the runs that measure the system. */
  readonly watch?: (run: Run) => void;
  /** With `isTrial`: looks inside the programs during the trial run. */
  readonly inspection?: TrialInspection;
  /** Is called with everything that affects the run. */
  readonly tap?: Tap;
}
