/** A setting is needed if the run without it passes, and not if that run only fails in another way. */
import { expect, test } from 'vitest';
import { type Outcome, shrink, type Trial } from '../../../sim/engine/index.ts';
import { loadedNamed, outcomeOf, recorded } from '../../determinism/runs.ts';

const loaded = await loadedNamed('presets/stale-set');
const failure = await recorded(loaded, '1');

/** @param control how the runs with the default time to live end */
async function isTtlNeeded(control: Partial<Outcome>): Promise<boolean> {
  const trial: Trial = async (scenario, seed, record) => {
    const outcome = await outcomeOf(scenario, seed, { record });
    const isControl = scenario.options.ttl !== loaded.scenario.options.ttl;
    return isControl ? { ...outcome, violations: [], reasons: [], ...control } : outcome;
  };
  const options = { catalogue: loaded.catalogue, nowMs: () => 0, budget: { runs: 1 } };
  const { neededSettings = [] } = (await shrink(loaded.scenario, failure, trial, options))!;
  return neededSettings.some(({ path }) => path === 'options.ttl');
}

test('a setting is needed if the run without it passes', async () => {
  expect(await isTtlNeeded({ verdict: 'passed' })).toBe(true);
});

test('a run that fails another check does not show that the setting is needed', async () => {
  const violations = [{ check: 'progress', message: 'nothing was answered', about: {} }];
  expect(await isTtlNeeded({ verdict: 'failed', violations })).toBe(false);
});

test('nor does a run whose check gave up', async () => {
  const reasons = [
    { type: 'check', check: 'cache-coherent', text: 'unreadable', mayHideViolation: true },
  ] as const;
  expect(await isTtlNeeded({ verdict: 'inconclusive', reasons })).toBe(false);
});
