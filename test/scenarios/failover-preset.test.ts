/** With asynchronous replication, a failover loses an acknowledged write; with semi-synchronous replication it cannot. */
import { expect, test } from 'vitest';
import { loadedNamed, logged, recorded } from '../determinism/runs.ts';
import { failingSeed } from '../zoo/pins.ts';

const loaded = await loadedNamed('presets/asynchronous-failover');
const seeds = ['1', '2', '3'];

/** What happened to the write that the isolated primary received, and to later reads. */
async function told(seed: string, options: object) {
  const { scenario } = loaded;
  const changed = { ...scenario, options: { ...scenario.options, ...options } };
  const outcome = await recorded({ scenario: changed }, seed);
  const { violations, record } = outcome;
  const [, write, ...reads] = record!.history;
  const cut = logged(outcome).filter(({ name }) => name === 'divergent tail cut');
  return {
    violated: violations.map(({ check }) => check),
    write: write!.type,
    read: reads.map(({ output }) => output),
    cut: cut.map(({ fields }) => fields.entries),
  };
}

test('asynchronous: the write was acknowledged, the next primary lacks it, and the old one discards it', async () => {
  const story = await told(await failingSeed(loaded), {});
  expect(story).toEqual({ violated: ['linearizable'], write: 'ok', read: [1, 1], cut: [1] });
});

test('semi-synchronous: the write is not acknowledged while only one server has it', async () => {
  for (const seed of seeds) {
    const { violated, write, read } = await told(seed, { mode: 'semi-synchronous' });
    expect(violated).toEqual([]);
    // The client retries. If the next primary accepts the write, both reads see it; if not, it was never acknowledged.
    expect(read).toEqual(write === 'ok' ? [2, 2] : [read[0], read[0]]);
  }
});
