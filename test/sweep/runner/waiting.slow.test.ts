/** The runs that a sweep of executables spares itself. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { faultFreeSeed, type Outcome } from '../../../sim/engine/index.ts';
import { unmeasuredProfile } from '../../../sim/engine/run/profile/profile.ts';
import { writeFailure } from '../../../sim/sweep/findings/failure-file.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import type { Job } from '../../../sim/sweep/runner/job-data.ts';
import { runFully } from '../../../sim/sweep/runner/one-run.ts';
import { savedSeedsOf } from '../../../sim/sweep/runner/saved-seeds.ts';
import { type SweepOptions, sweep } from '../../../sim/sweep/runner/sweep.ts';
import { type JobRunner, WorkerPool } from '../../../sim/sweep/runner/worker-pool.ts';
import { loadScenario } from '../../load.ts';
import { canRunExecutables, temporaryFolder, withoutExecutables } from '../../programs/linux/executables.ts';

async function load(script: string, rest = 'duration: 1s\nfaults: []'): Promise<Loaded> {
  const folder = temporaryFolder();
  writeFileSync(join(folder, 'main.sh'), script);
  writeFileSync(join(folder, 'skerry.yaml'), `machines:\n  n: { run: sh main.sh, count: 2 }\n${rest}\n`);
  const loading = await loadScenario(join(folder, 'skerry.yaml'));
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  return loading.loaded;
}

function temporaryPool(): WorkerPool {
  const pool = new WorkerPool();
  onTestFinished(() => pool.close());
  return pool;
}

/** Sweeps the seeds 1 to 3 with made-up outcomes, in which seed 2 is the shortest. Returns the jobs, and the seeds that count. */
async function jobsOf(options: Partial<SweepOptions>, failing: readonly string[] = []) {
  const loaded = await load('exec sleep 100');
  const real = await runFully(loaded, '1');
  const jobs: Job[] = [];
  const pool: JobRunner = {
    async run(_, batch) {
      for (const [index, job] of batch.jobs.entries()) {
        const { seed } = job;
        const violations = failing.includes(seed) ? [{ check: 'no-crash', message: '', about: {} }] : [];
        const verdict = violations.length > 0 ? 'failed' : 'passed';
        const outcome: Outcome = { ...real, seed, verdict, violations, events: seed === '2' ? 10 : 100 };
        jobs.push(job);
        batch.onResult(index, { outcome });
      }
      return 'finished';
    },
  };
  const { outcomes } = await sweep(loaded, { seeds: ['1', '2', '3'], pool, ...options });
  const textOf = (job: Job) =>
    `${job.seed}${job.type === 'repeat' ? ' again' : 'twice' in job ? ' twice' : ''}`;
  return { jobs: jobs.map(textOf), counted: outcomes.map(({ seed }) => seed) };
}

describe.skipIf(!canRunExecutables)(`a sweep of executables (${withoutExecutables})`, () => {
  test('repeats its shortest seed instead of its first', async () => {
    expect((await jobsOf({})).jobs).toEqual(['1', '2', '3', '2 again']);
  });

  test('with bail, ends at a saved failure that fails again', async () => {
    expect(await jobsOf({ savedSeeds: ['9', '8'], bail: true }, ['8'])).toEqual({
      jobs: ['9', '8'],
      counted: ['8'],
    });
  });

  test('tells which saved seeds now pass', async () => {
    const passed: string[] = [];
    await jobsOf({ savedSeeds: ['9', '8'], onSavedSeedPassed: (seed) => passed.push(seed) }, ['8']);
    expect(passed).toEqual(['9']);
  });

  test('runs a saved seed only once, and counts one that is not its own only if it fails', async () => {
    expect(await jobsOf({ savedSeeds: ['3', '9', '8'] }, ['8'])).toEqual({
      jobs: ['3', '9', '8', '1', '2', '2 again'],
      counted: ['1', '2', '3', '8'],
    });
  });

  test('finds the saved failures of its own scenario', async () => {
    const [loaded, from] = [await load('exit 1'), temporaryFolder()];
    const { name, file, hash, scenario: value } = loaded;
    const run = { verdict: 'passed', violations: [], fingerprint: '0'.repeat(16), events: 1 } as const;
    const save = (seed: string, other = {}) =>
      writeFailure(
        { ...run, seed, scenario: { name, file, hash, value, ...other }, program: { hash, modules: [] } },
        from,
      );
    await Promise.all([save('7+events'), save('8', { hash: 'other' }), save('9', { file: 'other.yaml' })]);
    expect(await savedSeedsOf(loaded, from)).toEqual(['7+events']);
  });

  test('has the record of a failure without running it again', async () => {
    const [loaded, pool] = [await load('exit 1'), temporaryPool()];
    const { outcomes } = await sweep(loaded, { seeds: ['1'], runsOnce: true, pool });
    expect(await runFully(loaded, '1', { pool })).toMatchObject({
      wallMs: outcomes[0]!.wallMs,
      record: expect.anything(),
    });
  });

  test("counts the files of a measurement among those of another worker's results", async () => {
    const [loaded, pool] = [await load('exec sleep 1000', 'nemesis: {}'), temporaryPool()];
    const contents = { 'only-measured': 'hash' };
    const profile = unmeasuredProfile(loaded.scenario, loaded.catalogue);
    const measurement = { profile, filesRead: { contents, listings: {}, lookups: {} } };
    const read: unknown[] = [];
    await pool.run(loaded, {
      jobs: [{ type: 'run', seed: faultFreeSeed, measurement }],
      workers: 1,
      onResult: (_, { filesRead }) => void read.push(filesRead),
    });
    expect(read).toMatchObject([{ contents }]);
  });

  test('has the same runs with two workers as with one', async () => {
    const loaded = await load('exec sleep 1000', 'nemesis: {}');
    const fingerprintsWith = async (jobs: number) =>
      (await sweep(loaded, { seeds: ['1', '2', '3'], jobs })).outcomes.map(({ fingerprint }) => fingerprint);
    expect(await fingerprintsWith(2)).toEqual(await fingerprintsWith(1));
  });
});
