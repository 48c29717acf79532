// Races and hangs for the tests of how findings are named and explained. With FIXED=1, the races are fixed.
import { createServer } from 'node:http';
import pg from 'pg';

const { FIXED } = process.env;
const pool = new pg.Pool({ host: 'db', user: 'postgres', max: 2 }).on('error', () => {});
const rowsOf = async (text, values, client = pool) => (await client.query(text, values)).rows;

async function inTransaction(work) {
  const client = await pool.connect();
  try {
    await client.query('begin');
    const result = await work(client);
    await client.query('commit');
    return result;
  } catch (error) {
    await client.query('rollback');
    throw error;
  } finally {
    client.release();
  }
}

const add = (client, id, amount) =>
  client.query('update account set balance = balance + $2 where id = $1', [id, amount]);

const routes = {
  async withdraw(id) {
    if (FIXED) {
      const { rowCount } = await pool.query(
        'update account set balance = balance - 80 where id = $1 and balance >= 80',
        [id],
      );
      return rowCount === 1 ? 200 : 409;
    }
    const [{ balance }] = await rowsOf('select balance from account where id = $1', [id]);
    if (balance < 80) return 409;
    await add(pool, id, -80);
  },
  async book(seat) {
    if ((await rowsOf('select from booking where seat = $1', [seat])).length > 0) return 409;
    const { rowCount } = await pool.query(
      FIXED ? 'insert into booking values ($1) on conflict do nothing' : 'insert into booking values ($1)',
      [seat],
    );
    return rowCount === 1 ? 201 : 409;
  },
  async deposit(id) {
    if (FIXED) return void (await add(pool, id, 5));
    const [{ balance }] = await rowsOf('select balance from account where id = $1', [id]);
    await pool.query('update account set balance = $2 where id = $1', [id, balance + 5]);
  },
  async bonus(id) {
    await add(pool, id, 1);
  },
  leave: (id) =>
    inTransaction(async (client) => {
      const onCall = await rowsOf(
        FIXED
          ? 'select id from doctor where on_call order by id for update'
          : 'select id from doctor where on_call',
        [],
        client,
      );
      if (onCall.length < 2) return 409;
      await client.query('update doctor set on_call = false where id = $1', [id]);
    }),
  transfer: (id) =>
    inTransaction(async (client) => {
      if (FIXED)
        await client.query('select id from account where id in ($1, $2) order by id for update', [
          id,
          3 - id,
        ]);
      await add(client, id, -1);
      await add(client, 3 - id, 1);
    }),
  move(id) {
    const both = (client) => add(client, id, -1).then(async () => void (await add(client, 3 - id, 1)));
    return FIXED ? inTransaction(both) : both(pool);
  },
  async freeze(id) {
    const client = await pool.connect();
    await client.query('begin');
    await client.query('select from account where id = $1 for update', [id]);
  },
  nested: () => inTransaction(async () => void (await pool.query('select 2'))),
  silent: () => new Promise(() => {}),
};

createServer(async ({ method, url }, response) => {
  if (method === 'GET')
    return response.end(JSON.stringify(await rowsOf('select * from account order by id')));
  const [, name, id] = url.split('/');
  response.writeHead((await routes[name](Number(id)).catch(() => 500)) ?? 200).end();
}).listen(80);
