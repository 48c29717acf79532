/** Two views of one ring: a key has two owners, unless the new one asks the old one first. */

import { expect, test } from 'vitest';
import { shortForm } from '../../sim/engine/scenario/machines/spec.ts';
import { loadedNamed, recorded } from '../determinism/runs.ts';

const loaded = await loadedNamed('presets/outdated-ring');
const seeds = ['1', '2', '3'];
const told = async (preset: typeof loaded, seed: string) => {
  const { violations, record } = await recorded(preset, seed);
  const reads = record!.history.filter(({ f }) => f === 'get').map(({ output }) => output);
  return { broken: violations.map(({ check }) => check), reads };
};

test('a client with the old view reads an overwritten value from the old owner', async () => {
  for (const seed of seeds) {
    expect(await told(loaded, seed)).toEqual({ broken: ['linearizable'], reads: [1] });
  }
});

test('a previous owner that has learned of the new view refuses, and refers the client to the new owner', async () => {
  const fixed = { ...loaded, scenario: { ...loaded.scenario, machines: shortForm('placement/ring') } };
  for (const seed of seeds) expect(await told(fixed, seed)).toEqual({ broken: [], reads: [2] });
});
