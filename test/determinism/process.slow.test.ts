/** Within one process, a scenario and a seed always give the same run. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { sweep } from '../../sim/sweep/runner/sweep.ts';
import { WorkerPool } from '../../sim/sweep/runner/worker-pool.ts';
import { isRelease } from '../release.ts';
import { essence, loadedNamed, outcomeOf, scenarioNames, shortened } from './runs.ts';

const pool = new WorkerPool();
afterAll(() => pool.close());

const seeds = ['1', '2', '3', '4'];

/** A release has further scenarios of Raft. */
const names = isRelease ? scenarioNames : ['zoo/raft-forgets-vote'];

describe.each(names)('%s', async (name) => {
  const loaded = await loadedNamed(name);
  const scenario = shortened(loaded.scenario);
  const once = async (seed: string) => essence(await outcomeOf(scenario, seed));
  /** What the seeds give one after another in this thread. */
  const alone: Awaited<ReturnType<typeof once>>[] = [];
  beforeAll(async () => {
    for (const seed of seeds) alone.push(await once(seed));
  });

  test('a seed gives the same run again, even after others', async () => {
    expect(await once('1')).toEqual(alone[0]);
    expect(new Set(alone.map(({ fingerprint }) => fingerprint)).size).toBe(seeds.length);
  });

  test('neither recording nor replaying a tape changes the run', async () => {
    const full = await outcomeOf(scenario, '1', { record: 'full' });
    expect(essence(full)).toEqual(alone[0]);
    expect(
      essence(await outcomeOf(scenario, '1', { replay: { tape: full.record!.tape, fallback: 'zero' } })),
    ).toEqual(alone[0]);
  });

  test('concurrent runs do not affect each other', async () => {
    expect(await Promise.all(seeds.map(once))).toEqual(alone);
  });

  test('the run does not depend on how promise reactions are run', async () => {
    // The other runs use `drain`.
    expect(essence(await outcomeOf(scenario, '4', { way: 'hop' }))).toEqual(alone[3]);
  });

  test('1 and 2 workers give the results of a single thread, in the same order', async () => {
    for (const jobs of [1, 2]) {
      const { outcomes, nondeterministic } = await sweep({ ...loaded, scenario }, { pool, seeds, jobs });
      expect(outcomes.map(essence), `${jobs} workers`).toEqual(alone);
      expect(nondeterministic).toEqual([]);
    }
  });
});

test('--check-determinism finds no difference', async () => {
  const loaded = await loadedNamed('raft/churn');
  const swept = await sweep(
    { ...loaded, scenario: shortened(loaded.scenario) },
    { pool, seeds: ['1', '2'], jobs: 2, checkDeterminism: true },
  );
  expect(swept.nondeterministic).toEqual([]);
});
