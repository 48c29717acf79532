// Serves concurrent requests through the client that its argument names, with too few connections. Each statement that has a
// parameter gets the number of the client that has asked, so a test can tell whose it is.
import { createServer } from 'node:http';
import { url } from './deposits.js';

const max = 2;
const select = 'select * from account where id = $1';

function withPostgres(postgres) {
  const sql = postgres(url, { max });
  return async (id) => {
    await sql`select * from account where id = ${id}`;
    await sql`update account set balance = 0 where id = ${id}`;
  };
}

const withRedis = (redis) => async (id) => {
  await redis.get(`${id}`);
  await Promise.all([redis.incr(`${id}`), redis.multi().incr(`${id}`).exec()]);
};

const clients = {
  async pg() {
    const { Client, Pool } = await import('pg');
    const [pool, shared] = [new Pool({ connectionString: url, max }), new Client(url)];
    await shared.connect();
    return async (id) => {
      await pool.query(select, [id]);
      await new Promise((resolve) => pool.query(select, [id], () => shared.query(select, [id], resolve)));
    };
  },
  async postgres() {
    const { default: postgres } = await import('postgres');
    const [plain, sql] = [withPostgres(postgres), postgres(url, { max })];
    return async (id) => {
      await plain(id);
      await sql.begin((tx) => tx`select * from account where id = ${id}`);
    };
  },
  'postgres-3.4': async () => withPostgres((await import('postgres-3.4')).default),
  async knex() {
    const db = (await import('knex')).default({ client: 'pg', connection: url, pool: { max } });
    return async (id) => {
      await db('account').where({ id });
      await db.transaction((tx) => tx('account').where({ id }));
    };
  },
  async drizzle() {
    const [{ sql }, { drizzle }] = [await import('drizzle-orm'), await import('drizzle-orm/node-postgres')];
    const db = drizzle({ connection: { connectionString: url, max } });
    return async (id) => {
      await db.execute(sql`select * from account where id = ${id}`);
      await db.transaction((tx) => tx.execute(sql`select * from account where id = ${id}`));
    };
  },
  async typeorm() {
    const { DataSource } = await import('typeorm');
    const db = await new DataSource({ type: 'postgres', url, poolSize: max }).initialize();
    return async (id) => {
      await db.query(select, [id]);
      await db.transaction((manager) => manager.query(select, [id]));
    };
  },
  async prisma() {
    const { PrismaPg } = await import('@prisma/adapter-pg');
    const { PrismaClient } = await import('../prisma/generated/prisma/client/client.ts');
    const db = new PrismaClient({ adapter: new PrismaPg({ connectionString: url, max }) });
    return async (id) => {
      await db.account.findFirst({ where: { id } });
      await db.$transaction((tx) => tx.account.findMany({ where: { id } }));
    };
  },
  async ioredis() {
    const { Redis } = await import('ioredis');
    return withRedis(new Redis('redis://db', { lazyConnect: true, enableAutoPipelining: true }));
  },
  redis: async () => withRedis(await (await import('redis')).createClient({ url: 'redis://db' }).connect()),
};

const handle = await clients[process.argv[2]]();

// Requests go on together, so that their statements share writes.
const waiting = [];
setInterval(() => {
  for (const resolve of waiting.splice(0)) resolve();
}, 100);

createServer((request, response) => {
  request.resume().on('end', async () => {
    await new Promise((resolve) => waiting.push(resolve));
    await handle(Number(request.url.slice('/c'.length)));
    response.end();
  });
}).listen(80);
