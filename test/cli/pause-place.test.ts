import { expect, test } from 'vitest';
import { parsePausePlace, reaching } from '../../sim/cli/replay/pause-place.ts';
import type { CounterexampleStep } from '../../sim/engine/explain/candidates.ts';

/** The time of each event of a run. All but the first and the last are printed as 1.499s. */
const timesUs = [1_498_400, 1_498_600, 1_498_659, 1_498_659, 1_499_200, 1_500_000];
const step: CounterexampleStep = { type: 'timer', host: 'n3', setUs: 0, atUs: 1_498_659, event: 3 };

test.each([
  ['a printed time means the step of the counterexample', '1.499s', [step], 3],
  ['without such a step, it means the first event that is printed so', '1.499s', [], 1],
  ['a finer time is exact', '1.4992s', [step], 4],
])('%s', (_, text, steps, expected) => {
  const isReached = reaching(parsePausePlace(text), [], steps);
  expect(timesUs.findIndex((atUs, event) => isReached({ atUs, event, host: undefined }))).toBe(expected);
});
