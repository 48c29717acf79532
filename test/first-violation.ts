import type { Violation } from '../sim/engine/index.ts';
import type { ScenarioValue } from '../sim/main.ts';
import { isRelease } from './release.ts';
import { check } from './results.ts';

/**
 * The violations of the first seed that fails, or none if the sweep does not fail. Recording and saving a failure takes longer than finding it, so only a release does
 * that. Otherwise the sweep is told to expect the failure.
 */
export async function violationsOf(scenario: string | object, seeds = 1): Promise<readonly Violation[]> {
  const { verdict, outcomes } = await check(scenario as ScenarioValue, {
    seeds,
    jobs: 0,
    ...(isRelease ? { bail: true, shrink: false } : { twice: false, set: ['expect=failed'] }),
  });
  return verdict === 'failed' ? outcomes.find((outcome) => outcome.verdict === 'failed')!.violations : [];
}

export const firstViolation = async (scenario: string | object, seeds = 1): Promise<Violation | undefined> =>
  (await violationsOf(scenario, seeds))[0];
