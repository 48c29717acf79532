/** `skerry init` for a web service, as its users run it. */

import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { skerryIn, workplace } from '../../../test/cli/skerry.ts';
import { hasPackages, inPackages } from '../../../test/packages/installed.ts';
import { hasServers } from '../../../test/programs/databases/servers.ts';
import { isRelease } from '../../../test/release.ts';

const { folder, write, start } = workplace('built');
const slow = { timeout: 240_000 };

function project(name: string, files: Readonly<Record<string, string>>) {
  for (const [file, text] of Object.entries(files)) write(join(name, file), text);
  return {
    path: (file: string) => join(folder, name, file),
    skerry: (...words: string[]) => start(words, {}, name).ended,
    scenario: () => readFileSync(join(folder, name, 'skerry.yaml'), 'utf8'),
  };
}

describe('skerry init', slow, () => {
  test('finds the port by running the program, tries an OpenAPI document, and copies nothing from .env', async () => {
    const answer = `{ responses: { '200': { description: fine } } }`;
    const { path, skerry, scenario } = project('plain', {
      'package.json':
        '{ "scripts": { "start": "npm run serve -- --fast", "serve": "tsc && MODE=x node dist/main.js" } }',
      'src/main.ts': `
        import { createServer } from 'node:http';
        createServer(({ url }, response) => response.writeHead(url === '/items' ? 200 : 400).end('no'))
          .listen(Number(process.env.BASE) + 7);`,
      '.env.example': 'BASE=4000\nAPI_KEY=\nPEM=-----BEGIN KEY-----',
      '.env': 'BASE=5000\nAPI_KEY=very-secret',
      'openapi.yaml': `{ openapi: 3.0.0, info: { title: t, version: '1' }, paths: { /items: { post: ${answer} }, /old: { get: ${answer} } } }`,
    });
    const { code, out } = await skerry('init');
    expect(out).toContain('./src/main.ts listens on port 4007\n✓ 1 of 2 routes and 1 of 1 write work');
    expect(out).toContain('? 1 left out because no accepted input was found\n    GET /old → 400 no');
    expect(code).toBe(0);
    expect(scenario()).not.toContain('very-secret');
    expect(parse(scenario()).machines.app.env).toMatchObject({ BASE: '4000', MODE: 'x' });
    expect(parse(scenario()).machines.app.args).toEqual(['--fast']);
    expect(await skerryIn(path('.'), ['run', '--dry-run'])).toMatchObject({ code: 0, error: '' });
    // These machines have worked, so they stay.
    const before = scenario();
    write('plain/.env.example', 'BASE=6000');
    expect(await skerry('init')).toMatchObject({ code: 0 });
    expect(scenario()).toBe(before);
  });

  test.skipIf(!hasServers)(
    'gets past a workspace, an invalid document, another kind of token and a request that is unsupported',
    async () => {
      const { path, skerry } = project('workspace', {
        'package.json': '{ "workspaces": ["api"] }',
        'compose.yaml': 'services: { store: { image: postgres } }',
        'node_modules/knex/bin/cli.js': `require('node:fs').readFileSync('knexfile.js'); process.exit(process.env.MODE ? 0 : 1);`,
        'api/package.json':
          '{ "scripts": { "start": "MODE=x node main.js" }, "dependencies": { "koa": "*" } }',
        'node_modules/.bin/knex': 'exec node "$basedir/../knex/bin/cli.js" "$@"',
        'api/knexfile.js': '',
        'api/openapi.yaml': `{ openapi: 3.0.0, info: { title: t, version: '1' }, paths: { /a: { fetch: 1 }, ${['/users', '/auth/signup', '/thumbnails', '/notes'].map((route) => `${route}: { post: {} }`)} } }`,
        'api/main.js': `
        const routes = {};
        const app = { post: (path, handler) => (routes[path] = handler) };
        app.post('/users', (req) => req.body?.password ?? 403);
        app.post('/auth/signup', (req) => req.body?.password ?? 201);
        app.post('/thumbnails', () => require('node:child_process').execSync('convert'));
        app.post('/notes', (req) => (req.headers.authorization === 'JWT t' ? 201 : 401));
        require('node:http').createServer((req, res) => res.writeHead(routes[req.url]?.(req) ?? 404).end('{"token":"t"}')).listen(80);`,
      });
      const { out, error } = await skerry('init');
      expect(out, error).toContain('? store: Postgres has no tables after knex migrate:latest');
      expect(out).toContain('POST /thumbnails → it needs the command convert');
      expect(readFileSync(path('api/skerry.learnt.yaml'), 'utf8')).toContain("authorization: 'JWT {token}'");
      expect(out).toContain('Next: skerry run api/skerry.yaml\n');
      expect(readFileSync(path('api/skerry.yaml'), 'utf8')).toContain('- knex migrate:latest');
    },
  );

  test('starts the services of a workspace, repairs or leaves out those that fail, and names a missing host', async () => {
    const serving = (answer: string, place: string) =>
      `require('http').createServer(async ({ url }, response) => response.writeHead(${answer}).end()).listen(${place});`;
    const { skerry, scenario } = project('several', {
      'package.json': '{ "workspaces": ["*"] }',
      ...Object.fromEntries(['shop', 'stock', 'wiki'].map((name) => [`${name}/package.json`, '{}'])),
      'openapi.yaml': `{ openapi: 3.0.0, info: { title: t, version: '1' }, paths: { /orders: { post: {} }, /quotes: { post: {} } } }`,
      'shop/.env.example': 'STOCK_URL=http://localhost:81\nPRICES_URL=http://price_list:82',
      'shop/server.js': serving(
        `await fetch(url === '/orders' ? process.env.STOCK_URL : process.env.PRICES_URL).then(() => 201, () => 500)`,
        '80',
      ),
      'stock/server.js': serving('200', `81, '127.0.0.1'`),
      'wiki/server.js': `throw new Error('no licence'); ${serving('200', '83')}`,
    });
    const { out, error } = await skerry('init');
    expect(out, error).toContain('1 of 2 writes');
    expect(Object.keys(parse(scenario()).machines)).toEqual(['shop', 'stock']);
    expect(out).toMatch(/wiki .*no licence/);
    expect(out).toContain('price-list: { host: price_list, port: 82');
    expect(out).not.toContain('stock.yaml');
  });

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
    expect(out).toMatch(/is stuck in an infinite loop \(at main.js:\d/);
    expect(code).toBe(2);
  });

  // A migration is watched like the program of the previous test.
  if (isRelease)
    test.skipIf(!hasServers)('gives up on a migration with an endless loop', async () => {
      const { skerry } = project('endless-migration', {
        'package.json': '{ "scripts": { "start": "node main.js", "migrate": "node migrate.js" } }',
        'compose.yaml': 'services: { db: { image: postgres } }',
        'main.js': '',
        'migrate.js': endless,
      });
      expect((await skerry('init')).error).toMatch(
        /"init" has failed: it is stuck in an infinite loop \(at migrate.js:\d/,
      );
    });

  test("names the variable with an unknown host first, and leaves the owner's machines alone", async () => {
    const text = `schema: 1\nname: mine\nextends: ./skerry.learnt.yaml\nmachines: { api: { run: ./main.js, env: { STORE: 'postgres:5432' } } }\n`;
    const { skerry, scenario } = project('unknown-host', {
      'skerry.yaml': text,
      'openapi.yaml': `{ openapi: 3.0.0, info: { title: t, version: '1' }, paths: { /items: { post: {} } } }`,
      'main.js': `require('http').createServer((_, response) =>
        require('net').connect(...process.env.STORE.split(':').reverse()).on('error', () => response.writeHead(500).end())).listen(80);`,
    });
    const { code, out } = await skerry('init');
    expect(out).toMatch(/^✗ no route works, because the host postgres is unknown\n/);
    expect(out).toContain('STORE: db:5432\n      db:\n        service: postgres');
    expect([code, scenario()]).toEqual([2, text]);
  });

  test('writes no protocol in a project that depends on packages', async () => {
    const { skerry } = project('scriptless', { 'package.json': '{ "dependencies": { "some-cms": "*" } }' });
    expect(await skerry('init')).toMatchObject({
      code: 64,
      error: expect.stringContaining('no script in package.json'),
    });
  });

  test.skipIf(!hasServers || !hasPackages)(
    'supplies the variables and the database that a program complains about',
    async () => {
      const { path, skerry, scenario } = project('demanding', {
        'main.js': `
        for (const name of ['PUBLIC_URL']) if (!process.env[name]) throw new Error(name + ' is required');
        const { Client } = require(['p', 'g'].join(''));
        new Client({ user: 'postgres', ['data' + 'base']: 'shop' }).connect().then(() => require('http').createServer((_, res) => res.end()).listen(80, 'localhost'));`,
      });
      symlinkSync(inPackages('node_modules'), path('node_modules'), 'dir');
      expect((await skerry('init', 'node main.js')).out).toContain('listens on port 80');
      expect(parse(scenario()).machines).toMatchObject({
        app: { env: { PUBLIC_URL: 'http://localhost:3000' } },
        db: { database: 'shop' },
      });
    },
  );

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
      expect((await skerry('init')).out).toContain('3 of 3 writes work');
      expect(parse(scenario()).machines.store).toEqual({
        service: 'postgres',
        database: 'shop',
        init: ['./tables'],
      });
      // `web/test/init/engines.slow.test.ts` finds a race after init, too.
      if (!isRelease) return;
      const { code, out, error } = await skerry('run', '--bail', '--no-shrink', '--jobs', '1');
      expect(out, error).toContain('Race condition');
      expect(code).toBe(1);
    },
  );
});
