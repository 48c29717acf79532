/** `skerry cluster drive`, against servers in processes of their own. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, test } from 'vitest';
import { nodeHost } from '../../protocols/node-host.ts';
import { freePorts } from '../contract/node.ts';
import { Cluster } from './cluster.ts';
import { withEnoughTime } from './enough-time.ts';
import { protocol as sound } from './fixtures/sound.ts';
import { fixture, workplace } from './skerry.ts';

const place = workplace();
const { folder, skerry, start, write } = place;
const slow = { timeout: 60_000 };

let cluster: Cluster | undefined;
afterEach(() => cluster?.end());

/** For the tests that do no harm to their servers. */
let store: Cluster;
const storePlace = workplace();
beforeAll(async () => {
  store = await Cluster.start(storePlace, fixture('sound'), ['n1', 'n2']);
});
afterAll(() => store.end());

const read = (path: string): string => readFileSync(join(folder, path), 'utf8');
const brisk = ['--set', 'rate=2000'];

/** Runs `skerry cluster drive` and returns its JSON report. */
async function driven(...words: readonly string[]) {
  const { code, out, error } = await skerry('cluster', 'drive', ...words, '--reporter', 'json');
  return { code, error, report: JSON.parse(out) };
}

/** Like `driven`, and then runs the command that the report suggests. Its report is added as `check`. */
async function checked(...words: readonly string[]) {
  const { report, ...rest } = await driven(...words);
  const { out } = await skerry(...report.next.split(' ').slice(1), '--reporter', 'json');
  return { report: { ...report, check: JSON.parse(out) }, ...rest };
}

describe('0: done', slow, () => {
  test('writes a history, and says how to check it', async () => {
    cluster = await Cluster.start(place, 'raft', ['n1', 'n2', 'n3']);
    const { code, error, report } = await checked(
      ...['raft', '--servers', cluster.servers, '--operations', '200', ...brisk],
      ...['--history', 'deep/raft.jsonl', '--set', 'clients=4', '--set', 'keys=2'],
    );
    expect({ code, error }).toEqual({ code: 0, error: '' });
    expect(report).toMatchObject({
      end: 'operations',
      operations: { begun: 200, ok: 200 },
      check: { verdict: 'passed', model: 'kv', operations: 200, keys: 2 },
    });
    const clients = read('deep/raft.jsonl').match(/"client":"c\d/g);
    expect(new Set(clients).size).toBe(4);
  });

  test('a second run is not confused by data from the first', async () => {
    const operations = ['--operations', '100', ...brisk];
    const words = [fixture('sound'), '--servers', store.servers, ...operations];
    const check = { verdict: 'passed', model: 'kv' };
    expect(await checked(...words)).toMatchObject({ code: 0, report: { check } });
    expect(await checked(...words)).toMatchObject({ code: 0, report: { check } });
  });

  test('a workload without a model is judged by its own check', async () => {
    cluster = await Cluster.start(place, 'events/log', ['n1']);
    const words = ['events/log', '--servers', cluster.servers, '--operations', '50'];
    expect(await checked(...words)).toMatchObject({
      code: 0,
      report: { check: { verdict: 'passed', model: 'event-log' } },
    });
  });

  test('the model is left to the user if the workload has none', async () => {
    cluster = await Cluster.start(place, 'gossip/map', ['n1']);
    const { report } = await driven(
      'gossip/map',
      '--servers',
      cluster.servers,
      '--operations',
      '5',
      ...brisk,
    );
    expect(report.next).toBe('skerry check .skerry/history.jsonl --model MODEL');
  });

  test('clients use the options of the servers, except for client options', async () => {
    cluster = await Cluster.start(place, fixture('diary'), ['w1'], ['--set', 'copies=7']);
    const words = [
      'cluster',
      'drive',
      fixture('diary'),
      '--servers',
      cluster.servers,
      '--operations',
      '3',
      ...brisk,
    ];
    const reads = ['--set', 'puts=0', '--set', 'cas=0', '--set', 'deletes=0'];
    expect(await skerry(...words, ...reads)).toMatchObject({ code: 0 });
    expect(read('.skerry/history.jsonl').match(/"value":\d/g)).toEqual(Array(3).fill('"value":7'));
    expect(await skerry(...words, ...reads, '--set', 'options.copies=5')).toMatchObject({ code: 0 });
    expect(read('.skerry/history.jsonl').match(/"value":\d/g)).toEqual(Array(3).fill('"value":5'));
  });

  test('a server that is down or not run by skerry cluster serve is reported, but is not a failure', async () => {
    const node = await nodeHost({
      id: 'n1',
      peers: {},
      folder: join(folder, 'by-hand'),
      listen: { host: '127.0.0.1', port: 0 },
    });
    try {
      void node.run(sound.roles.node.program());
      const [port] = await freePorts(1);
      const servers = `n1=127.0.0.1:${node.port},n2=127.0.0.1:${port}`;
      const { code, error, report } = await withEnoughTime(
        500,
        (budget) =>
          checked(
            ...[fixture('sound'), '--servers', servers, ...brisk],
            ...['--operations', '50', '--budget', `wait=${budget}`],
          ),
        ({ report }) => !report.silent.includes('n1'),
      );
      expect(error).toContain('n2');
      expect(report).toMatchObject({
        silent: ['n2'],
        operations: { ok: 50 },
        check: { verdict: 'passed', operations: 50 },
      });
      expect(code).toBe(0);
    } finally {
      await node.kill();
    }
  });

  test('--budget limits the run, --set changes the workload', async () => {
    const { code, report } = await withEnoughTime(
      500,
      (budget) =>
        checked(
          ...[fixture('sound'), '--servers', store.servers, '--budget', budget, ...brisk],
          ...['--set', 'gets=0', '--set', 'cas=0', '--set', 'deletes=0'],
        ),
      ({ report }) => report.operations.ok > 0,
    );
    expect(report).toMatchObject({
      tool: 'skerry',
      protocol: 'store',
      workload: 'kv',
      clients: 5,
      end: 'duration',
      latenciesMs: { p50: expect.any(Number), p99: expect.any(Number), max: expect.any(Number) },
      check: { verdict: 'passed', model: 'kv' },
    });
    expect(new Set(read('.skerry/history.jsonl').match(/"f":"\w+"/g))).toEqual(new Set(['"f":"put"']));
    expect(code).toBe(0);
  });
});

describe('1: broken', slow, () => {
  test('a store that loses its data when it is killed', async () => {
    cluster = await Cluster.start(place, fixture('sound'), ['n1']);
    const { child, ended } = start([
      ...[
        'cluster',
        'drive',
        fixture('sound'),
        '--servers',
        cluster.servers,
        '--operations',
        '100000',
        '--set',
        'rate=300',
      ],
      ...['--set', 'keys=20', '--set', 'cas=0', '--set', 'deletes=0', '--history', 'lost.jsonl'],
    ]);
    // Nothing is deleted, and most keys with a value are read before they are written again.
    const answered = () => read('lost.jsonl').split('"type":"ok"').length;
    await until(() => answered() > 150);
    await cluster.kill('n1');
    await cluster.boot('n1');
    const before = answered();
    await until(() => answered() > before + 100);
    child.kill('SIGINT');
    expect((await ended).code).toBe(130);
    expect(await skerry('check', 'lost.jsonl', '--model', 'kv')).toMatchObject({ code: 1 });
  });

  test('a client that does not catch an error', async () => {
    const store = readFileSync(fixture('store'), 'utf8').replace(
      /'(\.\.\/)+protocols\/host\.ts'/,
      "'skerry/host'",
    );
    const flawed = store.replace(
      'get: async (key: string) =>',
      "get: async (key: string) => { void Promise.reject(new Error('let go')); return ",
    );
    write(
      'careless.ts',
      `${flawed.replace('.value,\n    put:', '.value; },\n    put:')}\nexport const protocol = storeWith({});\n`,
    );
    cluster = await Cluster.start(place, './careless.ts', ['n1']);
    const words = ['./careless.ts', '--servers', cluster.servers, '--operations', '20', ...brisk];
    // In this process, vitest would see the rejection, too.
    const { code, out } = await start(['cluster', 'drive', ...words, '--reporter', 'json']).ended;
    expect(JSON.parse(out).uncaught[0]).toContain('Error: let go');
    expect(code).toBe(1);
  });
});

describe('2: unknown', slow, () => {
  test('no server answers', async () => {
    const [left, right] = await freePorts(2);
    const servers = `n1=127.0.0.1:${left},n2=127.0.0.1:${right}`;
    const { code, report } = await driven('raft', '--servers', servers, '--budget', 'wait=300ms');
    expect(report).toMatchObject({ end: 'no server', silent: ['n1', 'n2'], operations: { begun: 0 } });
    expect(code).toBe(2);
  });

  test('too few servers answer for any operation to succeed', async () => {
    cluster = await Cluster.start(
      place,
      'raft',
      ['n1', 'n2', 'n3'],
      ['--set', 'requestTimeout=100ms'],
      ['n1'],
    );
    const words = ['raft', '--servers', cluster.servers, '--operations', '10'];
    const { code, report } = await withEnoughTime(
      300,
      (budget) => checked(...words, '--budget', `wait=${budget}`),
      ({ report }) => !report.silent.includes('n1'),
    );
    expect(report).toMatchObject({ silent: ['n2', 'n3'], check: { verdict: 'inconclusive' } });
    expect(code).toBe(2);
  });
});

test('130: interrupted; the history so far is kept', slow, async () => {
  const words = ['cluster', 'drive', fixture('sound'), '--servers', store.servers, '--operations', '1000000'];
  const { child, ended } = start([...words, '--history', 'cut.jsonl', '--reporter', 'json']);
  await until(() => read('cut.jsonl').split('\n').length > 40);
  child.kill('SIGINT');
  const { code, out } = await ended;
  expect(JSON.parse(out)).toMatchObject({ end: 'interrupted' });
  expect(code).toBe(130);
  expect(await skerry('check', 'cut.jsonl', '--model', 'kv')).toMatchObject({ code: 0 });
});

test('64: servers of another protocol, or too few of them', slow, async () => {
  const other = await skerry('cluster', 'drive', 'raft', '--servers', store.servers);
  expect(other).toMatchObject({ code: 64, out: '', error: expect.stringMatching(/n1 .*store.*raft/) });
  const few = await skerry('cluster', 'drive', fixture('sound'), '--servers', store.servers.split(',')[0]!);
  expect(few).toMatchObject({ code: 64, out: '', error: expect.stringContaining('n2') });
});

async function until(look: () => boolean): Promise<void> {
  const untilMs = performance.now() + 30_000;
  for (;;) {
    try {
      if (look()) return;
    } catch {
      // The file does not exist yet.
    }
    if (performance.now() > untilMs) throw new Error('timed out');
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}
