/** The presets show what their descriptions say. */
import { expect, test } from 'vitest';
import { loadedNamed, logged, recorded } from '../determinism/runs.ts';
import { failingRun } from '../zoo/pins.ts';

test('two-phase commit blocks: all participants are in doubt while the coordinator is down', async () => {
  const loaded = await loadedNamed('presets/commit-blocked');
  const outcome = await failingRun(loaded);
  expect(outcome.violations).toMatchObject([{ check: 'in-doubt', cause: { severity: 'error' } }]);
  expect(logged(outcome).filter(({ name }) => name === 'in doubt')).toHaveLength(2);
});

test('and continues when the coordinator is back: undecided transactions are presumed aborted', async () => {
  const { scenario, ...loaded } = await loadedNamed('presets/commit-blocked');
  const checks = scenario.checks.map((check) =>
    check.name === 'in-doubt' ? { ...check, options: { within: 8000 } } : check,
  );
  const outcome = await recorded({ ...loaded, scenario: { ...scenario, checks } }, '1');
  expect(outcome.verdict).toBe('passed');
  expect(outcome.record!.history.map(({ type }) => type)).toEqual(['info', 'ok']);
});
