/** A leader that clients cannot reach, with followers that can. */
import { expect } from 'vitest';
import { raft } from '../../../protocols/raft/index.ts';
import { simulation } from '../../results.ts';

const checks = ['election-safety', 'leader-append-only', 'state-machine-safety', 'linearizable'];

simulation(
  'thesis §6.2 servers pass requests on to a leader that their clients cannot reach',
  { protocol: raft, seeds: 5, checks },
  async (sim) => {
    const client = sim.client();
    await client.put('x', 1);
    const leader = await sim.leader();
    const [outsider] = sim.nodes.filter((id) => id !== leader);
    // The other follower stands between the leader and everybody else: it has a quorum, and hears no client.
    sim.partition([[leader], ['c1', outsider!]]);
    for (let n = 2; n < 12; n++) {
      expect(await client.cas('x', n - 1, n)).toBe(true);
      expect(await client.get('x')).toBe(n);
      await sim.sleep(300);
    }
    expect(await sim.leader()).toBe(leader);
  },
);

simulation(
  'two servers that are silent do not hide each other',
  { protocol: raft, nodes: 5, seeds: 5, checks },
  async (sim) => {
    const client = sim.client();
    await client.put('x', 1);
    const leader = await sim.leader();
    const [dead, deaf] = sim.nodes.filter((id) => id !== leader);
    sim.kill(dead!, { storage: 'keep' });
    sim.partition([[leader], ['c1', deaf!]]);
    for (let n = 2; n < 8; n++) expect(await client.cas('x', n - 1, n)).toBe(true);
  },
);

simulation(
  'a client goes back to the leader itself once it can be reached again',
  { protocol: raft, seeds: 3, checks, network: { latency: '1ms' } },
  async (sim) => {
    const client = sim.client();
    await client.put('x', 1);
    const durationOfGet = async () => {
      const before = sim.now;
      await client.get('x');
      return sim.now - before;
    };
    const direct = await durationOfGet();
    const cut = sim.partition([[await sim.leader()], ['c1']]);
    await client.get('x');
    expect(await durationOfGet()).toBeGreaterThan(direct);
    cut.heal();
    await sim.sleep('2500ms');
    await client.get('x');
    expect(await durationOfGet()).toBeCloseTo(direct, 6);
  },
);
