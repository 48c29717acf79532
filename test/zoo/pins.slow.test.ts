/** The known bugs outside the zoo, and what happens when a pin is stale. */

import { expect, test } from 'vitest';
import { shortForm } from '../../sim/engine/scenario/machines/spec.ts';
import { loadedNamed } from '../determinism/runs.ts';
import { isRelease } from '../release.ts';
import { failingRun, foldersWithBugs, pinnedRun } from './pins.ts';
import { loadedIn } from './zoo.ts';

/** Each run of this program takes seconds, so a stale pin costs minutes. `npm run pins` has to find it all the same. */
const costly = isRelease || process.env.UPDATE_PINS === '1' ? [] : ['programs/devices-trusting-locks'];

const failing = (await Promise.all(foldersWithBugs.map(loadedIn)))
  .flat()
  .filter(({ name, scenario }) => scenario.expect.verdict === 'failed' && !costly.includes(name));

test.each(failing)('$name is found within its bound, by the expected check', async (loaded) => {
  const { violations } = await pinnedRun(loaded);
  expect({ by: violations[0]!.check, ...loaded.scenario.expect }).toMatchObject({ by: violations[0]!.check });
});

test('a bug that is gone is not found', async () => {
  const loaded = await loadedNamed('demo/small-quorum');
  const scenario = {
    ...loaded.scenario,
    machines: shortForm('raft'),
    seeds: [],
    expect: { verdict: 'failed', within: 2 },
  } as const;
  await expect(failingRun({ ...loaded, scenario })).rejects.toThrow('within 2 seeds');
});
