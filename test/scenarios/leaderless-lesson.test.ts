/** Once a read has returned a new value, no later read may return the old one. */
import { expect, test } from 'vitest';
import { loadedNamed, outcomeOf } from '../determinism/runs.ts';

const { scenario } = await loadedNamed('lessons/leaderless-quorums');
/** With these seeds, the second reader asks a node that is far from the first. */
const seeds = ['1', '6', '10'];
const readsOf = async (options: object, seed: string) => {
  const outcome = await outcomeOf({ ...scenario, options: { ...scenario.options, ...options } }, seed, {
    record: 'full',
  });
  const reads = outcome.record!.history.filter(({ f }) => f === 'get').map(({ output }) => output);
  return { verdict: outcome.verdict, reads };
};

test('with R + W > N alone, a reader may see the old value after another has seen the new one', async () => {
  for (const seed of seeds) {
    expect(await readsOf({}, seed)).toEqual({ verdict: 'failed', reads: [2, 1, 2] });
  }
});

test('with write-back, a read first stores the new value where the next read will find it', async () => {
  for (const seed of seeds) {
    expect(await readsOf({ writeBack: true }, seed)).toMatchObject({ verdict: 'passed' });
  }
});
