/** What operators and applications learn of a whole cluster with one call. */
import { expect } from 'vitest';
import { clientKind, type KvClient } from '../../../protocols/clients.ts';
import { coordination } from '../../../protocols/coordination/main.ts';
import { pbft } from '../../../protocols/pbft/main.ts';
import type { Protocol } from '../../../protocols/protocol.ts';
import { raft } from '../../../protocols/raft/index.ts';
import type { RaftStatus } from '../../../protocols/raft/status.ts';
import {
  type CapView,
  cap,
  leaderClients,
  leaderless,
  multiPrimary,
  primarySecondary,
  type StatusClient,
  statusClients,
} from '../../../protocols/replication/main.ts';
import { simulation } from '../../results.ts';

interface Counting {
  readonly statistics: Record<string, number>;
}

for (const protocol of [primarySecondary, leaderless, multiPrimary, raft, cap, coordination, pbft]) {
  simulation(
    `${protocol.name}: one reply has the state of every server, and the sums of their statistics`,
    { protocol, nodes: protocol === pbft ? 4 : 3, seeds: 1 },
    async (sim) => {
      // A reply does not change afterwards, and does not keep the servers from counting.
      await sim.use(statusClients, (store) => store.status());
      await Promise.all(['c1', 'c2', 'c3'].map((id) => sim.client(id).put('x', id)));
      await sim.sleep('1s');
      sim.kill('n3');
      const countsOf = (id: string) => {
        const view = sim.exposed<Counting & { store?: Counting }>(id)!;
        return { ...(view.store ?? view).statistics };
      };
      const up = sim.nodes.filter((id) => id !== 'n3');
      const before = up.map(countsOf);
      const { servers, statistics } = await sim.use(statusClients, (store) => store.status());
      expect(servers.n3).toBe(null);
      const reported = (id: string, name: string) => (servers[id] as Counting).statistics[name]!;
      // The servers go on counting while the client waits for n3, which may have been their leader.
      for (const [at, id] of up.entries()) {
        for (const [name, after] of Object.entries(countsOf(id))) {
          expect(reported(id, name), name).toBeGreaterThanOrEqual(before[at]![name]!);
          expect(reported(id, name), name).toBeLessThanOrEqual(after);
        }
      }
      for (const [name, sum] of Object.entries(statistics)) {
        expect([name, sum]).toEqual([name, up.reduce((all, id) => all + reported(id, name), 0)]);
      }
      expect(Object.keys(statistics)).not.toHaveLength(0);
    },
  );
}

const led: readonly [Protocol, options?: Readonly<Record<string, string>>][] = [
  [raft],
  [coordination],
  [primarySecondary],
  [cap, { strategy: 'cp' }],
  [cap, { strategy: 'ca' }],
];
for (const [protocol, options = {}] of led) {
  simulation(
    `${protocol.name} ${Object.values(options)}: clients hear of a new leader`,
    { protocol, options, seeds: 2 },
    async (sim) => {
      const heard: string[] = [];
      await sim.use(leaderClients, async (map) => void map.onLeader((leader) => heard.push(leader)));
      await sim.until(() => heard.length > 0);
      const [old] = heard;
      sim.kill(old!);
      await sim.until(() => heard.at(-1) !== old);
    },
  );
}

simulation('pbft: clients hear of a new primary', { protocol: pbft, seeds: 2 }, async (sim) => {
  const heard: string[] = [];
  const end = await sim.use(leaderClients, async (map) => map.onLeader((leader) => heard.push(leader)));
  await sim.until(() => heard.length > 0);
  sim.kill(heard[0]!);
  await sim.client().put('x', 1);
  await sim.until(() => heard.length > 1);
  expect(heard[1]).not.toBe(heard[0]);
  end();
});

simulation(
  'raft: an operator sees how far each server is behind the leader',
  { protocol: raft, seeds: 2 },
  async (sim) => {
    const store = await sim.use(
      clientKind<KvClient & StatusClient<RaftStatus>>('kv'),
      async (client) => client,
    );
    await store.put('x', 1);
    const leader = await sim.leader();
    const [other] = sim.nodes.filter((id) => id !== leader);
    // Until every server has the write, not only a majority.
    await sim.sleep('200ms');
    sim.kill(other!);
    await store.put('x', 2);
    await sim.sleep('1s');
    const { servers } = await store.status();
    expect(servers[leader]).toMatchObject({ role: 'leader', leader });
    const { lag, lagMs } = servers[leader]!.lags[other!]!;
    expect(lag).toBe(1);
    expect(lagMs).toBeGreaterThan(900);
    expect(lagMs).toBeLessThan(1200);
  },
);

simulation('cap: one reply shows in which mode every server is', { protocol: cap, seeds: 1 }, async (sim) => {
  const ask = () => sim.use(clientKind<StatusClient<CapView & RaftStatus>>('kv'), (store) => store.status());
  await sim.sleep('1s');
  expect((await ask()).servers.n1).toMatchObject({ mode: 'normal', available: 3 });
  sim.kill('n3');
  await sim.sleep('1s');
  const { n1, n2, n3 } = (await ask()).servers;
  expect([n1, n2, n3]).toMatchObject([{ mode: 'degraded' }, { mode: 'degraded', available: 2 }, null]);
});

simulation(
  'cap: with the strategy ap, no server leads',
  { protocol: cap, options: { strategy: 'ap' }, seeds: 1 },
  (sim) =>
    sim.use(leaderClients, async (store) => {
      expect(() => store.onLeader(() => {})).toThrow('ap');
    }),
);

simulation(
  'the statistics of a primary have the average lag of its secondaries',
  { protocol: primarySecondary, nodes: 3, seeds: 2 },
  async (sim) => {
    const averages = async () => (await sim.use(statusClients, (store) => store.status())).statistics;
    const primary = await sim.leader();
    await sim.sleep('2s');
    const before = await averages();
    const paused = sim.pause(sim.nodes.find((id) => id !== primary)!);
    for (let at = 0; at < 10; at++) await sim.client().put('x', at);
    await sim.sleep('2s');
    paused.heal();
    const after = await averages();
    // One of two secondaries lacked about ten entries for half of the time.
    expect(before.averageLag).toBeLessThan(0.5);
    expect(after.averageLag).toBeGreaterThan(1.5);
    expect(after.averageLag).toBeLessThan(5);
    expect(after.averageLagMs).toBeGreaterThan(100);
  },
);
