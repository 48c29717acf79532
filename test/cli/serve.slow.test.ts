/** `skerry cluster serve` as a child process, and the commands that talk to it. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, test } from 'vitest';
import { freePorts } from '../contract/node.ts';
import { forRelease } from '../release.ts';
import { Cluster } from './cluster.ts';
import { withEnoughTime } from './enough-time.ts';
import { fixture, main, trace, workplace } from './skerry.ts';

const place = workplace();
const { folder, skerry } = place;
const slow = { timeout: 60_000 };

let cluster: Cluster | undefined;
afterEach(() => cluster?.end());

/** A running server. */
async function diary(id: string, ...words: readonly string[]): Promise<Cluster> {
  cluster = await Cluster.start(place, fixture('diary'), [id], words);
  await open();
  return cluster;
}

const open = () =>
  cluster!.until('all diaries to be open', (states) =>
    states.every(([, state]) => state?.lives !== undefined),
  );

describe('a signal to stop', slow, () => {
  test.each(['SIGTERM', ...forRelease<'SIGINT'>('SIGINT')] as const)(
    '%s runs the stop tasks and exits with 0',
    async (signal) => {
      const cluster = await diary('w1');
      const { code, out, error } = await cluster.kill('w1', signal);
      for (const part of ['w1', cluster.addresses.w1!, 'diary', 'data/w1']) expect(out).toContain(part);
      expect(error.trim().split('\n')).toEqual([
        expect.stringMatching(/^[\d:.]{12} w1 {2}the diary is open life \d, delay 10, copies 3, /),
        expect.stringMatching(/^[\d:.]{12} w1 {2}the diary is closed$/),
        expect.stringMatching(/^[\d:.]{12} w1 {2}/),
      ]);
      expect(code).toBe(0);
    },
  );

  test('the second signal ends it immediately', async () => {
    const cluster = await diary('w1', '--set', 'delay=1h');
    const again = setInterval(() => void cluster.kill('w1', 'SIGTERM'), 100);
    const { code } = await cluster.kill('w1', 'SIGTERM');
    clearInterval(again);
    expect(code).toBe(130);
  });

  test('--reporter json prints one line per event', async () => {
    const cluster = await diary('w1', '--reporter', 'json');
    const { out, error } = await cluster.kill('w1', 'SIGTERM');
    const time = expect.stringMatching(/^\d{4}-\d\d-\d\dT.+Z$/);
    expect(JSON.parse(out)).toMatchObject({
      time,
      id: 'w1',
      event: 'listens',
      address: cluster.addresses.w1,
    });
    expect(
      error
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line)),
    ).toMatchObject([
      { time, id: 'w1', event: 'the diary is open', detail: { mode: 'slow' } },
      { event: 'the diary is closed' },
      { event: 'stopped' },
    ]);
  });
});

describe('files', slow, () => {
  test('survive a kill, and a stale lock file is ignored', async () => {
    cluster = await Cluster.start(place, fixture('diary'), ['w2', 'n1']);
    await open();
    await cluster.kill('w2');
    await cluster.boot('w2');
    await open();
    const { w2, n1 } = await cluster.states();
    expect(w2).toEqual({ lives: 2, peers: ['w2', 'n1'], seen: { n1: [1, 2] } });
    expect(n1).toEqual({ lives: 1, peers: ['w2', 'n1'], seen: { n1: [1, 2] } });
  });

  test('can be used by one server at a time, and belong to one server of one protocol', async () => {
    const serve = (...words: string[]) =>
      skerry('cluster', 'serve', ...words, '--listen', '127.0.0.1:0', '--data', 'data/w3');
    cluster = await Cluster.start(place, fixture('diary'), ['w3']);
    expect(await serve(fixture('diary'), '--id', 'w3')).toMatchObject({
      code: 64,
      out: '',
      error: expect.stringMatching(/data\/w3 .*\d/),
    });
    await cluster.kill('w3', 'SIGTERM');
    await cluster.boot('w3');
    await cluster.end();
    for (const words of [
      ['raft', '--id', 'n1'],
      [fixture('diary'), '--id', 'w9'],
    ])
      expect(await serve(...words)).toMatchObject({ code: 64, error: expect.stringContaining('w3') });
    await cluster.boot('w3');
  });

  test('an invalid folder is an error', async () => {
    writeFileSync(join(folder, 'a-file'), '');
    const { code, error } = await skerry(
      ...[
        'cluster',
        'serve',
        fixture('diary'),
        '--id',
        'w1',
        '--listen',
        '127.0.0.1:0',
        '--data',
        'a-file/inside',
      ],
    );
    expect(error).toContain('a-file/inside');
    expect(code).toBe(64);
  });
});

describe('errors', slow, () => {
  test('a port is taken', async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as { port: number };
    const { code, out, error } = await skerry(
      ...['cluster', 'serve', 'raft', '--id', 'n1', '--listen', `127.0.0.1:${port}`, '--data', 'data/taken'],
    );
    server.close();
    expect(error).toContain(`127.0.0.1:${port}`);
    expect({ code, out }).toEqual({ code: 64, out: '' });
  });

  test('an error that ends the program is printed, and the exit code is 1', async () => {
    const words = ['--id', 'n1', '--listen', '127.0.0.1:0', '--data', 'data/dead'];
    const { code, error } = await place.start(['cluster', 'serve', fixture('throwing-program'), ...words])
      .ended;
    expect(error).toContain('Error: no map to be found\n');
    expect(error).toMatch(trace);
    expect(code).toBe(1);
  });

  test('an unhandled rejection is printed, and the server continues', async () => {
    cluster = await Cluster.start(place, fixture('unhandled-rejection'), ['n1']);
    const words = ['--servers', cluster.servers, '--operations', '20'];
    await skerry('cluster', 'drive', fixture('unhandled-rejection'), ...words);
    const { code, error } = await cluster.kill('n1', 'SIGTERM');
    expect(error).toContain('Error: nobody was listening\n');
    expect(code).toBe(0);
  });

  test('an error in a handler is printed, and the server continues', async () => {
    cluster = await Cluster.start(place, fixture('diary'), ['w5']);
    const words = ['--operations', '2', '--set', 'clients=1', '--set', 'gets=0', '--reporter', 'json'];
    const driven = await skerry('cluster', 'drive', fixture('diary'), '--servers', cluster.servers, ...words);
    expect(driven.code).toBe(2);
    expect(JSON.parse(driven.out)).toMatchObject({ operations: { begun: 2, ok: 0, info: 2 } });
    const { code, error } = await cluster.kill('w5', 'SIGTERM');
    expect(error).toContain('Error: a bad question\n');
    expect(code).toBe(0);
  });
});

test('a server that runs out of file descriptors continues', slow, async () => {
  const [port] = await freePorts(1);
  const address = `n1=127.0.0.1:${port}`;
  const words = [
    'cluster',
    'serve',
    'raft',
    '--id',
    'n1',
    '--servers',
    address,
    '--data',
    'data/few',
    '--set',
  ];
  // The limit leaves room for the modules that are open while the program loads.
  const limited = [
    '-c',
    'ulimit -n 400; exec "$0" "$@"',
    process.execPath,
    main,
    ...words,
    'snapshotEntries=10',
  ];
  const server = spawn('bash', limited, { cwd: folder, stdio: ['ignore', 'pipe', 'pipe'] });
  const error = text(server.stderr);
  const closed = once(server, 'close');
  await Promise.race([once(server.stdout, 'data'), closed]);
  const hostile = Array.from({ length: 450 }, () => connect(port!, '127.0.0.1').on('error', () => {}));
  const { code } = await skerry('cluster', 'drive', 'raft', '--servers', address, '--operations', '100');
  for (const socket of hostile) socket.destroy();
  server.kill();
  const [ended] = await closed;
  expect({ code, ended }, await error).toEqual({ code: 0, ended: 0 });
  expect(await skerry('check', '.skerry/history.jsonl', '--model', 'kv')).toMatchObject({ code: 0 });
});

test('connections can be protected by a secret and TLS', slow, async () => {
  const pem = (name: string) => fileURLToPath(new URL(`../protocols/tls/${name}`, import.meta.url));
  const secret = ['--secret-file', place.write('secret.txt', 'a secret for these tests\n')];
  const tlsFlags = ['--tls-cert', pem('localhost.pem'), '--tls-key', pem('localhost.key')];
  const ca = ['--tls-ca', pem('ca.pem')];
  cluster = await Cluster.start(place, 'raft', ['n1'], [...secret, ...ca, ...tlsFlags, '--tls-mutual']);
  const state = (...words: string[]) =>
    skerry('cluster', 'state', cluster!.servers, '--budget', '1s', ...words);
  const admitted = await skerry(
    'cluster',
    'state',
    cluster.servers,
    '--budget',
    '1m',
    ...secret,
    ...ca,
    ...tlsFlags,
  );
  expect(admitted).toMatchObject({ code: 0 });
  expect(await state(...secret, ...ca)).toMatchObject({ code: 2 });
  const withoutSecret = await withEnoughTime(
    1000,
    (budget) => skerry('cluster', 'state', cluster!.servers, '--budget', budget, ...ca, ...tlsFlags),
    ({ error }) => error.includes('secret'),
  );
  expect(withoutSecret).toMatchObject({ code: 2, error: expect.stringContaining('secret') });
  expect(await state('--tls-cert', pem('localhost.pem'))).toMatchObject({ code: 64 });
  const words = ['--servers', cluster.servers, '--operations', '20', ...secret, ...ca, ...tlsFlags];
  expect(await skerry('cluster', 'drive', 'raft', ...words)).toMatchObject({ code: 0 });
});

describe('skerry cluster state', slow, () => {
  test('shows the exposed state of the servers that answer', async () => {
    const cluster = await diary('w6');
    expect(await skerry('cluster', 'state', cluster.servers, '--budget', '1m')).toMatchObject({
      code: 0,
      out: expect.stringContaining('"lives": 1'),
      error: '',
    });
    const [port] = await freePorts(1);
    const { code, out, error } = await withEnoughTime(
      1000,
      (budget) => skerry('cluster', 'state', cluster.servers, `n1=127.0.0.1:${port}`, '--budget', budget),
      ({ out }) => out.includes('lives'),
    );
    expect(JSON.parse(out)).toMatchObject({ w6: { lives: 1 }, n1: null });
    expect({ code, error }).toEqual({ code: 2, error: expect.stringContaining('n1') });
  });
});
