import { Redis } from 'ioredis';
import { pool } from '../pg/db.js';

const redis = new Redis('redis://cache');

redis.defineCommand('storeIfNewer', {
  numberOfKeys: 1,
  lua: `
    if tonumber(ARGV[1]) > tonumber(redis.call('HGET', KEYS[1], 'version') or -1) then
      redis.call('HSET', KEYS[1], 'version', ARGV[1], 'price', ARGV[2])
      redis.call('EXPIRE', KEYS[1], 3600)
    end`,
});

export async function getPrice(id) {
  const cached = await redis.hget(`price:v2:${id}`, 'price');
  if (cached !== null) return Number(cached);
  const { rows } = await pool.query('select price, version from product where id = $1', [id]);
  await redis.storeIfNewer(`price:v2:${id}`, rows[0].version, rows[0].price);
  return rows[0].price;
}

export async function setPrice(id, price) {
  const { rows } = await pool.query(
    'update product set price = $2, version = version + 1 where id = $1 returning version',
    [id, price],
  );
  await redis.storeIfNewer(`price:v2:${id}`, rows[0].version, price);
}
