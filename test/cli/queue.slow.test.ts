/** `skerry run --queue` and `skerry cluster work`, with a real Redis. */

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Queue } from 'bullmq';
import { assert, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import type { JobResult } from '../../sim/sweep/runner/job-data.ts';
import { QueueRunner } from '../../sim/sweep/runner/queue/sender.ts';
import { workForQueue } from '../../sim/sweep/runner/queue/worker.ts';
import { WorkerPool } from '../../sim/sweep/runner/worker-pool.ts';
import { loadScenario } from '../load.ts';
import { forRelease, isRelease } from '../release.ts';
import { hasRedis, port, startRedis, timelessReport, url } from './queue.ts';
import { readOnlyStore, scenario, workplace } from './skerry.ts';

const { folder, write, skerry, start } = workplace();
const reportIn = (name: string) => timelessReport(join(folder, name));

test('mistakes are explained', async () => {
  write('good.yaml', scenario('raft'));
  const nowhere = 'redis://127.0.0.1:1';
  for (const words of [
    ['cluster', 'work', nowhere],
    ['run', 'good.yaml', '--queue', nowhere],
  ]) {
    const { code, error } = await skerry(...words);
    expect({ code, error }).toEqual({ code: 64, error: expect.stringContaining('127.0.0.1:1') });
  }
  expect(await skerry('cluster', 'work', 'localhost')).toMatchObject({ code: 64 });
  expect(await skerry('run', 'good.yaml', '--queue', url, '--coverage')).toMatchObject({ code: 64 });
});

describe.skipIf(!hasRedis)('a queue (skipped without redis-server)', { timeout: 120_000 }, () => {
  beforeAll(() => startRedis(folder));

  test('a killed worker costs no seed, and no seed counts twice', async () => {
    write('small.yaml', scenario('raft', { duration: '1s', recovery: '1s' }));
    const command = ['run', 'small.yaml', '--seeds', isRelease ? '400' : '30', '--reporter'];
    const work = () => start(['cluster', 'work', url, '--jobs', '1']);
    const victim = work();
    const others = isRelease ? [work(), work()] : [];
    const run = start([...command, 'json:queue.json', '--queue', url]);
    let said = '';
    victim.child.stderr!.on('data', (text) => {
      said += text;
    });
    // It names the scenario when it begins its first task.
    while (!said.includes('small')) await sleep(20);
    victim.child.kill('SIGKILL');
    if (!isRelease) {
      await victim.ended;
      // Otherwise the lock on its task would last for another fifteen seconds.
      const expire =
        "for _, key in ipairs(redis.call('keys', 'bull:skerry:*:lock')) do redis.call('del', key) end";
      spawnSync('redis-cli', ['-p', String(port), 'eval', expire, '0']);
      others.push(work());
    }
    const { code } = await run.ended;
    for (const { child } of others) child.kill('SIGTERM');
    expect(await Promise.all(others.map(({ ended }) => ended))).toMatchObject(
      others.map(() => ({ code: 0 })),
    );
    const alone = await start([...command, 'json:alone.json']).ended;
    expect(code).toBe(alone.code);
    expect(reportIn('queue.json')).toEqual(reportIn('alone.json'));
  });

  test('an interrupted sweep gets the results that its worker has, even if an earlier job has none', async () => {
    write('stopped.yaml', scenario('raft'));
    const loading = await loadScenario(join(folder, 'stopped.yaml'));
    assert(loading.ok);
    const [interruption, closing] = [new AbortController(), new AbortController()];
    const partial = { outcome: { seed: '1', isCutShort: true } } as JobResult;
    const hang = { outcome: { seed: '2' } } as JobResult;
    const run = vi.spyOn(WorkerPool.prototype, 'run').mockImplementationOnce(async (_, batch) => {
      batch.onResult(1, hang);
      interruption.abort();
      await once(batch.signal!, 'abort');
      batch.onStopped!(partial);
      return 'aborted';
    });
    const working = workForQueue(url, {
      plugins: [],
      jobs: 1,
      signal: closing.signal,
      onTask() {},
      onFailure() {},
    });
    const runner = await QueueRunner.open(url, () => {});
    onTestFinished(async () => {
      run.mockRestore();
      runner.close();
      closing.abort();
      await working;
    });
    const [onResult, onStopped] = [vi.fn(), vi.fn()];
    const jobs = ['1', '2'].map((seed) => ({ type: 'run', seed }) as const);
    const batch = { jobs, workers: 1, signal: interruption.signal, onResult, onStopped };
    expect(await runner.run(loading.loaded, batch)).toBe('aborted');
    expect([onResult.mock.calls, onStopped.mock.calls]).toEqual([[[1, hang]], [[partial]]]);
  });

  describe('a task that throws', () => {
    const result = { outcome: { seed: '1' } } as JobResult;
    const redis = (...words: string[]) => spawnSync('redis-cli', ['-p', String(port), ...words]);

    /** Runs a sweep of one job. A worker in this process calls `attempt` in place of the job. */
    async function sweep(attempt: () => void) {
      write('throws.yaml', scenario('raft'));
      const loading = await loadScenario(join(folder, 'throws.yaml'));
      assert(loading.ok);
      vi.spyOn(WorkerPool.prototype, 'run').mockImplementation(async (_, batch) => {
        attempt();
        batch.onResult(0, result);
        return 'finished';
      });
      const [closing, onResult, failures] = [new AbortController(), vi.fn(), [] as number[]];
      const onFailure = (_: unknown, count: number) => void failures.push(count);
      const working = workForQueue(url, {
        plugins: [],
        jobs: 1,
        signal: closing.signal,
        onTask() {},
        onFailure,
      });
      const runner = await QueueRunner.open(url, () => {});
      const end = await runner
        .run(loading.loaded, { jobs: [{ type: 'run', seed: '1' } as const], workers: 1, onResult })
        .catch((error: Error) => error.message);
      redis('config', 'set', 'maxmemory', '0');
      runner.close();
      closing.abort();
      await working;
      vi.restoreAllMocks();
      return { end, failures, results: onResult.mock.calls };
    }

    const fail = () => {
      throw new Error('no more threads');
    };

    test('is tried again', async () => {
      const ended = await sweep(vi.fn().mockImplementationOnce(fail));
      expect(ended).toEqual({ end: 'finished', failures: [1], results: [[0, result]] });
    });

    test('ends the sweep with its error after three attempts', async () => {
      expect(await sweep(fail)).toEqual({ end: 'no more threads', failures: [1, 2, 3], results: [] });
    });

    // The next test has the same error, from the command line.
    if (isRelease)
      test('ends the sweep even if no answer can be stored', async () => {
        vi.spyOn(Queue.prototype, 'add').mockRejectedValue(new Error('too large'));
        expect(await sweep(() => {})).toMatchObject({
          end: expect.stringMatching(/failed 3 times: too large/),
          failures: [1, 2, 3],
        });
      });

    test.each([['first.yaml', 'second.yaml'], ...forRelease(['first.yaml'])])(
      'is explained by the command, case %#',
      async (...files) => {
        for (const file of files) write(file, scenario('raft', { duration: '100ms', recovery: '1s' }));
        vi.spyOn(Queue.prototype, 'add').mockRejectedValue(new Error('too large'));
        const run = skerry('run', ...files, '--seeds', '1', '--queue', url);
        const closing = new AbortController();
        const working = workForQueue(url, {
          plugins: [],
          jobs: 1,
          signal: closing.signal,
          onTask() {},
          onFailure() {},
        });
        const { code, error } = await run;
        closing.abort();
        await working;
        vi.restoreAllMocks();
        expect({ code, error }).toEqual({
          code: 64,
          error: expect.stringMatching(/^error: a task .* too large$/m),
        });
      },
    );

    test('is answered once Redis has room again', async () => {
      const fill = () => {
        redis('config', 'set', 'maxmemory', '1');
        setTimeout(() => redis('config', 'set', 'maxmemory', '0'), 500);
      };
      const ended = await sweep(vi.fn().mockImplementationOnce(fill));
      expect(ended).toMatchObject({ end: 'finished', results: [[0, result]] });
    });

    test('ends the sweep if Redis stays full', async () => {
      const { end } = await sweep(() => redis('config', 'set', 'maxmemory', '1'));
      expect(end).toContain('OOM');
    });
  });

  /** About 3,000 seeds. */
  const bytesPerKill = 2_500_000;
  // SKERRY_LONG=1 npx vitest run test/cli/queue.slow.test.ts -t 'killed and restarted'
  if (process.env.SKERRY_LONG === '1')
    test('20 workers, killed and restarted all the time, report the same as a single process', {
      timeout: 60 * 60_000,
    }, async () => {
      write('store.mjs', readOnlyStore('host.random.chance([1, 100], "lie") ? 7 : null'));
      const workload = '{ type: kv, clients: 1, rate: 20, keys: 1 }';
      write(
        'tiny.yaml',
        scenario('./store.mjs', { nodes: '1', duration: '200ms', recovery: '10ms', workload }),
      );
      const command = ['run', 'tiny.yaml', '--seeds', '100000', '--no-shrink', '--reporter'];
      const begin = () => start(['cluster', 'work', url, '--jobs', '1']).child;
      const workers = Array.from({ length: 20 }, begin);
      const run = start([...command, 'json:queue.json', '--queue', url]);
      let kills = 0;
      // By progress and not by time: on a slow machine, no worker would live long enough to do anything.
      const timer = setInterval(() => {
        const journal = statSync(join(folder, 'queue.json.journal'), { throwIfNoEntry: false });
        if ((journal?.size ?? 0) < (kills + Math.random()) * bytesPerKill) return;
        const place = Math.floor(Math.random() * workers.length);
        workers[place]!.kill('SIGKILL');
        workers[place] = begin();
        kills += 1;
      }, 100);
      const { code } = await run.ended.finally(() => {
        clearInterval(timer);
        for (const worker of workers) worker.kill('SIGKILL');
      });
      expect(kills).toBeGreaterThan(20);
      expect(code).toBe((await start([...command, 'json:alone.json']).ended).code);
      // A comparison as values would take minutes, and fill the screen.
      const [here, there] = ['queue.json', 'alone.json'].map((name) =>
        readFileSync(join(folder, name), 'utf8')
          .replace(/"wallMs":[\d.]+/g, '')
          .split('\n'),
      );
      expect(here!.length).toBeGreaterThan(100_000);
      expect(here!.filter((line, place) => line !== there![place]).slice(0, 3)).toEqual([]);
      expect(there).toHaveLength(here!.length);
    });

  test('a worker with another program refuses to work', async () => {
    write('here/store.mjs', readOnlyStore('null'));
    write('there/store.mjs', readOnlyStore('7'));
    write('here/store.yaml', scenario('./store.mjs', { nodes: '1' }));
    const run = start(['run', 'store.yaml', '--seeds', '20', '--queue', url], {}, 'here');
    const refused = await start(['cluster', 'work', url], {}, 'there').ended;
    expect(refused).toMatchObject({ code: 64, error: expect.stringContaining('here/store') });
    const worker = start(['cluster', 'work', url], {}, 'here');
    expect((await run.ended).out).toContain('20 runs');
    worker.child.kill('SIGTERM');
    await worker.ended;
  });
});
