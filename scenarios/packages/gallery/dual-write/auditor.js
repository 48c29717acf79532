// Once the crashes are over, it compares the orders with the announcements.
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import postgres from 'postgres';
import { always, sometimes } from 'skerry/assert';

const sql = postgres('postgres://postgres@db/postgres');
const redis = new Redis('redis://queue');

await sleep(1000);
const orders = await sql`select id from orders`;
await sleep(300);
const announced = await redis.lrange('orders', 0, -1);
sometimes(orders.length > 0, 'there are orders');
for (const { id } of orders) always(announced.includes(String(id)), 'every order is announced');
