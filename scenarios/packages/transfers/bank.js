// Moves money between accounts, in transactions that deadlock now and then. With the argument `unlocked`, it reads a balance
// without locking the row, and so loses updates.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import pg from 'pg';
import { always } from 'skerry/assert';

const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres', query_timeout: 3000 });
const cache = new Redis('redis://cache', { commandTimeout: 1000 });
const ignore = () => {};
pool.on('error', ignore).on('connect', (client) => client.on('error', ignore));
cache.on('error', ignore);

const lock = process.argv.includes('unlocked') ? '' : 'for update';
const anyAccount = () => 1 + Math.floor(Math.random() * 3);

async function add(client, id, amount) {
  const { rows } = await client.query(`select balance from account where id = $1 ${lock}`, [id]);
  await client.query('update account set balance = $2 where id = $1', [id, rows[0].balance + amount]);
}

async function transfer() {
  const client = await pool.connect();
  try {
    await client.query('begin');
    await add(client, anyAccount(), -10);
    await add(client, anyAccount(), 10);
    await client.query('commit');
    client.release();
  } catch (error) {
    client.release(error);
    throw error;
  }
  await cache.incr('transfers');
  const { rows } = await pool.query('select sum(balance)::int as total from account');
  always(rows[0].total === 300, 'transfers keep the total');
}

for (;;) {
  await sleep(Math.random() * 200);
  await transfer().catch((error) => console.log(error.code ?? error.message));
}
