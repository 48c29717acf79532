/** What `collide` asks of the race finder. */

import type { ClientMove } from './experiment.ts';
import type { Call } from './observation.ts';

/** The requests that a test wants to race against each other. They replace the experiments that the race finder would plan itself. */
export interface TargetedTest {
  /** The requests that lead to the state, one at a time. */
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
