/** Programs that use real Postgres and Redis through pg and ioredis. */

import { describe, expect, test } from 'vitest';
import type { ScenarioSim } from '../../sim/testing/simulate/types.ts';
import { hasServers, withoutServers } from '../programs/databases/servers.ts';
import { isRelease, onceUnlessRelease } from '../release.ts';
import { assertBody, type BodyOptions, check } from '../results.ts';
import { hasPackages, inPackages, withoutPackages } from './installed.ts';

const file = (name: string) => inPackages(`transfers/${name}`);
const db = { service: 'postgres', init: file('schema.sql') } as const;
const depositor = (url = 'postgres://postgres@db/postgres') => ({
  run: file('deposit.js'),
  env: { DATABASE_URL: url },
});

const inWorld = (machines: BodyOptions['machines'], body: (sim: ScenarioSim) => Promise<void>) =>
  assertBody({ machines, seeds: ['1'], ...onceUnlessRelease }, body);

const depositsIn = async (sim: ScenarioSim) =>
  Number((await sim.query('db', 'select balance - 100 as deposits from account where id = 1'))[0]!.deposits);
const acknowledgedIn = (sim: ScenarioSim) =>
  sim.outputOf('app').stdout.filter((line) => line === 'acknowledged').length;

describe.skipIf(!hasPackages || !hasServers)(
  `programs with services (${withoutPackages}; ${withoutServers})`,
  () => {
    test('repeat exactly under crashes, with one worker and with two', { timeout: 3_600_000 }, async () => {
      const fingerprintsWith = async (jobs: number) => {
        const { outcomes } = await check(file('locked.yaml'), {
          seeds: process.env.SKERRY_LONG === '1' ? 300 : isRelease ? 8 : 2,
          jobs,
          twice: false,
          set: isRelease ? [] : ['duration=1s'],
        });
        return outcomes.map(({ seed, verdict, fingerprint }) => ({ seed, verdict, fingerprint }));
      };
      const first = await fingerprintsWith(1);
      expect(first.filter(({ verdict }) => verdict !== 'passed')).toEqual([]);
      expect(await fingerprintsWith(2)).toEqual(first);
    });

    // The next test finds the same failure.
    if (isRelease)
      test('fail as their scenario expects', async () => {
        expect(await check(file('unlocked.yaml'), { jobs: 0, twice: false })).toMatchObject({
          ok: true,
          verdict: 'failed',
        });
      });

    test('have counterexamples with statements, their results and their lines', async () => {
      const { failure } = await check(file('unlocked.yaml'), {
        jobs: 0,
        bail: true,
        shrink: isRelease,
        twice: false,
        set: ['expect={ verdict: passed }'],
      });
      const statements = failure?.counterexample?.steps.flatMap((step) =>
        step.type === 'event' ? [step.event] : [],
      );
      const has = (facts: object) => expect(statements).toContainEqual(expect.objectContaining(facts));
      const line = { file: expect.stringMatching(/bank\.js$/), line: expect.any(Number) };
      has({ text: 'commit', result: 'COMMIT', where: line });
      has({ parameters: [expect.any(String), expect.any(String)], result: 'UPDATE 1', where: line });
      has({ host: 'cache', text: 'INCR transfers', where: line });
      has({ result: expect.stringMatching(/^\(total: \d+\)$/), where: line });
    });

    test('find the data of a migration program, which is the same in every seed', async () => {
      const machines = {
        db: { ...db, init: file('migrate.js'), user: 'app', password: 'p@ss word', database: 'bank' },
      };
      const seen = new Set<string>();
      await assertBody({ machines, seeds: 2, twice: false }, async (sim) => {
        seen.add(
          JSON.stringify(
            await sim.query('db', 'select migration.*, balance from migration, account limit 1'),
          ),
        );
      });
      expect([...seen]).toEqual([expect.stringContaining('"by":"app","balance":100')]);
    });

    test('do not start if the migration program fails', async () => {
      const init = { run: file('migrate.js'), args: ['locked.yaml'] };
      await expect(inWorld({ db: { ...db, init } }, async () => {})).rejects.toThrow(
        /migrate\.js.*syntax error/s,
      );
    });

    test('need the password, and reach the server with their first attempt', () => {
      const [app, intruder] = ['secret', 'guess'].map((password) =>
        depositor(`postgres://app:${password}@db/postgres`),
      );
      return inWorld(
        { db: { ...db, user: 'app', password: 'secret' }, app: app!, intruder: intruder! },
        async (sim) => {
          await sim.sleep('200ms');
          expect([sim.outputOf('app').stdout[0], sim.outputOf('intruder').stdout[0]]).toEqual([
            'acknowledged',
            '28P01',
          ]);
        },
      );
    });

    test.for([
      ['a connection is reset', { packet: { targets: ['db'], reset: '15%' }, for: '4s' }],
      [
        'the server dies before it replies',
        {
          kill: { targets: ['db'], storage: 'keep', afterEffects: [0], interrupts: 'db' },
          restartAfter: '1s',
        },
      ],
    ] as const)('can miss the acknowledgement of a commit: %s', ([, fault]) =>
      inWorld({ db, app: depositor() }, async (sim) => {
        const afterNextDeposit = async () => {
          const before = acknowledgedIn(sim);
          await sim.until(() => acknowledgedIn(sim) > before);
        };
        await afterNextDeposit();
        sim.fault(structuredClone(fault) as never);
        await sim.sleep('5s');
        await afterNextDeposit();
        expect(await depositsIn(sim)).toBeGreaterThan(acknowledgedIn(sim));
      }),
    );

    test.for([{ pause: { targets: ['db'] } }, { slow: { targets: ['db'], cost: '2s' } }])(
      'wait for a server under %j',
      (fault) =>
        inWorld({ db, app: depositor() }, async (sim) => {
          await sim.sleep('300ms');
          const injected = sim.fault(fault);
          await sim.sleep('100ms');
          const before = acknowledgedIn(sim);
          await sim.sleep('1s');
          expect(acknowledgedIn(sim)).toBe(before);
          injected.heal();
          await sim.until(() => acknowledgedIn(sim) > before);
        }),
    );

    test('reach the new primary by the old name after a failover', () => {
      const cache = { service: 'redis', user: 'app', password: 'secret', failoverAfter: '1s' } as const;
      const app = { run: file('counter.js'), env: { REDIS_URL: 'redis://app:secret@cache' } };
      return inWorld({ cache, standby: { service: 'redis', replicaOf: 'cache' }, app }, async (sim) => {
        const count = () => Number(sim.outputOf('app').stdout.at(-1));
        await sim.sleep('2s');
        sim.kill('cache', { storage: 'keep' });
        await sim.sleep('100ms');
        const before = count();
        await sim.until(() => count() > before);
        expect(await sim.query('standby', 'GET count')).toBe(String(count()));
      });
    });
  },
);
