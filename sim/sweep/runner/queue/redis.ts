/** The connection to Redis, and what the queue in it contains. */
import type { Redis } from 'ioredis';
import type { Scenario } from '../../../engine/index.ts';
import { importOptional } from '../../../sandbox/modules/optional-packages.ts';
import type { ErrorData } from '../../../sandbox/threads/job.ts';
import type { Job, JobResult } from '../job-data.ts';

/** The queue of all tasks. Answers have a queue for each sweep. */
export const taskQueue = 'skerry';
export const answerQueue = (sweep: string): string => `skerry-answers-${sweep}`;

/** Exists while the command that needs the answers is running. */
export const aliveKey = (sweep: string): string => `skerry:alive:${sweep}`;

/** Exists once the command is ending. Workers then answer with what they have so far. */
export const stopKey = (sweep: string): string => `skerry:stop:${sweep}`;
/** How often a busy worker looks for that key. */
export const stopCheckMs = 250;

/** How often a task that throws is tried, before its error ends the sweep. */
export const attemptsMax = 3;

/** Some jobs of a sweep. */
export interface QueuedTask {
  /** Unique for each scenario and command. */
  readonly sweep: string;
  /** The index of the first job. */
  readonly first: number;
  readonly jobs: readonly Job[];
  readonly watchdogMs?: number | undefined;
  readonly name: string;
  /** Relative to the working directory, if it is inside. */
  readonly file: string;
  readonly scenario: Scenario;
  /** The version of skerry. */
  readonly version: string;
  /** SHA-256 of all code that decides a run. */
  readonly programHash: string;
}

export type BatchAnswer = { readonly first: number } & (
  | {
      /** Each with the place of its job in the task. Any of them may be missing if the sweep was stopped. */
      readonly results: readonly (readonly [place: number, result: JobResult])[];
      /** See `Batch.onStopped`. */
      readonly stopped: readonly JobResult[];
    }
  /** The jobs could not be performed, not even at the last attempt. */
  | { readonly error: ErrorData }
);

/** Redis does not answer. */
export class QueueError extends Error {
  override readonly name = 'QueueError';
}

export interface RedisAccess {
  readonly bullmq: typeof import('bullmq');
  readonly connection: Redis;
}

const connectTimeoutMs = 5_000;

/**
 * Loads BullMQ, and opens a connection that survives interruptions.
 * @throws MissingPackageError BullMQ or ioredis cannot be used
 * @throws QueueError there is no answer at first
 */
export async function openRedis(url: string): Promise<RedisAccess> {
  const [bullmq, { Redis }] = await importOptional(
    'a queue',
    [
      { name: 'bullmq', major: 6 },
      { name: 'ioredis', major: 6 },
    ],
    () => Promise.all([import('bullmq'), import('ioredis')]),
  );
  await mustAnswer(
    new Redis(url, { lazyConnect: true, connectTimeout: connectTimeoutMs, retryStrategy: () => null }),
  );
  return { bullmq, connection: silenced(new Redis(url, { maxRetriesPerRequest: null })) };
}

/** Connections are restored by themselves. Without a listener, every attempt would be printed. */
export function silenced<T extends { on(event: 'error', listener: () => void): unknown }>(connected: T): T {
  connected.on('error', () => {});
  return connected;
}

/** Commands wait while the connection is interrupted, perhaps for ever. */
export const isReachable = ({ status }: Redis): boolean => status === 'ready';

async function mustAnswer(redis: Redis): Promise<void> {
  // The rejection only says that the connection was closed.
  let reason: string | undefined;
  redis.on('error', (error) => {
    reason = error.message;
  });
  try {
    await redis.connect();
    await redis.ping();
  } catch (error) {
    throw new QueueError(reason ?? (error as Error).message);
  } finally {
    redis.disconnect();
  }
}
