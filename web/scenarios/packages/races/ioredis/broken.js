import { Redis } from 'ioredis';
import { pool } from '../pg/db.js';

const redis = new Redis('redis://cache');

export async function getPrice(id) {
  const cached = await redis.get(`price:${id}`);
  if (cached !== null) return Number(cached);
  const { rows } = await pool.query('select price from product where id = $1', [id]);
  await redis.set(`price:${id}`, rows[0].price, 'EX', 3600);
  return rows[0].price;
}

export async function setPrice(id, price) {
  await pool.query('update product set price = $2 where id = $1', [id, price]);
  await redis.del(`price:${id}`);
}
