/** Every scenario that comes with skerry gets the verdict that it expects from `skerry run`, with its pinned seeds and one more. */
import { expect, test } from 'vitest';
import { builtInScenarios } from '../../sim/sweep/load/scenario-files.ts';
import { workplace } from '../cli/skerry.ts';

const { skerry } = workplace();

// Those that need other people's packages or servers are run in `test/packages`.
const names = (await builtInScenarios())
  .map(({ name }) => name)
  .filter((name) => !name.startsWith('packages/'));

test.each(names)('%s', async (name) => {
  const { code, out, error } = await skerry('run', name, '--seeds', '1', '--bail', '--no-shrink');
  expect(code, out + error).toBe(0);
});
