/** The default effort finds each planted bug. Each correct subject passes: with that effort for a release, and otherwise with fewer seeds. */
import { describe, expect, test } from 'vitest';
import { installWrappers } from '../../../sim/sandbox/guards/guards.ts';
import { currentTest } from '../../../sim/testing/current-test.ts';
import { callingLocation } from '../../../sim/testing/location.ts';
import { caseOf } from '../../../sim/testing/simulate/search.ts';
import { prepare } from '../../../sim/testing/simulate/simulate.ts';
import { hasPackages, inPackages, withoutPackages } from '../../packages/installed.ts';
import { forRelease, isRelease } from '../../release.ts';
import { Lab } from './lab.ts';
import { type Subject, subjects } from './subjects.ts';

function testsOf(load: () => Promise<Subject>): void {
  test('the correct one passes', async () => {
    const { options, body } = await load();
    await expect(
      new Lab().simulate({ ...options, ...(!isRelease && { seeds: 12 }) }, body(false)),
    ).resolves.toBeUndefined();
  });

  test('the faulty one fails, and does so again from its file', async () => {
    const [{ options, body }, lab] = [await load(), new Lab()];
    expect((await lab.failure(options, body(true))).message).toMatch(/seed \S+ failed/);
    expect((await lab.failure(options, body(true))).message).toContain('was the only run');
  });

  if (process.env.SKERRY_LONG === '1')
    test('40 seeds find the bug, from nine of ten starts', async () => {
      const [{ options, body }, location] = [await load(), { ...callingLocation(), plugins: [] }];
      const { search } = await prepare(location, currentTest(location), options, body(true));
      const isFound = async (from: number) => {
        for (const seed of search.seedsBetween(from, from + 39))
          if ((await search.run(caseOf(seed))).hasFailed) return true;
        return false;
      };
      let found = 0;
      for (let start = 0; start < 10; start += 1) found += Number(await isFound(1 + 1000 * start));
      expect(found).toBeGreaterThanOrEqual(9);
    });
}

/** `failures.test.ts` has the late copy, and `workloads.slow.test.ts` has further stores under a workload. */
const sample = [
  'data in memory, judged by the calls of the test',
  'a lease that a crash forgets',
  'a transfer in two writes',
];

describe.each(Object.entries(subjects).filter(([name]) => isRelease || sample.includes(name)))(
  '%s',
  (_, subject) => testsOf(async () => subject),
);

describe.skipIf(!hasPackages).each(['redlock', ...forRelease('automerge', 'bentocache')])(
  `%s (${withoutPackages})`,
  (name) =>
    testsOf(() => {
      // Libraries copy globals while they load.
      const uninstall = installWrappers();
      return import(inPackages(`objects/${name}.ts`)).finally(uninstall);
    }),
);
