/** Seeds that once broke a correct protocol. */
import { expect, test } from 'vitest';
import { loadedIn, sweepOver } from './zoo.ts';

const regressions = (await loadedIn('regressions')).filter(
  ({ scenario }) => scenario.expect.verdict === 'passed',
);

test.each(regressions.map((loaded) => [loaded.name, loaded] as const))('%s', async (_, loaded) => {
  const { seeds } = loaded.scenario;
  expect(seeds.length).toBeGreaterThan(0);
  const { outcomes } = await sweepOver(loaded, seeds);
  expect(outcomes.map(({ seed, verdict }) => [seed, verdict])).toEqual(seeds.map((seed) => [seed, 'passed']));
});
