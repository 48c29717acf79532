// Numbers invoices under a lock in Redis. Such a lock does not promise mutual exclusion: it expires while its holder is paused, and a
// replica that takes over may never have heard of it. The fix is fencing: the database refuses writes of all but the latest holder.
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { Redis } from 'ioredis';
import postgres from 'postgres';
import { always, sometimes } from 'skerry/assert';

const isFixed = process.argv.includes('fixed');
const sql = postgres('postgres://postgres@db/postgres');
const redis = new Redis('redis://cache').on('error', () => {});
const release = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('del', KEYS[1]) end";

async function issueInvoice(token) {
  const [{ last_number }] = isFixed
    ? await sql`update invoices set holder = ${token} returning last_number`
    : await sql`select last_number from invoices`;
  await sleep(300); // Renders the invoice.
  const fence = isFixed ? sql`where holder = ${token}` : sql``;
  const [row] =
    await sql`update invoices set last_number = ${last_number + 1}, issued = issued + 1 ${fence} returning *`;
  if (isFixed) sometimes(row === undefined, 'the fence stops a former holder');
  if (row) always(row.last_number === row.issued, 'no number is used twice');
}

for (;;) {
  await sleep(20 + Math.random() * 60);
  const token = randomUUID();
  if ((await redis.set('lock', token, 'NX', 'EX', 1).catch(() => null)) === null) continue;
  await issueInvoice(token);
  await redis.eval(release, 1, 'lock', token).catch(() => {});
}
