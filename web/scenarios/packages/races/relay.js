import { setTimeout as sleep } from 'node:timers/promises';
import { sendWelcome } from './mail.js';
import { pool } from './pg/db.js';

async function relay() {
  const { rows } = await pool.query('select id, email from outbox order by id limit 100');
  for (const { id, email } of rows) {
    try {
      await sendWelcome(email, { 'idempotency-key': `outbox-${id}` });
      await pool.query('delete from outbox where id = $1', [id]);
    } catch (error) {
      console.error(`Outbox row ${id} will be retried:`, error);
    }
  }
}

for (;;) {
  await relay().catch(console.error);
  await sleep(1000);
}
