/** `skerry init --record`. */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { exchangesOf } from '../../sim/learn/recording/har.ts';
import { withRecording } from '../../sim/learn/recording/routes.ts';
import { type ServiceRoute, titleOf } from '../../sim/learn/routes/route.ts';
import { workplace } from '../cli/skerry.ts';
import { hasPackages, inPackages } from '../packages/installed.ts';
import { hasServers } from '../services/servers.ts';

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
