/** The key `date` says when runs begin. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { problemOf } from '../../http/servers/scenarios.ts';
import { assertBody } from '../../results.ts';
import { projectOf } from '../process/projects.ts';
import { hasServers } from './servers.ts';

test.skipIf(!hasServers)(
  'programs, services and their init begin on the date',
  { timeout: 60_000 },
  async () => {
    const folder = projectOf({
      'app.js': 'console.log(new Date().toISOString())',
      'schema.sql': 'create table prepared as select now()',
      'seed.js': `require('net').connect(6379, 'cache').on('data', () => process.exit()).write('set seeded ' + Date.now() + '\\r\\n');`,
    });
    const machines = {
      app: join(folder, 'app.js'),
      db: { service: 'postgres', init: join(folder, 'schema.sql') },
      cache: { service: 'redis', init: join(folder, 'seed.js') },
    } as const;
    await assertBody({ machines, date: '2031-05-06T12:00:00Z', seeds: 1 }, async (sim) => {
      await sim.sleep('1s');
      const rows = await sim.query<{ now: string }[]>(
        'db',
        'select now::text from prepared union all select now()::text',
      );
      const times = [
        ...[...sim.outputOf('app').stdout, ...rows.map(({ now }) => now)].map((time) => Date.parse(time)),
        Number(await sim.query('cache', 'get seeded')),
        1000 * Number((await sim.query<string[]>('cache', 'time'))[0]),
      ];
      expect(times.map((ms) => Math.round(ms / 60_000))).toEqual(
        Array(5).fill(Date.UTC(2031, 4, 6, 12) / 60_000),
      );
    });
  },
);

test.each([
  [{ machines: { pay: { host: 'pay.com' } }, date: '2026-02-30' }, 'invalid-value'],
  [{ machines: { pay: { host: 'pay.com' } }, date: '2026-11-03T09:00:00' }, 'invalid-value'],
  [{ protocol: 'raft', date: '2026-11-03' }, 'no-effect'],
])('%j is a mistake', async (scenario, code) => {
  expect(await problemOf(scenario)).toMatchObject({ path: 'date', code });
});
