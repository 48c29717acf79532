import pg from 'pg';
import { pool } from '../races/pg/db.js';

const prices = new Map();

export function getPrice(id) {
  if (!prices.has(id)) {
    const loading = pool.query('select price from product where id = $1', [id]);
    prices.set(id, loading);
    loading.catch(() => prices.delete(id));
  }
  return prices.get(id).then(({ rows }) => rows[0].price);
}

const listener = new pg.Client(pool.options);
listener.on('notification', ({ payload }) => prices.delete(payload));
await listener.connect();
await listener.query('listen prices');

export async function setPrice(id, price) {
  const update = "update product set price = $2 where id = $1 returning pg_notify('prices', id)";
  await pool.query(update, [id, price]);
  prices.delete(id);
}
