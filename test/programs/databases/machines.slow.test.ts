/** Services as machines, as the body of a test sees them. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { assertBody, type BodyOptions, type TestWorld } from '../../../sim/main.ts';
import { checkBody } from '../../results.ts';
import { hasServers, withoutServers } from './servers.ts';

type Machines = NonNullable<BodyOptions['machines']>;

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}`, import.meta.url));
const notes = { service: 'postgres', init: fixture('migrations') } as const;

/** With one seed, which runs twice. */
const inWorld = (machines: Machines, body: (world: TestWorld) => Promise<void>) =>
  assertBody('services', { machines, seeds: ['1'], shrink: false }, body);

const idsIn = async (world: TestWorld, service = 'db') =>
  (await world.query(service, 'select id from note order by id')).map(({ id }) => id);

async function crash(
  world: TestWorld,
  service: string,
  storage: 'keep' | 'lose-all' | 'wipe',
): Promise<void> {
  world.kill(service, { storage });
  world.restart(service);
  await world.sleep('500ms');
}

describe.skipIf(!hasServers)(`Postgres (${withoutServers})`, () => {
  test('starts with its migrations, user and database, in the time of the world', () =>
    inWorld({ db: { ...notes, user: 'app', password: "it's", database: 'shop' } }, async (world) => {
      await world.sleep('2s');
      const text =
        'select current_user, current_database(), left(now()::text, 19) as now, text from note where id = $1';
      expect(await world.query('db', text, [1])).toEqual([
        { current_user: 'app', current_database: 'shop', now: '2026-01-01 00:00:02', text: 'first' },
      ]);
      await expect(world.query('db', 'insert into note values (1)')).rejects.toMatchObject({ code: '23505' });
      world.fault({ clock: { targets: ['db'], offset: '1h' } });
      expect(await world.query('db', 'select extract(hour from now())::int as hour')).toEqual([{ hour: 1 }]);
    }));

  test.for([
    [undefined, 'Z a', false],
    ['en-US', 'a Z', true],
  ] as const)('with the locale %s sorts "%s"', ([locale, sorted, ignoresCase]) => {
    const run = inWorld({ db: { service: 'postgres', ...(locale && { locale }) } }, async (world) => {
      const text = `create extension citext;
        select string_agg(word, ' ' order by word) as sorted, 'É'::citext = 'é' as "ignoresCase" from unnest(array['a', 'Z']) word`;
      expect(await world.query('db', text)).toEqual([{ sorted, ignoresCase }]);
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
    inWorld({ db: notes }, async (world) => {
      await world.query('db', 'insert into note values (2)');
      await world.query('db', 'begin');
      await world.query('db', 'insert into note values (3)');
      const sleeping = world.query('db', 'select pg_sleep(10)').catch((error) => error.code);
      await world.sleep('1s');
      await crash(world, 'db', 'lose-all');
      expect(await sleeping).toBe('UNAVAILABLE');
      expect(await idsIn(world)).toEqual([1, 2]);
      await crash(world, 'db', 'wipe');
      expect(await idsIn(world)).toEqual([1]);
    }));

  test('without synchronous_commit loses the last commits', () =>
    inWorld({ db: { ...notes, settings: { synchronous_commit: 'off' } } }, async (world) => {
      await world.query('db', 'insert into note values (2)');
      await world.sleep('1s');
      await world.query('db', 'insert into note values (3)');
      await world.sleep('1ms');
      await world.query('db', 'insert into note values (4)');
      await crash(world, 'db', 'lose-all');
      const ids = await idsIn(world);
      expect(ids).toContain(2);
      expect(ids).not.toContain(4);
    }));

  test('shuts down gracefully, and tells its clients', () =>
    inWorld({ db: notes }, async (world) => {
      const sleeping = world.query('db', 'select pg_sleep(10)').catch((error) => error.code);
      await world.sleep('100ms');
      world.fault({ restart: { targets: ['db'], how: 'stop', down: '1s', cycles: 1 } });
      expect(await sleeping).toBe('57P01');
      await world.until(() => !world.isUp('db'), { within: '900ms' });
      await world.until(() => world.isUp('db'));
      expect(await idsIn(world)).toEqual([1]);
    }));

  test('has a read-only replica, which lags and catches up', () =>
    inWorld(
      { db: { ...notes, password: 'secret' }, reader: { service: 'postgres', replicaOf: 'db' } },
      async (world) => {
        await expect(world.query('reader', 'delete from note')).rejects.toMatchObject({ code: '25006' });
        await world.sleep('1s');
        const delay = world.fault({ packet: { targets: ['reader'], delay: '2s' } });
        await world.query('db', 'insert into note values (2)');
        await world.sleep('1s');
        expect(await idsIn(world, 'reader')).toEqual([1]);
        delay.heal();
        await world.sleep('2s');
        expect(await idsIn(world, 'reader')).toEqual([1, 2]);
        for (const service of ['db', 'reader']) await crash(world, service, 'lose-all');
        await world.query('db', 'insert into note values (3)');
        await world.sleep('2s');
        expect(await idsIn(world, 'reader')).toEqual([1, 2, 3]);
      },
    ));
});

describe.skipIf(!hasServers)(`Redis (${withoutServers})`, () => {
  const keysIn = async (world: TestWorld, service = 'cache') =>
    (await world.query<string[]>(service, 'KEYS *')).sort();

  test('starts with its commands, and lets keys expire in virtual time', () =>
    inWorld(
      { cache: { service: 'redis', init: fixture('cache.redis'), password: 'a b', settings: { save: '' } } },
      async (world) => {
        expect(await world.query('cache', 'GET greeting')).toBe('hello there');
        await world.query('cache', 'EXPIRE', ['queue', 5]);
        await world.sleep('4900ms');
        expect(await world.query('cache', 'LRANGE queue 0 -1')).toEqual(['a', 'b']);
        await world.sleep('200ms');
        expect(await keysIn(world)).toEqual(['greeting']);
      },
    ));

  test.for([
    [{}, 'keep', []],
    [{ appendonly: 'yes' }, 'keep', ['new', 'old']],
    [{ appendonly: 'yes' }, 'lose-all', ['old']],
    [{ appendonly: 'yes', appendfsync: 'always' }, 'lose-all', ['new', 'old']],
  ] as const)('with %j, a kill with storage %s leaves %j', ([settings, storage, left]) =>
    inWorld({ cache: { service: 'redis', settings } }, async (world) => {
      await world.query('cache', 'SET old 1');
      await world.sleep('1300ms');
      await world.query('cache', 'SET new 1');
      await crash(world, 'cache', storage);
      expect(await keysIn(world)).toEqual(left);
    }),
  );

  test('saves its data when it shuts down', () =>
    inWorld({ cache: { service: 'redis' } }, async (world) => {
      await world.query('cache', 'SET kept 1');
      world.fault({ restart: { targets: ['cache'], how: 'stop', down: '1s', cycles: 1 } });
      await world.sleep('2s');
      expect(await keysIn(world)).toEqual(['kept']);
    }));

  test('fails over to a replica, and forgets what that has missed', () =>
    inWorld(
      {
        cache: { service: 'redis', password: 'secret', failoverAfter: '1s' },
        standby: { service: 'redis', replicaOf: 'cache' },
      },
      async (world) => {
        const roleOf = async (service: string) => (await world.query<unknown[]>(service, 'ROLE'))[0];
        await world.query('cache', 'SET replicated 1');
        await world.sleep('3s');
        expect(await roleOf('standby')).toBe('slave');
        const partition = world.partition([['cache'], ['standby']]);
        await world.query('cache', 'SET forgotten 1');
        await world.sleep('2s');
        expect([await roleOf('cache'), await roleOf('standby')]).toEqual(['master', 'master']);
        partition.heal();
        await world.sleep('5s');
        expect(await roleOf('cache')).toBe('slave');
        expect([await keysIn(world), await keysIn(world, 'standby')]).toEqual([
          ['replicated'],
          ['replicated'],
        ]);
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
    const sweep = await checkBody('an end', { machines, seeds: 5 }, (world) =>
      world.query('cache', 'SHUTDOWN NOSAVE'),
    );
    expect(sweep.verdict).toBe('inconclusive');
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
