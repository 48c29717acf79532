/** What the caller of a run can ask of the race finder. `additions.ts` adds these to the options of a run. */

import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import type { Agenda } from './agenda.ts';
import type { TestedSystem } from './system.ts';
import type { TargetedTest } from './targeted-test.ts';

/** The options that are plain data, and can be sent to a worker. */
export interface RaceControls {
  /** Runs a script without comparing it with serial orders. The verdict then says nothing about serial equivalence. */
  readonly isAlone?: boolean;
  /** Whether a seed that consists of many experiments ends at the first that damages data. */
  readonly stopsAtDamage?: boolean;
  /** Whether to keep trying schedules for requests that have already shown a bug, since the user may have accepted that bug. */
  readonly isExhaustive?: boolean;
  /** Whether the sweep may run out of time. A search for end states then tries its first faults before any other experiment. */
  readonly hasBudget?: boolean;
  /** Also sends the requests of a regression test one at a time if the run fails. */
  readonly findsPremise?: boolean;
}

export interface RaceHooks {
  /**
   * Caches each scenario's plan of experiments, so that it is not rebuilt for each seed. Share it only between runs of the same programs.
   */
  readonly agendas?: WeakMap<Scenario, Agenda>;
  readonly targeted?: TargetedTest | undefined;
  readonly openBench?: TestedSystem['openBench'];
  /** Performs the recorded run that confirms a finding, and may remember it for the report. */
  readonly remember?: (scenario: Scenario, seed: string, run: () => Promise<Outcome>) => Promise<Outcome>;
}
