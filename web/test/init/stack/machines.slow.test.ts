/** The machines that are drafted for a project with several services. No program is started. */
import { describe, expect, test } from 'vitest';
import { programsOf } from '../../../../sim/init/reading/project.ts';
import { partForDatabase } from '../../../../sim/programs/databases/sql-migrations.ts';
import { inProject } from '../../../../test/init/projects.ts';
import { shellScriptAdvice } from '../../../init/advice.ts';
import { machineName } from '../../../init/machine-names.ts';
import { readStack } from '../../../init/stack/machines.ts';

type Files = Readonly<Record<string, string>>;

const server = (rest = '') => `${rest}; app.listen(process.env.PORT ?? 3000);`;
const withPostgres = server(`require('pg'); process.env.DATABASE_URL`);
const scripts = (all: Files, rest = {}) => JSON.stringify({ scripts: all, ...rest });
const node = (name: string, rest = {}) => ({ build: '.', command: `node ${name}.js`, ...rest });
const at = (place: string) => ({ environment: { DATABASE_URL: `postgres://ann:pw@${place}` } });
const withCompose = (services: object, files: Files = {}) => ({
  'compose.yaml': JSON.stringify({ services: { shop: node('shop'), stock: node('stock'), ...services } }),
  ...{ 'shop.js': server(), 'stock.js': server(), ...files },
});

async function drafted(files: Files, wanted?: string) {
  const project = (await inProject(files, () => readStack(wanted)))!;
  const byName = <Named extends { name: string }>(all: readonly Named[]) =>
    Object.fromEntries(all.map((item) => [item.name, item]));
  return {
    front: project.program.name,
    programs: byName(programsOf(project)),
    inits: Object.fromEntries(project.databases.map(({ name, init }) => [name, init])),
    advice: shellScriptAdvice(project.databases),
    omitted: project.omitted.map(({ name }) => name),
    needed: project.omitted.flatMap(({ name, isNeeded }) => (isNeeded ? name : [])),
  };
}
const composed = (services: object, files?: Files) => drafted(withCompose(services, files));

describe('the program of a container', () => {
  const stock = {
    'apps/stock/package.json': scripts({ go: 'node src/main.ts' }),
    'apps/stock/src/main.ts': server(),
  };
  const stages = 'FROM node AS build\nWORKDIR /repo\nCOPY . .\nFROM node\nARG APP\nWORKDIR /app\n';
  test.each([
    ['a script', { build: 'apps/stock', command: ['npm', 'run', 'go'] }, ''],
    [
      'a volume',
      { image: 'node:22', volumes: ['./apps:/code'], working_dir: '/code/stock', command: 'yarn go' },
      '',
    ],
    ['WORKDIR', { build: '.' }, 'FROM node\nCOPY . /repo\nWORKDIR /repo/apps/stock\nCMD npm run go'],
    ['a copied package', { build: '.' }, 'FROM node\nCOPY apps/stock/package*.json ./\nCMD npm run go'],
    [
      'an earlier stage',
      { build: { args: ['APP=stock'] } },
      `${stages}COPY --from=build /repo/dist/apps/$APP dist\nCMD ["node", "/app/dist/main"]`,
    ],
    [
      'a target',
      { build: { target: 'dev' } },
      'FROM node AS dev\nENTRYPOINT ["node"]\nCMD ["apps/stock/src/main.ts"]\nFROM nginx',
    ],
    [
      'a wait for the database',
      { build: 'apps/stock', command: 'sh -c "until nc db; do :; done; npm run go"' },
      '',
    ],
    ['the service that it extends', { extends: 'shop', command: 'node apps/stock/src/main.ts' }, ''],
  ])('is found through %s', async (_, container, Dockerfile) => {
    const { programs } = await composed({ stock: container }, { ...stock, Dockerfile });
    expect(programs.stock).toMatchObject({ run: './apps/stock/src/main.ts', folder: 'apps/stock' });
  });

  test('may be changed by the override file', async () => {
    const files = { 'compose.override.yaml': 'services: { stock: { command: node stock.js --fast } }' };
    expect((await composed({}, files)).programs.stock!.args).toEqual(['--fast']);
  });

  test('may be in an included file, whose paths start from its own folder', async () => {
    const { programs } = await drafted({
      ...{ ...stock, 'shop.js': server(), 'apps/stock/local.env': 'SHOP=http://shop:3000' },
      'compose.yaml': JSON.stringify({
        include: ['apps/stock/compose.yaml'],
        services: { shop: node('shop') },
      }),
      'apps/stock/compose.yaml':
        'services: { stock: { build: ., command: npm run go, env_file: local.env } }',
    });
    expect(programs.stock).toMatchObject({ folder: 'apps/stock', env: { SHOP: 'http://shop:3000' } });
  });

  test('is left out unless it is a Node service of the project that always runs', async () => {
    const others = {
      ...{ prices: { build: 'prices' }, web: { build: 'web' }, broker: { image: 'rabbitmq' } },
      ...{ admin: node('other', { profiles: ['tools'] }), api_tests: node('other') },
    };
    const { omitted } = await composed(others, {
      'prices/Dockerfile': 'FROM python\nCMD python app.py',
      'web/package.json': scripts({ start: 'vite' }, { dependencies: { vite: '*' } }),
      'other.js': '',
    });
    expect(omitted).toEqual(Object.keys(others));
  });
});

test.each([
  ['a replica', { stock: node('shop', { environment: { PORT: 1 } }) }],
  ['a migration', { stock: null, migrate: node('task') }],
  [
    'a task that it waits for',
    {
      stock: node('task'),
      shop: node('shop', { depends_on: { stock: { condition: 'service_completed_successfully' } } }),
    },
  ],
])('one service with %s is no stack', async (_, services) => {
  expect(await inProject(withCompose(services, { 'task.js': '' }), readStack)).toBeUndefined();
});

test('a service whose database cannot be simulated is left out, unless no other remains', async () => {
  const code = server(`require('mongoose')`);
  expect(await composed({}, { 'shop.js': code })).toMatchObject({ omitted: ['shop'], needed: ['shop'] });
  await expect(composed({}, { 'shop.js': code, 'stock.js': code })).rejects.toThrow('MongoDB');
});

test('machines get valid names, and addresses follow them', async () => {
  const environment = { A: 'http://Stock_Service:81/v1', B_HOST: 'depot', MODE: 'depot' };
  const { programs } = await composed({
    shop: node('shop', { environment }),
    stock: undefined,
    Stock_Service: node('stock', { container_name: 'depot' }),
  });
  expect(programs.shop!.env).toEqual({
    A: 'http://stock-service:81/v1',
    B_HOST: 'stock-service',
    MODE: 'depot',
  });
  expect(programs['stock-service']!.env).toEqual({ PORT: '81' });
  expect(['api2', 'test', 'db'].map((name) => machineName(name, ['db']))).toEqual([
    'api2-service',
    'other-test',
    'other-db',
  ]);
});

test('private values stay in their env file, which the command reads', async () => {
  const { programs } = await composed(
    { shop: node('shop', { env_file: 'shop.env' }) },
    {
      'shop.env':
        'STOCK=http://stock:3000\nJWT_SECRET=hush\nSECRET_OF_SERVER=hush\nHOOK=https://a.com/hush\nDATABASE_URL=postgres://hush:hush@hush.com/a?password=hush',
      'shop.js': server('const { HOOK, DATABASE_URL } = process.env'),
    },
  );
  expect(programs.shop).toMatchObject({
    run: 'dotenv -e shop.env -- node shop.js',
    env: { STOCK: 'http://stock:3000' },
  });
  expect(JSON.stringify(programs)).not.toContain('hush');
});

test('clients call the service that is published, that calls others, or that is asked for, but no proxy or worker', async () => {
  const ports = ['80:3000'];
  const drafts = [
    await composed({ stock: node('stock', { ports }) }),
    await composed({}, { 'stock.js': server(`fetch('http://shop:3000')`) }),
    await composed({}, { 'stock.js': server(`app.post('/items')`) }),
    await drafted(withCompose({}), 'stock'),
    await composed({ shop: node('shop', { ports }) }, { 'shop.js': server(`require('http-proxy')`) }),
    await composed({}, { 'shop.js': '' }),
  ];
  expect(drafts.map(({ front }) => front)).toEqual(drafts.map(() => 'stock'));
});

describe('databases', () => {
  const code = { 'shop.js': withPostgres, 'stock.js': withPostgres };
  const postgres = (path: string) => ({
    image: 'postgres',
    volumes: [`${path}:/docker-entrypoint-initdb.d/1`],
  });
  const onOneServer = {
    shop: node('shop', at('pg/shop')),
    stock: node('stock', at('pg/stock')),
    pg: postgres('./sql'),
  };

  test('each server keeps its scripts, and Redis is shared', async () => {
    const text = `${withPostgres} require('ioredis'); process.env.REDIS_URL`;
    const { programs, inits } = await composed(
      {
        shop: node('shop', at('a_db/x')),
        stock: node('stock', { depends_on: ['b_db'] }),
        a_db: { ...postgres('./a.sql'), environment: ['POSTGRES_DB=x'] },
        b_db: postgres('./b.sql'),
        kv: { image: 'redis' },
      },
      { 'shop.js': text, 'stock.js': text, 'a.sql': '', 'b.sql': '' },
    );
    expect(inits).toEqual({ 'a-db': ['./a.sql'], 'b-db': ['./b.sql'], kv: [] });
    expect(Object.values(programs).map(({ env }) => env)).toEqual([
      { DATABASE_URL: 'postgres://ann@a-db:5432/x', REDIS_URL: 'redis://kv:6379' },
      { DATABASE_URL: 'postgres://postgres@b-db:5432/postgres', REDIS_URL: 'redis://kv:6379' },
    ]);
  });

  test('the databases of one server get the scripts that connect to them', async () => {
    const sql = {
      'sql/0.sql': 'create database shop;',
      'sql/1.sql': '\\c shop',
      'sql/2.sql': '\\connect stock;',
    };
    expect((await composed(onOneServer, { ...code, ...sql })).inits).toEqual({
      'shop-db': ['./sql/1.sql'],
      'stock-db': ['./sql/2.sql'],
    });
  });

  test('a server that is built runs the scripts that its Dockerfile copies', async () => {
    const files = {
      'pg/Dockerfile': 'FROM postgres\nCOPY a.sql /docker-entrypoint-initdb.d/',
      'pg/a.sql': '',
    };
    expect((await composed({ pg: { build: 'pg' } }, { ...code, ...files })).inits).toEqual({
      pg: ['./pg/a.sql'],
    });
  });

  test('a shell script is named once, with the machines that may need its SQL', async () => {
    const { advice } = await composed(onOneServer, { ...code, 'sql/up.sh': '' });
    expect(advice).toEqual([expect.stringMatching(/sql\/up\.sh.*sql\/up\.sql.*shop-db.*stock-db/)]);
  });

  test("one for the project's own tests gets no machine", async () => {
    const files = { 'shop.js': `${withPostgres} process.env.TEST_DB_URL ?? 'postgres://pg/other'` };
    expect((await composed(onOneServer, files)).inits).toEqual({ pg: [] });
  });

  test('each database runs its own part of a script', () => {
    const script = 'first;\ncreate database a;\n\\c a\nsecond;\n\\c b\nthird;';
    expect(['main', 'a'].map((name) => partForDatabase(script, name))).toEqual([
      'first;\n\n\n\n\n',
      '\n\n\nsecond;\n\n',
    ]);
  });

  test('in a shared folder, scripts and files belong to the service whose name they have', async () => {
    const files = {
      'package.json': scripts({ 'migrate:shop': 'node up.js' }),
      'up.js': '',
      'db/stock.sql': '',
    };
    expect((await composed(onOneServer, { ...code, ...files })).inits).toEqual({
      'shop-db': ['npm run migrate:shop'],
      'stock-db': ['./db/stock.sql'],
    });
  });

  test('containers that run once prepare their database, in order', async () => {
    const tasks = {
      'seed-more': node('more', { ...at('pg/stock'), depends_on: ['seed'] }),
      seed: node('fill', { ...at('pg/stock'), depends_on: ['migrate'] }),
      migrate: node('up', at('pg/stock')),
    };
    const files = { 'up.js': `require('pg')`, 'fill.js': `require('pg')`, 'more.js': `require('pg')` };
    expect((await composed({ ...onOneServer, ...tasks }, { ...code, ...files })).inits).toEqual({
      'shop-db': [],
      'stock-db': ['./up.js', './fill.js', './more.js'],
    });
  });

  test('of a shared list of variables, each service gets the connection that it reads', async () => {
    const environment = { DB_HOST: 'pg', A_DB_NAME: 'a', B_DB_NAME: 'b' };
    const reading = (name: string) => server(`require('pg'); const { DB_HOST, ${name} } = process.env`);
    const { programs } = await composed(
      { shop: node('shop', { environment }), stock: node('stock', { environment }) },
      { 'shop.js': reading('A_DB_NAME'), 'stock.js': reading('B_DB_NAME') },
    );
    expect(programs.stock!.env).toMatchObject({ DB_HOST: 'stock-db', B_DB_NAME: 'b' });
  });
});

describe('a workspace', () => {
  const member = (name: string, code: string, env = '') => ({
    [`parts/${name}/package.json`]: scripts({ start: 'node main.js', migrate: 'node up.js' }),
    [`parts/${name}/main.js`]: code,
    [`parts/${name}/up.js`]: '',
    [`parts/${name}/.env`]: env,
  });
  const listed = { 'pnpm-workspace.yaml': `packages: ['parts/*', '!parts/old']` };

  test('has services and workers with their own migrations, but no tools or front ends', async () => {
    const { programs, inits, omitted, needed } = await drafted({
      ...listed,
      ...member('shop', withPostgres, 'DATABASE_URL=postgres://localhost/shop'),
      ...member('mailer', `require('pg')`, 'DATABASE_URL=postgres://localhost/mail'),
      ...member('tool', ''),
      ...member('old', server()),
      'parts/web/package.json': scripts({ dev: 'next dev' }, { dependencies: { next: '*' } }),
    });
    expect([Object.keys(programs), omitted, needed]).toEqual([['shop', 'mailer'], ['web'], []]);
    expect(inits['mailer-db']).toEqual(['cd ./parts/mailer && npm run migrate']);
  });

  test.each([
    ['its variable', 'NEXT=http://localhost:81/api', server(), 'PORT=81', { NEXT: 'http://stock:81/api' }],
    ['its code', 'NEXT_HOST=localhost\nNEXT_PORT=81', 'app.listen(81)', '', { NEXT_HOST: 'stock' }],
    ['its name', 'STOCK_URL=http://localhost:81', 'app.listen(config)', '', { STOCK_URL: 'http://stock:81' }],
    [
      'another name of this computer',
      'NEXT=http://0.0.0.0:81',
      server(),
      'PORT=81',
      { NEXT: 'http://stock:81' },
    ],
    ['a default of the caller', '', 'const port = 82; app.listen(port)', '', { OTHER: 'http://stock:82' }],
  ])('finds a service on localhost by %s', async (_, ofShop, code, ofStock, expected) => {
    const shop = member('shop', server(`process.env.OTHER || 'http://localhost:82'`), ofShop);
    const { programs } = await drafted({ ...listed, ...shop, ...member('stock', code, ofStock) });
    expect(programs.shop!.env).toMatchObject(expected);
  });

  test('reads the addresses in .env.local', async () => {
    const files = { ...member('shop', server()), 'parts/shop/.env.local': 'NEXT=http://localhost:81' };
    const { programs } = await drafted({ ...listed, ...files, ...member('stock', 'app.listen(81)') });
    expect(programs.shop!.env).toMatchObject({ NEXT: 'http://stock:81' });
  });

  test('is no stack if its root has a service of its own', async () => {
    const files = { ...listed, ...member('a', server()), ...member('b', server()), 'server.js': server() };
    expect(await inProject(files, readStack)).toBeUndefined();
  });
});
