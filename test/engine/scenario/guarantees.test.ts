/** How the declarations of a protocol become the defaults of its scenarios. */

import { describe, expect, test } from 'vitest';
import type { Protocol } from '../../../protocols/protocol.ts';
import { catalogue as builtIn } from '../../../scenarios/catalogue.ts';
import { type Catalogue, parseScenario, type Scenario } from '../../../sim/engine/index.ts';
import { guaranteesIn, keepsGuarantees } from '../../../sim/engine/scenario/guarantees.ts';
import { formatScenario } from '../../../sim/engine/scenario/notation/write.ts';

const { guarantees: _, assumes: __, validate: ___, ...store } = builtIn.protocols.get('raft')!;

/** A catalogue in which the protocol `mine` is a store with these declarations. */
const declaring = (declarations: object): Catalogue => ({
  ...builtIn,
  protocols: new Map(builtIn.protocols).set('mine', { ...store, name: 'mine', ...declarations } as Protocol),
});

function problemsOf(text: string, catalogue = builtIn): string[] {
  const parsed = parseScenario(text, { file: 'a.yaml', catalogue });
  return parsed.ok ? [] : parsed.problems.map(({ line, message, hint }) => `${line}: ${message} (${hint})`);
}

function read(text: string, catalogue = builtIn): Scenario {
  const parsed = parseScenario(text, { file: 'a.yaml', catalogue });
  if (!parsed.ok) throw new Error(String(problemsOf(text, catalogue)));
  return parsed.scenario;
}

const checksOf = (text: string, catalogue = builtIn) => read(text, catalogue).checks.map(({ name }) => name);

describe("a user's guarantees", () => {
  const mine = declaring({
    guarantees: {
      workload: { type: 'few-values', gets: 9 },
      operations: ['get', 'put'],
      checks: [{ convergence: { settle: '3s' } }, 'election-safety'],
      faults: ['disk'],
    },
  });

  test('choose the workload, its operations, the checks and the kinds of faults', () => {
    expect(read('protocol: mine', mine)).toMatchObject({
      workload: { type: 'few-values', options: { gets: 9, puts: 3, cas: 0, deletes: 0 } },
      checks: [{ name: 'convergence', options: { settle: 3000 } }, { name: 'election-safety' }],
      nemesis: { faults: [{ kind: 'disk' }] },
    });
  });

  test('give way to what the scenario writes, even after it has been saved', () => {
    const scenario = read(
      '{ protocol: mine, workload: { gets: 4 }, checks: [causal], nemesis: { faults: [kill] } }',
      mine,
    );
    const expected = {
      workload: { options: { gets: 4 } },
      checks: [{ name: 'causal' }],
      nemesis: { faults: [{ kind: 'kill' }] },
    };
    expect([scenario, read(formatScenario(scenario, mine), mine)]).toMatchObject([expected, expected]);
  });

  test('cannot go unchecked for lack of facts', () => {
    expect(read('protocol: mine', mine).checks[1]!.options.optional).toBe(false);
  });

  test('are not dropped if the run is too short for their bound', () => {
    const text = 'protocol: mine\nrecovery: 1s';
    const guaranteeing = (check: object) => declaring({ guarantees: { checks: [check] } });
    expect(problemsOf(text, guaranteeing({ 'goodput-recovers': { within: '5s' } }))).toEqual([
      expect.stringContaining('make the recovery phase longer'),
    ]);
    expect(checksOf('{ protocol: locks/single-node, duration: 1s, recovery: 1s }')).toContain('lock-freed');
  });

  test('apply to an entry of machines, but not to a workload that uses another client', () => {
    expect(checksOf('{ machines: { db: { protocol: mine } }, workload: { type: kv } }', mine)).toContain(
      'convergence',
    );
    expect(checksOf('{ protocol: mine, workload: { type: versioned-kv } }', mine)).not.toContain(
      'convergence',
    );
  });

  test.each(['cas: 1', 'script: [{ client: c1, at: 1s, f: cas }]'])(
    'rule out the workload { %s }',
    (section) => {
      expect(problemsOf(`protocol: mine\nworkload: { ${section} }`, mine)).toEqual([
        '2: "mine" does not support cas (remove this; it supports get and put)',
      ]);
    },
  );

  test.each([
    [{ checks: ['linearisable'] }, 'linearizable'],
    [{ checks: ['siblings-kept'] }, 'cannot check the operations'],
    [{ checks: [] }, 'checks'],
    [{ check: [] }, 'checks'],
    [{ workload: { type: 'lock' } }, 'needs a lock client'],
    [{ workload: { putz: 1 } }, 'puts'],
    [{ operations: ['get', 'set'] }, 'unknown operation "set"'],
    [{ operations: ['put'] }, 'cannot do without get'],
    [{ faults: ['kil'] }, 'kill'],
    [{ faults: ['kill', 'kill'] }, 'listed twice'],
    [() => JSON.parse(''), 'threw SyntaxError'],
  ])('are rejected at the line of the protocol if they are %j', (guarantees, text) => {
    const pattern = new RegExp(`^2: in the \\w+ of "mine": .*${text}`);
    expect(problemsOf('name: a\nprotocol: mine', declaring({ guarantees }))).toEqual([
      expect.stringMatching(pattern),
    ]);
  });
});

describe('built-in protocols', () => {
  test.each([
    ['replication/leaderless', 'readReplicas: 1, writeReplicas: 3', 'linearizable', 'election-safety'],
    ['replication/leaderless', 'readReplicas: 1, writeReplicas: 2', 'convergence', 'linearizable'],
    ['replication/leaderless', 'writeBack: false', 'bounded-staleness', 'linearizable'],
    ['replication/leaderless', 'sloppyQuorum: true', 'convergence', 'fresh-at-rest'],
    ['replication/leaderless', 'consistency: local-quorum, regions: 2', 'convergence', 'bounded-staleness'],
    ['replication/multi-primary', 'conflict: siblings', 'siblings-kept', 'convergence'],
    ['replication/primary-secondary', 'mode: asynchronous', 'followers-catch-up', 'leader-completeness'],
    ['replication/cap', 'strategy: ap', 'convergence', 'linearizable'],
    ['raft', 'consistency: causal', 'causal', 'linearizable'],
    ['caching', 'invalidation: none', 'fresh-as-promised', 'feed-applied'],
    ['locks/redlock', '', 'mutual-exclusion', 'fencing'],
    ['transactions/tcc', '', 'transactions-whole', 'atomic-commitment'],
  ])('%s with { %s } guarantees %s, and not %s', (protocol, options, guaranteed, other) => {
    const checks = checksOf(`{ protocol: ${protocol}, options: { ${options} } }`);
    expect([checks.includes(guaranteed), checks.includes(other)]).toEqual([true, false]);
  });

  test('assume what their options need', () => {
    const text = '{ protocol: replication/primary-secondary, options: { reads: leased, driftPpm: 70 } }';
    expect(read(text).assumes).toMatchObject({ driftPpmMax: 70 });
  });

  test('all load from one line, and say either what they do not guarantee or what their bug is', () => {
    for (const { name, knownBug } of builtIn.protocols.values()) {
      const { notGuaranteed } = guaranteesIn(read(`protocol: ${name}`), builtIn);
      expect([name, notGuaranteed === undefined]).toEqual([name, knownBug !== undefined]);
      for (const line of Object.values(notGuaranteed ?? {}))
        expect(problemsOf(line.startsWith('protocol') ? line : `protocol: ${name}\n${line}`)).toEqual([]);
    }
  });
});

describe('impossible settings', () => {
  test.each([
    ['replication/leaderless', 'options: { writeReplicas: 4 }', 'write writeReplicas: 3'],
    ['replication/leaderless', 'options: { replicas: 7 }', 'write nodes: 7'],
    ['replication/leaderless', 'nodes: 2', 'set the option replicas to 2'],
    ['replication/leaderless', 'options: { regions: 4 }', 'write replicas: 4'],
    ['replication/leaderless', 'options: { readLevel: all, readReplicas: 1 }', 'remove one'],
    ['replication/leaderless', 'vary: { options.readLevel: [one] }', 'list the checks'],
    ['replication/primary-secondary', 'options: { acknowledgements: 3 }', 'write nodes: 4'],
    ['replication/primary-secondary', 'options: { acknowledgements: 1, mode: asynchronous }', 'remove it'],
    ['replication/cap', 'options: { availableMin: 4 }', 'write nodes: 4'],
    ['replication/cap', 'options: { conflict: siblings }', 'strategy: ap'],
    ['replication/primary-secondary', 'vary: { options.acknowledgements: [2] }', 'list the checks'],
    ['replication/leaderless', 'options: { tombstoneGrace: 1s }', 'write tombstoneGrace: 6000ms'],
    ['raft', 'options: { maxAge: 1s }', 'consistency: eventual'],
    ['caching', 'options: { copies: 4 }', 'write nodes: 4'],
    ['shards', 'options: { replicas: 5 }', 'write nodes: 5'],
    ['locks/redlock', 'options: { ttl: 30s }', 'raise ttlMax'],
    ['ids/snowflake', 'options: { workerBits: 1 }', 'raise workerBits'],
    ['election', 'options: { electionTimeout: 10ms }', 'shorten heartbeatInterval'],
    ['transactions/shop', 'nodes: 5', 'write nodes: \\{ orchestrator: 2'],
    ['transactions/saga', 'faults: [{ at: 1s, kill: orchestator }]', 'orchestrator'],
  ])('%s with %s is rejected at that line, with a cure', (protocol, line, cure) => {
    expect(problemsOf(`protocol: ${protocol}\n${line}`)).toEqual([
      expect.stringMatching(new RegExp(`^2: .*${cure}`)),
    ]);
  });

  test('are found in an entry of machines', () => {
    expect(problemsOf('machines:\n  db:\n    protocol: replication/leaderless\n    count: 2')).toEqual([
      expect.stringMatching(/^4: 3 replicas/),
    ]);
  });

  test('are out of bounds for seeds and for shrinking, like those that change the guarantee', () => {
    const scenario = read('{ protocol: replication/leaderless, options: { replicas: 4 } }');
    const changes = [
      { nodes: { node: 4 } },
      { nodes: { node: 3 } },
      { options: { ...scenario.options, readLevel: 'one' } },
    ];
    expect(changes.map((change) => keepsGuarantees(scenario, { ...scenario, ...change }, builtIn))).toEqual([
      true,
      false,
      false,
    ]);
  });
});

test.each([
  ['discovery/gossip', { node: 5, instance: 4 }],
  ['caching', { cache: 5, store: 1 }],
  ['transactions/two-phase-commit', { coordinator: 1, participant: 5 }],
])('nodes: 5 is for the obvious role of %s', (protocol, nodes) => {
  expect(read(`{ protocol: ${protocol}, nodes: 5 }`).nodes).toEqual(nodes);
});
