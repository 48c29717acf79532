/** A shrunk failure of a known-bad protocol is a regression test: red for that protocol, green for the correct version. */

import { expect, test } from 'vitest';
import { catalogue } from '../../scenarios/catalogue.ts';
import { shrink, type Trial } from '../../sim/engine/index.ts';
import { shortForm, systemName } from '../../sim/engine/scenario/machines/spec.ts';
import { outcomeOf } from '../determinism/runs.ts';
import { forRelease } from '../release.ts';
import { failingRun } from './pins.ts';
import { correct, environment, isLong, knownBad, share } from './zoo.ts';

/** One for each kind of check: always, eventually, finally, and of histories. `shrunk.slow.test.ts` has further ones of the last kind. */
const sample = [
  'zoo/lock-serves-last-first',
  'zoo/lock-forgets-depth',
  'zoo/cache-tells-once',
  ...forRelease('zoo/leaderless-trusts-clocks'),
];
const chosen = knownBad.filter(({ name }, at) => sample.includes(name) || (isLong && at % share === 0));
const events = isLong ? 1_000_000 : 50_000;

const trial: Trial = (scenario, seed, record, replay) =>
  outcomeOf(scenario, seed, { record, ...(replay && { replay }) });

test.each(chosen.map((bad) => [bad.name, bad] as const))('%s', async (_, bad) => {
  const good = correct.find(
    (other) => JSON.stringify(environment(other)) === JSON.stringify(environment(bad)),
  )!;
  const outcome = await failingRun(bad);
  const options = { catalogue, nowMs: () => 0, budget: { events } };
  const { scenario, seed, check } = (await shrink(bad.scenario, outcome, trial, options))!;
  const { violations } = await outcomeOf(scenario, seed);
  expect(violations[0]?.check).toBe(check);
  const fixed = await outcomeOf(
    { ...scenario, machines: shortForm(systemName(good.scenario.machines)) },
    seed,
  );
  expect(fixed).toMatchObject({ verdict: 'passed', violations: [], reasons: [] });
});
