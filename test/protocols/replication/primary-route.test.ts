/** How clients find a server: they reach the primary through others, and skip servers that are behind. */
import { expect, test } from 'vitest';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { parseScenario } from '../../../sim/engine/index.ts';
import { logged, recorded } from '../../determinism/runs.ts';
import { loadFromValue } from '../../load.ts';

const seeds = ['1', '2', '3', '4', '5', '6'];

/** Runs a scenario without chance; what c1 was told, and the names of what was logged. */
async function told(text: string, seed: string) {
  const parsed = parseScenario(`schema: 1\nname: route\nnodes: 3\n${text}`, { file: 'x.yaml', catalogue });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const loaded = await loadFromValue('route', 'x.yaml', parsed.scenario);
  const outcome = await recorded(loaded, seed);
  const { violations, record } = outcome;
  return {
    broken: violations.map(({ check }) => check),
    types: record!.history.map(({ type }) => type),
    reads: record!.history.filter(({ f }) => f === 'get').map(({ output }) => output),
    elected: logged(outcome)
      .filter(({ name }) => name === 'primary elected')
      .map(({ host }) => host),
  };
}

test('servers pass requests on to a primary that their clients cannot reach', async () => {
  const lost = (from: string, to: string) => `    - { from: ${from}, to: ${to}, loss: 100% }`;
  // n1 hears neither the client nor n3; with n2 it has enough to be primary.
  const links = [...[lost('c1', 'n1'), lost('n1', 'c1')], ...[lost('n1', 'n3'), lost('n3', 'n1')]].join('\n');
  const text = `
protocol: replication/primary-secondary
duration: 4s
recovery: 1s
network:
  links:
${links}
workload:
  type: kv
  clients: 1
  keys: 1
  script:
    - { client: c1, at: 1s, f: put, key: x, value: 1 }
    - { client: c1, at: 2s, f: get, key: x }
    - { client: c1, at: 2s, f: cas, key: x, value: [1, 2] }
    - { client: c1, at: 3s, f: get, key: x }
checks: [linearizable]
`;
  const primaries = new Set<string>();
  for (let seed = 1; seed <= (primaries.has('n1') ? seeds.length : 50); seed += 1) {
    const { broken, types, reads, elected } = await told(text, String(seed));
    expect({ broken, types, reads }).toEqual({ broken: [], types: ['ok', 'ok', 'ok', 'ok'], reads: [1, 2] });
    if (elected.length === 1) primaries.add(elected[0]!);
  }
  expect([...primaries], 'it was primary from the first to the last in one of them').toContain('n1');
});

const cutOff = (protocol: string) => `
protocol: ${protocol}
options: { reads: any }
duration: 4s
recovery: 1s
workload:
  type: kv
  clients: 1
  keys: 1
  script:
    - { client: c1, at: 1s, f: put, key: x, value: 1 }
    - { client: c1, at: 2s, f: put, key: x, value: 2 }
${Array.from({ length: 6 }, () => '    - { client: c1, at: 2s, f: get, key: x }').join('\n')}
faults:
  - { at: 1500ms, for: 2s, partition: { groups: [[n1, n2], [n3]] } }
checks: [read-your-writes]
`;

test('a server that is behind what a session has seen sends it on', async () => {
  for (const seed of seeds) {
    const { broken, reads } = await told(cutOff('replication/primary-secondary'), seed);
    expect({ broken, reads }).toEqual({ broken: [], reads: [2, 2, 2, 2, 2, 2] });
  }
});

test('without that check, a session that does not say what it has written reads the old value', async () => {
  const all: unknown[] = [];
  for (const seed of seeds)
    all.push(...(await told(cutOff('zoo/primary-session-forgets-writes'), seed)).reads);
  expect(new Set(all)).toEqual(new Set([1, 2]));
});
