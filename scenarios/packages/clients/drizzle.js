import { eq } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable } from 'drizzle-orm/pg-core';
import { exercise, url } from './deposits.js';

const account = pgTable('account', { id: integer().primaryKey(), balance: integer().notNull() });
const isFirst = eq(account.id, 1);
const db = drizzle(url);

await exercise({
  deposit: (amount, beforeCommit) =>
    db.transaction(async (tx) => {
      const [{ balance }] = await tx.select().from(account).where(isFirst).for('update');
      await tx
        .update(account)
        .set({ balance: balance + amount })
        .where(isFirst);
      await beforeCommit();
    }),
  balance: async () => (await db.select().from(account).where(isFirst))[0].balance,
  open: (id) => db.insert(account).values({ id, balance: 0 }),
  close: () => db.$client.end(),
});
