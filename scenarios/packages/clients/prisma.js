import { PrismaPg } from '@prisma/adapter-pg';
import { PrismaClient } from '../prisma/generated/prisma/client/client.ts';
import { exercise, url } from './deposits.js';

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url }) });
const where = { id: 1 };

await exercise({
  deposit: (amount, beforeCommit) =>
    prisma.$transaction(async (tx) => {
      await tx.account.update({ where, data: { balance: { increment: amount } } });
      await beforeCommit();
    }),
  balance: async () => (await prisma.account.findUnique({ where })).balance,
  open: (id) => prisma.account.create({ data: { id, balance: 0 } }),
  close: () => prisma.$disconnect(),
});
