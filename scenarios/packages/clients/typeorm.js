import { DataSource, EntitySchema } from 'typeorm';
import { exercise, url } from './deposits.js';

const Account = new EntitySchema({
  name: 'account',
  columns: { id: { type: 'int', primary: true }, balance: { type: 'int' } },
});
const db = await new DataSource({ type: 'postgres', url, entities: [Account] }).initialize();
const where = { id: 1 };

await exercise({
  deposit: (amount, beforeCommit) =>
    db.transaction(async (manager) => {
      const { balance } = await manager.findOne(Account, { where, lock: { mode: 'pessimistic_write' } });
      await manager.save(Account, { id: 1, balance: balance + amount });
      await beforeCommit();
    }),
  balance: async () => (await db.manager.findOne(Account, { where })).balance,
  open: (id) => db.manager.insert(Account, { id, balance: 0 }),
  close: () => db.destroy(),
});
