/** Statements belong to the request that has asked for them, through pools, queues and pipelines. */
import { describe, expect, test } from 'vitest';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { followed } from '../programs/process/followed.ts';
import { hasPackages, hasPrisma, inPackages, withoutPackages, withoutPrisma } from './installed.ts';

const init = inPackages('transfers/schema.sql');
const postgres = { service: 'postgres', init, user: 'app', password: 'secret', database: 'bank' };

describe.skipIf(!hasPackages || !hasServers)(`tasks (${withoutPackages}; ${withoutServers})`, () => {
  test.for([
    ['pg', 3],
    ['postgres', 5],
    ['postgres-3.4', 2],
    ['knex', 4],
    ['drizzle', 4],
    ['typeorm', 4],
    ['prisma', 4],
    ['ioredis', 5],
    ['redis', 5],
  ] as const)('are followed through %s', async ([name, count], { skip }) => {
    skip(name === 'prisma' && !hasPrisma, withoutPrisma);
    const run = await followed({
      machines: {
        db: name.includes('redis') ? { service: 'redis' } : postgres,
        api: { run: inPackages('clients/owners.js'), args: [name] },
      },
      workload: { clients: 5, rate: 100, requests: { ask: 'POST http://api/{client} {}' } },
      duration: '150ms',
      recovery: '100ms',
      // A check of progress would extend the run by ten seconds.
      checks: [],
    });
    const { trace, world, log, outcome } = await run({ record: true });
    const statements = trace
      .filter((event) => event.type === 'statement')
      // Some client libraries ask for the version or the types on a new connection.
      .filter(({ stage, text }) => stage === 'done' && !/version\(\)|pg_catalog/.test(text));
    expect(world.programs.accesses.answers.size).toBeGreaterThan(5);
    for (const operation of world.programs.accesses.answers.keys()) {
      const own = statements.filter(({ task }) => task.operation === operation);
      const named = own.flatMap(({ text, parameters }) => parameters?.[0] ?? /\d$/.exec(text)?.[0] ?? []);
      expect([own.length, ...new Set(named)]).toEqual([count, operation[1]]);
      expect(own[0]!.where?.file).toContain('owners.js');
    }
    // The others are built on these.
    if (!['pg', 'postgres', 'ioredis', 'redis'].includes(name)) return;
    expect((await run()).log).toEqual(log);
    const unfollowed = await run({
      prepare: ({ programs }) => Object.assign(programs.accesses, { isFollowing: false }),
    });
    expect([unfollowed.outcome.fingerprint, unfollowed.log]).toEqual([outcome.fingerprint, []]);
  });
});
