// A transaction, a script, an expiry, a blocking read and a subscription.
import { setTimeout as sleep } from 'node:timers/promises';
import { createClient } from 'redis';

const redis = await createClient({ url: 'redis://cache' }).connect();
const other = await redis.duplicate().connect();

await redis.multi().setEx('count', 1, '1').incr('count').exec();
console.log(`count ${await redis.eval("return redis.call('incr', KEYS[1])", { keys: ['count'] })}`);

const popped = other.blPop('jobs', 0);
await sleep(1100);
console.log(`count ${await redis.get('count')}`);
await redis.rPush('jobs', 'job');
console.log((await popped).element);

await other.subscribe('channel', (message) => console.log(message));
await redis.publish('channel', 'message');
await other.unsubscribe('channel');

await Promise.all([redis.close(), other.close()]);
