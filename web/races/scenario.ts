/** The keys that the plug-in adds to scenarios. All are optional, so any scenario fits these types. */

import type { Scenario, WorkloadSpec } from '../../sim/engine/scenario/scenario.ts';
import type { Consistency } from '../../sim/http/serial-support.ts';
import type { Experiment } from './experiment.ts';
import type { PremiseStep } from './premise-notation.ts';

export interface SerialSettings {
  readonly experiment?: Experiment;
  readonly rounds?: number;
  readonly consistency?: Consistency;
  readonly ignore?: readonly string[];
}

export interface WebScenario extends Scenario {
  /** The responses that a regression test's requests got when sent one at a time, recorded when the test was saved. */
  readonly premise?: readonly PremiseStep[];
  readonly workload: WorkloadSpec & SerialSettings;
}
