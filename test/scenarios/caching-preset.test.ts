/** A stale set: a value that arrives late stays in the cache forever, unless its lease is invalid. */

import { expect, test } from 'vitest';
import { shortForm } from '../../sim/engine/scenario/machines/spec.ts';
import { loadedNamed, logged, recorded } from '../determinism/runs.ts';

const loaded = await loadedNamed('presets/stale-set');
const seeds = ['1', '2', '3'];
const told = async (preset: typeof loaded, seed: string) => {
  const outcome = await recorded(preset, seed);
  const { violations, record } = outcome;
  return {
    broken: violations.map(({ check }) => check),
    read: record!.history.filter(({ f }) => f === 'get').map(({ output }) => output),
    isRefused: logged(outcome).some(({ name }) => name === 'outdated value refused'),
  };
};

test('without a check of the lease, the old value is set, and served from then on', async () => {
  for (const seed of seeds) {
    expect(await told(loaded, seed)).toEqual({ broken: ['cache-coherent'], read: [1, 1], isRefused: false });
  }
});

test('§3.2.1 with leases it is refused, and the next read returns the new value', async () => {
  const fixed = { ...loaded, scenario: { ...loaded.scenario, machines: shortForm('caching') } };
  for (const seed of seeds) {
    expect(await told(fixed, seed)).toEqual({ broken: [], read: [1, 2], isRefused: true });
  }
});
