// A transaction, a script, an expiry, a blocking read and a subscription.
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';

const redis = new Redis('redis://cache');
const other = redis.duplicate();

await redis.multi().set('count', 1, 'EX', 1).incr('count').exec();
console.log(`count ${await redis.eval("return redis.call('incr', KEYS[1])", 1, 'count')}`);

const popped = other.blpop('jobs', 0);
await sleep(1100);
console.log(`count ${await redis.get('count')}`);
await redis.rpush('jobs', 'job');
console.log((await popped)[1]);

await other.subscribe('channel');
const [[, message]] = await Promise.all([once(other, 'message'), redis.publish('channel', 'message')]);
console.log(message);

await Promise.all([redis.quit(), other.quit()]);
