/** `skerry init` in projects that are clusters. */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { isRelease } from '../release.ts';
import { fencesOf } from '../reports/fences.ts';
import { projectsIn, twoScripts } from './cluster-projects.ts';
import { workplace } from './skerry.ts';

const place = workplace('built');
const { folder, start } = place;
const project = projectsIn(place);

const [guideServer, script] = fencesOf(
  readFileSync(new URL('../../docs/guides/clusters.md', import.meta.url), 'utf8'),
).map(({ body }) => body);
/** The other tests need no quick heartbeats, which would take most of their time. */
const server = guideServer!.replace('(replicate), 1000)', '(replicate), 4000)');

test('the cluster of the guide gets its requests, has no promise, fails linearizability, and passes convergence', async () => {
  const { skerry, run, read, write } = project('guide', { 'server.js': guideServer!, 'start.sh': script! });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([0, expect.stringContaining('only for peers: POST /replicate')]);
  expect(parse(read()).workload).toEqual({
    model: 'kv',
    target: ['http://node1:3001', 'http://node2:3002', 'http://node3:3003'],
    requests: {
      put: {
        request: 'PUT /kv/{key}',
        json: { value: '{value as string}' },
        refused: { status: 503, text: 'not the leader' },
        leader: '$.leader',
      },
      get: 'GET /kv/{key} -> value',
    },
  });
  expect(read().match(/UNCONFIRMED/g)).toHaveLength(4);
  expect(parse(read()).checks).toEqual(['unknown-guarantee', 'progress']);
  write('skerry.yaml', read().replace(/^checks:.*/m, ''));
  expect(await run('--bail', '--no-shrink')).toMatchObject({
    out: expect.stringContaining('failed the check linearizable'),
    error: expect.stringContaining('rests on guesses'),
  });
  write('skerry.yaml', `checks: [convergence: { settle: 10s }, progress]\n${read()}`);
  const passed = await run('--seeds', '2', '--reporter', 'verbose');
  expect(passed.out).toMatch(
    /^✓[\s\S]*cluster: 3 servers[\s\S]*node1 leads[\s\S]*no failover was tested[\s\S]*2 runs can miss a lot.*\s+.*--seeds 500[\s\S]*localhost: passed on/m,
  );
  write('skerry.yaml', read().replace(/^nemesis:.*(\n .*)*/m, ''));
  expect((await run('--seeds', '1')).out).toMatch(/proves little, since the scenario has no faults/);
});

test('followers that fail without a reason stay among the targets, since they may lead in another run', async () => {
  const curt = server.replace('const key =', 'if (!isLeader) return answer(500, {});\nconst key =');
  const { skerry, read } = project('curt', { 'server.js': curt, 'start.sh': script! });
  expect((await skerry('init')).out).toMatch(/^\? .*node2 or node3/m);
  expect(parse(read()).workload.target).toHaveLength(3);
});

test('a follower that rejects a write with a 400 has refused it', async () => {
  const strict = server.replace('const key =', 'if (!isLeader) return answer(400, {});\nconst key =');
  const { out } = await project('strict', { 'server.js': strict, 'start.sh': script! }).skerry('init');
  expect(out).toContain('reads it back');
  expect(out).not.toMatch(/^\? .*node2 or node3/m);
});

test('a cluster in a subfolder is found from the root, with the commands of the README there', async () => {
  const { skerry, read } = project('nested', {
    '.git/HEAD': '',
    'README.md': `# Raft\n\`\`\`\n${script}\n\`\`\``,
    'backend/package.json': '{ "type": "module", "dependencies": { "express": "5" } }',
    'backend/server.js': server,
  });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([0, expect.stringContaining('skerry run backend/skerry.yaml')]);
  expect(parse(read('backend/skerry.yaml')).workload.target).toHaveLength(3);
});

test("the README's requests that join the nodes become the set-up, even if they only work after an election", async () => {
  const { skerry, read, write } = project('joined', {
    'package.json': twoScripts,
    'README.md': `# Raft\ncurl 'localhost:4001/join?port=4002'`,
    'server.js': `import { createServer } from 'node:http';
      import { text } from 'node:stream/consumers';
      const [store, readyAt] = [{}, Date.now() + 12_000];
      let follower;
      createServer(async (request, response) => {
        const { pathname, searchParams } = new URL(request.url, 'http://a');
        if (pathname === '/join' && Date.now() < readyAt) return response.writeHead(400).end();
        if (pathname === '/join') follower = searchParams.get('port');
        else if (!pathname.startsWith('/kv/')) response.writeHead(404);
        else if (request.method === 'PUT') {
          const body = (store[pathname] = await text(request));
          if (follower) await fetch(\`http://localhost:\${follower}\${pathname}\`, { method: 'PUT', body });
        }
        response.end(store[pathname] ?? '{}');
      }).listen(process.argv[2]);`,
  });
  expect((await skerry('init')).code).toBe(0);
  expect(parse(read()).workload.setup).toEqual(['GET http://a:4001/join?port=4002']);

  // A set-up that the user has written is used in the search for the requests, and stays.
  const workload = { model: 'kv', timeout: '3s', setup: ['GET http://a:4001/join?port=4002&mine'] };
  write('README.md', '# Raft');
  write(
    'skerry.yaml',
    stringify({ machines: parse(read()).machines, workload, nemesis: {} }).replace(
      'workload:',
      '# Mine\nworkload:',
    ),
  );
  expect((await skerry('init')).code).toBe(0);
  expect(parse(read()).workload).toMatchObject({ ...workload, requests: { get: expect.any(String) } });
  expect(read()).toMatch(/# Mine.*unknown-guarantee/s);
});

const container = (port: number) => ({
  image: 'node:20',
  command: 'node server.js',
  environment: { PORT: port, NODES: 'a:3001,b:3002' },
});
/** A Compose file with two nodes, and a program that skerry cannot run. */
const withJudge = {
  'compose.yml': JSON.stringify({
    services: { a: container(3001), b: container(3002), judge: { build: './judge' } },
  }),
  'judge/Dockerfile': 'FROM python:3\nCMD ["python", "judge.py"]',
};

test('an interruption keeps the nodes that were found, and the programs that were left out', async () => {
  const files = { 'README.md': '# Raft', 'server.js': 'for (;;);', ...withJudge };
  const { read } = project('interrupted', files);
  const { child, ended } = start(['init'], {}, 'interrupted');
  child.stderr!.once('data', () => child.kill('SIGINT'));
  expect((await ended).code).toBe(130);
  const { machines, omitted } = parse(read());
  expect([machines, omitted].map(Object.keys)).toEqual([['a', 'b'], ['judge']]);
});

test('a node that is stuck in a loop is named, and the machines are still written', async () => {
  const { skerry, read } = project('stuck', {
    'package.json': twoScripts,
    'README.md': '# Raft',
    'server.js': `setInterval(() => { while (process.argv[2] === '4002'); }, 10);`,
  });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([2, expect.stringMatching(/^\? b .*loop.*server\.js:1/m)]);
  expect(Object.keys(parse(read()).machines)).toEqual(['a', 'b']);
});

test('the search ends with its budget', async () => {
  const { skerry } = project('late', {
    'README.md': '# Raft',
    'server.js': 'for (;;);',
    'start.sh': script!,
  });
  const { code, out } = await skerry('init', '--budget', '1s');
  expect([code, out]).toEqual([2, expect.stringContaining('The time ran out')]);
});

test('a launcher is followed, and nodes that register at another one start after it', async () => {
  const { skerry, run, read } = project('launched', {
    'package.json': '{ "type": "module", "scripts": { "start": "node launch.js" } }',
    'launch.js': `import { fork } from 'node:child_process';
      fork('./registry.js');
      for (const port of [4001, 4002]) setTimeout(() => fork('./worker.js', [port]), 1000);`,
    'registry.js': `import { createServer } from 'node:net'; createServer((socket) => socket.on('error', () => {})).listen(4000);`,
    'worker.js': `import { connect, createServer } from 'node:net'; connect(4000); createServer().listen(process.argv[2]);`,
  });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([2, expect.stringContaining('Fill in the calls in skerry.client.mjs')]);
  expect(parse(read()).machines).toEqual({
    registry: { run: './registry.js' },
    node1: { run: 'sleep 0.5 && node worker.js', args: ['4001'] },
    node2: { run: 'sleep 0.5 && node worker.js', args: ['4002'] },
  });
  expect((await run('--seed', '1')).out).toMatch(/inconclusive[\s\S]*TODO/);
});

test('nodes that are not found leave a blank, and init goes on once that is filled', async () => {
  const { skerry, read, write } = project('gap', {
    'server.js': server,
    'README.md': '# A replicated key-value store',
  });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([2, expect.stringContaining('cannot tell how to start the nodes')]);
  write(
    'skerry.yaml',
    read().replace(/env: .*/, "env: { PORT: '{n+3000}', NODES: '{all localhost:{n+3000}}' }"),
  );
  expect((await skerry('init')).code).toBe(0);
  expect(parse(read())).toMatchObject({
    machines: { node: { count: 3 } },
    workload: { requests: { get: 'GET /kv/{key} -> value' } },
  });
  expect(read()).not.toMatch(/TODO|except/);
  expect(read()).toContain('How do the nodes start? UNCONFIRMED');
});

test('the targets and the anchors that the user has written stay', async () => {
  const { skerry, read } = project('aimed', {
    'server.js': server,
    'skerry.yaml': `recovery: &pause 1s
machines:
  node: { run: ./server.js, count: 2, restart: *pause, env: { PORT: '{n+3000}', NODES: '{all localhost:{n+3000}}' } }
workload: { model: kv, target: [http://node1:3001] }`,
  });
  await skerry('init');
  expect(parse(read()).workload).toMatchObject({
    target: 'http://node1:3001',
    requests: { get: 'GET /kv/{key} -> value' },
  });
});

test('nodes that do not pass a write on are pointed out, although they have accepted it', async () => {
  const { skerry } = project('apart', {
    'server.js': server,
    'skerry.yaml': `machines:
  node: { run: ./server.js, count: 2, env: { PORT: '{n+3000}', NODES: 'localhost:{n+3000}' } }
workload: { model: kv }`,
  });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([2, expect.stringContaining('no other node heard of it')]);
});

test('a secret that a launcher passes on from its env file stays out of the scenario', async () => {
  const secret = 'hunter2-Zq81xLp0Vw73';
  const { skerry, read } = project('secretive', {
    'package.json': '{ "type": "module", "scripts": { "start": "node launch.js" } }',
    '.env': `CLUSTER_SECRET=${secret}`,
    'launch.js': `import { fork } from 'node:child_process';
      process.loadEnvFile();
      for (const PORT of ['4001', '4002']) fork('./server.js', { env: { ...process.env, PORT } });`,
    'server.js': `import { createServer } from 'node:net'; createServer().listen(process.env.PORT); process.env.PEERS;`,
  });
  expect((await skerry('init')).out).toContain('not talked to each other');
  expect(parse(read()).machines.node2.env).toMatchObject({
    PORT: '4002',
    CLUSTER_SECRET: expect.any(String),
  });
  expect(read()).not.toContain(secret);
});

test('a node that exits right after it listens has not started, and one that needs another one first is named', async () => {
  const { skerry, read, write } = project('exiting', {
    'package.json': twoScripts,
    'README.md': '# A replicated key-value store',
    'server.js': `import { connect, createServer } from 'node:net';
      const [port, leader] = process.argv.slice(2);
      createServer().listen(port, () => port === '4001' || connect(leader).on('error', () => {}));`,
  });
  const { out } = await skerry('init');
  expect(out).toMatch(/✓ a listens.*\n\? b exits[\s\S]*how the nodes start/);
  write('skerry.yaml', read().replace("'4002'", "'4002', '4001'"));
  expect((await skerry('init')).out).toMatch(/b calls a[\s\S]*sleep 1[\s\S]*✓ b listens/);
});

test('if no write works, init shows the whole complaint and the error of a node that has died, and claims nothing about restarts', async () => {
  const { skerry, read } = project('complaining', {
    'package.json': twoScripts,
    'README.md': '# A replicated key-value store',
    'server.js': `import { createServer } from 'node:http';
      const peer = process.argv[2] === '4001' ? 4002 : 4001;
      createServer((request, response) => {
        response.writeHead(request.url === '/kv' ? 400 : 404).end('invalid '.repeat(20) + 'op is required');
      }).listen(process.argv[2]);
      if (peer === 4001) setTimeout(() => { throw new Error('no folder for the log'); }, 20_000);`,
  });
  const { out } = await skerry('init');
  expect(out).toMatch(/\? b has exited[\s\S]*no folder for the log[\s\S]*op is required/);
  expect(read()).not.toContain('forget');
});

test('a node that waits for an answer on stdin is pointed to modules', async () => {
  const { skerry } = project('asking', {
    'package.json': twoScripts,
    'README.md': '# A replicated key-value store',
    'server.js': `console.log('Which peer am I?'); process.stdin.on('data', () => {});`,
  });
  expect((await skerry('init')).out).toContain('modules:');
});

test('a warning about the scenario names its line, and the sweep goes on', async () => {
  const { run } = project('misspelt', {
    'server.js': server,
    'skerry.yaml': `machines:
  node: { run: ./server.js, env: { PORT: 80, NODES: 'node:80', OTHERS: '{peer}' } }
workload: { model: kv, requests: { put: 'PUT http://node/kv/{key} {"value":{value}}', get: 'GET http://node/kv/{key}' } }
duration: 1s`,
  });
  const { out, error } = await run('--seed', '1');
  expect([error, out]).toEqual([
    expect.stringMatching(/warning: skerry.yaml:2:.*\{peer\}/),
    expect.stringMatching(/^[✓✗?] /),
  ]);
});

test('a part of the README is not enough if its nodes call one that it leaves out', async () => {
  const { skerry, read } = project('parted', {
    'README.md':
      '# Raft\n`node server.js 4001`, `node server.js 4002`, `curl localhost:4001/`, `node server.js 4003`',
    'server.js': `import { connect, createServer } from 'node:net';
      createServer((socket) => socket.on('error', () => {})).listen(process.argv[2]);
      setTimeout(() => [4001, 4002, 4003].map((port) => connect(port).on('error', () => {})), 1000);`,
  });
  await skerry('init');
  expect(Object.keys(parse(read()).machines)).toEqual(['node1', 'node2', 'node3']);
});

test('copies that name each other are a cluster, and the single node of the README is not added to them', async () => {
  const { skerry, read } = project('single', {
    'README.md':
      '```sh\n# Alone\nnode server.js\n# Or\nnode server.js 1 localhost:2\nnode server.js 2 localhost:1\n```',
    'server.js': `import { createServer } from 'node:net'; createServer().listen(process.argv[2] ?? 3);`,
  });
  expect((await skerry('init')).error).not.toContain('node3');
  expect(Object.keys(parse(read()).machines)).toEqual(['node1', 'node2']);
});

test('a store of bytes gets its keys and values in Base64, and may answer with a list', async () => {
  const { skerry, run, read } = project('bytes', {
    'package.json': twoScripts,
    'README.md': `# Raft\ncurl localhost:4001/set -d '{"key":"Zm9v","value":"YmFy"}'\ncurl localhost:4001/query -d '{"keys":["Zm9v"]}'`,
    'server.js': `import { createServer } from 'node:http';
      import { json } from 'node:stream/consumers';
      const [port, store] = [process.argv[2], {}];
      createServer(async (request, response) => {
        const body = await json(request).catch(() => ({}));
        if (request.method !== 'POST' || !['/set', '/query'].includes(request.url)) return response.writeHead(404).end();
        if (port === '4002')
          return response.end(await (await fetch('http://localhost:4001' + request.url, { method: 'POST', body: JSON.stringify(body) })).text());
        if (request.url === '/set') store[Buffer.from(body.key ?? '', 'base64')] = body.value;
        response.end(JSON.stringify({ values: body.keys?.map((key) => store[Buffer.from(key, 'base64')]) }));
      }).listen(port);`,
  });
  await skerry('init');
  expect(parse(read()).workload.requests).toEqual({
    put: { request: 'POST /set', json: { key: '{key as base64}', value: '{value as base64}' } },
    get: { request: 'POST /query -> values.0', json: { keys: ['{key as base64}'] } },
  });
  expect((await run('--seed', '1', '--set', 'checks=[linearizable]')).code).toBe(0);
});

test('a single lock server gets a client file, and one that cannot be loaded is no finding', async () => {
  const { skerry, run, read, write } = project('lock', {
    'package.json': '{ "type": "module", "bin": { "lockd": "./bin/lockd.js" } }',
    'README.md': '# A lock server',
    'bin/lockd.js': `import { createServer } from 'node:net'; createServer().listen(4000);`,
  });
  await skerry('init');
  expect(read()).toContain('one lock server');
  expect(parse(read())).toMatchObject({ machines: { server: {} }, workload: { type: 'mutex' } });
  write('skerry.yaml', read().replace('lease: TODO', 'expires: false'));
  write(
    'skerry.client.mjs',
    `import { readFileSync } from 'node:fs';\nreadFileSync('lock.proto');\n${read('skerry.client.mjs')}`,
  );
  const { code, out } = await run();
  expect([code, out]).toEqual([2, expect.stringContaining('lock.proto')]);
});

test.each([
  [
    'A Redlock for Node',
    { ioredis: '5' },
    ['redis1', 'redis2', 'redis3'],
    { type: 'mutex', run: './skerry.client.mjs', lease: 'TODO' },
  ],
  ['A cache in front of Redis', {}, ['redis'], { type: 'kv', run: './skerry.client.mjs' }],
  ['Locks on files', {}, ['node'], { type: 'mutex', lease: 'TODO' }],
])('the library "%s" gets a client with blanks', async (description, dependencies, machines, workload) => {
  const { skerry, read } = project(description.replaceAll(' ', '-'), {
    'package.json': JSON.stringify({ description, dependencies, main: 'index.js' }),
    'index.js': 'exports.create = () => {};',
  });
  expect((await skerry('init')).code).toBe(2);
  expect([Object.keys(parse(read()).machines), parse(read()).workload]).toEqual([machines, workload]);
  expect(read('skerry.client.mjs')).toMatch(/from '\.\/index\.js'.*TODO/s);
});

test.each([
  [{ description: 'Checks a package-lock file' }],
  [{ description: 'An API with a cache', private: true }],
])('the package %j is no library of locks or caches', async (manifest) => {
  const { skerry } = project(`other-${Object.keys(manifest).length}`, {
    'package.json': JSON.stringify({ ...manifest, main: 'index.js' }),
    'index.js': 'exports.create = () => {};',
  });
  expect((await skerry('init')).out).not.toContain('library of');
});

test('a script that cannot be followed in a Go project is not run as a service', async () => {
  const { skerry, read } = project('opaque', {
    'go.mod': 'module store',
    'main.go': 'package main\nfunc main() {}',
    'start.sh': 'touch started; "$(find-binary)" --all',
  });
  rmSync(join(folder, 'opaque/package.json'));
  expect((await skerry('init', 'start.sh')).out).toContain('cannot tell from start.sh how to start');
  expect(read()).toContain('TODO');
});

test('a script that needs a shell for the settings of its nodes is explained, and leaves a blank', async () => {
  const { skerry, read } = project('substituted', {
    'README.md': '# Raft',
    'server.js': server,
    'start.sh': 'for i in 1 2; do PORT=300$i NODES="$(cat nodes)" node server.js & done',
  });
  expect((await skerry('init', 'start.sh')).out).toMatch(/start\.sh is not used.*\$\(cat nodes\)/);
  expect(parse(read()).machines.node).toMatchObject({ run: './server.js', count: 3 });
});

test('the search ends for busy nodes that never serve, and shows what each has printed and what has succeeded', async () => {
  const { skerry, read } = project('busy', {
    'package.json': twoScripts,
    'README.md': '# Raft',
    'server.js': `import { createServer } from 'node:http';
      console.log('no leader on', process.argv[2]);
      setInterval(() => {}, 1);
      createServer(({ url }, response) => response.writeHead(url === '/note' ? 200 : 503).end(url)).listen(process.argv[2]);`,
  });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([2, expect.stringMatching(/so busy.*no leader on 4001.*no leader on 4002/s)]);
  expect(read()).toMatch(/may have written nothing.*\n.*PUT \/note/);
});

// The tests before and after this one have busy nodes and a flood, too.
if (isRelease)
  test('the search ends in a flood of messages, during which hardly any virtual time passes', async () => {
    const { skerry } = project('flooded', {
      'package.json': twoScripts,
      'README.md': '# Raft',
      'server.js': `import { createSocket } from 'node:dgram';
      const [socket, port] = [createSocket('udp4'), Number(process.argv[2])];
      const send = () => socket.send('again', 8003 - port, port === 4001 ? 'b' : 'a');
      socket.on('message', () => [send(), send()]).bind(port, () => setTimeout(send, 500));`,
    });
    expect((await skerry('init')).out).toContain('so busy');
  });

test('the trial of a scenario ends if its clients flood the nodes', async () => {
  const { skerry } = project('flooding', {
    'server.js': `import { createServer } from 'node:net'; createServer((socket) => socket.pipe(socket)).listen(80);`,
    'client.js': `import { connect } from 'node:net';
      export const put = () => new Promise(() => {
        const socket = connect(80, 'n1').on('error', () => {}).on('data', () => socket.write('again'));
        socket.write('hello');
      });
      export const get = put;`,
    'skerry.yaml': `machines:\n  n: { run: ./server.js, count: 2 }\nworkload: { type: kv, run: ./client.js }`,
  });
  const { code, out } = await skerry('init');
  expect([code, out]).toEqual([2, expect.stringContaining('so busy')]);
});

test('a project that init does not recognise gets blanks and no toy protocol, which only an empty folder gets', async () => {
  const unknown = project('unknown', { 'store.erl': '' });
  expect((await unknown.skerry('init')).code).toBe(2);
  expect(parse(unknown.read()).machines.node.run).toBe('TODO');
  expect((await unknown.skerry('init')).out).toContain('Fill in the machines');
  unknown.write('skerry.yaml', unknown.read().replace('args: []', 'args: [ }'));
  expect(await unknown.skerry('init')).toMatchObject({
    code: 64,
    error: expect.stringContaining('skerry.yaml:'),
  });
  expect((await project('outer', { 'inner/store.erl': '' }).skerry('init', 'inner')).code).toBe(64);
  expect((await project('empty', {}).skerry('init')).out).toContain('my-protocol.ts');
});

test('a commit is asked for its type, and a client that is still blank follows a change of that', async () => {
  const { skerry, read, write } = project('typed', {
    'package.json': twoScripts,
    'README.md': '# Sagas',
    'server.js': `import { createServer } from 'node:net'; createServer().listen(process.argv[2]);`,
  });
  expect((await skerry('init')).out).toMatch(/transfer .*txn .*book /s);
  write('skerry.yaml', read().replace('type: TODO', 'type: transfer'));
  await skerry('init');
  expect(read('skerry.client.mjs')).toContain('function transfer');
  write('skerry.yaml', read().replace('type: transfer', 'type: txn'));
  await skerry('init');
  expect(parse(read()).workload.isolation).toBe('read-committed');
  expect(read('skerry.client.mjs')).not.toContain('function transfer');
  const edited = `// Mine\n${read('skerry.client.mjs')}`;
  write('skerry.client.mjs', edited);
  write('skerry.yaml', read().replace('type: txn', 'type: kv').replace(', isolation: read-committed', ''));
  await skerry('init');
  expect(read('skerry.client.mjs')).toBe(edited);
});

test("a file of the project that has the name of a client's runtime is left alone", async () => {
  const { skerry, read } = project('taken', {
    'skerry.yaml': 'machines: { redis: { service: redis } }\nworkload: { type: kv, run: TODO }',
    'skerry.runtime.mjs': '// Mine',
  });
  const { code, error } = await skerry('init');
  expect([code, error]).toEqual([64, expect.stringContaining('skerry.runtime.mjs')]);
  expect(read('skerry.runtime.mjs')).toBe('// Mine');
});

test('a Compose file that is not used is explained', async () => {
  const { skerry } = project('stale', {
    'package.json': twoScripts,
    'README.md': '# Raft',
    'compose.yml':
      'services: { a: { image: "node:20", command: node gone.js }, b: { image: "node:20", command: node gone.js } }',
    'server.js': `import { createServer } from 'node:net'; createServer().listen(process.argv[2]);`,
  });
  expect((await skerry('init')).out).toMatch(/compose\.yml is not used, because .*a, b: .*gone\.js/);
});

test('a scenario cannot pass while a program of the Compose file is omitted', async () => {
  const { skerry, run, read } = project('dropped', {
    'README.md': '# Raft',
    ...withJudge,
    'server.js': server,
  });
  await skerry('init');
  expect(Object.keys(parse(read()).omitted)).toEqual(['judge']);
  const calm = [
    '--seed',
    '1',
    '--set',
    'nemesis={ faults: [pause] }',
    '--set',
    'duration=2s',
    '--set',
    'checks=[convergence]',
  ];
  const { code, out } = await run(...calm);
  expect([code, out]).toEqual([2, expect.stringContaining('judge is left out')]);
  expect((await run(...calm, '--set', 'atLeast.operations=0')).code).toBe(2);
  expect((await run(...calm, '--set', 'omitted={}')).code).toBe(0);
});
