import knex from 'knex';
import { exercise, url } from './deposits.js';

const db = knex({ client: 'pg', connection: url });

await exercise({
  deposit: (amount, beforeCommit) =>
    db.transaction(async (tx) => {
      const { balance } = await tx('account').where({ id: 1 }).forUpdate().first();
      await tx('account')
        .where({ id: 1 })
        .update({ balance: balance + amount });
      await beforeCommit();
    }),
  balance: async () => (await db('account').where({ id: 1 }).first()).balance,
  open: (id) => db('account').insert({ id, balance: 0 }),
  close: () => db.destroy(),
});
