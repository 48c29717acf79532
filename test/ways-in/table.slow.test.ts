/** With their defaults, all five ways into skerry find the same planted bugs, and pass the correct versions. CI runs a sample. */
import { expect, test } from 'vitest';
import { isRelease } from '../release.ts';
import { type Bug, bugs, type SystemName } from './fixtures/systems.ts';
import { ways } from './ways.ts';

type WayName = keyof typeof ways;

/** The sweeps of correct programs and protocols take minutes, as does the search of programs for the stale write. */
const sample: Record<WayName, readonly Bug[]> = {
  'a protocol': ['accepts a stale write after the lease'],
  'a cluster of programs': ['forgets to sync'],
  'an application': ['drops overwrites'],
  'a body': ['accepts a stale write after the lease', 'ignores a failed sync', 'none'],
  'a workload': ['forgets to sync the name of its log'],
};

/** For programs, as on ext4, the sync of a file also makes its name durable. */
const canHave = (way: WayName, bug: Bug): boolean =>
  bug !== 'forgets to sync the name of its log' || !['a cluster of programs', 'an application'].includes(way);

const cells = (Object.keys(ways) as WayName[]).flatMap((way) =>
  (Object.keys(bugs) as SystemName[]).flatMap((system) =>
    [...bugs[system], 'none' as const]
      .filter((bug) => (isRelease ? canHave(way, bug) : sample[way].includes(bug)))
      .map((bug) => [way, system, bug] as const),
  ),
);

test.each(cells)('as %s, the %s with the bug "%s"', { timeout: 1_200_000 }, async (way, system, bug) => {
  const { verdict, text } = await ways[way](system, bug);
  expect(verdict, text).toBe(bug === 'none' ? 'passed' : 'failed');
});
