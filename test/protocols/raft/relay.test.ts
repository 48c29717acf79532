/** A leader that clients cannot reach, with followers that can. */
import { expect } from 'vitest';
import { raft } from '../../../protocols/raft/index.ts';
import { simulate } from '../../../sim/testing/vitest.ts';

const checks = ['election-safety', 'leader-append-only', 'state-machine-safety', 'linearizable'];

simulate(
  'thesis §6.2 servers pass requests on to a leader that their clients cannot reach',
  { protocol: raft, seeds: 5, checks },
  async (world) => {
    const client = world.client();
    await client.put('x', 1);
    const leader = await world.leader();
    const [outsider] = world.nodes.filter((id) => id !== leader);
    // The other follower stands between the leader and everybody else: it has a quorum, and hears no client.
    world.partition([[leader], ['c1', outsider!]]);
    for (let n = 2; n < 12; n++) {
      expect(await client.cas('x', n - 1, n)).toBe(true);
      expect(await client.get('x')).toBe(n);
      await world.sleep(300);
    }
    expect(await world.leader()).toBe(leader);
  },
);

simulate(
  'two servers that are silent do not hide each other',
  { protocol: raft, nodes: 5, seeds: 5, checks },
  async (world) => {
    const client = world.client();
    await client.put('x', 1);
    const leader = await world.leader();
    const [dead, deaf] = world.nodes.filter((id) => id !== leader);
    world.kill(dead!, { storage: 'keep' });
    world.partition([[leader], ['c1', deaf!]]);
    for (let n = 2; n < 8; n++) expect(await client.cas('x', n - 1, n)).toBe(true);
  },
);

simulate(
  'a client goes back to the leader itself once it can be reached again',
  { protocol: raft, seeds: 3, checks, network: { latency: '1ms' } },
  async (world) => {
    const client = world.client();
    await client.put('x', 1);
    const durationOfGet = async () => {
      const before = world.now;
      await client.get('x');
      return world.now - before;
    };
    const direct = await durationOfGet();
    const cut = world.partition([[await world.leader()], ['c1']]);
    await client.get('x');
    expect(await durationOfGet()).toBeGreaterThan(direct);
    cut.heal();
    await world.sleep('2500ms');
    await client.get('x');
    expect(await durationOfGet()).toBeCloseTo(direct, 6);
  },
);
