// A doctor may take a break while another one is on call. At REPEATABLE READ, both can see the other in their snapshots and leave:
// they change different rows, so nothing conflicts. SERIALIZABLE aborts one of them.
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import postgres from 'postgres';
import { always, sometimes } from 'skerry/assert';

const level = process.argv.includes('fixed') ? 'serializable' : 'repeatable read';
const sql = postgres('postgres://postgres@db/postgres');
const name = hostname();

const countOnCall = async (db) => (await db`select name from doctor where on_call`).length;

const tryToLeave = () =>
  sql
    .begin(`isolation level ${level}`, async (tx) => {
      if ((await countOnCall(tx)) < 2) return false;
      await tx`update doctor set on_call = false where name = ${name}`;
      return true;
    })
    .catch((error) => (error.code === '40001' ? false : Promise.reject(error)));

for (;;) {
  await sleep(Math.random() * 50);
  const hasLeft = await tryToLeave();
  sometimes(hasLeft, 'a doctor takes a break');
  always((await countOnCall(sql)) > 0, 'a doctor is on call');
  if (hasLeft) await sql`update doctor set on_call = true where name = ${name}`;
}
