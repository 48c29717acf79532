/** Every incarnation of a host runs an instance of the user's module of its own. */
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runGuarded } from '../../../sim/sandbox/harness/guarded.ts';
import { loadModule } from '../../../sim/sandbox/modules/modules.ts';
import { loadScenario } from '../../load.ts';

const folder = mkdtempSync(join(tmpdir(), 'skerry-instances-'));
const write = (name: string, text: string): string => {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
};

/** The map belongs to a module that the protocol imports, and would survive a kill. */
const store = `
import { map } from './state.ts';
const server = (host) => {
  host.on('get', ({ key }) => ({ value: map.get(key) ?? null }));
  host.on('put', ({ key, value }) => void map.set(key, value));
};
const kv = (host, [n1]) => {
  const within = { timeoutMs: 500 };
  const put = async (key, value) => void (await host.call(n1, 'put', { key, value }, within));
  return {
    get: async (key) => (await host.call(n1, 'get', { key }, within)).value,
    put,
    delete: (key) => put(key, null),
    cas: () => Promise.reject(new Error('no cas')),
  };
};
export const protocol = {
  name: 'store', about: 'A store.', guarantee: 'None.', options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => server } },
  clients: { kv },
};`;

const places = {
  'a module': 'export const map = new Map<string, unknown>();',
  'a module with a top-level await':
    'await new Promise((resolve) => setTimeout(resolve));\nexport const map = new Map();',
  'a package': "export { map } from 'keeper';",
  'the global object': 'export const map = (globalThis.keptMap ??= new Map());',
};

test.each(Object.entries(places))('a kill clears what is kept in %s', async (_, state) => {
  mkdirSync(join(folder, 'node_modules/keeper'), { recursive: true });
  write('node_modules/keeper/index.js', 'exports.map = new Map();');
  write('state.ts', state);
  write('store.ts', store);
  const file = write(
    'store.yaml',
    `schema: 1
name: a store in module variables
protocol: ./store.ts
duration: 4s
recovery: 1s
workload: { type: kv, clients: 3, rate: 30, keys: 1, cas: 0, deletes: 0 }
faults: [{ at: 2s, kill: { targets: [n1] }, restartAfter: 100ms }]
checks: [linearizable]`,
  );
  const loading = await loadScenario(file);
  if (!loading.ok) throw new Error(JSON.stringify(loading.problems));
  const { scenario, catalogue } = loading.loaded;
  const [first, again] = [
    await runGuarded(scenario, '1', catalogue),
    await runGuarded(scenario, '1', catalogue),
  ];
  expect(first).toMatchObject({ verdict: 'failed', violations: [{ check: 'linearizable' }] });
  expect(again.fingerprint).toBe(first.fingerprint);
});

test('instances share no variables, and import the same packages and modules of Node', async () => {
  const file = write(
    'counter.ts',
    `import fs, { existsSync } from 'node:fs';
let count = 0;
export const next = () => (count += 1);
export const same = () => fs.existsSync === existsSync;`,
  );
  const { exports, instance } = await loadModule(file);
  type Counter = { next(): number; same(): boolean };
  const [left, right] = [exports as Counter, instance!() as Counter];
  expect([left.next(), left.next(), right.next()]).toEqual([1, 2, 1]);
  expect(right.same()).toBe(true);
});
