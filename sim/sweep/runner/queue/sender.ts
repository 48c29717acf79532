/** Runs the jobs of a sweep on other machines: BullMQ distributes them, and keeps them until they are answered. */

import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Queue } from 'bullmq';
import { pathsText } from '../../../platform/files-read.ts';
import { version } from '../../../platform/installation.ts';
import { relativePath } from '../../../platform/paths.ts';
import { stopWaitMs } from '../../../sandbox/threads/workers.ts';
import type { Loaded } from '../../load/load.ts';
import type { JobResult } from '../job-data.ts';
import { RunnerError } from '../runner-error.ts';
import type { JobBatch, JobRunner } from '../worker-pool.ts';
import {
  aliveKey,
  answerQueue,
  attemptsMax,
  type BatchAnswer,
  isReachable,
  openRedis,
  type QueuedTask,
  type RedisAccess,
  silenced,
  stopCheckMs,
  stopKey,
  taskQueue,
} from './redis.ts';

/** The most jobs in a task. With more, too much is lost when a worker dies; with fewer, Redis is busier than the workers. */
const jobsPerTaskMax = 100;
const tasksPerSweep = 200;
const heartbeatMs = 5_000;
const aliveS = 30;
/** The pause before the second attempt at a task. It doubles for each further one. */
const retryMs = 1_000;
/** How long a task that has failed for good stays in Redis, if its sweep is no longer there to remove it. */
const failedKeptS = 3_600;

export class QueueRunner implements JobRunner {
  readonly #redis: RedisAccess;
  readonly #onIdle: () => void;

  private constructor(redis: RedisAccess, onIdle: () => void) {
    this.#redis = redis;
    this.#onIdle = onIdle;
  }

  /**
   * @param onIdle called now and then while no worker is connected
   * @throws QueueError the queue cannot be used
   */
  static async open(url: string, onIdle: () => void): Promise<QueueRunner> {
    return new QueueRunner(await openRedis(url), onIdle);
  }

  /**
   * Every job is reported once, even if several workers perform it.
   * @throws RunnerError a task cannot be answered, or Redis refuses to store anything
   */
  async run(loaded: Loaded, batch: JobBatch): Promise<'finished' | 'aborted'> {
    const { jobs, signal } = batch;
    if (signal?.aborted) return 'aborted';
    if (jobs.length === 0) return 'finished';
    const { bullmq, connection } = this.#redis;
    const tasks = tasksOf(loaded, batch);
    const { sweep } = tasks[0]!;
    const unanswered = new Map(tasks.map((task) => [task.first, task]));
    const queue = silenced(
      new bullmq.Queue<QueuedTask>(taskQueue, { connection, streams: { events: { maxLen: 100 } } }),
    );
    let end: (error?: unknown) => void = () => {};
    const ended = new Promise<void>((resolve, reject) => {
      end = (error) => (error === undefined ? resolve() : reject(error));
    });
    const answers = silenced(
      new bullmq.Worker<BatchAnswer>(
        answerQueue(sweep),
        async ({ data }) => {
          // A task is repeated if its worker was slow to answer.
          if (!unanswered.delete(data.first)) return;
          try {
            if ('error' in data) throw Object.assign(new Error(data.error.message), data.error);
            for (const [place, result] of data.results) {
              noteFilesRead(loaded, result);
              batch.onResult(data.first + place, result);
            }
            for (const result of data.stopped) batch.onStopped?.(result);
          } catch (error) {
            end(error);
          }
          if (unanswered.size === 0) end();
        },
        { connection, removeOnComplete: { count: 0 }, maxStalledCount: Number.MAX_SAFE_INTEGER },
      ),
    );
    const abort = () => end();
    signal?.addEventListener('abort', abort, { once: true });
    let areTasksLost = false;
    let lastBeatMs = performance.now();
    const beat = async () => {
      // Redis was restarted without its data, or out of reach for so long that workers have dropped tasks.
      if ((await connection.getset(aliveKey(sweep), 'yes')) === null) areTasksLost = true;
      await connection.expire(aliveKey(sweep), aliveS);
      // Redis may also evict single tasks and answers.
      if (areTasksLost || (await queue.getJobCountByTypes('waiting', 'active', 'delayed')) === 0)
        await add(queue, [...unanswered.values()]);
      areTasksLost = false;
      lastBeatMs = performance.now();
      if ((await queue.getWorkersCount()) === 0) this.#onIdle();
    };
    const watch = async () => {
      const failure = await failureIn(queue, sweep, unanswered);
      if (failure === undefined) await beat();
      else end(failure);
    };
    const onTrouble = (error: unknown) => {
      if (isRefusal(error) && performance.now() - lastBeatMs > aliveS * 1000) end(explained(error));
    };
    const heart = setInterval(() => void watch().catch(onTrouble), heartbeatMs);
    try {
      await beat().catch((error) => end(isRefusal(error) ? explained(error) : error));
      await ended;
      if (unanswered.size === 0) return 'finished';
      if (batch.onStopped && isReachable(connection)) await this.#stopWorkers(queue, sweep, unanswered);
      return 'aborted';
    } finally {
      clearInterval(heart);
      signal?.removeEventListener('abort', abort);
      if (isReachable(connection)) {
        // Workers drop what is left of the sweep.
        await connection.del(aliveKey(sweep)).catch(ignoreRefusal);
        await answers.close(true);
        const leftovers = silenced(new bullmq.Queue(answerQueue(sweep), { connection }));
        await leftovers.obliterate({ force: true }).catch(ignoreRefusal);
        await Promise.all([leftovers.close(), queue.close()]);
      }
    }
  }

  /**
   * Waits for the partial results of the tasks that are under way, for about as long as local workers would get.
   * @param unanswered loses each task when its answer arrives
   */
  async #stopWorkers(
    queue: Queue<QueuedTask>,
    sweep: string,
    unanswered: ReadonlyMap<number, QueuedTask>,
  ): Promise<void> {
    const active = (await queue.getActive()).flatMap((entry) =>
      entry?.data.sweep === sweep ? entry.data.first : [],
    );
    await this.#redis.connection.set(stopKey(sweep), 'yes', 'EX', aliveS);
    if ((await queue.getWorkersCount()) === 0) return;
    const untilMs = performance.now() + stopCheckMs + stopWaitMs;
    while (active.some((first) => unanswered.has(first)) && performance.now() < untilMs) await sleep(10);
  }

  close(): void {
    this.#redis.connection.disconnect();
  }
}

/** Whether Redis has answered with an error, as it does when it is full or read-only. */
const isRefusal = (error: unknown): error is Error => error instanceof Error && error.name === 'ReplyError';

/** For tidying up, whose failure must not hide the outcome of the sweep. */
function ignoreRefusal(error: unknown): void {
  if (!isRefusal(error)) throw error;
}

const explained = ({ message }: Error): RunnerError =>
  new RunnerError(
    `Redis refuses to store the tasks of the sweep: ${message}`,
    'Check that it accepts writes and has memory left (redis-cli info memory), and repeat the command.',
  );

/** The error of a task that has used up its attempts without an answer. Removes the failed tasks of the sweep. */
async function failureIn(
  queue: Queue<QueuedTask>,
  sweep: string,
  unanswered: ReadonlyMap<number, QueuedTask>,
): Promise<RunnerError | undefined> {
  const failed = (await queue.getFailed()).filter((entry) => entry?.data.sweep === sweep);
  await Promise.allSettled(failed.map((entry) => entry.remove()));
  const lost = failed.find(({ data }) => unanswered.has(data.first));
  return (
    lost &&
    new RunnerError(
      `a task of ${lost.name} failed ${attemptsMax} times: ${lost.failedReason}`,
      'The workers have printed the error of each attempt. Remove its cause, and repeat the command.',
    )
  );
}

/** @throws Error the workers have read different versions of a file */
function noteFilesRead({ name, filesRead }: Loaded, result: JobResult): void {
  const paths = filesRead?.conflictsWith(result.filesRead) ?? [];
  if (paths.length > 0)
    throw new Error(`workers ran ${name} with different versions of its program (${pathsText(paths)})`);
  filesRead?.addResult(result);
}

function tasksOf(loaded: Loaded, { jobs, watchdogMs }: JobBatch): QueuedTask[] {
  const { name, file, scenario, programHash } = loaded;
  const path = relativePath('.', file);
  const size = Math.min(jobsPerTaskMax, Math.ceil(jobs.length / tasksPerSweep));
  const shared = {
    sweep: randomUUID(),
    name,
    scenario,
    programHash,
    version: version(),
    file: path.startsWith('..') ? file : path,
    watchdogMs,
  };
  return Array.from({ length: Math.ceil(jobs.length / size) }, (_, place) => ({
    ...shared,
    first: place * size,
    jobs: jobs.slice(place * size, (place + 1) * size),
  }));
}

/** Tasks that are still in the queue are not added again. */
async function add(queue: Queue<QueuedTask>, tasks: readonly QueuedTask[]): Promise<void> {
  await queue.addBulk(
    tasks.map((data) => ({
      name: data.name,
      data,
      opts: {
        jobId: `${data.sweep}-${data.first}`,
        attempts: attemptsMax,
        backoff: { type: 'exponential', delay: retryMs },
        removeOnComplete: true,
        removeOnFail: { age: failedKeptS },
      },
    })),
  );
}
