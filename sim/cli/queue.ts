/** The options and errors of commands that use a queue. */

import { UsageError } from '../platform/usage-error.ts';
import { QueueError } from '../sweep/runner/queue/redis.ts';
import { quoted } from './arguments.ts';

/** @param before what precedes the address on the command line */
export function queueUrl(text: string, before: string): string {
  if (URL.canParse(text) && /^rediss?:$/.test(new URL(text).protocol)) return text;
  const what = text === '' ? 'the Redis URL is missing' : `${quoted(text)} is not a Redis URL`;
  throw new UsageError(what, `For example: ${before} redis://localhost`);
}

/** Explains why a queue cannot be used. */
export function queueTrouble(error: unknown, url: string): unknown {
  if (!(error instanceof QueueError)) return error;
  const { host } = new URL(url);
  return new UsageError(
    `Redis at ${host} cannot be used: ${error.message}`,
    'Check that Redis is running and reachable: redis-cli -h HOST ping should print PONG.',
  );
}
