import { expect, onTestFinished, test, vi } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { SpillFile } from '../../../sim/sweep/runner/spill-file.ts';
import { loadedNamed, outcomeOf } from '../../determinism/runs.ts';

test.each([
  ['however many there are', false],
  ['even if no file can be written', true],
])('outcomes remain what they were, %s', async (_, isUnwritable) => {
  const { scenario } = await loadedNamed('demo/small-quorum');
  const samples = await Promise.all(['1', '2', '3'].map((seed) => outcomeOf(scenario, seed)));
  const outcomes = Array.from({ length: 300 }, (_, place): Outcome => {
    const { halts: _own, ...sample } = samples[place % samples.length]!;
    return { ...sample, seed: String(place), ...(place % 2 === 0 && { halts: place }) };
  });
  if (isUnwritable) vi.stubEnv('TMPDIR', '/dev/null');
  onTestFinished(() => void vi.unstubAllEnvs());
  const shelf = new SpillFile(10);
  const kept = outcomes.map((outcome) => shelf.add(outcome));
  expect(kept[9]).toBe(outcomes[9]);
  expect(kept[10]).not.toBe(outcomes[10]);
  expect(kept).toEqual(outcomes);
  expect(JSON.stringify(kept)).toBe(JSON.stringify(outcomes));
  const { availability, seed } = { ...kept[100]! };
  expect([seed, availability]).toEqual(['100', outcomes[100]!.availability]);
});
