/** The scenarios that come with skerry get the verdicts that they expect from `skerry run`, with their pinned seeds and one more. */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { exitCodes } from '../../sim/cli/exit.ts';
import { builtInScenarios } from '../../sim/sweep/load/scenario-files.ts';
import { workplace } from '../cli/skerry.ts';
import { isRelease } from '../release.ts';
import { foldersWithBugs } from './pins.ts';

const { skerry, start } = workplace();

const hasPinnedBug = (name: string, file: string) =>
  ['zoo', 'faults', ...foldersWithBugs].includes(dirname(name)) &&
  /^expect:.*failed/m.test(readFileSync(file, 'utf8'));

// Those that need other people's packages or servers are run in `test/packages`.
const names = (await builtInScenarios())
  .filter(({ name }) => !name.startsWith('packages/'))
  // `known-bad.ts`, `faults.slow.test.ts` and `pins.slow.test.ts` already find these bugs.
  .filter(({ name, file }, index) => isRelease || !hasPinnedBug(name, file) || index % 40 === 0)
  .map(({ name }) => name);

/** Only a release runs them all. `one-line.slow.test.ts` sweeps every protocol. */
const spread = names.filter((_, at) => isRelease || at % 21 === 0);

test.each(spread)('%s', async (name) => {
  // The scenarios take turns with the strategies. A single short run may show too little, and only a count of seeds lets the sweep go on then.
  const seed = 1 + (names.indexOf(name) % 8);
  const sweep = (seeds: string) => {
    const words = ['run', name, '--seeds', seeds, '--bail', '--no-shrink'];
    // This one takes several times as long in the process of the tests.
    return name === 'programs/devices' ? start(words).ended : skerry(...words);
  };
  const first = await sweep(`${seed}..${seed}`);
  const { code, out, error } = first.code === exitCodes.inconclusive ? await sweep(String(seed)) : first;
  expect(code, out + error).toBe(0);
});
