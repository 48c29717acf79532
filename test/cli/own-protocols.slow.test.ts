/** What `skerry run` tells the author of a small protocol: about mistakes in it, and about what a pass has shown. */

import { describe, expect, test } from 'vitest';
import { exitCodes } from '../../sim/cli/exit.ts';
import { starterProtocol } from '../../sim/init/protocol/starter.ts';
import { scenario, skerryIn, trace, workplace } from './skerry.ts';

const { folder, write, skerry } = workplace();

/** A store on one server that keeps nothing on disk. The option `mistake` plants one. */
const store = write(
  'store.ts',
  `
const call = (host, to, kind, request) => host.call(to, kind, request, { timeoutMs: 200 });

function server(host) {
  const values = new Map();
  host.on('get', ({ key }) => values.get(key) ?? null);
  host.on('put', ({ key, value }) => void values.set(key, value));
}

function client(host, [n1], { mistake }) {
  const put = (key, value) => {
    if (mistake === 'kind') host.send(n1, 'audit', {});
    if (mistake === 'machine') host.send('N1', 'put', { key, value });
    return call(host, n1, mistake === 'call' ? 'putt' : 'put', { key, value });
  };
  const get = async (key) => {
    const value = await call(host, n1, 'get', { key });
    return mistake === 'empty' ? value.valueOf() : value;
  };
  return mistake === 'method' ? { get } : { get, put };
}

export const protocol = {
  name: 'store', about: 'A store.', guarantee: 'Linearizable.',
  assumes: { allServers: true, synchrony: true },
  options: { mistake: { type: 'choice', of: ['none', 'empty', 'method', 'kind', 'call', 'machine'], default: 'none', about: 'A bug.' } },
  roles: { node: { prefix: 'n', count: 1, program: () => server } },
  clients: { kv: client },
};
`,
);

const workload = '{ type: kv, clients: 2, rate: 20, keys: 1, cas: 0, deletes: 0 }';
const fileWith = (name: string, change: Record<string, string> = {}) =>
  write(`${name}.yaml`, scenario(`./${store}`, { nodes: '1', workload, ...change }));
const runWith = (mistake: string) =>
  skerry('run', fileWith(mistake, { options: `{ mistake: ${mistake} }` }), '--seeds', '3');

describe('a mistake is named', () => {
  test('a TypeError in the client, with its line', async () => {
    const { code, out } = await runWith('empty');
    expect(out).toMatch(/did not catch TypeError: Cannot read properties of null.*store\.ts:18/s);
    expect(code).toBe(exitCodes.violation);
  });

  // Its rejections would end up in the test runner, unless it has a process of its own.
  const built = workplace('built');
  test('a role that runs its program instead of returning it', async () => {
    built.write('eager.ts', starterProtocol('eager').replace('() => server', '(h) => server(h)'));
    const file = built.write('eager.yaml', 'protocol: ./eager.ts');
    const { code, out } = await built.skerry('run', file, '--seeds', '1');
    expect(out).toContain('must only return its program, as in program: () => server');
    expect(code).toBe(exitCodes.usage);
  });

  test('a method that the client lacks', async () => {
    const { code, out, error } = await runWith('method');
    expect(error).toContain('the workload "kv" needs the method put');
    expect(out).toBe('');
    expect(out + error).not.toMatch(trace);
    expect(code).toBe(exitCodes.usage);
  });

  test('a message without a handler, if that keeps an operation from succeeding', async () => {
    const { code, out } = await runWith('call');
    expect(out).toMatch(/inconclusive: c\d sent "putt" to n1, but no machine ever had a handler for "putt"/);
    expect(out).toContain('There are handlers for get, put.');
    expect(code).toBe(exitCodes.inconclusive);
  });

  test('a message without a handler, in a note, if everything works', async () => {
    const { code, out } = await runWith('kind');
    expect(out).toMatch(/note: c\d sent "audit" to n1, but no machine ever had a handler/);
    expect(code).toBe(exitCodes.ok);
  });

  test('a misspelled machine', async () => {
    const { code, out } = await runWith('machine');
    expect(out).toContain('sent "put" to "N1", but no machine has that name');
    expect(code).toBe(exitCodes.inconclusive);
  });
});

describe('a pass', () => {
  const paused = fileWith('paused', { faults: '[{ at: 1s, pause: [n1], for: 700ms }]' });

  test('says what it has shown, and what it has not', async () => {
    const { code, out } = await skerry('run', paused, '--seeds', '3', '--reporter', 'verbose');
    expect(out.split('\n').slice(2, 7)).toEqual([
      expect.stringMatching(/^ {2}checked: linearizable \(\d+ operations\)$/),
      '  faults: pause×3 (up to 700ms)',
      '  cluster: 1 server',
      '  assumed: all servers recover from their faults',
      '  never injected: kill, partition, packet, clock or disk faults; client crashes, pauses or clock errors',
    ]);
    expect(code).toBe(exitCodes.ok);
  });

  test('does not take the pause of a client for that of a server', async () => {
    const file = fileWith('client', { faults: '[{ at: 1s, pause: [c1], for: 700ms }]' });
    const { out } = await skerry('run', file, '--seeds', '3', '--reporter', 'verbose');
    expect(out).toContain('; server pauses; client crashes or clock errors');
  });

  test('lists a kind of fault that had no effect', async () => {
    const text = scenario(`./${store}`, {
      nodes: '1',
      workload,
      nemesis: '{ faults: [pause, clock], budget: { down: none } }',
    });
    const { code, out } = await skerry(
      'run',
      write('idle.yaml', text.replace('faults: []\n', '')),
      '--seeds',
      '3',
      '--reporter',
      'verbose',
    );
    expect(out).toMatch(/^ {2}faults: pause×\d+ \(up to .*\); clock had no effect$/m);
    expect(code).toBe(exitCodes.ok);
  });

  test('takes one line among several scenarios, apart from a warning', async () => {
    const { out } = await skerry('run', paused, fileWith('calm'), '--seeds', '3');
    expect(out).toMatch(/^✓ \S*paused .*\n {2}Only one moment was tried.*\n✓ \S*calm .*\n\n/);
  });
});

describe('the default effort', () => {
  const calm = fileWith('calm');
  const fingerprints = async (...words: string[]) => {
    const { out } = await skerryIn(folder, ['run', ...words, '--reporter', 'json'], { effort: 100_000 });
    return JSON.parse(out).results.map(({ fingerprint }: { fingerprint: string }) => fingerprint);
  };

  test('goes beyond 20 seeds for a single protocol, to the same ones with any number of workers', async () => {
    const alone = await fingerprints(calm, '--jobs', '1');
    expect(alone.length).toBeGreaterThan(100);
    expect(await fingerprints(calm, '--jobs', '2')).toEqual(alone);
  });

  test('goes on past an error in every seed, unless it bails', async () => {
    const failing = [calm, '--set', 'options.mistake=empty', '--no-shrink'];
    expect((await fingerprints(...failing)).length).toBeGreaterThan(100);
    expect(await fingerprints(...failing, '--bail')).toHaveLength(1);
  });

  test('is still cut short when its report is merged', async () => {
    const { out } = await skerryIn(folder, ['run', calm, '--reporter', 'json'], { effort: 30_000 });
    const report = JSON.parse(out);
    Object.assign(report.sweeps[0], { stopped: 'interrupt', seedsAsked: 900 });
    const merged = await skerry('merge', write('interrupted.json', JSON.stringify(report)));
    expect(merged.out).toMatch(/interrupted after \d+ of 900 seeds/);
    expect(merged.code).not.toBe(exitCodes.ok);
  });

  test('does not apply to several scenarios, chosen seeds or shards', async () => {
    expect(await fingerprints(calm, fileWith('other'))).toHaveLength(40);
    expect(await fingerprints(calm, '--seeds', '20')).toHaveLength(20);
    expect(await fingerprints(calm, '--shard', '1/2')).toHaveLength(10);
  });
});

test('an exhaustive search tries a crash that loses all unsynced data', async () => {
  write('unsynced.ts', starterProtocol('unsynced').replace("await host.disk.sync('map.next');", ''));
  const script = ['put, at: 10ms, value: 1', 'get, at: 100ms', 'get, at: 1500ms'].map(
    (operation) => `{ client: c1, key: a, f: ${operation} }`,
  );
  const file = write(
    'unsynced.yaml',
    `{ schema: 1, name: unsynced, protocol: ./unsynced.ts, nodes: 1, duration: 500ms, recovery: 2s, nemesis: { faults: [kill] },
  workload: { type: kv, clients: 1, script: [${script}] }, checks: [linearizable] }`,
  );
  expect((await skerry('run', file, '--exhaustive', '1', '--no-shrink')).code).toBe(exitCodes.violation);
});
