// A counter whose increments are rows in Postgres. Redis counts the requests.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import Redis from 'ioredis';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: 'postgres://postgres@db/postgres' });
const redis = new Redis('redis://cache');

createServer(async (request, response) => {
  const weight = Number(await text(request));
  await redis.incr('requests');
  const client = await pool.connect();
  await client.query('begin');
  if (weight !== 0) await client.query('insert into visit (weight) values ($1) returning *', [weight]);
  const { rows } = await client.query('select coalesce(sum(weight), 0) as total from visit');
  await client.query('commit');
  client.release();
  response.end(rows[0].total);
}).listen(8080);
