// It has no cache, but a query that only the first request on each connection makes.
import { pool } from '../races/pg/db.js';

pool.on('connect', (client) =>
  client.query("select set_config('app.products', count(*)::text, false) from product"),
);

export async function getPrice(id) {
  const { rows } = await pool.query('select price from product where id = $1', [id]);
  return rows[0].price;
}
