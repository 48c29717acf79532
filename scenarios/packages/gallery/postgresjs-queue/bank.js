// Queries that wait for their turn within a transaction are forgotten when its connection closes. The argument is the package.
import { setTimeout as sleep } from 'node:timers/promises';
import { always, sometimes } from 'skerry/assert';

const { default: postgres } = await import(process.argv[2]);
// Without prepared statements, as behind a pooler, a query with parameters makes the next ones wait.
const sql = postgres('postgres://postgres@db/postgres', { prepare: false });

// 3.4.9 can also throw from a timer when it writes to a closed connection. That would end the run first.
process.on('uncaughtException', (error) => console.log(error.message));

for (;;) {
  let pending = 0;
  const deposit = (tx, id) => {
    pending++;
    return tx`update account set balance = balance + 1 where id = ${id}`.finally(() => pending--);
  };
  const error = await sql
    .begin((tx) => Promise.all([1, 2, 3].map((id) => deposit(tx, id))))
    .then(
      () => undefined,
      (error) => error,
    );
  sometimes(error !== undefined, 'a transaction fails');
  if (error === undefined) continue;
  await sleep(2000);
  always(pending === 0, 'the queries of a failed transaction settle');
}
