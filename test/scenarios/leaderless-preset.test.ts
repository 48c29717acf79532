/** Once a read has returned a new value, no later read may return the old one. */
import { expect, test } from 'vitest';
import { loadedNamed, outcomeOf } from '../determinism/runs.ts';
import { failingSeed } from '../zoo/pins.ts';

const loaded = await loadedNamed('presets/leaderless-quorums');
const { scenario } = loaded;
/** With this seed, the second reader asks a server that is far from the first. */
const seed = await failingSeed(loaded);
const readsOf = async (options: object) => {
  const outcome = await outcomeOf({ ...scenario, options: { ...scenario.options, ...options } }, seed, {
    record: 'full',
  });
  const reads = outcome.record!.history.filter(({ f }) => f === 'get').map(({ output }) => output);
  return { verdict: outcome.verdict, reads };
};

test('with R + W > N alone, a reader may see the old value after another has seen the new one', async () => {
  expect(await readsOf({})).toEqual({ verdict: 'failed', reads: [2, 1, 2] });
});

test('with write-back, a read first stores the new value where the next read will find it', async () => {
  expect(await readsOf({ writeBack: true })).toMatchObject({ verdict: 'passed' });
});
