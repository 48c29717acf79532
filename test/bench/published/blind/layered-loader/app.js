import Redis from 'ioredis';
import { createNotificationPair, Loader, RedisCache } from 'layered-loader';
import pg from 'pg';

const db = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' }).on('error', () => {});
const connect = () => new Redis({ host: 'redis', port: 6379 }).on('error', () => {});

// As in the README's section "Update notifications", with its times to live.
const { publisher, consumer } = createNotificationPair({
  channel: 'item-cache-notifications',
  consumerRedis: connect(),
  publisherRedis: connect(),
});
const loader = new Loader({
  inMemoryCache: { ttlInMsecs: 1000 * 60 * 5 },
  asyncCache: new RedisCache(connect(), { json: true, ttlInMsecs: 1000 * 60 * 60 }),
  dataSourceGetOneFn: async (key) => (await db.query('select value from item where key = $1', [key])).rows[0],
  notificationConsumer: consumer,
  notificationPublisher: publisher,
});
await loader.init();

export const get = async (key) => (await loader.get(key))?.value ?? null;

export async function set(key, value) {
  await db.query('insert into item values ($1, $2) on conflict (key) do update set value = $2', [key, value]);
  await loader.invalidateCacheFor(key);
}
