/** Services as machines, as the body of a test sees them. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { assertBody, type BodyOptions, checkBody } from '../../results.ts';
import { hasServers, withoutServers } from './servers.ts';

type Machines = NonNullable<BodyOptions['machines']>;

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));
const notes = { service: 'postgres', init: fixture('migrations') } as const;

/** With one seed, which runs twice. */
const inWorld = (machines: Machines, body: (sim: ScenarioSim) => Promise<void>) =>
  assertBody({ machines, seeds: ['1'] }, body);

const idsIn = async (sim: ScenarioSim, service = 'db') =>
  (await sim.query(service, 'select id from note order by id')).map(({ id }) => id);

async function crash(
  sim: ScenarioSim,
  service: string,
  storage: 'keep' | 'lose-all' | 'wipe',
): Promise<void> {
  sim.kill(service, { storage });
  sim.restart(service);
  await sim.sleep('500ms');
}

describe.skipIf(!hasServers)(`Postgres (${withoutServers})`, () => {
  test('starts with its migrations, user and database, in the time of the world', () =>
    inWorld({ db: { ...notes, user: 'app', password: "it's", database: 'shop' } }, async (sim) => {
      await sim.sleep('2s');
      const text =
        'select current_user, current_database(), left(now()::text, 19) as now, text from note where id = $1';
      expect(await sim.query('db', text, [1])).toEqual([
        { current_user: 'app', current_database: 'shop', now: '2026-01-01 00:00:02', text: 'first' },
      ]);
      await expect(sim.query('db', 'insert into note values (1)')).rejects.toMatchObject({ code: '23505' });
      sim.fault({ clock: { targets: ['db'], offset: '1h' } });
      expect(await sim.query('db', 'select extract(hour from now())::int as hour')).toEqual([{ hour: 1 }]);
    }));

  test.for([
    [undefined, 'Z a', false],
    ['en-US', 'a Z', true],
  ] as const)('with the locale %s sorts "%s"', ([locale, sorted, ignoresCase]) => {
    const run = inWorld({ db: { service: 'postgres', ...(locale && { locale }) } }, async (sim) => {
      const text = `create extension citext;
        select string_agg(word, ' ' order by word) as sorted, 'É'::citext = 'é' as "ignoresCase" from unnest(array['a', 'Z']) word`;
      expect(await sim.query('db', text)).toEqual([{ sorted, ignoresCase }]);
    });
    // The Postgres 16 that `.ci/release` gets from conda-forge is built without ICU.
    const lacksIcu = process.env.SKERRY_SERVERS?.includes('postgresql=16');
    return locale && lacksIcu ? expect(run).rejects.toThrow('ICU is not supported in this build') : run;
  });

  test.for(['xx_YY.UTF-8', 'xx-YY'])('says what to do about the unknown locale %s', (locale) =>
    expect(inWorld({ db: { service: 'postgres', locale } }, async () => {})).rejects.toThrow(
      /cannot use the locale xx.YY[\s\S]*such as en-US/,
    ),
  );

  test('recovers what was committed after a power loss, and nothing else', () =>
    inWorld({ db: notes }, async (sim) => {
      await sim.query('db', 'insert into note values (2)');
      await sim.query('db', 'begin');
      await sim.query('db', 'insert into note values (3)');
      const sleeping = sim.query('db', 'select pg_sleep(10)').catch((error) => error.code);
      await sim.sleep('1s');
      await crash(sim, 'db', 'lose-all');
      expect(await sleeping).toBe('UNAVAILABLE');
      expect(await idsIn(sim)).toEqual([1, 2]);
      await crash(sim, 'db', 'wipe');
      expect(await idsIn(sim)).toEqual([1]);
    }));

  test('without synchronous_commit loses the last commits', () =>
    inWorld({ db: { ...notes, settings: { synchronous_commit: 'off' } } }, async (sim) => {
      await sim.query('db', 'insert into note values (2)');
      await sim.sleep('1s');
      await sim.query('db', 'insert into note values (3)');
      await sim.sleep('1ms');
      await sim.query('db', 'insert into note values (4)');
      await crash(sim, 'db', 'lose-all');
      const ids = await idsIn(sim);
      expect(ids).toContain(2);
      expect(ids).not.toContain(4);
    }));

  test('shuts down gracefully, and tells its clients', () =>
    inWorld({ db: notes }, async (sim) => {
      const sleeping = sim.query('db', 'select pg_sleep(10)').catch((error) => error.code);
      await sim.sleep('100ms');
      sim.fault({ restart: { targets: ['db'], how: 'stop', down: '1s', cycles: 1 } });
      expect(await sleeping).toBe('57P01');
      await sim.until(() => !sim.isUp('db'), { within: '900ms' });
      await sim.until(() => sim.isUp('db'));
      expect(await idsIn(sim)).toEqual([1]);
    }));

  test('has a read-only replica, which lags and catches up', () =>
    inWorld(
      { db: { ...notes, password: 'secret' }, reader: { service: 'postgres', replicaOf: 'db' } },
      async (sim) => {
        await expect(sim.query('reader', 'delete from note')).rejects.toMatchObject({ code: '25006' });
        await sim.sleep('1s');
        const delay = sim.fault({ packet: { targets: ['reader'], delay: '2s' } });
        await sim.query('db', 'insert into note values (2)');
        await sim.sleep('1s');
        expect(await idsIn(sim, 'reader')).toEqual([1]);
        delay.heal();
        await sim.sleep('2s');
        expect(await idsIn(sim, 'reader')).toEqual([1, 2]);
        for (const service of ['db', 'reader']) await crash(sim, service, 'lose-all');
        await sim.query('db', 'insert into note values (3)');
        await sim.sleep('2s');
        expect(await idsIn(sim, 'reader')).toEqual([1, 2, 3]);
      },
    ));
});

describe.skipIf(!hasServers)(`Redis (${withoutServers})`, () => {
  const keysIn = async (sim: ScenarioSim, service = 'cache') =>
    (await sim.query<string[]>(service, 'KEYS *')).sort();

  test('starts with its commands, and lets keys expire in virtual time', () =>
    inWorld(
      { cache: { service: 'redis', init: fixture('cache.redis'), password: 'a b', settings: { save: '' } } },
      async (sim) => {
        expect(await sim.query('cache', 'GET greeting')).toBe('hello there');
        await sim.query('cache', 'EXPIRE', ['queue', 5]);
        await sim.sleep('4900ms');
        expect(await sim.query('cache', 'LRANGE queue 0 -1')).toEqual(['a', 'b']);
        await sim.sleep('200ms');
        expect(await keysIn(sim)).toEqual(['greeting']);
      },
    ));

  test.for([
    [{}, 'keep', []],
    [{ appendonly: 'yes' }, 'keep', ['new', 'old']],
    [{ appendonly: 'yes' }, 'lose-all', ['old']],
    [{ appendonly: 'yes', appendfsync: 'always' }, 'lose-all', ['new', 'old']],
  ] as const)('with %j, a kill with storage %s leaves %j', ([settings, storage, left]) =>
    inWorld({ cache: { service: 'redis', settings } }, async (sim) => {
      await sim.query('cache', 'SET old 1');
      await sim.sleep('1300ms');
      await sim.query('cache', 'SET new 1');
      await crash(sim, 'cache', storage);
      expect(await keysIn(sim)).toEqual(left);
    }),
  );

  test('saves its data when it shuts down', () =>
    inWorld({ cache: { service: 'redis' } }, async (sim) => {
      await sim.query('cache', 'SET kept 1');
      sim.fault({ restart: { targets: ['cache'], how: 'stop', down: '1s', cycles: 1 } });
      await sim.sleep('2s');
      expect(await keysIn(sim)).toEqual(['kept']);
    }));

  test('fails over to a replica, and forgets what that has missed', () =>
    inWorld(
      {
        cache: { service: 'redis', password: 'secret', failoverAfter: '1s' },
        standby: { service: 'redis', replicaOf: 'cache' },
      },
      async (sim) => {
        const roleOf = async (service: string) => (await sim.query<unknown[]>(service, 'ROLE'))[0];
        await sim.query('cache', 'SET replicated 1');
        await sim.sleep('3s');
        expect(await roleOf('standby')).toBe('slave');
        const partition = sim.partition([['cache'], ['standby']]);
        await sim.query('cache', 'SET forgotten 1');
        await sim.sleep('2s');
        expect([await roleOf('cache'), await roleOf('standby')]).toEqual(['master', 'master']);
        partition.heal();
        await sim.sleep('5s');
        expect(await roleOf('cache')).toBe('slave');
        expect([await keysIn(sim), await keysIn(sim, 'standby')]).toEqual([['replicated'], ['replicated']]);
      },
    ));
});

const problemOf = (machines: unknown) =>
  inWorld(machines as Machines, async () => {}).then(
    () => 'no problem',
    (error: Error) => error.message,
  );

describe.skipIf(!hasServers)(`a mistake (${withoutServers})`, () => {
  test('in SQL is reported with its line', async () => {
    expect(await problemOf({ db: { service: 'postgres', init: fixture('broken.sql') } })).toMatch(
      /broken\.sql:3:.*"tabel"/,
    );
  });

  test.for(['postgres', 'redis'])(
    'in the settings of %s is reported in the words of the server',
    async (service) => {
      expect(await problemOf({ db: { service, settings: { no_such_setting: 1 } } })).toContain(
        'no_such_setting',
      );
    },
  );

  test('that ends a server makes the run inconclusive', async () => {
    const machines: Machines = { cache: { service: 'redis' } };
    const sweep = await checkBody({ machines, seeds: 1, twice: false }, (sim) =>
      sim.query('cache', 'SHUTDOWN NOSAVE'),
    );
    expect(sweep.error?.message).toContain('inconclusive');
    expect(sweep.outcomes.map(({ reasons }) => reasons)).toMatchObject([
      [{ type: 'service', host: 'cache' }],
    ]);
  });
});

test.for([
  [{ service: 'mysql' }, 'MySQL'],
  [{ service: 'mongodb' }, 'MongoDB'],
  [{ service: 'sqlite' }, 'SQLite'],
  [{ service: 'postgress' }, '"postgres"'],
  [{ service: 'redis', replicaOf: 'nothing' }, 'replicaOf'],
  [{ service: 'redis', failoverAfter: '1s' }, 'failoverAfter'],
  [{ service: 'redis', database: 'shop' }, 'database'],
] as const)('%j is refused, and the message names %s', async ([db, named]) => {
  expect(await problemOf({ db })).toContain(named);
});
