/** The life of a bug: red means that it exists, for every command and every file. */

import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { isRelease } from '../release.ts';
import { failureIn, scenario, skerryIn, workplace } from './skerry.ts';

const { folder, write, skerry, reported } = workplace();
const slow = { timeout: 120_000 };

/**
 * A store on one server that keeps or loses its data in a restart.
 * @param remembers an expression that says which
 */
const store = (remembers: boolean | string) => `
async function server(host) {
  const map = new Map();
  const { disk } = host;
  const stored = (${remembers}) ? await disk.read('store', 0, await disk.size('store')) : new Uint8Array();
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

const lines = {
  nodes: '1',
  // No write after the crash hides the loss, so every seed fails.
  workload: '{ type: kv, clients: 2, rate: 30, keys: 1, cas: 0, deletes: 0, writesUntil: 1900ms }',
  faults: '[{ at: 2s, kill: { targets: [n1] }, restartAfter: 100ms }]',
};
let failure = '';
const read = (path: string) => readFileSync(join(folder, path), 'utf8');

/** The exit code, and the sign that the report starts with. */
async function signal(...words: string[]): Promise<string> {
  const { code, out } = await skerry(...words);
  return `${out[0]} ${code}`;
}
const [red, green] = ['✗ 1', '✓ 0'];
/** A regression test that passes tries thousands of other timings, unless it is given a seed. */
const onlySeed = (seed: string) => (isRelease ? [] : ['--seed', seed]);

beforeAll(async () => {
  write('store.mjs', store(false));
  write('store.yaml', scenario('./store.mjs', lines));
  failure = failureIn((await reported('run', 'store.yaml', '--seed', '1')).report);
}, 60_000);
beforeEach(() => void write('store.mjs', store(false)));

describe('the life of a bug', slow, () => {
  const kept = join('regressions', 'forgotten.yaml');
  const commands = () => [
    ['run', kept],
    ['replay', failure],
    ['replay', failure, '--no-shrink'],
    ['run', failure],
    ['replay', kept],
  ];

  /** A replay, and whether its JUnit, JSON and GitHub reports show a failure. */
  async function replayed() {
    const names = ['junit', 'json', 'github'];
    const reporters = names.flatMap((name) => ['--reporter', `${name}:out.${name}`]);
    const { code, out } = await skerry('replay', failure, ...reporters);
    const [junit, json, github] = names.map((name) => read(`out.${name}`));
    return {
      code,
      out,
      reports: [junit!.includes('<failure'), !JSON.parse(json!).ok, github!.includes('::error')],
    };
  }

  test('it is found and kept', async () => {
    expect(await signal('run', 'store.yaml', '--seed', '1')).toBe(red);
    expect(await skerry('keep', failure, 'forgotten')).toMatchObject({ code: 0, out: `${kept}\n` });
  });

  test('everything is red while it exists', async () => {
    for (const words of commands()) expect(await signal(...words), words.join(' ')).toBe(red);
    expect((await replayed()).reports).toEqual([true, true, true]);
  });

  test('its file replays in any directory, and says where its program is missing', async () => {
    mkdirSync(join(folder, 'sub'));
    const { code, out, error } = await skerryIn(join(folder, 'sub'), ['replay', join('..', failure)]);
    expect({ code, sign: out[0], error }).toEqual({ code: 1, sign: '✗', error: '' });
    rmSync(join(folder, 'store.mjs'));
    expect((await skerry('replay', failure)).error).toContain('the directory from which store.yaml was run');
  });

  test('its file runs the program of its own project, even from one with the same names', async () => {
    write('twin/store.mjs', store(true));
    write('twin/store.yaml', read('store.yaml'));
    expect(await skerryIn(join(folder, 'twin'), ['replay', join('..', failure)])).toMatchObject({ code: 1 });
  });

  test('a copy of the project runs its own program, even if the scenario was named by an absolute path', async () => {
    for (const name of ['store.mjs', 'store.yaml']) write(`first/${name}`, read(name));
    const words = [
      'run',
      join(folder, 'first/store.yaml'),
      '--seed',
      '1',
      '--no-shrink',
      '--reporter',
      'json',
    ];
    const file = failureIn(JSON.parse((await skerryIn(join(folder, 'first'), words)).out));
    cpSync(join(folder, 'first'), join(folder, 'second'), { recursive: true });
    write('first/store.mjs', store(true));
    expect(await skerryIn(join(folder, 'second'), ['replay', file, '--no-shrink'])).toMatchObject({
      code: 1,
    });
  });

  test('merge reports it even if it cannot save it', async () => {
    // A file in place of the folder stops root, too.
    write('blocked/.skerry', '');
    await skerry('run', 'store.yaml', '--seed', '1', '--reporter', 'json:blocked/part.json');
    const { code, error } = await skerryIn(join(folder, 'blocked'), ['merge', 'part.json']);
    expect({ code, error }).toEqual({ code: 1, error: expect.stringContaining('.skerry/failures') });
  });

  test('a failure that was not shrunk is replayed as it was shown', async () => {
    const { report } = await reported('run', 'store.yaml', '--seed', '3', '--no-shrink');
    expect(report.findings[0]!.replay).toMatch(/json --no-shrink$/);
  });

  test('everything is green once it is fixed', async () => {
    write('store.mjs', store(true));
    expect(await signal('run', 'store.yaml', '--seed', '1')).toBe(green);
    for (const words of commands())
      expect(await signal(...words, ...onlySeed('1')), words.join(' ')).toBe(green);
    expect(await replayed()).toEqual({
      code: 0,
      out: expect.stringMatching(/^✓[\s\S]* fixed: .* other timings/),
      reports: [false, false, false],
    });
  });

  test('it can still be kept after the fix', async () => {
    write('store.mjs', store(true));
    const late = (await skerry('keep', failure, 'late')).out.trim();
    expect(await signal('run', late, ...onlySeed('1'))).toBe(green);
    write('store.mjs', store(false));
    expect(await signal('run', late)).toBe(red);
    rmSync(join(folder, late));
  });

  // The file of the shrunk run has one line when the server restarts; that of the original run has many.
  test.each([
    ['shrunk', "(await disk.size('store')) < 40", /^✗.*cannot tell .* the original run still violates/s],
    ['original', "(await disk.size('store')) >= 40", /^✗.*not fixed/s],
  ])('a change that only makes the %s run pass is not a fix', async (_, remembers, verdict) => {
    const copy = write('copy.json', read(failure));
    write('store.mjs', store(remembers));
    const { code, out } = await skerry('replay', copy, '--trace', 'trace.ndjson');
    expect({ code, out }).toEqual({ code: 1, out: expect.stringMatching(verdict) });
    expect(await signal('run', copy)).toBe(red);
  });

  test('a server that merely starts later has not fixed it', async () => {
    write('store.mjs', store('await host.clock.sleep(20_000), false'));
    expect(await signal('run', kept)).toBe(red);
    expect((await skerry('replay', failure)).out).toContain('not fixed');
  });

  test('neither has one that only keeps the few writes of the test', async () => {
    write('store.mjs', store("(await disk.size('store')) < 40"));
    const { code, out } = await skerry('replay', kept);
    expect({ code, out }).toEqual({
      code: 1,
      out: expect.stringMatching(/not fixed: .* seed of its scenario/),
    });
  });

  test('once it is accepted, its scenario passes with other seeds, and its replay still fails', async () => {
    const accepted = await skerry('keep', failure, '--accept', 'it is only a cache');
    expect(accepted).toMatchObject({ code: 0, out: 'accepted: linearizable, after a crash\n' });
    expect(await signal('run', 'store.yaml', '--seed', '2')).toBe(green);
    expect(await signal('replay', failure)).toBe(red);
    expect(await signal('run', kept)).toBe(red);
    rmSync(join(folder, 'skerry-accepted.yaml'));
  });
});

describe('a failure file as a scenario', slow, () => {
  test('passes once the bug is fixed, even if the scenario has checks that need its recovery phase', async () => {
    await skerry('init', 'started/ledger');
    const program = join(folder, 'started/ledger.ts');
    const correct = readFileSync(program, 'utf8');
    writeFileSync(program, correct.replace(/.*await host\.disk\.sync\('map\.next'\).*\n/, ''));
    const found = await reported('run', 'started/ledger.yaml', '--seeds', '200', '--bail');
    write('started/lost.json', readFileSync(join(folder, failureIn(found.report)), 'utf8'));
    expect(await skerry('run', 'started/lost.json')).toMatchObject({ code: 1 });
    writeFileSync(program, correct);
    expect(
      await skerry('run', 'started/lost.json', ...onlySeed(found.report.findings[0]!.seed)),
    ).toMatchObject({ code: 0 });
  });

  test('rejects --set; other JSON files in the folder are ignored', async () => {
    const refused = await skerry('run', failure, '--set', 'nodes=2');
    expect(refused).toMatchObject({ code: 64, error: expect.stringContaining('--set') });
    write('regressions/package.json', '{ "name": "x" }');
    expect(await skerry('run', '--dry-run', 'regressions')).toMatchObject({ code: 0 });
  });
});

describe('replay', slow, () => {
  test('--until stops at a virtual time and shows every machine; --log prints the events of one machine', async () => {
    const { code, out } = await skerry('replay', failure, '--no-shrink', '--until', '2.05s', '--log', 'n1');
    expect(code).toBe(0);
    expect(out).toMatch(/^0\.\d+s {2}n1 {2}.*\n2\.000s {2}n1 {2}.*\n/);
    expect(out).toMatch(/\n.* 2\.050s .*\n {2}down: n1\n.*c1, c2\n$/);
  });

  test('--trace writes one JSON line per event', async () => {
    await skerry('replay', failure, '--trace', 'trace.ndjson');
    const lines = readFileSync(join(folder, 'trace.ndjson'), 'utf8').trim().split('\n');
    const events = lines.map((line) => JSON.parse(line));
    expect(events.map(({ seq }) => seq)).toEqual(events.map((_, index) => index));
    expect(new Set(events.map(({ type }) => type))).toContain('deliver');
    expect(events.find(({ type }) => type === 'kill')).toMatchObject({
      host: 'n1',
      atUs: expect.any(Number),
    });
  });

  test('--log rejects unknown machines', async () => {
    const noHost = await skerry('replay', failure, '--no-shrink', '--log', 'n7');
    expect(noHost).toMatchObject({ code: 64, error: expect.stringContaining('n1, c1, c2') });
  });
});
