// When its connection closes, sql.begin rejects, but its callback goes on. Once the pool has reconnected, the remaining statements
// run outside the transaction. The argument is the package.
import { setTimeout as sleep } from 'node:timers/promises';
import { always, sometimes } from 'skerry/assert';

const { default: postgres } = await import(process.argv[2]);
const sql = postgres('postgres://postgres@db/postgres', { max: 2 });

// 3.4.9 can also throw from a timer when it writes to a closed connection. That would end the run first.
process.on('uncaughtException', (error) => console.log(error.message));

async function repeat(task) {
  let hasFailed = false;
  for (;;) {
    try {
      await task();
      sometimes(hasFailed, `${task.name} succeeds again after an error`);
    } catch {
      hasFailed = true;
    }
    await sleep(50);
  }
}

const transfer = () =>
  sql.begin(async (tx) => {
    await tx`update account set balance = balance - 1 where id = 1`;
    await sleep(Math.random() * 1500); // Asks another service.
    await tx`update account set balance = balance + 1 where id = 2`;
  });

async function audit() {
  const [{ total }] = await sql`select sum(balance)::int as total from account`;
  always(total === 300, 'transfers keep the total');
}

for (const task of [transfer, audit, audit]) repeat(task);
