/** Failure files as regression tests, and `skerry replay`. */
import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { failureIn, scenario, workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();
const slow = { timeout: 60_000 };

/** A store on one server that keeps or loses its data in a restart. */
const store = (remembers: boolean) => `
async function server(host) {
  const map = new Map();
  const { disk } = host;
  const stored = ${remembers} ? await disk.read('store', 0, await disk.size('store')) : new Uint8Array();
  for (const line of new TextDecoder().decode(stored).split('\\n').filter(Boolean)) map.set(...JSON.parse(line));
  let end = stored.length;
  let last = Promise.resolve();
  const keep = async (bytes, at) => {
    await disk.write('store', at, bytes);
    await disk.sync('store');
    await disk.syncNames();
  };
  host.on('get', ({ key }) => ({ value: map.get(key) ?? null }));
  host.on('put', async ({ key, value }) => {
    const bytes = new TextEncoder().encode(JSON.stringify([key, value]) + '\\n');
    const at = end;
    end += bytes.length;
    last = last.then(() => keep(bytes, at));
    await last;
    map.set(key, value);
    return null;
  });
}
function kv(host, [n1]) {
  const put = async (key, value) => void (await host.call(n1, 'put', { key, value }, { timeoutMs: 500 }));
  return {
    get: async (key) => (await host.call(n1, 'get', { key }, { timeoutMs: 500 })).value,
    put,
    delete: (key) => put(key, null),
    cas: () => Promise.reject(new Error('it has none')),
  };
}
export const protocol = {
  name: 'store', about: 'A store.', guarantee: 'Linearizable.', options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => server } },
  clients: { kv },
};
`;

const regression = 'regressions/forgotten.json';
const edited = (change: (text: string) => string) =>
  writeFileSync(join(folder, regression), change(readFileSync(join(folder, regression), 'utf8')));

beforeAll(async () => {
  write('store.mjs', store(false));
  const lines = {
    nodes: '1',
    workload: '{ type: kv, clients: 2, rate: 30, keys: 1, cas: 0, deletes: 0 }',
    faults: '[{ at: 2s, kill: { targets: [n1] }, restartAfter: 100ms }]',
  };
  write('store.yaml', scenario('./store.mjs', lines));
  const { report } = await reported('run', 'store.yaml', '--seed', '1');
  mkdirSync(join(folder, 'regressions'));
  copyFileSync(join(folder, failureIn(report)), join(folder, regression));
}, 60_000);

describe('a failure file among scenarios', slow, () => {
  test('runs the shrunk failure with its own seed, and fails until the bug is fixed', async () => {
    const { code, report } = await reported('run', 'regressions');
    expect(code).toBe(1);
    expect(report.sweeps).toMatchObject([{ scenario: 'regressions/forgotten', verdict: 'failed', seeds: 1 }]);
    const replay = `skerry replay ${regression} --shrunk`;
    expect(report.findings).toMatchObject([{ replay, violations: [{ check: 'linearizable' }] }]);
    expect(report.findings[0]!.shrunk).toBeUndefined();

    write('store.mjs', store(true));
    const fixed = await reported('run', regression);
    write('store.mjs', store(false));
    expect(fixed.report.results).toMatchObject([{ verdict: 'passed' }]);
    expect(fixed.code).toBe(0);
  });

  test('passes once the bug is fixed, even if the scenario has checks that need its recovery phase', async () => {
    await skerry('init', 'started/ledger');
    const program = join(folder, 'started/ledger.ts');
    const correct = readFileSync(program, 'utf8');
    writeFileSync(program, correct.replace(/.*await host\.disk\.sync\('map\.next'\).*\n/, ''));
    const found = await reported('run', 'started/ledger.yaml', '--seeds', '200', '--bail');
    write('started/lost.json', readFileSync(join(folder, failureIn(found.report)), 'utf8'));
    expect(await skerry('run', 'started/lost.json')).toMatchObject({ code: 1 });
    writeFileSync(program, correct);
    expect(await skerry('run', 'started/lost.json')).toMatchObject({ code: 0 });
  });

  test('can expect to fail, for a known bug', async () => {
    edited((text) => text.replace('"expect": "passed"', '"expect": "failed"'));
    const { code, report } = await reported('run', 'regressions');
    edited((text) => text.replace('"expect": "failed"', '"expect": "passed"'));
    expect(report.sweeps).toMatchObject([{ verdict: 'failed', expected: true }]);
    expect(code).toBe(0);
  });

  test('rejects --set; other JSON files in the folder are ignored', async () => {
    const refused = await skerry('run', regression, '--set', 'nodes=2');
    expect(refused).toMatchObject({ code: 64, error: expect.stringContaining('--set') });
    write('regressions/package.json', '{ "name": "x" }');
    expect(await skerry('validate', 'regressions')).toMatchObject({ code: 0 });
  });
});

describe('replay', slow, () => {
  test('--until stops at a virtual time and shows every host; --log prints the events of one host', async () => {
    const { code, out } = await skerry('replay', regression, '--until', '2.05s', '--log', 'n1');
    expect(code).toBe(0);
    expect(out).toMatch(/^0\.\d+s {2}n1 {2}.*\n2\.000s {2}n1 {2}.*\n/);
    expect(out).toMatch(/\n.* 2\.050s .*\n {2}down: n1\n.*c1, c2\n$/);
  });

  test('--trace writes one JSON line per event', async () => {
    await skerry('replay', regression, '--shrunk', '--trace', 'trace.ndjson');
    const lines = readFileSync(join(folder, 'trace.ndjson'), 'utf8').trim().split('\n');
    const events = lines.map((line) => JSON.parse(line));
    expect(events.map(({ seq }) => seq)).toEqual(events.map((_, index) => index));
    expect(new Set(events.map(({ type }) => type))).toContain('deliver');
    expect(events.find(({ type }) => type === 'kill')).toMatchObject({
      host: 'n1',
      atUs: expect.any(Number),
    });
  });

  test('--log rejects unknown hosts, and --shrunk rejects scenarios', async () => {
    const noHost = await skerry('replay', regression, '--log', 'n7');
    expect(noHost).toMatchObject({ code: 64, error: expect.stringContaining('n1, c1, c2') });
    const noFile = await skerry('replay', 'store.yaml', '--seed', '1', '--shrunk');
    expect(noFile).toMatchObject({ code: 64, error: expect.stringContaining('--shrunk') });
  });
});
