import { expect, test } from 'vitest';
import { shortForm } from '../../../sim/engine/scenario/machines/spec.ts';
import { explore } from '../../../sim/sweep/runner/explore.ts';
import { callingThread } from '../../../sim/sweep/runner/perform.ts';
import { loadedNamed } from '../../determinism/runs.ts';
import { loadFromValue } from '../../load.ts';

/** A single transfer, in a world where servers may crash. */
async function small(protocol: string) {
  const { name, file, scenario } = await loadedNamed('transactions/crashes');
  const { workload } = scenario;
  return loadFromValue(name, file, {
    ...scenario,
    machines: shortForm(protocol),
    options: { ...scenario.options, accounts: 2 },
    network: { ...scenario.network, loss: [0, 1], duplicate: [0, 1] },
    durationUs: 100_000,
    recoveryUs: 1_000_000,
    workload: { ...workload, clients: 1, rate: 20, options: { ...workload.options, stopAfter: 90 } },
    checks: scenario.checks.filter(({ name: check }) => check === 'atomic-commitment'),
    atLeast: { operations: 0, overlapping: [0, 1], faults: 0 },
  });
}

test('a bug that needs one crash is found, and not looked for with more changes', async () => {
  const { verdict, outcomes, explored } = await explore(await small('zoo/two-phase-commit-forgets-vote'), 3, {
    pool: callingThread,
  });
  expect({ verdict, explored }).toEqual({ verdict: 'failed', explored: { changes: 1 } });
  const broken = outcomes.filter((outcome) => outcome.verdict === 'failed');
  expect(broken.every(({ seed }) => /^1\+fault-free~p\d crashes~\d+~[13]$/.test(seed))).toBe(true);
});

test('the correct protocol survives every single change', async () => {
  const { verdict, outcomes, explored } = await explore(await small('transactions/two-phase-commit'), 1, {
    pool: callingThread,
  });
  expect({ verdict, explored }).toEqual({ verdict: 'passed', explored: { changes: 1 } });
  expect(outcomes.length).toBeGreaterThan(30);
});

test('a budget that ends the exploration is no success', async () => {
  const { explored } = await explore(await small('transactions/two-phase-commit'), 9, { budgetMs: 1_000 });
  expect(explored?.next?.done).toBeLessThan(explored!.next!.runs);
});
