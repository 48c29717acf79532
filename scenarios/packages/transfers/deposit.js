// Deposits 1 into an account, again and again, and prints what it was told.
import { setTimeout as sleep } from 'node:timers/promises';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on('error', () => {});

for (;;) {
  const outcome = await pool.query('update account set balance = balance + 1 where id = 1').then(
    () => 'acknowledged',
    (error) => error.code ?? error.message,
  );
  console.log(outcome);
  await sleep(50);
}
