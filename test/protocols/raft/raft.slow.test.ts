/** Raft servers and clients together, with and without faults. */

import { expect, test } from 'vitest';
import { isRefused, isTimedOut } from '../../../protocols/host.ts';
import { type RaftView, raft } from '../../../protocols/raft/index.ts';
import { assertHolds } from '../../../sim/assert-holds.ts';
import type { ScenarioValue } from '../../../sim/testing/input.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { repetitions } from '../../release.ts';
import { check, simulation } from '../../results.ts';

const long = process.env.SKERRY_LONG !== undefined;

const checks = [
  ...['election-safety', 'leader-append-only', 'log-matching', 'leader-completeness', 'state-machine-safety'],
  'linearizable',
];
const three = { protocol: raft, nodes: 3, seeds: 5, checks };

async function keepsLeader(sim: ScenarioSim): Promise<void> {
  const client = sim.client();
  const leader = await sim.leader();
  const term = sim.exposed<RaftView>(leader)?.term;
  for (let n = 0; n < 20; n++) {
    await client.put('x', n);
    await sim.sleep(500);
  }
  expect(await sim.leader()).toBe(leader);
  expect(sim.exposed<RaftView>(leader)?.term).toBe(term);
}

simulation('§5.2 a cluster without faults elects one leader and keeps it', three, keepsLeader);

simulation(
  '§5.6 a leader sends heartbeats often enough, even if the interval is longer than the election timeout',
  { ...three, options: { electionTimeout: '60ms', heartbeatInterval: '1s' } },
  keepsLeader,
);

simulation('§5.3 what was acknowledged survives the crash of every server', three, async (sim) => {
  const client = sim.client();
  for (let n = 0; n < 20; n++) await client.put(`k${n}`, n);
  await client.delete('k0');
  sim.kill('all');
  sim.heal();
  expect(await client.get('k0')).toBeNull();
  for (let n = 1; n < 20; n++) expect(await client.get(`k${n}`)).toBe(n);
});

simulation(
  '§8 the leader commits nothing without a majority, and continues once there is one',
  three,
  async (sim) => {
    const client = sim.client();
    await client.put('x', 1);
    sim.kill(['n1', 'n2']);
    await expect(client.put('x', 2)).rejects.toSatisfy(isTimedOut);
    sim.restart('n1');
    await sim.leader();
    expect(await client.cas('x', 2, 3)).toBeTypeOf('boolean');
  },
);

simulation(
  'requests are refused, instead of timing out, once no server has led or booted for longer than a request lasts',
  three,
  async (sim) => {
    const client = sim.client();
    await client.put('x', 1);
    sim.isolate(sim.nodes);
    const refusals: boolean[] = [];
    for (let n = 0; n < 6; n++) {
      await client.put('x', n).catch((error) => refusals.push(isRefused(error)));
    }
    expect(refusals[0]).toBe(false);
    expect(refusals.at(-1)).toBe(true);
  },
);

simulation('thesis §6.2 a leader that can send but not receive is replaced', three, async (sim) => {
  await sim.client().put('x', 1);
  const before = await sim.leader();
  sim.fault({ partition: { 'one-way': { from: 'all', to: [before] } } });
  await sim.sleep('3s');
  expect(await sim.leader()).not.toBe(before);
});

simulation(
  'thesis §9.6 a server that comes back from isolation does not depose the leader',
  three,
  async (sim) => {
    await sim.client().put('x', 1);
    const leader = await sim.leader();
    const [cutOff] = sim.nodes.filter((id) => id !== leader);
    const term = sim.exposed<RaftView>(leader)?.term;
    const isolation = sim.isolate(cutOff!);
    await sim.sleep('3s');
    isolation.heal();
    await sim.sleep('2s');
    expect(await sim.leader()).toBe(leader);
    expect(sim.exposed<RaftView>(leader)?.term).toBe(term);
  },
);

simulation('a server whose log is damaged cannot start, and the others continue', three, async (sim) => {
  const client = sim.client();
  for (let n = 0; n < 20; n++) await client.put(`k${n}`, n);
  const leader = await sim.leader();
  const damaged = sim.nodes.find((id) => id !== leader)!;
  sim.kill(damaged);
  sim.fault({ disk: { targets: [damaged], corrupt: { odds: '100%', rot: 'stored' } } });
  sim.restart(damaged);
  await sim.sleep('3s');
  expect(sim.exposed(damaged)).toBeUndefined();
  await client.put('x', 1);
  expect(await client.get('k7')).toBe(7);
});

simulation('a server ends when a sync fails, and catches up after a restart', three, async (sim) => {
  const client = sim.client();
  await client.put('x', 1);
  const leader = await sim.leader();
  const failing = sim.nodes.find((id) => id !== leader)!;
  const fault = sim.fault({ disk: { targets: [failing], 'io-error': { odds: '100%', on: 'sync' } } });
  await client.put('x', 2);
  await sim.until(() => sim.exposed(failing) === undefined);
  fault.heal();
  const applied = () => sim.nodes.map((id) => sim.exposed<RaftView>(id)?.stateHash);
  await sim.until(() => new Set(applied()).size === 1);
});

/** Few keys, and faults all the time. */
const rough: ScenarioValue = {
  protocol: raft,
  nodes: 3,
  duration: '8s',
  recovery: '5s',
  network: {
    latency: { dist: 'lognormal', median: '2ms', p99: '20ms', max: '200ms' },
    loss: '0.5%',
    duplicate: '1%',
    reorder: { odds: '1%', by: { dist: 'exponential', mean: '20ms' } },
  },
  clocks: { skew: '100ms' },
  workload: { type: 'kv', clients: 4, rate: 120, keys: 3 },
  nemesis: {
    faults: [
      { kind: 'partition', weight: 3 },
      { kind: 'packet', weight: 2 },
      { kind: 'kill', weight: 3 },
      'pause',
      'clock',
    ],
    every: { dist: 'exponential', mean: '700ms' },
    lasts: { dist: 'exponential', mean: '900ms' },
    targets: ['one', 'leader', 'minority', 'majority'],
    budget: { down: 'none' },
  },
  checks: [...checks, { progress: { within: '3s' } }],
};

const variants: Record<string, Partial<ScenarioValue>> = {
  'a single server': { nodes: 1 },
  'frequent snapshots': { options: { snapshotEntries: 5, batchCharactersMax: 200 } },
  'small messages': { nodes: 5, options: { batchEntriesMax: 1, inflightMax: 1 } },
  'no pre-vote': { options: { preVote: false } },
  'the elections of figure 2': { options: { preVote: false, checkQuorum: false } },
  'slow disks': { disk: { sync: { dist: 'uniform', min: '2ms', max: '20ms' } } },
  'many clients': { workload: { type: 'kv', clients: 12, rate: 400, keys: 3 }, duration: '4s' },
};
test.each(Object.entries(variants))('figure 3 holds under faults: %s', { timeout: 300_000 }, (_, variant) =>
  assertHolds({ ...rough, ...variant }, { seeds: long ? 200 : repetitions(4) }),
);

test('a server never exposes the leader of one term together with another term', () =>
  assertHolds({ protocol: 'raft', checks: [{ agrees: 'leader per term' }] }, { seeds: 1 }));

test('thesis §6.3 with too few sessions outcomes are unknown, but the map is correct', async () => {
  const { nemesis: _, ...faultFree } = rough;
  const workload = { type: 'kv', clients: 5, rate: 120, keys: 3 };
  const { ok, outcomes } = await check(
    { ...faultFree, faults: [], workload, options: { sessionsMax: 2 }, checks: ['linearizable'] },
    { seeds: 1 },
  );
  expect(ok).toBe(true);
  expect(outcomes[0]!.operations.info).toBeGreaterThan(0);
});
