/** Every built-in protocol gets the right verdict from a scenario of one line. A release gives each of them the default effort. */
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { JsonReport } from '../../reports/formats/json.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import type { Protocol } from '../../sim/engine/index.ts';
import { byDefault, guaranteesOf } from '../../sim/engine/scenario/guarantees.ts';
import { effortDefault } from '../../sim/engine/search/effort.ts';
import { skerryIn, workplace } from '../cli/skerry.ts';
import { isRelease } from '../release.ts';
import { runBuiltIn } from '../scenarios/built-in.ts';
import { bugsOutOfReach } from './out-of-reach.ts';

const { folder, write, skerry } = workplace();
const protocols = [...catalogue.protocols.values()];
const correct = protocols.filter(({ knownBug }) => knownBug === undefined);
const knownBad = protocols.filter(({ knownBug }) => knownBug !== undefined);

async function sweepOf(scenario: object, ...options: readonly string[]) {
  const words = [
    'run',
    write('a.yaml', JSON.stringify(scenario)),
    '--bail',
    '--no-shrink',
    '--reporter',
    'json',
  ];
  const { out } = await skerryIn(folder, [...words, ...options], { effort: effortDefault });
  const { sweeps, results }: JsonReport = JSON.parse(out);
  return {
    ...sweeps[0]!,
    violations: results.flatMap(({ violations }) => violations),
    seed: results.find(({ verdict }) => verdict === 'failed')?.seed,
  };
}

const textOf = async (scenario: string, ...options: readonly string[]) =>
  (await skerry('run', write('a.yaml', scenario), '--no-shrink', ...options)).out;

const pass = { verdict: 'passed', reasons: [], violations: [] };

test.each(correct)('$name keeps its guarantees', async ({ name }) => {
  expect(await sweepOf({ protocol: name }, ...(isRelease ? [] : ['--seeds', '2..4']))).toMatchObject(pass);
});

test.each([
  ['protocol: replication/leaderless, options: { replicas: 5, readReplicas: 1, writeReplicas: 5 }', '2..4'],
  ['protocol: replication/leaderless, options: { conflict: first-write-wins }', '2..3'],
  ['protocol: replication/multi-primary, options: { conflict: siblings }', '2..3'],
  ['protocol: raft, options: { consistency: eventual }', '2..3'],
  ['protocol: transactions/order, duration: 3s', '2..2'],
])('{ %s } passes', async (text, seeds) => {
  expect(await sweepOf(parse(`{ ${text} }`), '--seeds', seeds)).toMatchObject(pass);
});

test('a pass says what the protocol does not guarantee', async () => {
  expect(await textOf('protocol: replication/multi-primary', '--seeds', '2')).toContain(
    'does not guarantee linearizability',
  );
});

test.each([
  ['raft', false],
  ['replication/leaderless', true],
])('a pass of %s says that there was no leader to target: %s', async (protocol, isSaid) => {
  const scenario = `{ protocol: ${protocol}, duration: 2s, faults: [{ at: 1s, for: 500ms, pause: leader }] }`;
  expect(
    (await textOf(scenario, '--seeds', '1', '--reporter', 'verbose')).includes('no leader: in 1 seed'),
  ).toBe(isSaid);
});

test('asking Redlock to be fair is not reported as a bug', async () => {
  expect(await textOf('{ protocol: locks/redlock, workload: { fair: true } }', '--seeds', '1')).toMatch(
    /^\?.*Redlock cannot be fair/s,
  );
});

test('a protocol that is wrong by design says so, whether it fails or passes', async () => {
  expect(await textOf('protocol: transactions/order-naive', '--bail')).toMatch(
    /^✗.*order-naive is wrong by design/s,
  );
  expect(await textOf('protocol: zoo/one-copy', '--seeds', '2')).toMatch(
    /^✓.*has a known bug.*skerry run faults\/kill-wipe/s,
  );
});

test.each(['markdown', 'junit'])(
  'the reporter %s does not hide the known bug of a pass',
  async (reporter) => {
    expect(await textOf('protocol: zoo/one-copy', '--seeds', '2', '--reporter', reporter)).toContain(
      'has a known bug',
    );
  },
);

describe('a store with only get and put', () => {
  const storeWith = (methods: string) =>
    `protocol: ./${write(
      `store${methods.length}.ts`,
      `import { Refused } from 'skerry/host';
function server(host) {
  const values = new Map();
  host.on('get', (key) => values.get(key) ?? null);
  host.on('put', ([key, value]) => (values.set(key, value), null));
}
const kv = (host) => ({
  get: (key) => host.call('n1', 'get', key, { timeoutMs: 100 }),
  put: (key, value) => host.call('n1', 'put', [key, value], { timeoutMs: 100 }),
  ${methods}
});
export const protocol = { name: 'store', about: '', options: {}, roles: { node: { prefix: 'n', count: 1, program: () => server } }, clients: { kv } };
`,
    )}\nfaults: []`;

  test('passes, is told what was left out, and is not offered the checks of a log', async () => {
    const text = await textOf(storeWith(''), '--seeds', '1');
    expect(text).toMatch(/^✓.*No client called cas or delete\./s);
    expect(await textOf(storeWith(''), '--seeds', '1', '--reporter', 'verbose')).not.toMatch(
      /could also check.*election-safety/,
    );
  });

  test('is told what to write if it refuses every cas', async () => {
    const scenario = storeWith("cas: () => Promise.reject(new Refused('no'))");
    expect(await textOf(scenario, '--seeds', '1')).toContain(
      'if the system has no cas, write workload: { cas: 0 }',
    );
  });
});

if (isRelease)
  describe('with the default effort', () => {
    const limitations = correct.flatMap((protocol) =>
      Object.values(guaranteesOf(byDefault(protocol)).notGuaranteed!).map(
        (line) => [protocol.name, line] as const,
      ),
    );

    test.each(limitations)('%s fails with %s', async (protocol, line) => {
      expect((await sweepOf({ protocol, ...parse(line) })).verdict).toBe('failed');
    });

    const found = knownBad.filter(({ name }) => !bugsOutOfReach.includes(name));

    test.each(found)('$name fails, in a seed that its correct twin passes', async (protocol) => {
      const { verdict, seed } = await sweepOf({ protocol: protocol.name });
      expect(verdict).toBe('failed');
      expect(await violationsOfTwin(protocol, seed!)).toEqual([]);
    });

    test('that is at least nine in ten of the known-bad protocols', () => {
      process.stdout.write(
        `${found.length} of ${knownBad.length} known-bad protocols must fail from one line\n`,
      );
      expect(found.length / knownBad.length).toBeGreaterThanOrEqual(0.9);
    });
  });

/** Runs the correct programs with the settings of a known-bad variant. Protocols that are wrong in their very design have no twin. */
async function violationsOfTwin(variant: Protocol, seed: string) {
  const { roles, clients } = correct.find(({ guarantee }) => guarantee === variant.guarantee) ?? {};
  if (roles === undefined || clients === undefined || roles === variant.roles) return [];
  const twin = { ...variant, roles, clients };
  return (await runBuiltIn(`protocol: ${twin.name}`, seed, twin)).violations;
}
