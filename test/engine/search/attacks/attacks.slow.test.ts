/** The study of a cluster of programs, and the attacks on it. */

import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { exclusionsFor } from '../../../../sim/engine/explain/exclusions.ts';
import { parseScenario } from '../../../../sim/engine/index.ts';
import { Heartbeat } from '../../../../sim/engine/kernel/heartbeat.ts';
import { firstDifference, planOf } from '../../../../sim/engine/run/plan.ts';
import { formatScenario } from '../../../../sim/engine/scenario/notation/write.ts';
import { seedsBetween } from '../../../../sim/engine/search/seeds.ts';
import type { ScenarioValue } from '../../../../sim/main.ts';
import { runGuarded } from '../../../../sim/sandbox/harness/guarded.ts';
import { loadInput } from '../../../load.ts';
import { Profiles } from '../../../profiles.ts';
import { forRelease, isRelease } from '../../../release.ts';
import { check } from '../../../results.ts';

const fixture = (name: string) => fileURLToPath(new URL(`fixtures/${name}.js`, import.meta.url));

async function cluster(program: string, env: object, more: object) {
  const machines = { n: { run: fixture(program), count: 3, env: { PEERS: '{peers}', ...env } } };
  const given = { machines, workload: { type: 'kv' }, checks: [], ...more };
  const { scenario, catalogue } = (await loadInput(given as ScenarioValue, {})).loaded;
  const profiles = new Profiles();
  const options = { record: 'full' } as const;
  return {
    scenario,
    catalogue,
    run: (seed: string, other = scenario) => profiles.runGuarded(other, seed, catalogue, options),
    study: async (seed = '1') =>
      (await profiles.runGuarded(scenario, seed, catalogue, { untilUs: 1 })).study!,
  };
}

const store = (more: object = {}, LEADER = 'elected') => cluster('ticking-store', { LEADER }, more);
const withoutCrashes = { nemesis: { faults: ['partition', 'pause'] } };
const cache = (BUG: string) =>
  cluster('ticking-cache', { BUG }, { ...withoutCrashes, checks: ['bounded-staleness'] });

const elected = await store();

describe('the study', () => {
  test('measures a failover that is counted in ticks, whatever the seed is', async () => {
    const study = await elected.study();
    // Heartbeats are no timeouts.
    expect(study).toMatchObject({ leader: 'elected', timeoutsUs: [] });
    expect(study.failoverUs).toBeGreaterThan(2_000_000);
    expect(study.failoverUs).toBeLessThan(3_600_000);
    expect(await elected.study('7+events')).toEqual(study);
  });

  test('is named in the line of progress while it lasts', async () => {
    const [heartbeat, activities] = [new Heartbeat(), new Set<string>()];
    heartbeat.beat = (event) => void (event === 1 && activities.add(heartbeat.activity));
    await runGuarded(elected.scenario, '1', elected.catalogue, { untilUs: 1 }, heartbeat);
    expect([[...activities].join(), heartbeat.activity]).toEqual([expect.stringContaining('studying'), '']);
  });

  test.each(['none', 'n2'])('finds the leader %s, and no failover', async (leader) => {
    const study = await (await store({}, leader)).study();
    expect([study.leader, study.failoverUs]).toEqual([leader, undefined]);
  });

  test('measures when a caller gives up', async () => {
    expect((await (await cache('none')).study()).timeoutsUs!.at(-1)! / 1_000_000).toBeCloseTo(7, 0);
  });

  test('does not mistake the timeout of a best-effort broadcast for a failover', async () => {
    const { study } = await cluster('ticking-cache', { BUG: 'best-effort', WAIT: '250' }, withoutCrashes);
    expect((await study()).leader).not.toBe('elected');
  });

  test('does not mistake a write to another shard for a failover', async () => {
    const machines = { n: { run: fixture('sharded-store'), count: 2 } };
    const requests = { get: 'GET /{key}', put: 'PUT /{key} {value}' };
    const workload = { model: 'kv', target: ['http://n1', 'http://n2'], requests };
    const more = {
      network: { latency: '2ms' },
      nemesis: { faults: ['partition'] },
      checks: ['linearizable'],
    };
    const { study } = await store({ machines, workload, ...more });
    expect((await study()).leader).not.toBe('elected');
  });

  test('gives way to the scenario', async () => {
    const { study } = await store({ study: { start: '4s', failover: '9s', timeouts: ['1m'] } });
    expect(await study()).toEqual({ startUs: 4e6, leader: 'elected', failoverUs: 9e6, timeoutsUs: [60e6] });
  });

  test('makes some random faults outlast a failover', async () => {
    const outcomes = [];
    for (const seed of '1234') outcomes.push(await elected.run(seed));
    const longest = outcomes.map(({ drawn }) => /max: ([\d.]+)s/.exec(drawn!['nemesis.lasts']!)?.[1]);
    expect(longest).toContain(String((4 * outcomes[0]!.study!.failoverUs!) / 1_000_000));
  });

  test.each([
    [{ study: { leader: 'n9' } }],
    [{ workload: { type: 'kv', script: [{ client: 'c1', at: '1s', f: 'get', key: 'a', server: 'n9' }] } }],
  ])('%j names no machine', async (more) => {
    await expect(store(more)).rejects.toThrow('there is no machine "n9"');
  });
});

test('the target leader follows the elections', async () => {
  const faults = ['4s', '9s'].map((at) => ({ at, for: '4s', pause: 'leader' }));
  const { run } = await store({ faults, duration: '10s', workload: { type: 'kv', rate: 2 } });
  expect((await run('1')).record!.hits.map(({ hosts }) => hosts)).toEqual([['n3'], ['n2']]);
});

test.each([
  ['the functions of servers', { type: 'kv' }],
  ['a client file', { type: 'kv', run: fixture('client') }],
  [
    'HTTP',
    {
      model: 'kv',
      target: ['http://n1', 'http://n2', 'http://n3'],
      requests: { get: 'GET /{key}', put: 'PUT /{key} {value}' },
    },
  ],
])('a script chooses the server of each operation, for %s', async (_, workload) => {
  const servers = ['n3', 'n1', 'n2', 'n2', 'n3'];
  const script = servers.map((server) => ({ client: 'c1', at: '1s', f: 'get', key: 'a', server }));
  const { run } = await store({ workload: { ...workload, script }, checks: ['linearizable'] }, 'none');
  const { history } = (await run('1')).record!;
  expect(history.map(({ answer, output }) => answer?.by ?? `n${output}`)).toEqual(servers);
});

test('random seeds send a client file to all servers', async () => {
  const { run } = await store({ workload: { type: 'kv', run: fixture('client') } }, 'none');
  const reads = (await run('3')).record!.history.filter(({ f, type }) => f === 'get' && type === 'ok');
  expect(new Set(reads.map(({ output }) => Number(output)))).toEqual(new Set([1, 2, 3]));
});

test('the plan of a random seed records the server of each operation', async () => {
  const { scenario, run } = await store({}, 'none');
  const outcome = await run('3');
  const plan = planOf(scenario, outcome);
  const servers = plan.workload.script!.filter(({ key }) => key !== undefined).map(({ server }) => server);
  expect(new Set(servers)).toEqual(new Set(['n1', 'n2', 'n3']));
  expect(firstDifference(outcome, await run('3', plan))).toBeUndefined();
});

test('a client file is left to itself if the servers have different roles', async () => {
  const n = { run: fixture('ticking-store'), count: 3, env: { LEADER: 'none' } };
  const machines = { n, api: { run: fixture('lone-server') } };
  const { run } = await store({ machines, workload: { type: 'kv', run: fixture('client') } });
  const reads = (await run('3')).record!.history.filter(({ f, type }) => f === 'get' && type === 'ok');
  expect(new Set(reads.map(({ output }) => Number(output)))).toEqual(new Set([1]));
});

test.each([
  ['none', 'keep', undefined],
  ['none', 'lose-unsynced', 'linearizable'],
  ['pool', 'keep', 'progress'],
])(
  'attacks on a single server with the bug %s and the storage %s violate %s',
  async (BUG, storage, check) => {
    const { run } = await store({
      machines: { api: { run: fixture('lone-server'), env: { BUG } } },
      workload: {
        model: 'kv',
        target: 'http://api',
        requests: { get: 'GET /{key}', put: 'PUT /{key}/{value}' },
      },
      nemesis: { faults: ['kill'], storage: [storage] },
      checks: ['linearizable', 'progress'],
    });
    const { violations, attacks } = await run('1+attacks');
    expect(attacks!.effective['crash after an acknowledgment']).toBeGreaterThan(0);
    expect(violations[0]?.check).toBe(check);
  },
);

test('the final failovers of a script outlast a slow election, and no read goes to the server that is cut off', async () => {
  const script = [{ client: 'c1', at: '12s', f: 'put', key: 'a', value: 1 }];
  const { run } = await cluster(
    'ticking-store',
    { TICK: '800' },
    { workload: { type: 'kv', script }, duration: '13s', readBack: 'failovers', checks: ['linearizable'] },
  );
  const reads = (await run('1')).record!.history.filter(({ f, type }) => f === 'get' && type === 'ok');
  expect([reads[0]!.answer!.by, reads.at(-1)!.answer!.by]).toEqual(['n3', 'n2']);
});

describe('a minority stays down', () => {
  const requests = { get: 'GET /{key}', put: 'PUT /{key} {value}' };
  const http = (target: unknown) => ({
    workload: { model: 'kv', target, requests },
    checks: ['linearizable'],
  });

  test.each([
    [{}, true],
    [http('http://n'), true],
    [http(['http://n1', 'http://n2', 'http://n3']), true],
    [http('http://n1'), false],
    [{ workload: { type: 'kv', run: fixture('client') } }, false],
    [{ study: { leader: 'none', timeouts: [] } }, false],
    [{ assumes: { allServers: true } }, false],
    [{ assumes: { maxOutage: '10s' } }, false],
    [{ core: 'all' }, false],
  ])('with %j: %s', async (more, expected) => {
    const { scenario, catalogue } = await store({
      study: { failover: '3s', timeouts: [] },
      nemesis: {},
      ...more,
    });
    const profiles = new Profiles();
    const options = { untilUs: 1 };
    const cores = [];
    for (const seed of '1234')
      cores.push((await profiles.runGuarded(scenario, seed, catalogue, options)).drawn?.core);
    expect(cores.includes('majority')).toBe(expected);
  });

  test('but not in a counterexample that can do without that', async () => {
    const machines = { n: { run: fixture('ticking-store'), count: 3, env: { PEERS: '{peers}' } } };
    const script = [
      { client: 'c1', at: '7s', f: 'put', key: 'a', value: 1, server: 'n2' },
      { client: 'c1', at: '8s', f: 'get', key: 'a', server: 'n3' },
    ];
    const faults = [{ at: '3s', partition: { isolate: ['n3'] } }];
    const given = { machines, workload: { type: 'kv', script }, faults, core: ['n1', 'n2'] };
    const { failure } = await check(given as ScenarioValue, { seed: '1' });
    expect(failure!.shrunk!.scenario.core).toBe('all');
  });

  test('unless the user rules that out, which a failure offers', () => {
    const { scenario } = elected;
    expect(exclusionsFor(scenario, { ...scenario, core: ['n1', 'n2'] })).toEqual({ allServers: true });
    expect(exclusionsFor(scenario, scenario)).toEqual({});
  });
});

describe('attacks', () => {
  test('get the first seeds, and leave most to the other strategies', () => {
    const seeds = seedsBetween(1, 20, elected.scenario);
    expect(seeds.slice(0, 3)).toEqual(['1+attacks', '2+attacks', '3']);
    expect(seeds.filter((seed) => seed.endsWith('attacks')).length).toBeLessThan(10);
  });

  test('on a leader all take effect, and a plan repeats them', async () => {
    const { run, scenario, catalogue } = elected;
    const effective = new Set<string>();
    for (const seed of ['1+attacks', '2+attacks', '3+attacks']) {
      const outcome = await run(seed);
      for (const [name, rounds] of Object.entries(outcome.attacks!.effective))
        if (rounds > 0) effective.add(name);
      expect(Math.min(outcome.attacks!.failovers, outcome.writesUnderFaults!)).toBeGreaterThan(3);
      const plan = planOf(scenario, outcome);
      if (isRelease || seed === '1+attacks')
        expect(firstDifference(outcome, await run(seed, plan))).toBeUndefined();
      expect(formatScenario(plan, catalogue)).toMatch(/failover: .*server: n/s);
    }
    expect([...effective].sort()).toEqual([
      'conflicting writes',
      'crash after an acknowledgment',
      'failover during a catch-up',
      'isolated leader',
      'leader crashes during a write',
      'old leader meets restarted voters',
      'old messages arrive again',
      'paused leader',
      'quick failovers',
      'restarted replica leads',
      'stalled disk',
      'voter restarts during an election',
    ]);
  });

  test.each([
    ...forRelease({ faults: ['partition'] }),
    { faults: ['partition'], targets: ['leader'] },
    { faults: [{ kind: 'partition', variants: ['halves'] }] },
  ])('find the stale read of a deposed leader with nothing but %j', async (nemesis) => {
    const { run } = await store({ nemesis, checks: ['linearizable'] });
    const { violations, faults } = await run('1+attacks');
    expect([violations[0]?.check, Object.keys(faults)]).toEqual(['linearizable', ['partition']]);
  });

  test.each([{}, { swarm: false }])(
    'keep their freedom when a scenario with the nemesis %j is saved',
    async (nemesis) => {
      const { scenario, catalogue } = await store({ nemesis });
      const saved = parseScenario(formatScenario(scenario, catalogue), { file: 'a.yaml', catalogue });
      expect(saved).toMatchObject({ scenario: { varied: scenario.varied } });
    },
  );

  test('leave a seed to other faults if none of them suits', async () => {
    const { run } = await store({ nemesis: { faults: ['pause'] } }, 'none');
    expect((await run('1+attacks')).faults.pause).toBeGreaterThan(0);
  });

  test('keep to the listed kinds and to a bound on outages, and then claim no failover', async () => {
    const { run } = await store({
      assumes: { maxOutage: '500ms' },
      study: { failover: '3s' },
      nemesis: { faults: ['partition', 'packet', 'kill', 'pause', 'clock'] },
    });
    const { attacks, record, faults } = await run('1+attacks');
    expect(attacks).toMatchObject({
      failovers: 0,
      effective: { 'isolated leader': 0, 'restarted replica leads': 0 },
      tried: expect.arrayContaining(['isolated leader', 'restarted replica leads']),
    });
    expect(faults.disk).toBeUndefined();
    expect(Math.max(...record!.faults.map(({ forUs }) => forUs!))).toBe(500_000);
  });

  test.each([
    ['none', undefined],
    ...forRelease(['exits', 'no-uncaught-error']),
    ['late-fill', 'bounded-staleness'],
  ])('on a cache with the bug %s violate %s', async (bug, check) => {
    const { run } = await cache(bug);
    const first = (await run('1+attacks')).violations[0] ?? (await run('2+attacks')).violations[0];
    expect(first?.check).toBe(check);
  });
});
