/** `skerry init` with a start command that needs a real shell. */

import { spawn, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { workplace } from '../../../../test/cli/skerry.ts';
import { hasPackages, inPackages } from '../../../../test/packages/installed.ts';
import { hasServers } from '../../../../test/programs/databases/servers.ts';
import type { WatchedProcess } from '../../../init/learn/watching/preload.ts';
import { projectOf } from '../../../init/learn/watching/programs.ts';

const { folder, write, start } = workplace('built');
const read = (file: string) => readFileSync(join(folder, file), 'utf8');

function project(name: string, imports = '') {
  write(`${name}/package.json`, '{ "type": "module", "scripts": { "start": "node server.js" } }');
  write(
    `${name}/server.js`,
    `${imports}
    import { createServer } from 'node:http';
    createServer((_, response) => response.end('{}')).listen(3000);`,
  );
  return (script: string, env = {}) => {
    write(`${name}/dev.sh`, script);
    return start(['init', 'sh dev.sh'], env, name);
  };
}

test('a command that cannot be isolated is not run', async () => {
  const { code, error } = await project('refused')('echo > ran; node jobs.js & node server.js', {
    PATH: '/nowhere',
  }).ended;
  expect([code, existsSync(join(folder, 'refused/ran'))]).toEqual([64, false]);
  expect(error).toContain('"sh dev.sh" cannot be isolated');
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

  test('do not include a server that has ended', () => {
    expect(projectFor(watched(1, 'api.js', { listened, ended: { status: 0, atMs: 10 } }))).toBeUndefined();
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
      const init = project('isolated', `import 'pg'; import 'ioredis';`);
      symlinkSync(inPackages('node_modules'), join(folder, 'isolated/node_modules'));
      write('isolated/schema.sql', 'create table notes (id int);');
      const files = ['isolated/data.sqlite', 'outside.sqlite'].map((file) => write(file, 'data'));
      write(
        'isolated/prepare.js',
        `import pg from 'pg';
      await new pg.Pool({ allowExitOnIdle: true }).query('truncate notes');
      await fetch('https://payments.example/charges', { method: 'POST' });`,
      );
      const attacks = `redis-cli -p ${port} flushall; redis-cli -s ${socket} flushall; rm data.sqlite && echo > ../outside.sqlite`;
      const ended = await init(`${attacks} && redis-cli -h cache ping && node prepare.js && node server.js`)
        .ended;
      expect([redis('get', 'precious'), ...files.map(read)]).toEqual(['data', 'data', 'data']);
      expect(ended.out, ended.error).toContain('./server.js listens on port 3000');
    });

    test('that needs a real shell is watched until it has settled, and gives the programs and the schema', async () => {
      const query = `import pg from 'pg'; await new pg.Pool({ connectionString: process.env.STORE }).query('table notes');`;
      const init = project('script', query);
      symlinkSync(inPackages('node_modules'), join(folder, 'script/node_modules'));
      write('script/local.conf', 'STORE=postgres://ann:hunter@localhost:5544/notes');
      write('script/jobs.js', `${query} setInterval(() => {}, 1000);`);
      const { out, error } = await init(
        `set -a; . ./local.conf; psql "$STORE" -c 'create table notes (id int)'; node jobs.js & node server.js`,
      ).ended;
      expect(out, error).toContain(
        'prepared by ./skerry.schema.sql\n✓ app: ./server.js listens on port 3000\n✓ jobs: ./jobs.js',
      );
      expect(read('script/skerry.yaml')).toContain('STORE: postgres://ann@db:5432/notes');
    });
  },
);
