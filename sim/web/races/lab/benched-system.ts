/** What a bench needs to know about the system under test. */

import type { Run } from '../../../engine/run/build.ts';
import type { Driver } from '../../../engine/run/driver.ts';
import type { Outcome } from '../../../engine/run/outcome.ts';
import type { WorkloadContext } from '../../../engine/scenario/catalogue/content.ts';
import type { Scenario } from '../../../engine/scenario/scenario.ts';
import type { SerialSupport } from '../../serial-support.ts';
import type { ClientMove } from '../experiment.ts';
import type { Declarations } from '../judge/result.ts';
import type { Call } from '../observation.ts';

/** Performs one run. `watch` gets its parts before the first event. */
export type LaunchWorld = (
  scenario: Scenario,
  seed: string,
  driver: Driver,
  watch: (run: Run) => void,
) => Promise<Outcome>;

/** The requests that a test wants to see collide, in the place of an agenda. */
export interface TargetedTest {
  /** These lead to the state, one at a time. */
  readonly before: readonly Pick<ClientMove, 'f' | 'client'>[];
  readonly requests: readonly Pick<ClientMove, 'f' | 'client'>[];
  readonly crashes: boolean;
  /**
   * Takes the place of the comparison with serial orders. It gets the calls in the order of `requests`.
   * @returns what is wrong, if anything
   */
  readonly assertion?: (
    calls: readonly Call[],
    query: (service: string | undefined, text: string, parameters?: readonly unknown[]) => Promise<unknown>,
  ) => Promise<string | undefined>;
}

export interface BenchedSystem extends Declarations {
  readonly targeted?: TargetedTest | undefined;
  readonly scenario: Scenario;
  readonly support: SerialSupport<WorkloadContext>;
  readonly launch: LaunchWorld;
}
