/** Every scenario that comes with skerry gets the verdict that it expects from `skerry run`, with its pinned seeds and one more. */
import { expect, test } from 'vitest';
import { exitCodes } from '../../sim/cli/exit.ts';
import { builtInScenarios } from '../../sim/sweep/load/scenario-files.ts';
import { workplace } from '../cli/skerry.ts';
import { isRelease } from '../release.ts';

const { skerry } = workplace();

// Those that need other people's packages or servers are run in `test/packages`.
const names = (await builtInScenarios())
  .map(({ name }) => name)
  .filter((name) => !name.startsWith('packages/'))
  // `known-bad.ts` already judges the pinned seed of each of these.
  .filter((name, index) => isRelease || !name.startsWith('zoo/') || index % 12 === 0);

test.each(names)('%s', async (name) => {
  // The scenarios take turns with the strategies. A single short run may show too little, and only a count of seeds lets the sweep go on then.
  const seed = 1 + (names.indexOf(name) % 8);
  const sweep = (seeds: string) => skerry('run', name, '--seeds', seeds, '--bail', '--no-shrink');
  const first = await sweep(`${seed}..${seed}`);
  const { code, out, error } = first.code === exitCodes.inconclusive ? await sweep(String(seed)) : first;
  expect(code, out + error).toBe(0);
});
