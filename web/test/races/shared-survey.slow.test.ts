/** A sweep surveys an application once, as a part of its profile, however many workers and seeds it has. */
import { join } from 'node:path';
import { beforeAll, expect, test, vi } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import type { Loaded } from '../../../sim/sweep/load/load.ts';
import { MeasuringRunner } from '../../../sim/sweep/runner/measuring-runner.ts';
import { performJob, performMeasuring } from '../../../sim/sweep/runner/perform.ts';
import { workplace } from '../../../test/cli/skerry.ts';
import { loadInput } from '../../../test/load.ts';
import { Profiler } from '../../races/survey/profiler.ts';

const { folder, write } = workplace();
let loaded: Loaded;

beforeAll(async () => {
  write(
    'stock.mjs',
    `import { readFile, writeFile } from 'node:fs/promises';
    import { createServer } from 'node:http';
    await writeFile('stock', '0');
    createServer(async ({ method }, response) => {
      if (method === 'POST') await writeFile('stock', String(Number(await readFile('stock')) + 1));
      response.end(await readFile('stock'));
    }).listen(80);`,
  );
  const workload = { model: 'self', target: 'http://api', requests: { add: 'POST /', show: 'GET /' } };
  const input = { machines: { api: join(folder, 'stock.mjs') }, workload };
  ({ loaded } = await loadInput(input, {}));
});

/** Runs each batch of seeds here, with jobs that are copied as they are for a worker. Also counts the surveys. */
async function outcomesOf(...batches: string[][]) {
  const surveys = vi.spyOn(Profiler.prototype, 'watchIdle');
  const outcomes: Outcome[] = [];
  const runner = new MeasuringRunner({
    async run(_, { jobs, onResult }) {
      for (const [index, job] of jobs.entries())
        if (job.type === 'run') onResult(index, await performJob(structuredClone(job), loaded));
      return 'finished';
    },
    measure: async (_, job) => ({ type: 'measured', measurement: await performMeasuring(job, loaded) }),
  });
  for (const seeds of batches)
    await runner.run(loaded, {
      jobs: seeds.map((seed) => ({ type: 'run', seed })),
      workers: 1,
      onResult: (_, { outcome }) => void outcomes.push({ ...outcome, wallMs: 0 }),
    });
  const surveyCount = surveys.mock.calls.length;
  surveys.mockRestore();
  return { outcomes, surveyCount };
}

test('parts and random runs share one survey', async () => {
  const { outcomes, surveyCount } = await outcomesOf(['1'], ['2', '1+random', '2+random']);
  expect(outcomes[0]!.verdict).toBe('failed');
  expect([outcomes.length, surveyCount]).toEqual([4, 1]);
});

test('a part has the same outcome as one that takes the survey for itself', async () => {
  const { outcome } = await performJob({ type: 'run', seed: '1' }, loaded);
  expect((await outcomesOf(['1'])).outcomes).toEqual([{ ...outcome, wallMs: 0 }]);
});
