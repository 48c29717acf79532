// Each path keeps a connection in another way. Only the first four are mistakes.
import { createServer, get } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const connectionString = 'postgres://postgres@db/postgres';
const pool = new pg.Pool({ connectionString, max: 50, idleTimeoutMillis: 0 }).on('error', () => {});

async function borrow(sql) {
  const client = await pool.connect();
  await client.query(sql);
  return client;
}

// Without a listener, the loss of a borrowed connection would end the program.
pool.on('connect', (client) => client.on('error', () => {}));

let workers;

const routes = {
  '/forgets': () => borrow('select 1'),
  '/returns-early': () => pool.connect(),
  async '/never-commits'() {
    const client = new pg.Client(connectionString);
    await client.connect();
    await client.query('begin');
  },
  async '/gives-up'() {
    (await borrow({ text: 'select 3', query_timeout: 100 })).release();
  },
  async '/cleans-up'() {
    const client = await pool.connect();
    try {
      for (const text of ['begin', 'select 3', 'commit']) await client.query({ text, query_timeout: 100 });
      client.release();
    } catch (error) {
      client.release(error);
    }
  },
  '/starts-workers': () => (workers ??= Promise.all([1, 2, 3].map(() => borrow('select 4')))),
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
  async '/calls-and-streams'(response) {
    await new Promise((resolve) => get('http://api/grows', resolve));
    await routes['/streams'](response);
  },
};

createServer(async (request, response) => {
  await routes[request.url](response).catch(() => response.writeHead(503));
  response.end();
}).listen(80);
