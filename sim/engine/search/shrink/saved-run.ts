/** Notes what works in a shrunk failure, so that a later pass can be told from a run that never gets as far. */

import { distinctBy } from '../../../check/collections.ts';
import { answerOf } from '../../../check/index.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { Scenario } from '../../scenario/index.ts';
import { isComparedSerially } from '../../scenario/self-model.ts';
import { faultlessSeeds, hasTimings } from '../timings.ts';
import type { Trial } from './shrinker.ts';

/**
 * The scenario with its section `saved`. An operation that only succeeds thanks to a fault, such as taking the lock of a client that was
 * killed, is not listed: no fix could make it succeed without.
 * @param failed the recorded run of the scenario
 */
export async function withSavedRun(scenario: Scenario, failed: Outcome, trial: Trial): Promise<Scenario> {
  if (!hasTimings(scenario) || isComparedSerially(scenario.workload)) return scenario;
  // An error in this run must not cost the user their counterexample.
  const calm = await trial(scenario, faultlessSeeds[0]!, 'lean').catch(() => undefined);
  if (calm?.exercised === undefined) return scenario;
  const { readyUs, exercised } = calm;
  const successes = (failed.record?.history ?? []).filter((operation) => answerOf(operation) === 'success');
  const succeeded = distinctBy(successes.map(({ f }) => f)).filter((f) => exercised.kinds[f]?.succeeded);
  return { ...scenario, saved: { ...(readyUs !== undefined && { readyUs }), succeeded: succeeded.sort() } };
}
