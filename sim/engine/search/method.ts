import { raceMethodOf } from '../../web/races/sweep.ts';
import type { SearchMethod } from '../run/method.ts';
import type { Scenario } from '../scenario/index.ts';

/** Each seed is one run, and any seed is as good as another. */
const randomRuns: SearchMethod = { isShare: () => false, isMinimal: false };

export const methodOf = (scenario: Scenario): SearchMethod => raceMethodOf(scenario) ?? randomRuns;
