/** Sweeps in workers, and the ways to end them early. */

import { afterAll, expect, test } from 'vitest';
import { SharedShrinkProgress } from '../../../sim/sweep/runner/job-data.ts';
import { shrinkFailure } from '../../../sim/sweep/runner/shrink.ts';
import { type SweepOptions, sweep } from '../../../sim/sweep/runner/sweep.ts';
import { type JobRunner, WorkerPool } from '../../../sim/sweep/runner/worker-pool.ts';
import { loadedNamed, shortened } from '../../determinism/runs.ts';
import { failingSeed } from '../../zoo/pins.ts';

/** Starting workers takes longer than these runs. */
const pool = new WorkerPool();
afterAll(() => pool.close());

const canary = await loadedNamed('zoo/raft-acknowledges-unsynced');
const pinned = await failingSeed(canary);
const twin = await loadedNamed('raft/churn');
const short = { ...twin, scenario: shortened(twin.scenario) };

async function seedsOf(options: SweepOptions): Promise<string[]> {
  const { outcomes } = await sweep(canary, { pool, ...options });
  return outcomes.map(({ seed }) => seed);
}

test('there is one outcome for each seed, in the given order', async () => {
  const seeds = ['9', 'pear', '3', '9', ''];
  const { outcomes, scenario } = await sweep(short, { pool, seeds, jobs: 2 });
  expect(outcomes.map(({ seed }) => seed)).toEqual(seeds);
  expect(outcomes[0]!.fingerprint).toBe(outcomes[3]!.fingerprint);
  expect(new Set(outcomes.map(({ fingerprint }) => fingerprint)).size).toBe(4);
  expect(scenario).toBe('raft/churn');
});

test.each<[string, number, object, object?]>([
  ['returns the smallest failure so far', 1, { shrunk: { isCutShort: true, runs: 1 } }],
  ['is abandoned if it has not found a smaller one', 0, { reason: 'no-time' }],
  ['keeps a worker that knows the replies of databases', 0, { shrunk: { runs: 1 } }, { services: {} }],
])('an interrupted search %s', async (_, gains, expected, more = {}) => {
  const interruption = new AbortController();
  const run: JobRunner['run'] = (loaded, batch) => {
    const job = batch.jobs[0]!;
    if (job.type === 'shrink')
      new SharedShrinkProgress(job.memory).write({ runs: 1, gains, faults: 1, operations: 1, nodes: 3 });
    const running = pool.run(loaded, batch);
    interruption.abort();
    return running;
  };
  const options = { pool: { run }, signal: interruption.signal };
  expect(await shrinkFailure({ ...canary, ...more }, pinned, options)).toMatchObject(expected);
});

test('bail stops at the first failing seed, regardless of the number of workers', async () => {
  const all = await sweep(canary, { pool, seeds: ['a', 'b', pinned, 'c', 'd', 'e'], jobs: 2 });
  const first = all.outcomes.findIndex(({ verdict }) => verdict === 'failed');
  const expected = all.outcomes.slice(0, first + 1).map(({ seed }) => seed);
  expect(first).toBeGreaterThanOrEqual(0);
  for (const jobs of [1, 2]) {
    expect(await seedsOf({ seeds: ['a', 'b', pinned, 'c', 'd', 'e'], jobs, bail: true })).toEqual(expected);
  }
});

test('an interrupted sweep reports the seeds that finished', async () => {
  let done = 0;
  const ending = new AbortController();
  const seeds = Array.from({ length: 500 }, (_, index) => String(index));
  const swept = await sweep(short, {
    pool,
    seeds,
    jobs: 2,
    signal: ending.signal,
    onOutcome: () => {
      done += 1;
      if (done === 4) ending.abort();
    },
  });
  expect(swept.outcomes.length).toBeGreaterThanOrEqual(4);
  expect(swept.outcomes.length).toBeLessThan(500);
  expect(swept.verdict).not.toBe('failed');
});

test('with a budget of no time, nothing runs and the verdict is unknown', async () => {
  const swept = await sweep(short, { seeds: ['1', '2', '3', '4'], jobs: 1, budgetMs: 1 });
  expect(swept).toMatchObject({ outcomes: [], verdict: 'inconclusive', reasons: [{ type: 'no-seeds' }] });
});

test('workers report functions that were never called before', async () => {
  const found: number[] = [];
  const around: SweepOptions['around'] = (runner) => ({
    run: (loaded, batch) =>
      runner.run(loaded, {
        ...batch,
        onResult(index, result) {
          found.push(result.newCode?.length ?? 0);
          batch.onResult(index, result);
        },
      }),
  });
  await sweep(short, { seeds: ['1', '2'], jobs: 1, findsCode: true, around });
  expect(found[0]).toBeGreaterThan(100);
  expect(found[1]).toBeLessThan(found[0]! / 2);
});

test('branches come on top of the seeds, and do not depend on the number of workers', async () => {
  const tiny = { ...twin, scenario: { ...twin.scenario, durationUs: 800_000, recoveryUs: 0, checks: [] } };
  const seeds = Array.from({ length: 128 }, (_, index) => String(index));
  const runsWith = async (jobs: number) =>
    (await sweep(tiny, { pool, seeds, jobs, branches: true })).outcomes;
  const outcomes = await runsWith(2);
  const all = outcomes.map(({ seed }) => seed);
  expect(all.filter((seed) => !seed.includes('~'))).toEqual(seeds);
  expect(all.length).toBeGreaterThan(seeds.length);
  expect((await runsWith(1)).map(({ seed }) => seed)).toEqual(all);
  const branch = outcomes.find(({ seed }) => seed.includes('~'))!;
  const alone = await sweep(tiny, { pool, seeds: [branch.seed] });
  expect(alone.outcomes).toEqual([{ ...branch, wallMs: expect.any(Number) }]);
});
