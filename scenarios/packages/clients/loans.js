// Each path keeps a connection in another way. Only the first three are mistakes.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const connectionString = 'postgres://postgres@db/postgres';
const pool = new pg.Pool({ connectionString, max: 50, idleTimeoutMillis: 0 }).on('error', () => {});

async function borrow(sql) {
  const client = await pool.connect();
  await client.query(sql);
  return client;
}

const routes = {
  '/forgets': () => borrow('select 1'),
  '/returns-early': () => pool.connect(),
  async '/never-commits'() {
    const client = new pg.Client(connectionString);
    await client.connect();
    await client.query('begin');
  },
  '/grows': () => Promise.all([1, 2, 3].map(() => pool.query('select 2'))),
  '/listens': () => borrow('listen news'),
  async '/finishes-later'() {
    const client = await borrow('begin');
    sleep(5000).then(async () => {
      await client.query('commit');
      client.release();
    });
  },
  async '/streams'(response) {
    await borrow('begin');
    response.writeHead(200, { 'content-type': 'text/event-stream' }).write('data: 1\n\n');
    await new Promise(() => {});
  },
};

createServer(async (request, response) => {
  await routes[request.url](response);
  response.end();
}).listen(80);
