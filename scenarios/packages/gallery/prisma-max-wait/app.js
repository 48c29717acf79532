// If BEGIN takes longer than maxWait, the connection returns to the pool without a ROLLBACK. Later writes on it are acknowledged, but
// not committed. The arguments are the generated client and the adapter.
import { setTimeout as sleep } from 'node:timers/promises';
import { always, sometimes } from 'skerry/assert';

const { PrismaClient } = await import(`../../prisma/generated/${process.argv[2]}/client/client.ts`);
const { PrismaPg } = await import(process.argv[3]);

const connectionString = 'postgres://postgres@db/postgres';
const connect = () => new PrismaClient({ adapter: new PrismaPg({ connectionString, max: 1 }) });
const writer = connect();
const reader = connect();
const where = { id: 1 };

for (let balance = 1; ; balance++) {
  const result = await writer.$transaction((tx) => tx.account.count()).catch((error) => error.code);
  sometimes(result === 'P2028', 'a transaction does not start in time');
  await writer.account.update({ where, data: { balance } });
  always(
    (await reader.account.findUnique({ where })).balance === balance,
    'an acknowledged write is visible',
  );
  await sleep(200);
}
