import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { systemName } from '../../../sim/engine/scenario/machines/spec.ts';
import { loadedNamed } from '../../determinism/runs.ts';
import { loadInput, loadScenario } from '../../load.ts';

const root = realpathSync(mkdtempSync(join(tmpdir(), 'skerry-extends-')));
afterAll(() => rmSync(root, { recursive: true }));

const base = `schema: 1
name: the base
protocol: raft
options: { electionTimeout: 100ms, heartbeatInterval: 30ms }
network: { latency: { dist: uniform, min: 1ms, max: 9ms }, loss: 1% }
nemesis: { faults: [kill, pause] }
seeds: [7]
expect: failed
`;

/** Writes the files to a new folder, and loads the first one. */
async function load(files: Record<string, string>, set: string[] = []) {
  const folder = mkdtempSync(join(root, 'case-'));
  for (const [name, text] of Object.entries({ 'base.yaml': base, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const loading = await loadScenario(join(folder, Object.keys(files)[0]!), { set });
  const problems = loading.ok ? [] : loading.problems;
  return {
    ...(loading.ok && loading.loaded),
    problems: problems.map(
      ({ file, line, column, code }) => `${file.replace(`${folder}/`, '')}:${line}:${column} ${code}`,
    ),
  };
}

const changed = (changes: string, set?: string[]) =>
  load({ 'a.yaml': `extends: ./base.yaml\n${changes}` }, set);

describe('merging', () => {
  test('maps are merged key by key', async () => {
    const { scenario } = await changed('options: { heartbeatInterval: 20ms }');
    expect(scenario).toMatchObject({
      name: 'the base',
      options: { electionTimeout: 100, heartbeatInterval: 20 },
    });
  });

  test('lists and distributions replace what is inherited', async () => {
    const { scenario } = await changed(
      'nemesis: { faults: [partition] }\nnetwork: { latency: { dist: exponential, mean: 2ms } }',
    );
    expect(scenario?.nemesis?.faults.map(({ kind }) => kind)).toEqual(['partition']);
    const written = await load({
      'a.yaml': base.replace('uniform, min: 1ms, max: 9ms', 'exponential, mean: 2ms'),
    });
    expect(scenario?.network).toEqual(written.scenario!.network);
  });

  test('null removes a key, and is reported if there is none to remove', async () => {
    const { scenario } = await changed('nemesis: null');
    expect(scenario).toHaveProperty('machines');
    expect(scenario).not.toHaveProperty('nemesis');
    expect((await changed('nemsis: null')).problems).toEqual(['a.yaml:2:1 unknown-key']);
  });

  test('seeds and the expected verdict are not inherited', async () => {
    expect((await changed('')).scenario).toMatchObject({ seeds: [], expect: { verdict: 'passed' } });
  });

  test('--set and vary change inherited values', async () => {
    const { scenario } = await changed('vary: { network.loss: [5%] }', ['options.heartbeatInterval=10ms']);
    expect(scenario?.options).toMatchObject({ electionTimeout: 100, heartbeatInterval: 10 });
    expect(scenario?.varied?.at(-1)?.alternatives).toHaveLength(1);
  });

  test('the hash is that of the result, so that a change of the base counts', async () => {
    const files = { 'a.yaml': 'extends: ./base.yaml' };
    const [first, same] = [await load(files), await load(files)];
    expect(same.hash).toBe(first.hash);
    expect((await load({ ...files, 'base.yaml': `${base}nodes: 7` })).hash).not.toBe(first.hash);
  });
});

describe('the base', () => {
  test('may be a built-in scenario, in a module and in a test, too', async () => {
    const expected = { ...(await loadedNamed('raft/churn')).scenario, seeds: [], durationUs: 1_000_000 };
    const value = { extends: 'raft/churn', name: expected.name, duration: '1s' };
    expect((await load({ 'a.yaml': JSON.stringify(value) })).scenario).toEqual(expected);
    expect((await load({ 'a.scenario.ts': `export default ${JSON.stringify(value)}` })).scenario).toEqual(
      expected,
    );
    expect((await loadInput(value, {})).loaded.scenario).toEqual(expected);
  });

  test('may extend another, and its paths are relative to its own file', async () => {
    const { scenario, problems } = await load({
      'top/a.yaml': 'extends: ../middle/b.yaml\nmachines: { api: { count: 2 }, job: ./job.js }',
      'middle/b.yaml': 'extends: ./bottom/c.yaml\nduration: 3s',
      'middle/bottom/c.yaml': 'schema: 1\nname: c\nmachines: { api: ./api.js }',
      'middle/bottom/api.js': '',
      'top/job.js': '',
    });
    expect(problems).toEqual([]);
    expect(scenario).toMatchObject({
      durationUs: 3_000_000,
      machines: { api: { run: '../middle/bottom/api.js', count: 2 }, job: { run: './job.js' } },
    });
  });

  test('may name a protocol in a module next to it', async () => {
    const { scenario, problems } = await load({
      'a.yaml': 'extends: ./lib/b.yaml',
      'lib/b.yaml': base.replace('protocol: raft', 'protocol: ./mine.ts#raft'),
      'lib/mine.ts': "export { raft as protocol } from 'skerry/protocols/raft';",
    });
    expect(problems).toEqual([]);
    expect(systemName(scenario!.machines)).toBe('./lib/mine.ts#raft');
  });
});

test.each([
  ['a missing file', { 'a.yaml': 'name: a\nextends: ./none.yaml' }, 'a.yaml:2:10 not-found'],
  ['an unknown name', { 'a.yaml': 'extends: raft/chrun' }, 'a.yaml:1:10 unknown-name'],
  ['a cycle', { 'a.yaml': 'extends: ./b.yaml', 'b.yaml': '\nextends: ./a.yaml' }, 'b.yaml:2:10 conflict'],
  ['a base that is not a map', { 'a.yaml': 'extends: ./b.yaml', 'b.yaml': '[]' }, 'a.yaml:1:10 invalid-file'],
  ['an unknown base in a list', { 'a.yaml': `${base}extends: [a]` }, 'a.yaml:9:10 unknown-name'],
  ['a map of bases', { 'a.yaml': `${base}extends: { a: b }` }, 'a.yaml:9:10 invalid-value'],
  [
    'invalid YAML in the base',
    { 'a.yaml': 'extends: ./b.yaml', 'b.yaml': 'a: 1\na: 2' },
    'b.yaml:2:1 duplicate',
  ],
  [
    'an invalid value in the base',
    { 'a.yaml': 'extends: ./b.yaml\nnetwork: { loss: 2% }', 'b.yaml': base.replace('max: 9ms', 'max: 9') },
    'b.yaml:5:53 invalid-value',
  ],
  [
    'an invalid change',
    { 'a.yaml': 'extends: ./base.yaml\nnetwork: { los: 2% }' },
    'a.yaml:2:12 unknown-key',
  ],
])('%s is reported where it was written', async (_, files, problem) => {
  expect((await load(files)).problems).toEqual([problem]);
});
