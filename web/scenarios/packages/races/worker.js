// Counts how often each job runs. The argument is the same as for api.js.
import { setTimeout as sleep } from 'node:timers/promises';
import { pool } from './pg/db.js';

const { claimJob } = await import(`./${process.argv[2]}.js`);

for (;;) {
  // Like cron jobs, all workers wake up at the same moment.
  await sleep(1000 - (Date.now() % 1000));
  const job = await claimJob();
  if (job) await pool.query("update job set status = 'done', runs = runs + 1 where id = $1", [job.id]);
}
