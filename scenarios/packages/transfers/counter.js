// Counts in Redis, and prints each result.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const redis = new Redis(process.env.REDIS_URL).on('error', () => {});

for (;;) {
  console.log(await redis.incr('count').catch((error) => error.message));
  await sleep(100);
}
