/** What clients of a sharded store can rely on. */

import { expect } from 'vitest';
import { answerOf } from '../../../protocols/building-blocks/calls.ts';
import { memberClients } from '../../../protocols/clients.ts';
import type { StoreView } from '../../../protocols/coordination/store.ts';
import type { HostId } from '../../../protocols/host.ts';
import type { RaftView } from '../../../protocols/raft/index.ts';
import type { GroupView } from '../../../protocols/shards/group.ts';
import { type ShardedStore, shardClients, shards } from '../../../protocols/shards/main.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { simulation } from '../../results.ts';

const setting = { protocol: shards, seeds: 2, options: { lockTimeout: '100ms' } } as const;
/** Of different shards, which belong to different groups at first. */
const [left, right] = ['a', 'b'];
const use = <T>(sim: ScenarioSim, client: string, task: (store: ShardedStore) => Promise<T>) =>
  sim.use(shardClients, task, client);
const hasAdopted = (group: unknown) => ((group as { machine: GroupView }).machine.adopted ?? 0) > 0;

simulation('a shard keeps its keys and its transactions when it moves', setting, (sim) =>
  sim.use(shardClients, async (store) => {
    await store.put(left, 1);
    for (const group of [0, 1, 0]) {
      await store.move(left, group);
      await store.transact([left, right], (values) => ({
        [left]: Number(values.get(left)) + 1,
        [right]: Number(values.get(right)) + 1,
      }));
    }
    expect([await store.get(left), await store.get(right)]).toEqual([4, 3]);
    await expect(store.move(left, 2)).rejects.toThrow('there is no group 2');
  }),
);

simulation('a move is completed although the client that ordered it has crashed', setting, async (sim) => {
  await use(sim, 'c2', (store) => store.put(left, 1));
  const adopted = () => sim.nodes.some((id) => Object.values(sim.exposed(id) ?? {}).some(hasAdopted));
  void answerOf(use(sim, 'c1', (store) => Promise.all([store.move(left, 0), store.move(left, 1)])));
  const isOrdered = (id: string) => {
    const { map } = sim.exposed<{ map: RaftView }>(id)!;
    return (map.machine as StoreView).revision > 0;
  };
  await sim.until(() => sim.nodes.some(isOrdered));
  expect(adopted()).toBe(false);
  sim.kill('c1');
  await sim.until(adopted);
  expect(await use(sim, 'c2', (store) => store.get(left))).toBe(1);
});

simulation(
  'a transaction whose client crashes happens completely or not at all, and blocks the others only for a while',
  // Without slow packets and syncs, which would add to the time that is measured.
  { ...setting, network: { latency: '1ms' }, disk: { sync: '1ms' } },
  async (sim) => {
    const read = (store: ShardedStore) => store.transact([left, right]).then((found) => [...found.values()]);
    const outcomes = new Set<string>();
    let blockedMs = 0;
    // Later and later, until a transaction has committed before the crash.
    for (let crashAfterMs = 1; crashAfterMs < (outcomes.has('1,1') ? 30 : 100); crashAfterMs += 2) {
      await use(sim, 'c2', (store) => store.transact([left, right], () => ({ [left]: 0, [right]: 0 })));
      const transaction = use(sim, 'c1', (store) =>
        store.transact([left, right], () => ({ [left]: 1, [right]: 1 })),
      );
      void answerOf(transaction);
      await sim.sleep(`${crashAfterMs}ms`);
      sim.kill('c1');
      const crashedMs = sim.now;
      outcomes.add(String(await use(sim, 'c2', read)));
      blockedMs = Math.max(blockedMs, sim.now - crashedMs);
      sim.restart('c1');
    }
    expect([...outcomes].sort()).toEqual(['0,0', '1,1']);
    expect(blockedMs).toBeGreaterThan(100);
    expect(blockedMs).toBeLessThan(200);
  },
);

/** A client can wait for each of three dead servers in turn, and still has time for its request. */
const replacing = { protocol: shards, nodes: 6, seeds: 2, options: { attemptTimeout: '100ms' } } as const;

simulation('every server is replaced', replacing, async (sim) => {
  await use(sim, 'c1', (store) => store.transact([left, right], () => ({ [left]: 1, [right]: 2 })));
  const leaders: HostId[] = [];
  await use(sim, 'c1', async (store) => {
    store.onLeader((leader, _, group) => {
      leaders[group] = leader;
    });
  });
  for (const old of ['n1', 'n2', 'n3']) {
    await sim.use(memberClients, (members) => members.remove(old));
    sim.kill(old);
  }
  expect(await use(sim, 'c1', (store) => store.get(left))).toBe(1);
  await use(sim, 'c2', (store) => store.move(left, 0));
  await use(sim, 'c2', (store) => store.move(left, 1));
  expect(await use(sim, 'c2', (store) => store.get(left))).toBe(1);
  expect(await use(sim, 'c1', (store) => store.get(right))).toBe(2);
  await sim.sleep('1s');
  expect(leaders).toHaveLength(2);
  for (const leader of leaders) expect(['n4', 'n5', 'n6']).toContain(leader);
  const { servers, statistics } = await use(sim, 'c2', (store) => store.status());
  expect(servers.n1).toBe(null);
  for (const [group, leader] of leaders.entries()) {
    expect(servers[leader]!.groups[group]).toMatchObject({ role: 'leader' });
  }
  expect(statistics.writes).toBeGreaterThan(0);
});

simulation(
  'a request turns to the new servers of a group as soon as the client has the new map',
  // The map arrives only after the client has begun to try the old servers again.
  { ...replacing, seeds: 1, network: { latency: '6ms' } },
  async (sim) => {
    await use(sim, 'c1', (store) => store.transact([left, right], () => ({ [left]: 1, [right]: 2 })));
    for (const old of ['n1', 'n2', 'n3']) {
      await sim.use(memberClients, (members) => members.remove(old), 'c2');
      sim.kill(old);
    }
    const read = (store: ShardedStore) => Promise.all([store.get(left), store.get(right)]);
    expect(await use(sim, 'c1', read)).toEqual([1, 2]);
  },
);

simulation(
  'ranges of keys can be split, moved and read in order',
  { protocol: shards, seeds: 2, options: { keys: 'range' } },
  async (sim) => {
    const keys = ['a', 'b', 'c', 'd', 'e'];
    await use(sim, 'c1', async (store) => {
      for (const key of keys) await store.put(key, key);
      await store.split('d');
      await store.split('b');
      await store.move('d', 1);
      await store.move('b', 1);
      await store.split('c');
    });
    await use(sim, 'c2', async (store) => {
      expect([...(await store.scan('')).values()]).toEqual(keys);
      expect([...(await store.scan('b', 'e')).keys()]).toEqual(['b', 'c', 'd']);
      await store.transact(keys, () => ({ a: 1, e: 5 }));
      expect([...(await store.transact(keys)).values()]).toEqual([1, 'b', 'c', 'd', 5]);
    });
  },
);

simulation(
  'a shard stays split although the client crashes before it has recorded that',
  { protocol: shards, seeds: 1, options: { keys: 'range' } },
  async (sim) => {
    await use(sim, 'c2', (store) => store.transact(['a', 'b'], () => ({ a: 1, b: 2 })));
    const isSplit = () =>
      sim.nodes.some((id) =>
        Object.values(sim.exposed(id) ?? {}).some(
          (group) => ((group as { machine: GroupView }).machine.split ?? 0) > 0,
        ),
      );
    void answerOf(use(sim, 'c1', (store) => store.split('b')));
    await sim.until(isSplit);
    sim.kill('c1');
    expect([...(await use(sim, 'c2', (store) => store.scan('')))]).toEqual([
      ['a', 1],
      ['b', 2],
    ]);
    await use(sim, 'c2', (store) => store.move('b', 1));
    expect(await use(sim, 'c2', (store) => store.transact(['a', 'b']))).toEqual(
      new Map([
        ['a', 1],
        ['b', 2],
      ]),
    );
  },
);
