import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { type AbortedJob, type Batch, WorkerError, Workers } from '../../../sim/sandbox/threads/workers.ts';
import type { Job } from './jobs.ts';
import { shareProcessorTime } from './processor-time.ts';

const processorTime = shareProcessorTime();
beforeEach(() => {
  const spy = vi.spyOn(process, 'cpuUsage').mockImplementation(processorTime.cpuUsage);
  return () => spy.mockRestore();
});

/** Runs one batch in temporary threads. */
function runJobs<Data, Result>({ module, ...batch }: Batch<Data, Result> & { readonly module: URL }) {
  const workers = new Workers(module);
  return workers.run(batch).finally(() => workers.close());
}

const module = new URL('./jobs.ts', import.meta.url);
const unexpected = (index: number): never => {
  throw new Error(`job ${index} is not stuck`);
};

/** All results, in order. */
async function resultsOf(jobs: readonly Job[], workers: number, shared?: unknown): Promise<unknown[]> {
  const results: unknown[] = [];
  const onResult = (index: number, result: unknown) => {
    expect(results[index]).toBeUndefined();
    results[index] = result;
  };
  expect(await runJobs({ module, jobs, workers, shared, onResult, onAborted: unexpected })).toBe('finished');
  return results;
}

test('the number of workers does not change the results', async () => {
  const jobs = Array.from({ length: 300 }, (_, index) => ({ double: index }));
  const single = await resultsOf(jobs, 1, { plus: 1 });
  expect(single).toEqual(jobs.map(({ double }) => 2 * double + 1));
  expect(await resultsOf(jobs, 3, { plus: 1 })).toEqual(single);
  expect(await resultsOf([], 2)).toEqual([]);
});

test('an aborted batch gets the partial result of a job that has one, and its worker can go on', async () => {
  const workers = new Workers(module);
  onTestFinished(() => workers.close());
  const [ending, onResult, onStopped] = [new AbortController(), vi.fn(), vi.fn()];
  const batch = { workers: 1, onResult, onStopped, onAborted: unexpected };
  const onActivity = (activity: string) => activity && ending.abort();
  await workers.run({ ...batch, jobs: [{ thread: true }] });
  await workers.run({ ...batch, jobs: [{ untilStopped: true }], onActivity, signal: ending.signal });
  await workers.run({ ...batch, jobs: [{ thread: true }] });
  expect(onStopped).toHaveBeenCalledOnce();
  expect(onResult.mock.calls).toEqual([onResult.mock.calls[0], onResult.mock.calls[0]]);
});

test('the next batch goes to the worker whose result is followed up, which has started no needless job', async () => {
  const workers = new Workers(module);
  onTestFinished(() => workers.close());
  const threadsOf = async (count: number, more: Partial<Batch<Job, number>> = {}) => {
    const threads: number[] = [];
    const jobs = Array.from({ length: count }, (): Job => ({ thread: true }));
    const onResult = (index: number, thread: number) => {
      threads[index] = thread;
    };
    await workers.run({ jobs, workers: count, onResult, onAborted: unexpected, ...more });
    return threads;
  };
  const [, second] = await threadsOf(2);
  await threadsOf(2, { isFollowedUp: (thread) => thread === second });
  expect(await threadsOf(1)).toEqual([second]);

  const ending = new AbortController();
  const jobs: Job[] = [{ thread: true }, ...Array.from({ length: 9 }, () => ({ exit: 1 }))];
  await threadsOf(1, { jobs, isLast: () => true, onResult: () => ending.abort(), signal: ending.signal });
  expect(await threadsOf(1)).toEqual([second]);
});

test('workers start although the cache was deleted since the last batch', async () => {
  const home = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), 'skerry-workers-'));
  onTestFinished(() => {
    process.chdir(home);
    rmSync(folder, { recursive: true });
  });
  process.chdir(folder);
  writeFileSync('double.ts', 'export const work = (job: number) => 2 * job;');
  const results: number[] = [];
  const batch = {
    module: pathToFileURL('double.ts'),
    workers: 1,
    onResult: (_: number, result: number) => void results.push(result),
    onAborted: unexpected,
  };
  await runJobs({ ...batch, jobs: [1] });
  rmSync('.skerry', { recursive: true });
  await runJobs({ ...batch, jobs: [2] });
  expect(results).toEqual([2, 4]);
});

test('a job that hangs is reported with its event, and the other jobs continue', async () => {
  const jobs: Job[] = Array.from({ length: 12 }, (_, index) => ({ double: index }));
  jobs[3] = { spinAt: 41 };
  jobs[7] = { starveAt: 99 };
  const results: unknown[] = [];
  const end = await runJobs<Job, unknown>({
    module,
    jobs,
    workers: 2,
    watchdogMs: 300,
    onResult: (index, result) => {
      results[index] = result;
    },
    onAborted: (index, { cause, event }) => `job ${index}: ${cause} in event ${event}`,
  });
  expect(end).toBe('finished');
  expect(results).toEqual([
    ...[0, 2, 4, 'job 3: hang in event 41', 8, 10, 12, 'job 7: hang in event 99', 16, 18, 20, 22],
  ]);
});

test('short jobs travel together, and one that goes wrong does not take the others with it', async () => {
  const jobs: Job[] = Array.from({ length: 400 }, (_, index) => ({ double: index }));
  Object.assign(jobs, { 50: { uncloneable: true }, 100: { exit: 1 }, 150: { fail: 'no' } });
  const reported: unknown[][] = jobs.map(() => []);
  await runJobs<Job, unknown>({
    module,
    jobs,
    workers: 1,
    onResult: (index, result) => reported[index]!.push(result),
    onAborted: (_, { cause }) => cause,
  });
  const expected = jobs.map((_, index) => [2 * index]);
  expect(reported).toEqual(Object.assign(expected, { 50: ['error'], 100: ['exit'], 150: ['error'] }));
});

test('an abort ends all workers, even those that hang, and no more results arrive', async () => {
  const controller = new AbortController();
  const results: unknown[] = [];
  const end = await runJobs<Job, unknown>({
    module,
    jobs: [{ double: 1 }, { spinAt: 5 }, { double: 2 }],
    workers: 1,
    signal: controller.signal,
    onResult: (_, result) => {
      results.push(result);
      controller.abort();
    },
    onAborted: unexpected,
  });
  expect(end).toBe('aborted');
  expect(results).toEqual([2]);
  const again = { module, jobs: [{ double: 1 }], workers: 1, signal: controller.signal };
  expect(await runJobs({ ...again, onResult: unexpected, onAborted: unexpected })).toBe('aborted');
});

test('a job that throws, exits or uses up the memory is lost, and the other jobs continue', async () => {
  const workers = new Workers(module, { memoryMb: 100 });
  const losses: AbortedJob[] = [];
  const results: unknown[] = [];
  await workers.run<Job, unknown>({
    jobs: [
      { double: 1 },
      { fail: 'out of range' },
      { exit: 9 },
      { keep: 'objects' },
      { keep: 'buffers' },
      { double: 2 },
    ],
    workers: 2,
    watchdogMs: 1000,
    onResult: (index, result) => {
      results[index] = result;
    },
    onAborted: (index, abort) => {
      losses[index] = abort;
      return abort.cause;
    },
  });
  await workers.close();
  expect(results).toEqual([2, 'error', 'exit', 'memory', 'memory', 4]);
  expect(losses[1]!.error).toMatchObject({ name: 'RangeError', message: 'out of range' });
  expect(losses[1]!.error.stack).toContain('jobs.ts:');
  expect(losses[2]!.error.message).toContain('9');
});

test('only processor time counts: a slow or suspended machine is not taken for a job that hangs', async () => {
  const lost: number[] = [];
  processorTime.suspend(true);
  onTestFinished(() => processorTime.suspend(false));
  const running = runJobs<Job, unknown>({
    module,
    jobs: [{ spinAt: 5 }],
    workers: 1,
    watchdogMs: 100,
    onResult: () => {},
    onAborted: (index) => lost.push(index),
  });
  // The watchdog looks ten times within its limit.
  await expect.poll(() => vi.mocked(process.cpuUsage).mock.calls.length).toBeGreaterThan(100);
  expect(lost).toEqual([]);
  processorTime.suspend(false);
  await running;
  expect(lost).toEqual([0]);
});

test('a slow start is not taken for an endless loop', async () => {
  const results: unknown[] = [];
  await runJobs<Job, unknown>({
    module,
    jobs: [{ loadMs: 700 }, { computeMs: 700 }],
    workers: 1,
    watchdogMs: 200,
    onResult: (_, result) => results.push(result),
    onAborted: (_, { cause }) => cause,
  });
  expect(results).toEqual([0, 'hang']);
});

test('a module that does not load fails the batch', async () => {
  const url = new URL('./broken-jobs.ts', import.meta.url);
  const failed = runJobs({
    module: url,
    jobs: [{ double: 1 }],
    workers: 2,
    onResult: () => {},
    onAborted: unexpected,
  });
  const error = await failed.then(unexpected as never, (error) => error);
  expect(error).toBeInstanceOf(WorkerError);
  expect(error).toMatchObject({ phase: 'load', message: expect.stringContaining('not today') });
});

test('an error in the caller’s callback is passed to the caller', async () => {
  const onResult = () => {
    throw new Error('mine');
  };
  const run = runJobs({ module, jobs: [{ double: 1 }], workers: 1, onResult, onAborted: unexpected });
  await expect(run).rejects.toThrow('mine');
});

describe('reused workers', () => {
  /** The results of a batch, in order. */
  async function batchOf(workers: Workers, jobs: readonly Job[], shared?: unknown): Promise<unknown[]> {
    const results: unknown[] = [];
    const onResult = (index: number, result: unknown) => {
      results[index] = result;
    };
    await workers.run({
      jobs,
      workers: 2,
      shared,
      watchdogMs: 300,
      onResult,
      onAborted: (index, { cause }) => `${cause} ${index}`,
    });
    return results;
  }

  test('keep their threads between batches, and get the shared data of each batch', async () => {
    const workers = new Workers(module);
    const threads = async () => new Set(await batchOf(workers, Array(20).fill({ thread: true })));
    try {
      const first = await threads();
      expect(await batchOf(workers, [{ double: 1 }, { double: 2 }], { plus: 1 })).toEqual([3, 5]);
      expect(await batchOf(workers, [{ double: 1 }, { double: 2 }], { plus: 7 })).toEqual([9, 11]);
      expect(await batchOf(workers, [{ double: 1 }])).toEqual([2]);
      const last = await threads();
      expect([...last].filter((thread) => !first.has(thread))).toEqual([]);
    } finally {
      await workers.close();
    }
  });

  test('are replaced if they hang, exit or throw, and later batches work', async () => {
    const workers = new Workers(module);
    try {
      expect(await batchOf(workers, [{ double: 1 }, { spinAt: 5 }, { double: 3 }])).toEqual([2, 'hang 1', 6]);
      expect(await batchOf(workers, [{ double: 1 }, { double: 2 }])).toEqual([2, 4]);
      expect(await batchOf(workers, [{ double: 1 }, { exit: 3 }])).toEqual([2, 'exit 1']);
      expect(await batchOf(workers, [{ double: 3 }])).toEqual([6]);
      expect(await batchOf(workers, [{ fail: 'no' }, { double: 1 }])).toEqual(['error 0', 2]);
      expect(await batchOf(workers, [{ double: 4 }])).toEqual([8]);
    } finally {
      await workers.close();
    }
  });

  test('ignore late results of an aborted batch', async () => {
    const workers = new Workers(module);
    const controller = new AbortController();
    const aborted = workers.run<Job, unknown>({
      jobs: Array(50).fill({ double: 9 }),
      workers: 2,
      signal: controller.signal,
      onResult: () => controller.abort(),
      onAborted: unexpected,
    });
    expect(await aborted).toBe('aborted');
    expect(await batchOf(workers, [{ double: 1 }, { double: 2 }])).toEqual([2, 4]);
    await workers.close();
  });

  test('keep their threads after an aborted batch', async () => {
    const workers = new Workers(module);
    onTestFinished(() => workers.close());
    const controller = new AbortController();
    const threads: unknown[] = [];
    const onResult = (_: number, thread: unknown) => {
      threads.push(thread);
      controller.abort();
    };
    const jobs = [{ thread: true }];
    const { signal } = controller;
    expect(await workers.run({ jobs, workers: 1, signal, onResult, onAborted: unexpected })).toBe('aborted');
    expect(await batchOf(workers, [{ thread: true }])).toEqual(threads);
  });

  test('run one batch at a time', async () => {
    const workers = new Workers(module);
    const first = batchOf(workers, [{ double: 1 }]);
    await expect(batchOf(workers, [{ double: 2 }])).rejects.toThrow();
    expect(await first).toEqual([2]);
    await workers.close();
  });
});
