// A change that looks like a fix, but is not.
import { Redis } from 'ioredis';
import { pool } from '../pg/db.js';

export { getPrice } from './broken.js';

const redis = new Redis('redis://cache');

export async function setPrice(id, price) {
  await pool.query('update product set price = $2 where id = $1', [id, price]);
  await redis.set(`price:${id}`, price, 'EX', 3600);
}
