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
import { simulate } from '../../../sim/testing/vitest.ts';

interface Counting {
  readonly statistics: Record<string, number>;
}

for (const protocol of [primarySecondary, leaderless, multiPrimary, raft, cap, coordination, pbft]) {
  simulate(
    `${protocol.name}: one reply has the state of every server, and the sums of their statistics`,
    { protocol, nodes: protocol === pbft ? 4 : 3, seeds: 1 },
    async (world) => {
      // A reply does not change afterwards, and does not keep the servers from counting.
      await world.use(statusClients, (store) => store.status());
      await Promise.all(['c1', 'c2', 'c3'].map((id) => world.client(id).put('x', id)));
      await world.sleep('1s');
      world.kill('n3');
      const countsOf = (id: string) => {
        const view = world.exposed<Counting & { store?: Counting }>(id)!;
        return { ...(view.store ?? view).statistics };
      };
      const up = world.nodes.filter((id) => id !== 'n3');
      const before = up.map(countsOf);
      const { servers, statistics } = await world.use(statusClients, (store) => store.status());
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
  simulate(
    `${protocol.name} ${Object.values(options)}: clients hear of a new leader`,
    { protocol, options, seeds: 2 },
    async (world) => {
      const heard: string[] = [];
      await world.use(leaderClients, async (map) => void map.onLeader((leader) => heard.push(leader)));
      await world.until(() => heard.length > 0);
      const [old] = heard;
      world.kill(old!);
      await world.until(() => heard.at(-1) !== old);
    },
  );
}

simulate('pbft: clients hear of a new primary', { protocol: pbft, seeds: 2 }, async (world) => {
  const heard: string[] = [];
  const end = await world.use(leaderClients, async (map) => map.onLeader((leader) => heard.push(leader)));
  await world.until(() => heard.length > 0);
  world.kill(heard[0]!);
  await world.client().put('x', 1);
  await world.until(() => heard.length > 1);
  expect(heard[1]).not.toBe(heard[0]);
  end();
});

simulate(
  'raft: an operator sees how far each server is behind the leader',
  { protocol: raft, seeds: 2 },
  async (world) => {
    const store = await world.use(
      clientKind<KvClient & StatusClient<RaftStatus>>('kv'),
      async (client) => client,
    );
    await store.put('x', 1);
    const leader = await world.leader();
    const [other] = world.nodes.filter((id) => id !== leader);
    // Until every server has the write, not only a majority.
    await world.sleep('200ms');
    world.kill(other!);
    await store.put('x', 2);
    await world.sleep('1s');
    const { servers } = await store.status();
    expect(servers[leader]).toMatchObject({ role: 'leader', leader });
    const { lag, lagMs } = servers[leader]!.lags[other!]!;
    expect(lag).toBe(1);
    expect(lagMs).toBeGreaterThan(900);
    expect(lagMs).toBeLessThan(1200);
  },
);

simulate('cap: one reply shows in which mode every server is', { protocol: cap, seeds: 1 }, async (world) => {
  const ask = () =>
    world.use(clientKind<StatusClient<CapView & RaftStatus>>('kv'), (store) => store.status());
  await world.sleep('1s');
  expect((await ask()).servers.n1).toMatchObject({ mode: 'normal', available: 3 });
  world.kill('n3');
  await world.sleep('1s');
  const { n1, n2, n3 } = (await ask()).servers;
  expect([n1, n2, n3]).toMatchObject([{ mode: 'degraded' }, { mode: 'degraded', available: 2 }, null]);
});

simulate(
  'cap: with the strategy ap, no server leads',
  { protocol: cap, options: { strategy: 'ap' }, seeds: 1 },
  (world) =>
    world.use(leaderClients, async (store) => {
      expect(() => store.onLeader(() => {})).toThrow('ap');
    }),
);

simulate(
  'the statistics of a primary have the average lag of its secondaries',
  { protocol: primarySecondary, nodes: 3, seeds: 2 },
  async (world) => {
    const averages = async () => (await world.use(statusClients, (store) => store.status())).statistics;
    const primary = await world.leader();
    await world.sleep('2s');
    const before = await averages();
    const paused = world.pause(world.nodes.find((id) => id !== primary)!);
    for (let at = 0; at < 10; at++) await world.client().put('x', at);
    await world.sleep('2s');
    paused.heal();
    const after = await averages();
    // One of two secondaries lacked about ten entries for half of the time.
    expect(before.averageLag).toBeLessThan(0.5);
    expect(after.averageLag).toBeGreaterThan(1.5);
    expect(after.averageLag).toBeLessThan(5);
    expect(after.averageLagMs).toBeGreaterThan(100);
  },
);
