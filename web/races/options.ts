/** What the caller of a run can ask of the race finder, besides what any search method is told. */

import type { RunControls, RunHooks } from '../../sim/engine/run/options.ts';
import type { TestedSystem } from './system.ts';
import type { TargetedTest } from './targeted-test.ts';

/** The options that are plain data, and can be sent to a worker. */
export interface WebControls extends RunControls {
  /** Also sends the requests of a regression test one at a time if the run fails. */
  readonly findsPremise?: boolean;
}

export interface WebHooks extends RunHooks {
  /** The requests that a test collides instead of an agenda. */
  readonly targeted?: TargetedTest | undefined;
  readonly openBench?: TestedSystem['openBench'];
}
