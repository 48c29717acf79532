/** `skerry init --record`. */

import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { exchangesOf } from '../../../sim/init/learn/recording/har.ts';
import { preloadText, type WatchedProcess } from '../../../sim/init/learn/recording/preload.ts';
import { projectOf } from '../../../sim/init/learn/recording/programs.ts';
import { withRecording } from '../../../sim/init/learn/recording/routes.ts';
import { type ServiceRoute, titleOf } from '../../../sim/web/routes/route.ts';
import { workplace } from '../../cli/skerry.ts';
import { hasPackages, inPackages } from '../../packages/installed.ts';
import { hasServers } from '../../programs/databases/servers.ts';

const { folder, write, start } = workplace('built');
const read = (file: string) => readFileSync(join(folder, file), 'utf8');

function entry(line: string, json: unknown, result: unknown, headers: object = {}, status = 200) {
  const [method, path] = line.split(' ');
  return {
    request: {
      method,
      url: String(new URL(path!, 'https://shop.example')),
      headers: Object.entries(headers).map(([name, value]) => ({ name, value })),
      postData: { text: JSON.stringify(json) },
    },
    response: { status, content: { text: btoa(JSON.stringify(result)), encoding: 'base64' } },
  };
}

function routesOf(source: string, found: ServiceRoute[], ...entries: unknown[]) {
  const routes = withRecording(found, { source, exchanges: exchangesOf(entries) });
  return Object.fromEntries(routes.map((route) => [titleOf(route), route]));
}

describe('a recording', () => {
  test('has links in place of ids and tokens, and no failures, assets or other sites', () => {
    const routes = routesOf(
      `'/shows' '/halls' 'balcony' 'x-token' { hallId, area, note }`,
      [{ method: 'POST', path: '/shows/{show}/seats' }],
      entry('POST /halls', {}, { id: 1 }),
      entry('POST /shows', {}, { data: { id: 1, token: 'k3j4h5g6f7' } }),
      entry(
        'POST /shows/1/seats',
        { hallId: 1, area: 'balcony', note: 'x' },
        {},
        { 'X-Token': 'k3j4h5g6f7' },
      ),
      entry('POST /shows/1/seats', { hallId: 1, area: 'balcony' }, {}),
      entry('DELETE /shows/1', {}, {}, {}, 403),
      entry('GET /main.js', undefined, 'code'),
      entry('POST https://tracker.example/api', {}, {}),
    );
    expect(Object.keys(routes)).toEqual(['POST /shows/{show}/seats', 'POST /halls', 'POST /shows']);
    expect(routes['POST /shows/{show}/seats']).toMatchObject({
      body: { required: ['hallId', 'area'], properties: { area: { example: 'balcony' } } },
      links: {
        'parameters.show': { route: 'POST /shows', capture: '$.data.id' },
        'body.hallId': { route: 'POST /halls', capture: '$.id' },
        'headers.x-token': { route: 'POST /shows', capture: '$.data.token' },
      },
    });
  });

  test('loses its credentials and personal data, wherever they are', () => {
    const person = { email: 'grace@navy.example', password: 'hunter', pay: 98765, scores: { grace: 1 } };
    const headers = { authorization: 'Bearer hunter', cookie: 'a=hunter', 'x-api-key': 'hunter' };
    const query = 'mutation Grace($id: ID) { # grace\n hire(id: $id, name: "grace", pay: 98765) { id } }';
    const routes = routesOf(
      `'/people' { pay, scores } password === 'hunter'`,
      [],
      entry('PUT /people/grace?token=hunter&grace', person, { grace: { id: 98765 } }, headers),
      entry('DELETE /people/98765', {}, {}),
      entry('POST /graphql', { query, variables: { id: 98765 } }, { data: {} }),
      entry('POST /graphql', { query: '{ grace: person { id } }' }, { data: {} }),
    );
    expect(Object.keys(routes)).toEqual(['PUT /people/{id}', 'DELETE /people/{id}', 'POST /graphql (hire)']);
    expect(routes['PUT /people/{id}']!.body!.properties!.email).toEqual({ type: 'string', format: 'email' });
    expect(JSON.stringify(routes)).not.toMatch(/grace|hunter|98765/i);
  });
});

/** A service without a router, so that only a recording shows its routes. */
function project(name: string, imports = '') {
  write(`${name}/package.json`, '{ "type": "module", "scripts": { "start": "node server.js" } }');
  write(
    `${name}/server.js`,
    `${imports}
    import { createServer } from 'node:http';
    import { json } from 'node:stream/consumers';
    const notes = [];
    createServer(async (request, response) => {
      const body = await json(request).catch(() => ({}));
      const line = request.method + request.url;
      if (line === 'POST/notes' && body.colour === 'teal') return response.end(JSON.stringify({ id: notes.push(body) }));
      response.writeHead(notes[line.replace('PUT/notes/', '') - 1] ? 200 : 404).end('{}');
    }).listen(3000);`,
  );
  return (source: string, env = {}) => start(['init', '--record', source], env, name);
}

test('the requests of a HAR file become a workload', async () => {
  const entries = [
    entry('POST /notes', { colour: 'teal', name: 'Grace' }, { id: 4711 }),
    entry('PUT /notes/4711', {}, {}),
  ];
  write('har/session.har', JSON.stringify({ log: { entries } }));
  expect(await project('har')('session.har').ended).toMatchObject({ code: 0 });
  expect(read('har/skerry.learnt.yaml')).toMatch(/PUT \/notes\/\{\w+\}/);
  expect(read('har/skerry.learnt.yaml')).not.toMatch(/Grace|4711/);
});

test('a command that cannot be isolated is not run', async () => {
  const { code, error } = await project('refused')('echo > ran', { PATH: '/nowhere' }).ended;
  expect([code, existsSync(join(folder, 'refused/ran'))]).toEqual([64, false]);
  expect(error).toContain('echo > ran');
});

test('a handler that tests call without a socket is recorded once, and not what it sends itself', () => {
  const [log, processLog] = [join(folder, 'log'), join(folder, 'processes')];
  const preload = join(folder, write('preload.cjs', preloadText(log, processLog, false)));
  const program = `const handle = async (request) => {
      new Response(null, { headers: { vary: 'origin' } });
      const body = await request.json();
      new Request('https://payments.example/charges');
      Response.json({ code: 'stub' });
      return new Response(Response.json(body).body);
    };
    for (const code of 'ab') handle(new Request('http://localhost/' + code, { method: 'POST', body: JSON.stringify({ code }) }));`;
  spawnSync(process.execPath, ['--require', preload, '-e', program]);
  expect(
    exchangesOf(
      read('log')
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ),
  ).toMatchObject([
    { url: 'http://localhost/a', response: { body: { code: 'a' } } },
    { url: 'http://localhost/b', response: { body: { code: 'b' } } },
  ]);
});

describe('the programs of a watched command', () => {
  const home = process.cwd();
  beforeAll(() => {
    for (const file of ['package.json', 'dev.js', 'api.js', 'jobs.js', 'migrate.js'])
      write(`watched/${file}`, '{}');
    process.chdir(join(folder, 'watched'));
    return () => process.chdir(home);
  });
  const program = { name: 'app', folder: '.', run: './api.js', entry: undefined, args: [], env: {} };
  const guess = { program, companions: [], omitted: [], databases: [], unset: [], variables: ['REGION'] };
  const [connected, listened] = [[{ host: 'pg.internal', port: 5544 }], { address: '::', atMs: 9 }];
  const watched = (pid: number, line: string, facts: Partial<WatchedProcess> = {}): WatchedProcess => {
    const [file, ...args] = line.split(' ');
    const plain = { ancestors: [], execArgv: [], env: {}, connected: [], startMs: pid };
    return { pid, argv: [resolve(file!), ...args], folder: process.cwd(), ...plain, ...facts };
  };
  const inherited = { REGION: 'north', SSH_AGENT: 'north' };
  const projectFor = (...processes: WatchedProcess[]) =>
    projectOf(
      { processes, inherited, ports: new Map([[5544, 'postgres']]), schema: 'sql', firstLoginMs: 3 },
      guess,
      './s.sql',
      (text) => text === 'north',
    );

  test('are the server and its workers, after the migrations, without launchers, children and tools', () => {
    const found = projectFor(
      watched(1, 'dev.js'),
      watched(2, 'migrate.js', { connected, ended: { status: 0, atMs: 5 } }),
      watched(3, 'node_modules/vite/bin.js', { listened }),
      watched(4, 'jobs.js', { ancestors: [1], connected }),
      watched(5, 'api.js --fast', { ancestors: [1], connected, listened }),
      watched(6, 'thumbnails.js', { ancestors: [1, 5] }),
      watched(7, 'build.js --watch', { ancestors: [1] }),
    )!;
    expect(found.program).toMatchObject({ run: './api.js', args: ['--fast'] });
    expect(found.companions).toMatchObject([{ name: 'jobs', run: './jobs.js' }]);
    expect(found.databases).toMatchObject([{ init: ['node ./migrate.js'], alternatives: [['./s.sql']] }]);
  });

  test('get new addresses by their values, and no private value', () => {
    const addresses = {
      A: 'postgres://ann:hunter@pg.internal:5544/x',
      B: 'pg.internal:5544',
      C: '5544',
      D: 'pg.internal',
    };
    const env = {
      ...inherited,
      ...addresses,
      npm_x: '1',
      MAILER: 'hunter',
      ADMIN_PASS: 'north',
      WORKERS: '4',
      ...{ ADMIN_PASSWORD_PROD: '123456', DB_PASSPHRASE: 'north', TOKEN_TTL: '60', NODE_APP_INSTANCE: '2' },
    };
    const found = projectFor(
      watched(1, 'api.js --key=hunter --token=north --pin 1234 --in north', { connected, listened, env }),
    )!;
    expect(found.program.env).toEqual({
      ...{ A: 'postgres://postgres@db:5432/postgres', B: 'db:5432', C: '5432', D: 'db' },
      ...{ REGION: 'north', WORKERS: '4', MAILER: 'made-up', ADMIN_PASS: expect.stringMatching(/^made-up/) },
      ...{
        ADMIN_PASSWORD_PROD: 'made-up',
        DB_PASSPHRASE: 'made-up',
        TOKEN_TTL: '60',
        NODE_APP_INSTANCE: '2',
      },
    });
    expect(found.program.args.join(' ')).toBe('--key=made-up --token=made-up --pin made-up --in north');
    expect(JSON.stringify(found)).not.toContain('hunter');
    // This server was the first to use its database, so it needs no copy of the schema.
    expect(found.databases[0]!.init).toEqual([]);
  });

  test('are not those of a test run', () => {
    const ended = { status: 0, atMs: 10 };
    expect(
      projectFor(
        watched(1, 'api.js', { listened, ended }),
        watched(2, 'node_modules/vitest/fork.js', { listened }),
      ),
    ).toBeUndefined();
  });
});

const canIsolate = spawnSync('unshare', ['-rn', 'ip', 'link']).status === 0;

describe.skipIf(!canIsolate || !hasServers || !hasPackages)(
  'a command (skipped without user namespaces, ip, Postgres, Redis and scenarios/packages)',
  () => {
    test('reaches throwaway databases and mocks, but no real server or file', async () => {
      const [socket, port] = [join(folder, 'redis.sock'), String(20_000 + (process.pid % 10_000))];
      const real = spawn('redis-server', [
        '--bind',
        '127.0.0.1',
        '--port',
        port,
        '--unixsocket',
        socket,
        '--save',
        '',
      ]);
      onTestFinished(() => void real.kill());
      const redis = (...words: string[]) =>
        String(spawnSync('redis-cli', ['-p', port, ...words]).stdout).trim();
      await expect.poll(() => redis('set', 'precious', 'data')).toBe('OK');
      const record = project('tests', `import 'pg'; import 'ioredis';`);
      symlinkSync(inPackages('node_modules'), join(folder, 'tests/node_modules'));
      write('tests/schema.sql', 'create table notes (id int);');
      const files = ['tests/data.sqlite', 'outside.sqlite'].map((file) => write(file, 'data'));
      write(
        'tests/api.test.js',
        `import fastify from 'fastify';
      import pg from 'pg';
      await new pg.Pool({ allowExitOnIdle: true }).query('truncate notes');
      await fetch('https://payments.example/charges', { method: 'POST' });
      await fastify().post('/notes', () => ({ id: 1 })).inject({ method: 'POST', url: '/notes', body: { colour: 'teal' } });`,
      );
      const attacks = `redis-cli -p ${port} flushall; redis-cli -s ${socket} flushall; rm data.sqlite && echo > ../outside.sqlite`;
      const ended = await record(`${attacks} && redis-cli -h cache ping && node --test`).ended;
      expect([redis('get', 'precious'), ...files.map(read)]).toEqual(['data', 'data', 'data']);
      expect(ended.code, ended.error + ended.out).toBe(0);
      expect(read('tests/skerry.learnt.yaml')).toContain('POST /notes');
    });

    test('that needs a real shell is watched until it has settled, and gives the programs and the schema', async () => {
      const query = `import pg from 'pg'; await new pg.Pool({ connectionString: process.env.STORE }).query('table notes');`;
      project('script', query);
      symlinkSync(inPackages('node_modules'), join(folder, 'script/node_modules'));
      write('script/local.conf', 'STORE=postgres://ann:hunter@localhost:5544/notes');
      write('script/jobs.js', `${query} setInterval(() => {}, 1000);`);
      write(
        'script/dev.sh',
        `set -a; . ./local.conf; psql "$STORE" -c 'create table notes (id int)'; node jobs.js & node server.js`,
      );
      const { out, error } = await start(['init', 'sh dev.sh'], {}, 'script').ended;
      expect(out, error).toContain(
        'prepared by ./skerry.schema.sql\n✓ app: ./server.js listens on port 3000\n✓ jobs: ./jobs.js',
      );
      expect(read('script/skerry.yaml')).toContain('STORE: postgres://ann@db:5432/notes');
    });

    test('serves a browser until Ctrl-C', async () => {
      const { child, ended } = project('development')('node server.js');
      const url = await new Promise((found) =>
        child.stderr!.on('data', (text) =>
          String(text)
            .match(/http:\S+/)
            ?.forEach(found),
        ),
      );
      await fetch(`${url}/notes`, { method: 'POST', body: '{"colour":"teal"}' });
      await fetch(`${url}/notes`);
      child.kill('SIGINT');
      expect(await ended).toMatchObject({ code: 0 });
      expect(read('development/skerry.learnt.yaml')).toContain('POST /notes');
    });
  },
);
