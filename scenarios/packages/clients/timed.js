// Sends a statement every second, and prints how it has fared.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const db = new pg.Client('postgres://postgres@db/postgres');
await db.connect();
await db.query('create table note (id int)');
await db.query('set statement_timeout = 100');
for (;;) {
  await sleep(1000);
  const startMs = Date.now();
  const code = await db.query('insert into note values (1)').then(
    () => undefined,
    (error) => error.code,
  );
  console.log(code ?? (Date.now() - startMs < 300 ? 'quick' : 'slow'));
}
