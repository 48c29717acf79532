// What every client of Postgres is asked to do, with the table of ../transfers/schema.sql.
import { setTimeout as sleep } from 'node:timers/promises';

export const url = 'postgres://app:secret@db/bank';

/**
 * Makes concurrent deposits, one that is rolled back, and a duplicate account, and prints the results.
 * `deposit(amount, beforeCommit)` is a transaction that keeps the row of account 1 locked while it awaits `beforeCommit()`.
 */
export async function exercise({ deposit, balance, open, close }) {
  await Promise.all([1, 2, 3].map((amount) => deposit(amount, () => sleep(50))));
  await deposit(50, () => Promise.reject(new Error('rolled back'))).catch((error) =>
    console.log(error.message),
  );
  console.log(`balance ${await balance()}`);
  await open(1).catch((error) => console.log(`duplicate ${error.code ?? error.cause.code}`));
  await close();
}
