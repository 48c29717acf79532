import { pool } from '../races/pg/db.js';

const prices = new Map();

export async function getPrice(id) {
  if (!prices.has(id)) {
    const { rows } = await pool.query('select price from product where id = $1', [id]);
    prices.set(id, rows[0].price);
  }
  return prices.get(id);
}

export async function setPrice(id, price) {
  await pool.query('update product set price = $2 where id = $1', [id, price]);
  prices.delete(id);
}
