import postgres from 'postgres';
import { exercise, url } from './deposits.js';

const sql = postgres(url);

await exercise({
  deposit: (amount, beforeCommit) =>
    sql.begin(async (tx) => {
      const [{ balance }] = await tx`select balance from account where id = 1 for update`;
      await tx`update account set balance = ${balance + amount} where id = 1`;
      await beforeCommit();
    }),
  balance: async () => (await sql`select balance from account where id = 1`)[0].balance,
  open: (id) => sql`insert into account ${sql({ id, balance: 0 })}`,
  close: () => sql.end(),
});
