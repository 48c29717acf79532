/** The files that `skerry init` writes. */

export const starterScenario = (name: string): string => `# Run it:            skerry run ${name}.yaml
# More seeds:        skerry run ${name}.yaml --seeds 1000
# A slower network:  skerry run ${name}.yaml --set network.latency=80ms
# What you can use:  skerry list, skerry list kill
about: Only the first of three servers stores data. It is killed at random times and must not lose any writes.
protocol: ./${name}.ts
nodes: 3
duration: 10s                     # virtual time with faults
recovery: 5s                      # virtual time without faults: the system must recover
core: all                         # servers that recover; the default is a random majority
network:
  latency: { dist: lognormal, median: 2ms, p99: 20ms, max: 200ms }
workload: { type: kv, clients: 3, rate: 40, keys: 2 }
nemesis:
  faults: [kill, partition]
  every: { dist: exponential, mean: 2s }
  lasts: { dist: exponential, mean: 800ms, min: 100ms }
  targets: [one]
checks:
  - linearizable
  - progress: { within: 2s }
atLeast: { operations: 50, faults: 1 }
`;

export const starterProtocol = (name: string): string => `/**
 * A key-value store: the first server stores everything and writes it to disk before it answers; the others do
 * nothing yet. It is correct, but unavailable whenever the first server is down.
 *
 * What to try next:
 * - Delete the line that syncs \`map.next\` and run it again: a crash now loses data.
 * - Lose packets with \`--set network.loss=2%\`. A client that gives up makes no progress; a client that retries may
 *   execute an operation twice.
 * - Let another server take over when the first one is down: the \`linearizable\` check fails if two servers
 *   act as the leader at once.
 */
import type { Host, HostId } from 'skerry/host';

type Value = string | number | null;
type Wire = {
  get(request: { key: string }): { value: Value };
  /** Writes \`value\`; with \`from\`, only if the key holds that value. */
  put(request: { key: string; value: Value; from?: Value }): { done: boolean };
};

/** Runs at every boot: memory starts empty, the disk keeps its files. */
async function server(host: Host<Wire>): Promise<void> {
  const map = new Map<string, Value>();
  const loading = load(host).then((entries) => {
    for (const [key, value] of entries) map.set(key, value);
  });
  // Requests that arrive while the file is still loading wait for it.
  let last: Promise<unknown> = loading;

  /** Runs requests one at a time, so that each one finishes its disk writes before the next starts. */
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const result = last.then(work);
    last = result.catch(() => {});
    return result;
  };

  host.on('get', ({ key }) => inTurn(async () => ({ value: map.get(key) ?? null })));
  host.on('put', ({ key, value, from }) =>
    inTurn(async () => {
      if (from !== undefined && (map.get(key) ?? null) !== from) return { done: false };
      const after = new Map(map).set(key, value);
      await save(host, after);
      map.set(key, value);
      return { done: true };
    }),
  );
  await loading;
}

async function load(host: Host<Wire>): Promise<[string, Value][]> {
  const bytes = await host.disk.read('map', 0, await host.disk.size('map'));
  if (bytes.length === 0) return [];
  // The last crash may have come between a rename and its sync. What clients read from now on must not disappear again.
  await host.disk.syncNames();
  return JSON.parse(new TextDecoder().decode(bytes));
}

/** Replaces the file atomically: after a crash, either the old or the new one is there. */
async function save(host: Host<Wire>, map: ReadonlyMap<string, Value>): Promise<void> {
  await host.disk.truncate('map.next', 0);
  await host.disk.write('map.next', 0, new TextEncoder().encode(JSON.stringify([...map])));
  await host.disk.sync('map.next');
  await host.disk.rename('map.next', 'map');
  await host.disk.syncNames();
}

/** The client that workloads use. After an error, the operation may or may not have taken effect. */
function client(host: Host<Wire>, servers: readonly HostId[]) {
  const [first] = servers as [HostId];
  const options = { timeoutMs: 500 };
  const put = async (key: string, value: Value, from?: Value): Promise<boolean> => {
    const request = from === undefined ? { key, value } : { key, value, from };
    return (await host.call(first, 'put', request, options)).done;
  };
  return {
    get: async (key: string) => (await host.call(first, 'get', { key }, options)).value,
    put: async (key: string, value: Value) => void (await put(key, value)),
    delete: async (key: string) => void (await put(key, null)),
    cas: (key: string, from: Value, to: Value) => put(key, to, from),
  };
}

export const protocol = {
  name: '${name}',
  about: 'A key-value store on one server.',
  guarantee: 'Linearizable and durable; available while the first server is.',
  options: {},
  roles: { node: { prefix: 'n', count: 3, program: () => server } },
  clients: { kv: client },
};
`;

export const starterTest = (
  name: string,
): string => `/** Run it: npx vitest run ${name}.test.ts (assertHolds works with any test runner) */
import { fileURLToPath } from 'node:url';
import { assertHolds } from 'skerry';
import { simulate } from 'skerry/sim';
import { expect, test } from 'vitest';

const scenario = fileURLToPath(new URL('${name}.yaml', import.meta.url));

test('a write survives a power failure', () =>
  simulate({ scenario, faults: [] }, async (sim) => {
    await sim.client().put('x', 1);
    sim.kill('n1', { storage: 'lose-unsynced' });
    await sim.sleep('1s');
    sim.restart('n1');
    await sim.sleep('1s'); // it reads its disk before it answers
    expect(await sim.client().get('x')).toBe(1);
  }));

${scenarioTest(name)}`;

const scenarioTest = (
  name: string,
): string => `// Seeds run in worker threads; on a busy machine that can take longer than vitest's default of five seconds.
test('the scenario holds', { timeout: 120_000 }, async () => {
  await assertHolds(fileURLToPath(new URL('${name}.yaml', import.meta.url)), { seeds: 50 });
});
`;

/** A test that only runs the scenario. */
export const plainTest = (
  name: string,
): string => `/** Run it: npx vitest run ${name}.test.ts (assertHolds works with any test runner) */
import { fileURLToPath } from 'node:url';
import { assertHolds } from 'skerry';
import { test } from 'vitest';

${scenarioTest(name)}`;
