/** Reads with bounded staleness (thesis §6.4). */
import { expect } from 'vitest';
import { raft } from '../../../protocols/raft/index.ts';
import { simulation } from '../../results.ts';

const options = { consistency: 'eventual', maxAge: '2s', attemptTimeout: '50ms', requestTimeout: '500ms' };

simulation(
  'a single server answers reads as long as it knows that its data is new enough',
  { protocol: raft, seeds: 3, options },
  async (sim) => {
    const leader = await sim.leader();
    const map = sim.client();
    await map.put('x', 1);
    // All servers are asked sooner or later, and learn from the leader how old their data is.
    for (let read = 0; read < 20; read++) {
      await sim.sleep('20ms');
      await map.get('x');
    }
    const [last, ...others] = sim.nodes.filter((id) => id !== leader);
    sim.kill([leader, ...others]);
    expect(sim.isUp(last!)).toBe(true);
    expect(await map.get('x')).toBe(1);
    await sim.sleep('2s');
    await expect(map.get('x')).rejects.toThrow('no leader served read');
  },
);
