/** The usual clients of Postgres and Redis, unchanged, against the real servers. Each program must also end by itself. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, test } from 'vitest';
import { statementText } from '../../reports/words/statements.ts';
import type { ScenarioSim } from '../../sim/testing/simulate/types.ts';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { assertBody, checkBody } from '../results.ts';
import { hasPackages, hasPrisma, inPackages, withoutPackages, withoutPrisma } from './installed.ts';

const init = inPackages('transfers/schema.sql');
const postgres = {
  db: { service: 'postgres', init, user: 'app', password: 'secret', database: 'bank' },
} as const;
const redis = { cache: { service: 'redis' } } as const;

const deposits = (code = '23505') => ['rolled back', 'balance 106', `duplicate ${code}`];
const commands = ['count 3', 'count null', 'job', 'message'];

const clients = [
  ['pg', postgres, deposits()],
  ['postgres', postgres, deposits()],
  ['knex', postgres, deposits()],
  ['drizzle', postgres, deposits()],
  ['prisma', postgres, deposits('P2002')],
  ['typeorm', postgres, deposits()],
  ['ioredis', redis, commands],
  ['node-redis', redis, commands],
  ['bullmq', redis, ['1 2 3 4 5 6 7 8 9 10 11 12', 'attempt 2']],
] as const;

describe.skipIf(!hasPackages || !hasServers)(`clients (${withoutPackages}; ${withoutServers})`, () => {
  test.for(clients)('%s runs, and repeats exactly', ([name, services, printed], { skip }) => {
    skip(name === 'prisma' && !hasPrisma, withoutPrisma);
    const machines = { ...services, app: inPackages(`clients/${name}.js`) };
    return assertBody({ machines, seeds: 1, twice: true }, async (sim) => {
      await sim.sleep('5s');
      const { stdout, stderr, exitStatus } = sim.outputOf('app');
      expect({ stdout, stderr, exitStatus }).toEqual({ stdout: printed, stderr: [], exitStatus: 0 });
    });
  });

  test.for<[string, Parameters<ScenarioSim['fault']>[0], string]>([
    ['a slow processor makes a statement time out', { slow: { targets: ['db'], cost: '200ms' } }, '57014'],
    ['a slow disk makes a commit slow', { disk: { targets: ['db'], slow: '400ms' } }, 'slow'],
  ])('%s', ([, fault, printed]) => {
    const machines = { db: { service: 'postgres' }, app: inPackages('clients/timed.js') } as const;
    return assertBody({ machines, seeds: 1 }, async (sim) => {
      await sim.until(() => sim.outputOf('app').stdout.length === 1);
      sim.fault(fault);
      await sim.until(() => sim.outputOf('app').stdout.length === 2, { within: '30s' });
      expect(sim.outputOf('app').stdout).toEqual(['quick', printed]);
    });
  });

  test('a statement that overlaps a write says since when it has run, and is not said to wait', async () => {
    const machines = { db: { service: 'postgres' }, app: inPackages('clients/overlap.js') } as const;
    const { failure } = await checkBody({ machines, seeds: 1 }, async (sim) => {
      await sim.sleep('1s');
      throw new Error('only failures are recorded');
    });
    const statements = failure!.run!.outcome.record!.trace.filter((event) => event.type === 'statement');
    const [first, second] = statements.filter(({ result }) => result === 'INSERT 1');
    expect(statements.filter(({ stage, text }) => stage === 'wait' && text.startsWith('insert'))).toEqual([]);
    expect(statementText(first!)).not.toContain('running since');
    expect(statementText(second!)).toMatch(/INSERT 1, running since 0\.\d{3}s/);
  });

  test.for(['knex', 'prisma'])(
    'the statements of %s have the lines that asked for them',
    async (name, { skip }) => {
      skip(name === 'prisma' && !hasPrisma, withoutPrisma);
      const machines = { ...postgres, app: inPackages(`clients/${name}.js`) };
      const { failure } = await checkBody({ machines, seeds: 1 }, async (sim) => {
        await sim.sleep('5s');
        throw new Error('only failures are recorded');
      });
      const statements = failure!.run!.outcome.record!.trace.filter((event) => event.type === 'statement');
      const lines = readFileSync(machines.app, 'utf8').split('\n');
      const lineOf = (sql: RegExp) => {
        const { file: path, line } = statements.find(({ text }) => sql.test(text))!.where!;
        const file = basename(path, '.js');
        return file === name ? lines[line - 1] : file;
      };
      expect(lineOf(/^update/i)).toMatch(/await tx|\.update\(/);
    },
  );
});
