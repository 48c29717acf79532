// Stores an order, and then announces it. A crash between the two loses the announcement. The fix stores it with the order, in an
// outbox, from which it is removed only once it has been sent. It may then be sent twice.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import postgres from 'postgres';

const sql = postgres('postgres://postgres@db/postgres');
const redis = new Redis('redis://queue');

async function orderAndAnnounce() {
  const [{ id }] = await sql`insert into orders default values returning id`;
  await redis.rpush('orders', id);
}

async function orderWithOutbox() {
  await sql`with placed as (insert into orders default values returning id) insert into outbox select id from placed`;
  for (const { order_id } of await sql`select order_id from outbox order by order_id`) {
    await redis.rpush('orders', order_id);
    await sql`delete from outbox where order_id = ${order_id}`;
  }
}

for (;;) {
  await (process.argv.includes('fixed') ? orderWithOutbox() : orderAndAnnounce());
  await sleep(Math.random() * 10);
}
