// A reader that misses the cache fills it from the database, and a writer deletes the entry. A slow reader can then store the old
// price after the deletion. The fix is a lease, which the deletion revokes (Nishtala et al., "Scaling Memcache at Facebook", 3.2.1).
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';
import postgres from 'postgres';

const isFixed = process.argv.includes('fixed');
const sql = postgres('postgres://postgres@db/postgres');
const redis = new Redis('redis://cache');
const fill =
  "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('set', KEYS[2], ARGV[2], 'EX', 60) end";

export async function getPrice() {
  const cached = await redis.get('price');
  if (cached !== null) return Number(cached);
  const lease = randomUUID();
  if (isFixed) await redis.set('lease', lease, 'EX', 10);
  const [{ price }] = await sql`select price from product where id = 1`;
  if (isFixed) await redis.eval(fill, 2, 'lease', 'price', lease, price);
  else await redis.set('price', price, 'EX', 60);
  return price;
}

export async function setPrice(price) {
  await sql`update product set price = ${price} where id = 1`;
  await redis.del('price', 'lease');
}
