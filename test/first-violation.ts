import type { Violation } from '../sim/index.ts';
import { check, type ScenarioValue } from '../sim/main.ts';
import { isRelease } from './release.ts';

/**
 * The first violation of the first seed that fails. Recording and saving a failure takes longer than finding it, so only a release does
 * that. Otherwise the sweep is told to expect the failure.
 */
export async function firstViolation(scenario: string | object, seeds = 1): Promise<Violation | undefined> {
  const { outcomes } = await check(scenario as ScenarioValue, {
    seeds,
    jobs: 0,
    ...(isRelease ? { bail: true, shrink: false } : { twice: false, set: ['expect=failed'] }),
  });
  return outcomes.find(({ verdict }) => verdict === 'failed')?.violations[0];
}
