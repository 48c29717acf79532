import { expect, test } from 'vitest';
import { judgeSweep } from '../../sim/index.ts';
import { loadedNamed, outcomeOf, shortened } from '../determinism/runs.ts';

test('a sweep has percentiles of rates, latencies and exposed numbers', async () => {
  const { scenario } = await loadedNamed('raft/partition');
  const short = shortened(scenario);
  const outcomes = await Promise.all(['1', '2', '3'].map((seed) => outcomeOf(short, seed)));
  const { metrics } = judgeSweep(short, outcomes);
  const terms = outcomes.map(({ exposed }) => exposed!.term!).sort((left, right) => left - right);
  expect(terms[0]).toBeGreaterThan(0);
  expect(metrics['exposed.term']).toMatchObject({ seeds: 3, p10: terms[0], p50: terms[1], max: terms[2] });
  const [rate] = outcomes.map(({ operations, virtualUs }) => operations.ok / (virtualUs / 1_000_000));
  expect(metrics.operationsPerSecond!.max).toBeGreaterThanOrEqual(rate!);
  expect(metrics['faultFree.latencyUsP99']!.p50).toBeGreaterThan(metrics['faultFree.latencyUsP50']!.p50);
  // A run without a result has no numbers.
  const { seeds } = judgeSweep(short, [...outcomes, { ...outcomes[0]!, isAborted: true }]).metrics
    .operationsPerSecond!;
  expect(seeds).toBe(3);
});
