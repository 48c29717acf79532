// Redlock counts the life of a lock from the first attempt to acquire it, so after a long wait it returns one that it takes for
// expired. The lock in Redis is valid. The way round is to retry outside Redlock.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import Redlock from 'redlock';
import { always, sometimes } from 'skerry/assert';

const retryCount = process.argv.includes('fixed') ? 0 : 10;
const redlock = new Redlock([new Redis('redis://cache')], { retryCount });

for (;;) {
  await sleep(Math.random() * 200);
  const lock = await redlock.acquire(['report'], 1000).catch(() => undefined);
  sometimes(lock !== undefined, 'the lock is acquired');
  if (lock === undefined) continue;
  always(lock.expiration > Date.now(), 'a lock that was just acquired has not expired');
  await sleep(700);
  await lock.release();
}
