/** Performs tasks from the queue; see `sender.ts`. */

import type { Job as Entry, Queue } from 'bullmq';
import { getOrCreate } from '../../../check/collections.ts';
import { version } from '../../../platform/installation.ts';
import { ModuleError } from '../../../sandbox/modules/module-error.ts';
import { errorAsData } from '../../../sandbox/threads/job.ts';
import { type Loaded, loadFromValue } from '../../load/load.ts';
import type { Plugins } from '../../load/plugins.ts';
import type { JobResult } from '../job-data.ts';
import { WorkerPool } from '../worker-pool.ts';
import {
  aliveKey,
  answerQueue,
  attemptsMax,
  type BatchAnswer,
  isReachable,
  openRedis,
  type QueuedTask,
  silenced,
  stopCheckMs,
  stopKey,
  taskQueue,
} from './redis.ts';

/** Why a worker cannot help with a sweep: its program is another one than that of the command. */
export interface WorkerRefusal {
  readonly scenario: string;
  /** The version of skerry that the sweep needs, if it is another one. */
  readonly version?: string;
  /** Why the protocol's module could not be loaded. */
  readonly error?: ModuleError;
}

/** A task returns to the queue if its worker does not renew its lock for this long. */
const lockMs = 15_000;
const stalledCheckMs = 5_000;

interface WorkOptions {
  readonly plugins: Plugins;
  /** How many runs at a time. */
  readonly jobs: number;
  readonly signal: AbortSignal;
  onTask(task: QueuedTask): void;
  /** @param attempt counts from 1 to `attemptsMax`, over all workers */
  onFailure(task: QueuedTask, attempt: number, error: Error): void;
}

/**
 * Performs tasks until `signal` is aborted, then finishes those that it has begun.
 * @returns a refusal if a sweep needs another program
 * @throws QueueError the queue cannot be used
 */
export async function workForQueue(url: string, options: WorkOptions): Promise<WorkerRefusal | undefined> {
  const { bullmq, connection } = await openRedis(url);
  const pools = Array.from({ length: options.jobs }, () => new WorkerPool());
  const idle = [...pools];
  const answers = new Map<string, Queue<BatchAnswer>>();
  const programs = new Map<string, Promise<Loaded | WorkerRefusal>>();
  let refusal: WorkerRefusal | undefined;
  let stop = () => {};
  const stopped = new Promise<void>((resolve) => {
    stop = resolve;
  });

  const perform = async (entry: Entry<QueuedTask>, token: string | undefined): Promise<void> => {
    const task = entry.data;
    const isNeeded = async () => (await connection.exists(aliveKey(task.sweep))) === 1;
    // The command may have ended.
    if (!(await isNeeded())) return;
    if (!programs.has(task.sweep)) programs.set(task.sweep, programOf(options.plugins, task));
    const program = await programs.get(task.sweep)!.catch((error) => {
      // The next attempt loads it again.
      programs.delete(task.sweep);
      throw error;
    });
    if (!('catalogue' in program)) {
      refusal = program;
      stop();
      await entry.moveToWait(token);
      throw new bullmq.WaitingError();
    }
    options.onTask(task);
    const pool = idle.pop()!;
    const ending = new AbortController();
    const checkStop = async () =>
      (await connection.exists(stopKey(task.sweep)).catch(() => 0)) === 1 && ending.abort();
    await checkStop();
    const checks = setInterval(() => isReachable(connection) && checkStop(), stopCheckMs);
    const answer = await resultsOf(task, program, pool, ending.signal);
    clearInterval(checks);
    idle.push(pool);
    if ('error' in answer) {
      const [attempt, error] = [entry.attemptsMade + 1, new Error(answer.error.message)];
      if (attempt < attemptsMax) throw error;
      options.onFailure(task, attempt, error);
    }
    if (!(await isNeeded())) return;
    const queue = getOrCreate(answers, task.sweep, () =>
      silenced(new bullmq.Queue<BatchAnswer>(answerQueue(task.sweep), { connection })),
    );
    await queue.add('answer', answer, { removeOnComplete: true });
  };

  const worker = silenced(
    new bullmq.Worker<QueuedTask>(taskQueue, perform, {
      connection,
      concurrency: options.jobs,
      lockDuration: lockMs,
      stalledInterval: stalledCheckMs,
      // However many workers are killed, a task is never given up.
      maxStalledCount: Number.MAX_SAFE_INTEGER,
    }),
  );
  worker.on('failed', (entry, error) => entry && options.onFailure(entry.data, entry.attemptsMade, error));
  options.signal.addEventListener('abort', stop, { once: true });
  if (options.signal.aborted) stop();
  await stopped;
  // Without Redis, there is nothing left to finish.
  if (isReachable(connection)) {
    await worker.close();
    await Promise.all([...answers.values()].map((queue) => queue.close()));
  }
  await Promise.all(pools.map((pool) => pool.close()));
  connection.disconnect();
  return refusal;
}

async function programOf(plugins: Plugins, task: QueuedTask): Promise<Loaded | WorkerRefusal> {
  const { name, file, scenario, programHash } = task;
  if (task.version !== version()) return { scenario: name, version: task.version };
  try {
    const loaded = await loadFromValue(plugins, name, file, scenario);
    return loaded.programHash === programHash ? loaded : { scenario: name };
  } catch (error) {
    if (error instanceof ModuleError) return { scenario: name, error };
    throw error;
  }
}

async function resultsOf(
  { first, jobs, watchdogMs }: QueuedTask,
  loaded: Loaded,
  pool: WorkerPool,
  signal: AbortSignal,
): Promise<BatchAnswer> {
  const results: [number, JobResult][] = [];
  const stopped: JobResult[] = [];
  try {
    await pool.run(loaded, {
      jobs,
      workers: 1,
      onResult: (place, result) => results.push([place, result]),
      onStopped: (result) => stopped.push(result),
      signal,
      watchdogMs,
    });
    return { first, results, stopped };
  } catch (error) {
    return { first, error: errorAsData(error) };
  }
}
