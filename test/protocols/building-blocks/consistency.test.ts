/** The consistency levels of all replicated stores. */
import { describe, expect, test } from 'vitest';
import {
  type Consistency,
  consistencyLevels,
  leveledClients,
  versionedClients,
} from '../../../protocols/building-blocks/consistency.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import { raft } from '../../../protocols/raft/index.ts';
import {
  cap,
  type LeaderlessView,
  leaderless,
  multiPrimary,
  primarySecondary,
} from '../../../protocols/replication/main.ts';
import { catalogue } from '../../../scenarios/catalogue.ts';
import { parseScenario } from '../../../sim/engine/index.ts';
import { simulation } from '../../results.ts';

const levels = Object.keys(consistencyLevels) as Consistency[];
const offered = {
  raft: ['strong', 'causal', 'eventual'],
  'replication/primary-secondary': ['strong', 'causal', 'eventual', 'one'],
  'replication/leaderless': ['strong', 'quorum', 'local-quorum', 'each-quorum', 'eventual', 'one'],
} as const;

const problemsOf = (protocol: string, options: string) => {
  const text = `schema: 1\nname: x\nprotocol: ${protocol}\noptions: ${options}\nworkload: { type: kv }\n`;
  const parsed = parseScenario(text, { file: 'x.yaml', catalogue });
  return parsed.ok ? [] : parsed.problems;
};

describe('a scenario', () => {
  test.each(Object.entries(offered))('%s offers %j, and rejects other levels by name', (protocol, known) => {
    for (const level of [...levels, 'stong']) {
      const problems = problemsOf(protocol, `{ consistency: ${level} }`);
      const isKnown = (known as readonly string[]).includes(level);
      expect(problems).toMatchObject(isKnown ? [] : [{ code: 'unknown-name', name: level }]);
    }
  });

  test('may not also set an option that the level decides', () => {
    const both = problemsOf('replication/leaderless', '{ consistency: strong, readLevel: one }');
    expect(both).toMatchObject([{ code: 'conflict', line: 4 }]);
    expect(problemsOf('replication/leaderless', '{ consistency: custom, readLevel: one }')).toEqual([]);
  });
});

test('a program cannot be created with an unknown level', () => {
  const { program } = primarySecondary.roles.node;
  const options = defaultsOf(primarySecondary.options);
  expect(() => program({ ...options, consistency: 'quorum' })).toThrow(TypeError);
  const node = leaderless.roles.node;
  expect(() => node.program({ ...defaultsOf(leaderless.options), consistency: 'causal' })).toThrow(TypeError);
});

describe.each([raft, primarySecondary])('$name', (protocol) => {
  simulation(
    'one server is enough for weaker reads, but not for strong ones',
    { protocol, seeds: 3 },
    (sim) =>
      sim.use(leveledClients, async (map) => {
        await map.put('x', 1);
        await sim.sleep('1s');
        sim.kill('majority', { storage: 'keep' });
        for (const consistency of ['eventual', 'causal'] as const) {
          expect(await map.get('x', { consistency })).toBe(1);
        }
        await expect(map.get('x', { consistency: 'strong' })).rejects.toThrow();
      }),
  );

  simulation('an operation cannot choose a level that is not offered', { protocol, seeds: 1 }, (sim) =>
    sim.use(leveledClients, async (map) => {
      const startMs = sim.now;
      const overrides = { consistency: 'quorum' } as const;
      await expect(map.get('x', overrides)).rejects.toMatchObject({ name: 'Refused' });
      await expect(map.put('x', 1, overrides)).rejects.toMatchObject({ name: 'Refused' });
      expect(sim.now).toBe(startMs);
    }),
  );
});

simulation(
  'if one server acknowledges writes, no read can guarantee more',
  { protocol: primarySecondary, options: { consistency: 'one' }, seeds: 1 },
  (sim) =>
    sim.use(leveledClients, async (map) => {
      await map.put('x', 1);
      await expect(map.get('x', { consistency: 'strong' })).rejects.toMatchObject({ name: 'Refused' });
    }),
);

describe.each<{ protocol: Protocol; options: Record<string, string> }>([
  { protocol: raft, options: {} },
  { protocol: primarySecondary, options: {} },
  { protocol: leaderless, options: {} },
  { protocol: leaderless, options: { conflict: 'siblings' } },
  { protocol: multiPrimary, options: {} },
  { protocol: cap, options: { strategy: 'cp', tooFew: 'stale' } },
  { protocol: cap, options: { strategy: 'ap' } },
])('$protocol.name $options', ({ protocol, options }) => {
  simulation(
    'a read shows at least the version that it asks for',
    { protocol, options, nodes: 3, clients: 2, seeds: 2 },
    async (sim) => {
      const [writer, reader] = await Promise.all(
        ['c1', 'c2'].map((id) => sim.use(versionedClients, async (map) => map, id)),
      );
      const { version: none } = await writer!.read('x');
      expect((await reader!.read('x', { atLeast: none })).value).toBeNull();
      await writer!.put('x', 'old');
      // With siblings, a write only replaces what its client has read.
      await writer!.get('x');
      await sim.sleep('1s');
      const cut = sim.partition([
        ['n1', 'n2', 'c1'],
        ['n3', 'c2'],
      ]);
      const version = await writer!.write('x', 'new');
      const consistency = 'eventual';
      expect((await reader!.read('x', { consistency })).value).toBe('old');
      const read = (atLeast = version) => reader!.read('x', { consistency, atLeast });
      await expect(read()).rejects.toThrow();
      cut.heal();
      const found = await read();
      expect(found.value).toBe('new');
      expect((await read(found.version)).value).toBe('new');
    },
  );
});

simulation(
  'a version that was deleted and forgotten does not block reads',
  {
    protocol: leaderless,
    nodes: 3,
    seeds: 2,
    options: { tombstoneGrace: '2s', requestTimeout: '1s', antiEntropyInterval: '100ms' },
  },
  (sim) =>
    sim.use(versionedClients, async (map) => {
      const atLeast = await map.write('x', 1);
      await map.delete('x');
      await sim.until(() => sim.nodes.every((id) => sim.exposed<LeaderlessView>(id)!.versions.size === 0));
      expect((await map.read('x', { consistency: 'eventual', atLeast })).value).toBeNull();
    }),
);
