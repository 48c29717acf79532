/** The saved plans in `test/bench/plans` still describe the runs from which they were made. */
import { expect, test } from 'vitest';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import { loadScenario } from '../../sim/sweep/load/load.ts';
import { root } from '../determinism/runs.ts';

test.each([
  ['token-reuse', { client: 'c2', f: 'get', output: 2 }],
  ['read-before-noop', { client: 'c3', f: 'get', callUs: 5_159_765 }],
])('the plan %s ends in its stale read', async (name, read) => {
  const loading = await loadScenario(`${root}test/bench/plans/deep/${name}.yaml`);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { scenario, catalogue } = loading.loaded;
  const { violations } = await runGuarded(scenario, scenario.seeds[0]!, catalogue, {});
  expect(violations[0]?.about.operations).toContainEqual(expect.objectContaining(read));
});
