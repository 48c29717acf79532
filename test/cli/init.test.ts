/** `skerry init` in projects that have never heard of skerry. */
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { Code } from '../../sim/cli/init/service/code.ts';
import { findDatabases } from '../../sim/cli/init/service/databases.ts';
import { environmentOf } from '../../sim/cli/init/service/environment.ts';
import { guessRequests } from '../../sim/cli/init/service/guesses.ts';
import { hasPackages, inPackages } from '../packages/installed.ts';
import { hasServers } from '../services/servers.ts';
import { workplace } from './skerry.ts';

const { folder, write, start } = workplace();
const slow = { timeout: 240_000 };

function project(name: string, files: Readonly<Record<string, string>>) {
  for (const [file, text] of Object.entries(files)) write(join(name, file), text);
  return {
    path: (file: string) => join(folder, name, file),
    skerry: (...words: string[]) => start(words, {}, name).ended,
    scenario: () => readFileSync(join(folder, name, 'skerry.yaml'), 'utf8'),
  };
}

describe('requests are guessed', () => {
  const guessed = (name: string, files: Record<string, string>) =>
    Object.values(guessRequests(new Code(project(name, files).path(Object.keys(files)[0]!)), []));

  test('from nested routers, and controllers in other files', () => {
    const requests = guessed('express', {
      'app.js': `app.use('/api', auth, require('./routes')); app.get('/health', ok); cache.get('/x');`,
      'routes/index.js': `const carts = require('./carts'); router.use('/carts', carts);`,
      'routes/carts.js': `const carts = require('../carts'); router.route('/:id').get(carts.show).put(wrap(carts.fill));`,
      'carts.js': `
        const add = ({ items }) => items.map((item) => [item.productId, item.quantity]);
        exports.show = (req) => req.params.id;
        exports.fill = (req) => { const { note } = req.body.gift; note.trim(); add(req.body); };`,
    });
    expect(requests).toEqual([
      { request: 'GET /api/carts/{cart_id}' },
      {
        request: 'PUT /api/carts/{cart_id}',
        json: { gift: { note: 'note-{key}' }, items: [{ productId: '{product_id}', quantity: 1 }] },
      },
    ]);
  });

  test('from the table if the schema is out of sight, without what the handler fills in', () => {
    const { path } = project('koa', {
      'app.js': `
        const _ = require('lodash');
        const users = {
          get(ctx) { return ctx.query; },
          post(ctx) {
            const { user } = ctx.request.body;
            user.id = uuid();
            ctx.app.schemas.user.validate(user);
            user.password = hash(user.password);
            save(user.id, _.get(user, 'email'));
          },
        };
        router.post('/users', users.post);`,
    });
    const columns = ['id', 'email'].map((name) => ({
      table: 'users',
      name,
      type: 'text',
      hasDefault: false,
    }));
    expect(guessRequests(new Code(path('app.js')), columns)['post-users']!.json).toEqual({
      user: { email: '{key}@example.com', password: 'Correct-horse-1' },
    });
  });

  test('from prefixes and validation schemas in TypeScript', () => {
    const requests = guessed('fastify', {
      'app.ts': `import users from './users.js'; app.register(users, { prefix: '/v1' });`,
      'users.ts': `
        const User = z.object({ email: z.string() });
        export default (app: App) => app.post('/users', (request) => save(User.parse(request.body)));`,
    });
    expect(requests).toEqual([{ request: 'POST /v1/users', json: { email: '{key}@example.com' } }]);
  });

  test('from the options of a route, with constants and declared types', () => {
    const requests = guessed('options', {
      'app.ts': `import notes from './notes.js'; const root = 'api'; const options = { prefix: root }; app.register(notes, options);`,
      'notes.ts': `
        const base = '/notes';
        const Note = z.object({ body: z.string(), pages: z.number().min(1), labels: z.string().array() });
        const save = ({ size, owner }) => {};
        export default (app: App) => app.route({
          method: 'POST', url: \`\${base}/drafts\`, schema: { body: Note }, handler: (request) => save({ ...request.body, owner: 1 }),
        });`,
    });
    const json = { body: 'body-{key}', pages: 1, labels: ['label-{key}'], size: 'size-{key}' };
    expect(requests).toEqual([{ request: 'POST /api/notes/drafts', json }]);
  });

  test('from the decorators of NestJS, and the classes of bodies', () => {
    const requests = guessed('nest', {
      'main.ts': `import './orders'; app.setGlobalPrefix('shop'); app.enableVersioning();`,
      'tsconfig.json':
        '{ "compilerOptions": { "experimentalDecorators": true, "emitDecoratorMetadata": true } }',
      'orders.ts': `
        import { Change, Order } from './bodies';
        @Controller({ path: 'orders', version: '2' })
        export class Orders {
          @Post() create(@Req() request: Request, @Body() order: Order) {}
          @Patch(':id') change(@Body() change: Change) {}
        }`,
      'bodies.ts': `
        class Line {
          @IsInt() pieces: number;
        }
        export class Order {
          @Type(() => Line) lines: Line[];
          @IsOptional() gift?: boolean;
        }
        export class Change extends PartialType(Order) {}`,
    });
    expect(requests).toEqual([
      { request: 'POST /shop/v2/orders', json: { lines: [{ pieces: 1 }] } },
      { request: 'PATCH /shop/v2/orders/{order_id}', json: { lines: [{ pieces: 1 }], gift: true } },
    ]);
  });
});

test('variables lead to the simulated databases, and missing secrets are made up', () => {
  const code = 'const { DB_HOST, JWT_SECRET, REGION } = process.env; process.env.API_KEY ?? "none"';
  const given = { STORE: 'postgres://me:pw@localhost/shop', DB_SSL: 'true', MODE: 'fast' };
  const db = { name: 'db', service: 'postgres', user: 'me', database: 'shop', init: [] } as const;
  expect(environmentOf(given, code, [db])).toEqual({
    env: { STORE: 'postgres://me@db:5432/shop', MODE: 'fast', DB_HOST: 'db', JWT_SECRET: expect.any(String) },
    unset: ['REGION'],
  });
});

test('variables are also found in schemas, and a program that would want TLS runs as in development', () => {
  const code = `cleanEnv(process.env, {
    TOKEN_SECRET: str(),
    REGION: z.string().default('eu'),
  }); new Pool({ ssl: isProduction, host: config.get<string>('DB_HOST') })`;
  const db = { name: 'db', service: 'postgres', user: 'me', database: 'shop', init: [] } as const;
  const { env, unset } = environmentOf({ NODE_ENV: 'production', DB_CLIENT: 'sqlite3' }, code, [db]);
  expect(env).toMatchObject({
    NODE_ENV: 'development',
    DB_CLIENT: 'pg',
    DB_HOST: 'db',
    TOKEN_SECRET: expect.any(String),
  });
  expect(unset).toEqual([]);
});

test('the user and the database are found in the configuration of Sequelize', () => {
  const { path } = project('sequelize', {
    'models.js': `require('pg'); require(__dirname + '/config/config.json')[env];`,
    'config/config.json': '{ "development": { "username": "me", "database": "todos" } }',
  });
  expect(findDatabases(new Code(path('models.js')), [], {})).toMatchObject([
    { user: 'me', database: 'todos' },
  ]);
});

describe('skerry init', slow, () => {
  test('finds the port by running the program, tries an OpenAPI document, and copies nothing from .env', async () => {
    const answer = `{ responses: { '200': { description: fine } } }`;
    const { skerry, scenario } = project('plain', {
      'package.json':
        '{ "scripts": { "start": "npm run serve -- --fast", "serve": "tsc && MODE=x node dist/main.js" } }',
      'src/main.ts': `
        import { createServer } from 'node:http';
        createServer(({ url }, response) => response.writeHead(url === '/items' ? 200 : 400).end('no'))
          .listen(Number(process.env.BASE) + 7);`,
      '.env.example': 'BASE=4000\nAPI_KEY=\nPEM=-----BEGIN KEY-----',
      '.env': 'BASE=5000\nAPI_KEY=very-secret',
      'openapi.yaml': `{ openapi: 3.0.0, info: { title: t, version: '1' }, paths: { /items: { get: ${answer} }, /old: { get: ${answer} } } }`,
    });
    const { code, out } = await skerry('init');
    expect(out).toContain('./src/main.ts listens on port 4007\n✓ GET /items → 200\n? GET /old → 400 no');
    expect(code).toBe(0);
    expect(scenario()).not.toContain('very-secret');
    expect(parse(scenario()).machines.app.env).toMatchObject({ BASE: '4000', MODE: 'x' });
    expect(parse(scenario()).machines.app.args).toEqual(['--fast']);
    expect(await skerry('run', '--dry-run')).toMatchObject({ code: 0, error: '' });
    expect(await skerry('init')).toMatchObject({
      code: 64,
      error: expect.stringContaining('exists already'),
    });
  });

  test.skipIf(!hasServers)(
    'gets past a workspace, a broken document, another kind of token and a request that is unsupported',
    async () => {
      const { path, skerry } = project('workspace', {
        'package.json': '{ "workspaces": ["api"] }',
        'compose.yaml': 'services: { store: { image: postgres } }',
        'node_modules/knex/bin/cli.js': `require('node:fs').readFileSync('knexfile.js'); process.exit(process.env.MODE ? 0 : 1);`,
        'api/package.json':
          '{ "scripts": { "start": "MODE=x node main.js" }, "dependencies": { "koa": "*" } }',
        'node_modules/.bin/knex': 'exec node "$basedir/../knex/bin/cli.js" "$@"',
        'api/knexfile.js': '',
        'api/openapi.yaml': `{ openapi: 3.0.0, info: { title: t, version: '1' }, paths: { /a: { fetch: 1 } } }`,
        'api/main.js': `
        const routes = {};
        const app = { post: (path, handler) => (routes[path] = handler) };
        app.post('/users', (req) => req.body?.password ?? 403);
        app.post('/auth/signup', (req) => req.body?.password ?? 201);
        app.post('/thumbnails', () => require('node:child_process').execSync('convert'));
        app.post('/notes', (req) => (req.headers.authorization === 'JWT t' ? 201 : 401));
        require('node:http').createServer((req, res) => res.writeHead(routes[req.url](req)).end('{"token":"t"}')).listen(80);`,
      });
      const { out, error } = await skerry('init');
      expect(out, error).toMatch(/openapi.yaml is not used. openapi.yaml:1: invalid/);
      expect(out).toContain('? store: Postgres has no tables after knex migrate:latest');
      expect(out).toContain('- POST /thumbnails is left out: it needs the command convert');
      expect(out).toContain('✓ POST /notes → 201');
      expect(out).toContain('Next: skerry run api/skerry.yaml --bail');
      expect(readFileSync(path('api/skerry.yaml'), 'utf8')).toContain('- knex migrate:latest');
    },
  );

  test('shows why a program does not start', async () => {
    const { skerry } = project('broken', { 'main.js': `throw new Error('no licence');` });
    const { code, out } = await skerry('init', 'main.js');
    expect(out).toMatch(/before it listened.*no licence/s);
    expect(code).toBe(2);
  });

  test('says why it cannot run a start script, and writes no protocol instead', async () => {
    const { skerry } = project('unbuilt', { 'package.json': '{ "scripts": { "start": "next start" } }' });
    expect(await skerry('init')).toMatchObject({ code: 64, error: expect.stringContaining('next build') });
  });

  test.skipIf(!hasServers)('finds a database that only a framework connects to', async () => {
    const { skerry, scenario } = project('framework', {
      'package.json': '{ "dependencies": { "@adonisjs/redis": "*" } }',
      '.env.example': 'REDIS_CONNECTION=main\nREDIS_HOST=127.0.0.1',
      'main.js': '',
    });
    await skerry('init', 'main.js');
    expect(parse(scenario()).machines.app.env).toEqual({ REDIS_CONNECTION: 'main', REDIS_HOST: 'cache' });
  });

  const endless = 'setTimeout(() => {\n  for (;;);\n});';

  test('gives up on a program with an endless loop', async () => {
    const { code, out } = await project('endless', { 'main.js': endless }).skerry('init', 'main.js');
    expect(out).toMatch(/loops without an end \(at main.js:\d/);
    expect(code).toBe(2);
  });

  test.skipIf(!hasServers)('gives up on a migration with an endless loop', async () => {
    const { skerry } = project('endless-migration', {
      'package.json': '{ "scripts": { "start": "node main.js", "migrate": "node migrate.js" } }',
      'compose.yaml': 'services: { db: { image: postgres } }',
      'main.js': '',
      'migrate.js': endless,
    });
    expect((await skerry('init')).error).toMatch(
      /"init" has failed: it loops without an end \(at migrate.js:\d/,
    );
  });

  test('goes on from a draft whose machines were corrected, but leaves any other change alone', async () => {
    const { skerry, scenario } = project('draft', {
      'main.js': `
        if (!Object.keys(process.env).includes('LICENCE')) throw new Error('no licence');
        const app = { get: (path, handler) => require('node:http').createServer(handler).listen(4000) };
        app.get('/items', (request, response) => response.end('[]'));`,
    });
    expect((await skerry('init', 'main.js')).out).toContain('Correct its machines, then: skerry init');
    const corrected = scenario().replace('restart: 1s', 'env: { LICENCE: x } # mine');
    write('draft/skerry.yaml', corrected.replace('GET /', 'GET /mine'));
    expect((await skerry('init', 'main.js')).error).toContain('exists already');
    write('draft/skerry.yaml', corrected);
    expect((await skerry('init', 'main.js')).out).toContain('✓ GET /items → 200');
    expect(scenario()).toContain('env: { LICENCE: x } # mine\nworkload:');
  });

  test.skipIf(!hasPackages || !hasServers)(
    'leads to a race behind a login, in Postgres at localhost',
    async () => {
      const { path, skerry, scenario } = project('shop', {
        'compose.yaml': `services: { store: { image: 'postgres:16', environment: [POSTGRES_DB=shop], volumes: ['./tables:/docker-entrypoint-initdb.d'] } }`,
        'tables/1.sql': 'create table product (id serial, stock int);',
        'package.json': '{}',
        'server.js': `
        const express = require('express');
        const db = new (require('pg').Pool)({ host: 'localhost' });
        const one = async (...query) => (await db.query(...query)).rows[0];
        const app = express().use(express.json());
        app.post('/login', (req, res) => res.json({ token: req.body.password && 'open' }));
        app.use((req, res, next) => (req.get('authorization') === 'Bearer open' ? next() : res.sendStatus(401)));
        app.post('/products', async (req, res) =>
          res.json(await one('insert into product (stock) values ($1) returning id', [req.body.stock])));
        app.post('/orders', async (req, res) => {
          const { stock } = await one('select stock from product where id = $1', [req.body.productId]);
          if (stock > 0) await one('update product set stock = stock - 1 where id = $1', [req.body.productId]);
          res.sendStatus(stock > 0 ? 201 : 409);
        });
        app.listen(3000);`,
      });
      symlinkSync(inPackages('node_modules'), path('node_modules'), 'dir');
      expect((await skerry('init')).out).toContain('✓ POST /orders → 201');
      expect(parse(scenario()).machines.store).toEqual({
        service: 'postgres',
        database: 'shop',
        init: ['./tables'],
      });
      const { code, out, error } = await skerry('run', '--bail', '--no-shrink', '--jobs', '1');
      expect(out, error).toContain('Race condition');
      expect(code).toBe(1);
    },
  );
});
