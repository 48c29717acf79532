/** `skerry init` works out the requests of services that are built on real frameworks and validators. */

import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { skerryIn, workplace } from '../../../../test/cli/skerry.ts';
import { hasPackages, inPackages, withoutPackages } from '../../../../test/packages/installed.ts';
import { hasServers } from '../../../../test/programs/databases/servers.ts';
import { isRelease } from '../../../../test/release.ts';
import type { ServiceInspector } from '../../../init/learn/requests/reaction.ts';
import { seededAccounts } from '../../../init/learn/sign-in/seeded-accounts.ts';

const { folder, write, start } = workplace('built');

const serverOf = (routes: string) => `import express from 'express';
  const app = express();
  ${routes}
  app.listen(3000);`;

const rolesSchema = `create type role as enum ('buyer', 'clerk', 'admin');
  create table users (email text, role role not null default 'buyer');
  create table delivery (units int);`;

function service(name: string, routes: string, files: Readonly<Record<string, string>> = {}) {
  const all = { 'package.json': '{ "type": "module" }', 'server.js': serverOf(routes), ...files };
  for (const [file, text] of Object.entries(all)) write(join(name, file), text);
  symlinkSync(inPackages('node_modules'), join(folder, name, 'node_modules'), 'dir');
  const text = (file = 'skerry.yaml') => readFileSync(join(folder, name, file), 'utf8');
  return {
    text,
    async init(...words: string[]) {
      const ended = await start(['init', ...words], { NODE_DEBUG: 'skerry' }, name).ended;
      return { ...ended, workload: parse(text('skerry.learnt.yaml')).workload };
    },
    run: (seeds = ['--seeds', '1']) =>
      skerryIn(join(folder, name), ['run', ...seeds, '--set', 'workload.rounds=1']),
  };
}

describe.skipIf(!hasPackages)(`skerry init (${withoutPackages})`, { timeout: 240_000 }, () => {
  test('finds the bodies that validators and hand-written checks accept', async () => {
    const { out, error, workload } = await service(
      'validators',
      `import Joi from 'joi';
      import { z } from 'zod';
      app.use(express.json());
      const route = (path, problemOf) => app.post(path, (req, res) => {
        const problem = problemOf(req.body, req);
        res.status(problem ? 400 : 201).json(problem ? { error: problem } : {});
      });
      const order = z.strictObject({ contact: z.email(), tier: z.enum(['gold', 'tin']), rows: z.array(z.object({ n: z.int().min(7) })).min(1), plate: z.string().regex(/^[A-Z]{2}\\d{3}$/) });
      route('/zod', (body) => order.safeParse(body).error?.issues);
      const trip = Joi.object({ leg: Joi.object({ from: Joi.date().iso().required(), by: Joi.valid('rail', 'air').required() }).required(), memo: Joi.string().min(30).required() });
      route('/joi', (body) => trip.validate(body).error?.message);
      route('/silent', (body) => !(Number.isInteger(body.weight) && ['dry', 'wet'].includes(body.sort)) && 'no');
      route('/bracket', ({ plan }) => (plan !== 'duo') && { plan: 'It is not in the list (duo, trio)' });
      const taken = new Set();
      route('/once', ({ room }) => (taken.has(room) ? 'taken' : void taken.add(room)));
      route('/vague', ({ target }) => !String(target).startsWith('https://') && 'The URL is not valid');
      route('/unchecked', (body) => void body.gift.note.trim());
      route('/hidden', (body) => z.object({ a: z.iso.date(), b: z.email(), c: z.string().min(9) }).safeParse(body).error && 'no');
      route('/flat', (body) => z.object({ slug: z.string() }).safeParse(body).error?.flatten().fieldErrors);
      route('/header', (_, req) => !req.get('idempotency-key') && 'no');
      app.put('/settings', (req, res) => res.sendStatus(['dark', 'light'].includes(req.body.theme) ? 204 : 400));
      app.post('/liar', (_, res) => res.json({ success: false }));`,
    ).init();
    expect(out, error).toContain('11 of 12 writes work');
    // An update with a fixed value would store what is there already.
    expect(workload.requests['put-settings'].json).toEqual({ theme: '{theme}' });
    expect(workload.variables).toEqual({ theme: ['dark', 'light'] });
    expect(workload.requests['post-once'].json).toEqual({ room: 'room-{key}' });
    expect(workload.requests['post-flat'].json).toEqual({ slug: 'slug-{key}' });
    expect(workload.requests['post-silent'].json).toEqual({ weight: 1, sort: 'dry' });
    expect(workload.leftOut).toEqual({ 'no accepted input was found': ['POST /liar'] });
    expect(error).toContain('POST http://app:3000/liar {}\n  → 200 {"success":false}');
  });

  test.skipIf(!hasServers)(
    'follows ids, constraints and the order of a process, and uses a seeded administrator',
    async () => {
      const { out, error, workload } = await service(
        'bank',
        `import pg from 'pg';
      const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
      const row = async (sql, ...values) => (await db.query(sql, values)).rows[0];
      const route = (method, path, work) => app[method](path, async (req, res) => {
        const result = await work(req).catch(() => 400);
        typeof result === 'object' ? res.json(result) : res.sendStatus(result ?? 404);
      });
      app.use(express.json());
      route('post', '/register', ({ body }) => row('insert into users (email, password) values ($1, md5($2)) returning id', body.email, body.password));
      route('post', '/login', ({ body }) => row('select md5(email) as token from users where email = $1 and password = md5($2)', body.email, body.password));
      app.use(async (req, res, next) => (req.user = await row('select * from users where md5(email) = $1', req.get('x-session-key'))) ? next() : res.sendStatus(401));
      route('post', '/branches', async ({ user, body }) => user.id > 1 ? 403 : row('insert into branch (name) values ($1) returning id', body.name));
      route('post', '/accounts', ({ body }) => row('insert into account (home, plan) values ($1, $2) returning id', body.home, body.plan));
      route('post', '/transfers', ({ body }) => row('insert into transfer (a, b) values ($1, $2) returning id', body.fromAccountId, body.toAccountId));
      route('post', '/transfers/:id/refund', ({ params }) => row('update transfer set step = 2 where id = $1 and step = 1 returning id', params.id));
      route('post', '/transfers/:id/settle', ({ params }) => row('update transfer set step = 1 where id = $1 and step = 0 returning id', params.id));
      route('delete', '/me', ({ user }) => row('delete from users where id = $1 returning id', user.id));`,
        {
          'schema.sql': `create table users (id serial primary key, email text unique not null, password text not null);
          create table branch (id serial primary key, name text not null);
          create table account (id serial primary key, home int not null references branch, plan text not null check (plan in ('basic', 'plus')));
          create table transfer (id serial, a int not null references account, b int not null references account, step int default 0, check (a <> b));`,
          'seed.sql': `-- password: sesame-42\ninsert into users (email, password) values ('boss@bank.test', md5('sesame-42'));`,
        },
      ).init();
      expect(workload.leftOut, out + error).toEqual({ 'they would lock the clients out': ['DELETE /me'] });
      expect(workload.requests).toMatchObject({
        'post-branches': { headers: { 'x-session-key': '{admin_token}' } },
        'post-accounts': { json: { home: '{branch_id}', plan: 'basic' } },
        'post-transfers': { json: { fromAccountId: '{account_id}', toAccountId: '{account_id-2}' } },
      });
    },
  );

  test.skipIf(!hasServers)(
    'learns each behaviour of a route from a saved state, and reports crashes and leaks',
    async () => {
      const { init } = service(
        'behaviours',
        `import { spawn } from 'node:child_process';
      import pg from 'pg';
      const db = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 2, connectionTimeoutMillis: 500 });
      const row = async (sql, ...values) => (await db.query(sql, values)).rows[0];
      const api = express.Router();
      const route = (method, path, work) => api[method](path, async (req, res) => {
        const result = (await row('select from setting where is_closed')) ? 503 : await work(req);
        typeof result === 'object' ? res.json(result) : res.sendStatus(result ?? 404);
      });
      app.use(express.json(), (req, _, next) => next(void req.get('x-theme'))).use('/v2', api).use('/v1', api);
      api.post('/audits', async () => { await db.connect(); audit(); });
      api.post('/alarms', () => void setTimeout(() => { throw new RangeError('too loud'); }));
      route('post', '/close', () => row('update setting set is_closed = true returning true as done'));
      route('post', '/vouchers', () => row('insert into voucher values (gen_random_uuid()) returning code'));
      route('post', '/shelves', ({ body }) => row('insert into shelf (label, is_locked) values ($1, $2) returning id', body.label, body.isLocked ?? false));
      route('post', '/tags', ({ body, query }) => body._csrf ?? query.hidden ?? ([undefined, true].includes(body.hidden) ? row('insert into log values ($1) returning 1', body.hidden) : { error: 'hidden must be a boolean' }));
      route('post', '/previews', () => setTimeout(() => spawn('xdg-open'), 5) && 204);
      route('get', '/shelves', () => row('select count(*) from shelf'));
      route('post', '/shelves/:id/orders', async (req) => {
        const { speed, promo, signature } = req.body;
        if (!['slow', 'fast'].includes(speed)) return { error: 'speed is required' };
        if (signature !== undefined && signature !== 'secret') return 400;
        if (!(await row('select from shelf where id = $1 and not is_locked', req.params.id))) return 409;
        if (promo && (await row('select from voucher where code = $1', promo))) await row('delete from voucher where code = $1', promo);
        if (req.get('x-once')) await row('insert into log values ($1)', req.get('x-once'));
        if (speed === 'fast') await row('insert into courier values (1)');
        return row('insert into purchase values ($1) returning true as done', req.params.id);
      });`,
        {
          'schema.sql': `create table setting (is_closed bool); insert into setting values (false);
          create table voucher (code text); create table shelf (id serial, label text, is_locked bool);
          create table log (key text); create table courier (n int); create table purchase (shelf int);`,
        },
      );
      const { out, error, workload } = await init();
      const orders = (json: object) => ({
        request: 'POST /v2/shelves/{shelve_id}/orders',
        json: { speed: 'slow', ...json },
      });
      expect(workload.requests, out + error).toMatchObject({
        'post-tags-with-hidden': { json: { hidden: true } },
        'post-close': { request: 'POST /v2/close' },
        'post-shelves-with-is-locked': { json: { isLocked: true } },
        'post-shelve-orders-with-promo': orders({ promo: '{voucher_code}' }),
        'post-shelve-orders-with-speed-fast': orders({ speed: 'fast' }),
        'post-shelve-orders-with-x-once': { ...orders({}), headers: { 'x-once': 'x-once-{key}' } },
      });
      // A locked shelf takes no orders.
      expect(workload.requests['post-shelves'].json).toEqual({ label: 'label-{key}' });
      expect(workload.unsent).toEqual({ 'POST /v2/shelves/{id}/orders': ['signature'] });
      expect(JSON.stringify(workload.requests)).not.toMatch(/v1|x-theme/);
      expect(out).toMatch(/to reach other statements:\s+\w+\s+\S+\s+with\s+\w/);
      expect(out).toContain('7 of 9 routes and 6 of 8 writes work');
      expect(out).toContain('1 of these writes changed no database or file right away: POST /v2/previews');
      expect(out).toContain('a request that works needs the command xdg-open: mock');
      expect(out).toMatch(
        /a bug: POST \/v2\/audits does not return its connection to db\n.*ReferenceError: audit is not/,
      );
      expect(out).toContain('a bug: POST /v2/alarms crashes the service: RangeError: too loud');
      expect(out).not.toContain('a bug: POST /v1');
      expect(out).toContain('read by a handler, but never sent: signature in POST /v2/shelves/{id}/orders');
    },
  );

  test('keeps a request that only the earlier learnt file has, and learns for machines that somebody else wrote', async () => {
    const scenario = `extends: ./skerry.learnt.yaml
schema: 1
name: mine
machines: { idle: ./idle.js, api: { run: ./server.js, count: 2 } }
workload: { requests: { post-likes: null } }
`;
    const { init, text } = service(
      'owned',
      `app.post('/likes', (_, res) => res.json({}));
      app.post('/doors', express.json(), ({ body }, res) => body.word === 'friend' ? res.json({ way: { in: 'x7' } }) : res.sendStatus(400));
      app.use((req, res) => res.sendStatus(req.url === '/rooms/x7' && req.method === 'PUT' ? 204 : 404));`,
      {
        'idle.js': 'setInterval(() => {}, 1000);',
        'skerry.yaml': scenario,
        'skerry.learnt.yaml': `workload: { requests: {
          a: { request: POST /doors, json: { word: friend }, capture: { room: $.way.in } }, b: 'PUT /rooms/{room}', c: DELETE /gone } }`,
      },
    );
    const { out, error, workload } = await init();
    expect(workload, out + error).toEqual({
      ...{ model: 'self', keys: 200, target: 'http://api:3000' },
      requests: {
        'post-likes': { request: 'POST /likes', json: {} },
        'post-doors': { request: 'POST /doors', json: { word: 'friend' }, capture: { room: '$.way.in' } },
        'put-room': { request: 'PUT /rooms/{room}', json: {} },
      },
    });
    expect(text()).toBe(scenario);
  });

  test('signs in with Passport, forms, a CSRF token and a confirmation mail', async () => {
    const { init } = service(
      'passport',
      `import session from 'express-session';
      import mailer from 'nodemailer';
      import passport from 'passport';
      import Local from 'passport-local';
      const [users, notes] = [new Map(), []];
      passport.use(new Local({ usernameField: 'email' }, (email, password, done) => done(null, users.get(email)?.isConfirmed && users.get(email).password === password && { email })));
      passport.serializeUser((user, done) => done(null, user));
      passport.deserializeUser((user, done) => done(null, user));
      app.use(express.urlencoded(), session({ secret: 's', resave: false, saveUninitialized: true }), passport.session());
      app.use((req, res, next) => req.method === 'GET' || (req.session.csrf && req.body?._csrf === req.session.csrf) ? next() : res.sendStatus(403));
      app.get('/login', (req, res) => res.send('<form><input name="_csrf" value="' + (req.session.csrf ??= crypto.randomUUID()) + '"></form>'));
      app.post('/signup', async ({ body: { email, password } }, res) => {
        if (!email || !password || users.has(email)) return res.sendStatus(400);
        const token = crypto.randomUUID();
        users.set(email, { password, token });
        await mailer.createTransport('smtp://localhost:1025').sendMail({ from: 'a@b.c', to: email, text: 'http://localhost/welcome?token=' + token });
        res.sendStatus(201);
      });
      app.get('/welcome', ({ query }, res) => res.sendStatus([...users.values()].some((user) => user.token === query.token && (user.isConfirmed = true)) ? 200 : 400));
      app.post('/login', passport.authenticate('local', { successRedirect: '/', failureRedirect: '/login' }));
      app.post('/notes', (req, res) => req.user ? res.json({ count: notes.push(req.body.text) }) : res.redirect('/login'));`,
    );
    const { out, error, workload } = await init();
    expect(out, error).toContain('3 of 3 writes work');
    expect(workload.requests['post-notes'].form).toEqual({ _csrf: '{csrf}', text: 'text-{key}' });
    const tried = await skerryIn(join(folder, 'passport'), ['try', 'post-notes']);
    expect(tried).toMatchObject({ code: 0, out: expect.stringMatching(/"count": ?1/) });
  });

  test('finds the kind of thing, the header and the second user that a request needs', async () => {
    const { out, error, workload } = await service(
      'teams',
      `import session from 'express-session';
      const things = new Map();
      const create = (res, thing, id = crypto.randomUUID()) => things.set(id, thing) && res.json({ id });
      app.use(express.json(), session({ secret: 's', resave: false, saveUninitialized: false }));
      app.post('/register', ({ body }, res) => res.sendStatus(body.email && body.password ? 201 : 400));
      app.post('/login', ({ body, session }, res) => body.email && body.password ? res.json({ csrfToken: 'for-' + (session.email = body.email) }) : res.sendStatus(400));
      app.use((req, res, next) => req.session.email && req.get('x-csrf-token') === 'for-' + req.session.email ? next() : res.sendStatus(401));
      app.post('/teams', ({ body }, res) => ['closed', 'open'].indexOf(body.policy) < 0 ? res.sendStatus(400) : create(res, body.policy));
      app.post('/teams/:id/enter', ({ params }, res) => res.sendStatus(things.get(params.id) === 'open' ? 200 : 409));
      app.post('/matches', ({ body: { home, away } }, res) => things.has(home) && things.has(away) && home !== away ? res.end() : res.status(404).send('No such team'));
      app.post('/notes', (req, res) => things.has(req.get('x-team-id')) ? res.end() : res.status(400).json({ error: { code: 'X-Team-Id header is required' } }));
      app.post('/invitations', ({ body }, res) => body.email ? create(res, body.email) : res.sendStatus(400));
      app.post('/invitations/:id/accept', ({ params, session }, res) => res.sendStatus(things.get(params.id) === session.email ? 200 : 403));`,
    ).init();
    expect(workload.leftOut, out + error).toBeUndefined();
    expect(workload.requests['post-invitation-accept'].headers.cookie).toBe('connect.sid={guest_cookie}');
  });

  // `test/packages/routes.slow.test.ts` finds the endpoints of these two, and the test of Passport signs in with another library.
  if (isRelease) {
    test('signs in with better-auth', async () => {
      const { out, error, workload } = await service(
        'better-auth',
        `import { betterAuth } from 'better-auth';
      import { fromNodeHeaders, toNodeHandler } from 'better-auth/node';
      const password = { hash: async (text) => text, verify: async ({ hash, password }) => hash === password };
      const auth = betterAuth({ emailAndPassword: { enabled: true, password } });
      app.all('/api/auth/*rest', toNodeHandler(auth));
      app.post('/notes', async (req, res) => res.sendStatus(await auth.api.getSession({ headers: fromNodeHeaders(req.headers) }) ? 201 : 401));`,
        { '.env.example': 'BETTER_AUTH_URL=http://localhost:5173\nBETTER_AUTH_SECRET=' },
      ).init();
      expect(out, error).toContain(
        'each client signs up: POST /api/auth/sign-up/email, then POST /api/auth/sign-in/email',
      );
      expect(workload.requests).toHaveProperty('post-notes');
    });

    test('signs in with the credentials of Auth.js', async () => {
      const { out, error, workload } = await service(
        'auth-js',
        `import { Auth } from '@auth/core';
      import Credentials from '@auth/core/providers/credentials';
      const users = new Map();
      const authorize = ({ email, password }) => users.has(email) && users.get(email) === password ? { email } : null;
      const config = { secret: 's', trustHost: true, basePath: '/auth', providers: [Credentials({ credentials: { email: {}, password: {} }, authorize })] };
      const ask = (path, { method, headers, body }) => Auth(new Request('http://app:3000' + path, { method, headers, body }), config);
      app.all('/auth/*rest', express.text({ type: '*/*' }), async (req, res) => {
        const response = await ask(req.url, req);
        res.status(response.status).setHeaders(response.headers).end(await response.text());
      });
      app.post('/register', express.json(), ({ body }, res) => res.sendStatus(body.email && body.password && users.set(body.email, body.password) ? 201 : 400));
      app.post('/notes', async ({ headers }, res) => res.sendStatus(await (await ask('/auth/session', { headers })).json() ? 201 : 401));`,
      ).init();
      expect(out, error).toContain('POST /register, then POST /auth/callback/credentials');
      expect(workload.requests).toHaveProperty('post-notes');
    });
  }

  test('passes ids through GraphQL and tRPC', async () => {
    const { out, error } = await service(
      'rpc',
      `import { initTRPC } from '@trpc/server';
      import { createExpressMiddleware } from '@trpc/server/adapters/express';
      import { buildSchema, graphql } from 'graphql';
      import superjson from 'superjson';
      import { z } from 'zod';
      const store = (things = []) => ({
        add: ({ title }) => things[things.push({ id: crypto.randomUUID(), title }) - 1],
        find: ({ id }) => things.find((thing) => thing.id === id) ?? Promise.reject(new Error('not found')),
      });
      const [shows, books, { router, procedure }] = [store(), store(), initTRPC.create({ transformer: superjson })];
      app.use('/trpc', createExpressMiddleware({ router: router({ show: {
        create: procedure.input(z.object({ title: z.string() })).mutation(({ input }) => shows.add(input)),
        byId: procedure.input(z.object({ id: z.string() })).query(({ input }) => shows.find(input)),
        like: procedure.input(z.string()).mutation(({ input }) => shows.find({ id: input })),
      } }) }));
      const schema = buildSchema('type Book { id: ID } type Query { book(id: ID!): Book } type Mutation { addBook(title: String!): Book, lendBook(id: ID!): Book }');
      const rootValue = { addBook: books.add, book: books.find, lendBook: books.find };
      app.post('/graphql', express.json(), async ({ body }, res) => res.json(await graphql({ schema, rootValue, source: body.query, variableValues: body.variables })));`,
    ).init();
    expect(out, error).toContain('6 of 6 routes and 4 of 4 writes work');
  });

  test('says first that it cannot sign in, goes on from the login that the user adds, and has the run repeat what is left out', async () => {
    const routes = `let count = 0;
      app.post('/door', express.json(), ({ body }, res) => body.word === 'friend' ? res.json({ pass: 'p' }) : res.sendStatus(400));
      app.post('/likes', (req, res) => req.get('authorization') === 'p' ? res.json({ count: ++count }) : res.sendStatus(401));`;
    const { init, run, text } = service('door', routes);
    expect(await init()).toMatchObject({ code: 2, out: expect.stringMatching(/^✗ could not sign in/) });
    const login = `  setup: [{ request: POST /door, json: { word: friend }, capture: { pass: $.pass } }] # mine\n  headers: { authorization: '{pass}' }\n`;
    write('door/skerry.yaml', `${text()}workload:\n${login}`);
    write('door/server.js', serverOf(`${routes} app.post('/new', (_, res) => res.sendStatus(500));`));
    const { code, out, workload } = await init();
    expect(code, out).toBe(0);
    expect(Object.keys(workload.requests)).toEqual(['post-likes']);
    expect(text()).toContain('# mine');
    expect((await run()).out).toContain('left out because the service failed: POST /new');
  });

  test('reuses the names that clients choose, fills nested forms, and gets past a route that hangs', async () => {
    const { out, workload } = await service(
      'store',
      `const values = new Map();
      app.use(express.urlencoded({ extended: true }));
      app.put('/kv/:key', ({ params, body }, res) => body?.entry?.text ? values.set(params.key, body.entry) && res.end() : res.sendStatus(400));
      app.get('/kv/:name', ({ params }, res) => values.has(params.name) ? res.json(values.get(params.name)) : res.sendStatus(404));
      app.post('/spin', () => { for (;;); });`,
    ).init();
    expect(out).toContain('POST /spin → it is stuck in an infinite loop');
    expect(workload.requests, out).toEqual({
      'put-kv': { request: 'PUT /kv/key-a', form: { 'entry[text]': 'text-{key}' } },
      'get-kv': 'GET /kv/key-a',
    });
  });

  test('keeps a read that is answered from memory, once a write clears its cache or changes its answer', async () => {
    const { workload } = await service(
      'cached',
      `import { readFile, writeFile } from 'node:fs/promises';
      const load = () => readFile('/motto', 'utf8').catch(() => '');
      let motto = await load();
      app.get('/health', (_, res) => res.json({ ok: true }));
      app.get('/motto', async (_, res) => res.json({ text: (motto ??= await load()) }));
      let tone = 'plain';
      app.get('/tone', (_, res) => res.json({ tone }));
      app.put('/tone', express.json(), (req, res) => res.json({ tone: (tone = req.body.tone) }));
      app.put('/motto', express.json(), async (req, res) => {
        await writeFile('/motto', String(req.body.text));
        motto = undefined;
        res.json({});
      });`,
    ).init();
    expect(Object.keys(workload.requests).sort()).toEqual(['get-motto', 'get-tone', 'put-motto', 'put-tone']);
  });

  test('keeps what it has learnt when it is interrupted, and goes on from there', async () => {
    const { text } = service(
      'interrupted',
      `app.post('/likes', (_, res) => res.json({}));
      app.get('/likes', (_, res) => res.json({ count: 1 }));
      app.delete('/likes', (_, res) => res.sendStatus(400));
      app.delete('/spin', () => { for (;;); });`,
    );
    const initUntilRemoval = () => {
      const { child, ended } = start(['init'], { NODE_DEBUG: 'skerry' }, 'interrupted');
      child.stderr!.on(
        'data',
        (bytes) => bytes.includes('DELETE http') && !child.killed && child.kill('SIGINT'),
      );
      return ended;
    };
    expect(await initUntilRemoval()).toMatchObject({
      code: 130,
      error: expect.stringContaining('GET http://app:3000/likes'),
    });
    expect(parse(text('skerry.learnt.yaml')).workload.requests).toHaveProperty('get-likes');
    expect((await initUntilRemoval()).error).not.toContain('favicon');
    expect(parse(text('skerry.learnt.yaml')).workload.requests).toHaveProperty('get-likes');
  });

  test('stops when its time is up, even before the service has started', async () => {
    service('hurry', `app.post('/likes', (_, res) => res.json({}));`);
    const { code, out } = await start(['init', '--budget', '1ms'], {}, 'hurry').ended;
    expect(out).toContain('--budget');
    expect(code).toBe(2);
  });

  test.skipIf(!hasServers)(
    'sets a role in the database, and writes a scenario that gets past a rate limit',
    async () => {
      const { init, run } = service(
        'roles',
        `import pg from 'pg';
      const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
      const row = async (sql, ...values) => (await db.query(sql, values)).rows[0];
      const sessions = [];
      let times = [];
      app.use(express.json());
      app.post('/register', async ({ body }, res) => {
        times = times.filter((time) => time > Date.now() - 900_000);
        if (times.length === 3) return res.set('retry-after', '900').sendStatus(429);
        if (!body.email || !body.password) return res.sendStatus(400);
        times.push(Date.now());
        res.status(201).json(await row('insert into users (email) values ($1) returning email', body.email));
      });
      app.post('/login', async ({ body }, res) => {
        const user = body.password && (await row('select * from users where email = $1', body.email));
        user ? res.json({ token: 'session-' + sessions.push({ ...user, end: Date.now() + 600_000 }) }) : res.sendStatus(401);
      });
      app.use((req, res, next) => (req.user = sessions[req.get('authorization')?.split('-')[1] - 1])?.end > Date.now() ? next() : res.sendStatus(401));
      app.get('/me', ({ user }, res) => res.json({ email: user.email }));
      app.post('/deliveries', async ({ user }, res) => user.role === 'clerk' ? res.json(await row('insert into delivery values (1) returning *')) : res.sendStatus(403));`,
        { 'schema.sql': rolesSchema },
      );
      const { out, error, workload } = await init();
      expect(workload.leftOut?.['access was denied'], out + error).toBeUndefined();
      expect(workload.setup.filter((step: object) => 'sql' in step)).toEqual([
        { sql: `update users set "role" = 'clerk' where "email" = 'userclerk@example.com'` },
      ]);
      const ran = await run(['--seeds', '1', '--route', 'POST /deliveries']);
      expect(ran.code, ran.out + ran.error).toBe(0);
    },
  );

  // The previous test sets a role, too, and the one with invitations has a second user with a cookie.
  if (isRelease)
    test.skipIf(!hasServers)('sets a role for a user whose session is in a cookie', async () => {
      const { out, error, workload } = await service(
        'cookie-roles',
        `import pg from 'pg';
      import session from 'express-session';
      const db = new pg.Pool({ connectionString: process.env.DATABASE_URL });
      const row = async (sql, ...values) => (await db.query(sql, values)).rows[0];
      app.use(express.json(), session({ secret: 's', resave: false, saveUninitialized: false }));
      app.post('/register', async ({ body }, res) => body.email && body.password ? res.json(await row('insert into users values ($1) returning email', body.email)) : res.sendStatus(400));
      app.post('/login', async ({ body, session }, res) => {
        const user = body.password && (await row('select * from users where email = $1', body.email));
        user ? res.json(session.user = user) : res.sendStatus(401);
      });
      app.use(({ session }, res, next) => session.user ? next() : res.sendStatus(401));
      app.get('/me', ({ session }, res) => res.json(session.user));
      for (const [path, role] of [['/deliveries', 'clerk'], ['/audits', 'admin']])
        app.post(path, async ({ session }, res) => session.user.role === role ? res.json(await row('insert into delivery values (1) returning *')) : res.sendStatus(403));`,
        { 'schema.sql': rolesSchema },
      ).init();
      expect(workload.requests, out + error).toMatchObject({
        'post-deliveries': { headers: { cookie: 'connect.sid={clerk_cookie}' } },
        'post-audits': { headers: { cookie: 'connect.sid={admin_cookie}' } },
      });
    });
});

test('a password from .env is not used, even if the service prints it', () => {
  const inspector = {
    columns: [],
    env: { ADMIN_EMAIL: 'ann@example.com' },
    banner: 'password: hunter22',
  } as unknown as ServiceInspector;
  const tried = (secrets: string[]) =>
    seededAccounts(inspector, { mentioned: [], secrets }).map(({ password }) => password);
  expect(tried([])).toContain('hunter22');
  expect(tried(['hunter22'])).not.toContain('hunter22');
});
