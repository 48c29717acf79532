import type { Violation } from '../sim/index.ts';
import { check, type ScenarioValue } from '../sim/main.ts';

/**
 * The first violation of the first seed that fails. The sweep expects that failure, so it does not record, shrink or save it, which
 * would take longer than finding it.
 */
export async function firstViolation(scenario: string | object, seeds = 1): Promise<Violation | undefined> {
  const { outcomes } = await check(scenario as ScenarioValue, {
    seeds,
    jobs: 0,
    twice: false,
    set: ['expect=failed'],
  });
  return outcomes.find(({ verdict }) => verdict === 'failed')?.violations[0];
}
