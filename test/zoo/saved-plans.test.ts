/** The saved plans in `test/bench/plans` still describe the runs from which they were made. */
import { expect, test } from 'vitest';
import { stepText } from '../../reports/words/counterexample.ts';
import { buildCounterexample } from '../../sim/engine/index.ts';
import { runGuarded } from '../../sim/sandbox/harness/guarded.ts';
import { root } from '../determinism/runs.ts';
import { loadScenario } from '../load.ts';

test.each([
  [
    'token-reuse',
    { client: 'c2', f: 'get', output: 2 },
    /(get → token 1[\s\S]*){2}fill .*value 2, token 1.*duplicate/,
  ],
  ['read-before-noop', { client: 'c3', f: 'get', callUs: 5_159_765 }, /n2 .*commitIndex 0/],
])('the plan %s ends in its stale read, and its counterexample shows why', async (name, read, cause) => {
  const loading = await loadScenario(`${root}test/bench/plans/deep/${name}.yaml`);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { scenario, catalogue } = loading.loaded;
  const outcome = await runGuarded(scenario, scenario.seeds[0]!, catalogue, { record: 'full' });
  expect(outcome.violations[0]?.about.operations).toContainEqual(expect.objectContaining(read));
  const lines = buildCounterexample(outcome)!.steps.map((step) => stepText(step));
  expect(lines.join('\n')).toMatch(cause);
});
