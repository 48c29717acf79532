// Asks the pool of a library for a second connection during a transaction. With `detached`, it does not wait for that one.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const [library, manner] = process.argv.slice(2);
const url = 'postgres://postgres@db/postgres';
const insert = "insert into audit values ('note added')";

const libraries = {
  async pg() {
    const { default: pg } = await import('pg');
    const pool = new pg.Pool({ connectionString: url, max: 14, connectionTimeoutMillis: 1000 });
    // It keeps one connection for itself.
    await (await pool.connect()).query('listen notes');
    const transaction = async (work) => {
      const client = await pool.connect();
      await client.query('begin');
      await work().finally(() => client.query('commit').finally(() => client.release()));
    };
    return { transaction, query: (text) => pool.query(text) };
  },
  async sequelize() {
    const { Sequelize } = await import('sequelize');
    return new Sequelize(url, { logging: false });
  },
  async knex() {
    const db = (await import('knex')).default({ client: 'pg', connection: url });
    return { transaction: (work) => db.transaction(work), query: (text) => db.raw(text) };
  },
  async postgres() {
    const sql = (await import('postgres')).default(url);
    return { transaction: (work) => sql.begin(work), query: (text) => sql.unsafe(text) };
  },
};

const db = await libraries[library]();
createServer(async (_, response) => {
  const work = async () => {
    await sleep(50);
    const logged = db.query(insert);
    if (manner === 'detached') logged.catch(() => {});
    await (manner === 'detached' ? sleep(300) : logged);
  };
  await db.transaction(work).catch(() => response.writeHead(500));
  response.end();
}).listen(80);
