/** How fast a server gets the entries that it missed. */
import { expect } from 'vitest';
import type { Protocol } from '../../../../protocols/protocol.ts';
import { raft } from '../../../../protocols/raft/index.ts';
import { primarySecondary } from '../../../../protocols/replication/main.ts';
import { simulation } from '../../../results.ts';

const rare = { heartbeatInterval: '200ms', batchEntriesMax: 1 };
const led: readonly [Protocol, Readonly<Record<string, string | number>>][] = [
  [raft, { ...rare, electionTimeout: '1s' }],
  [primarySecondary, { ...rare, failoverTimeout: '1s' }],
];

for (const [protocol, options] of led) {
  simulation(
    `${protocol.name}: after a lost message, entries follow each other without waiting for heartbeats`,
    { protocol, options, nodes: 3, seeds: 5 },
    async (sim) => {
      const client = sim.client();
      await sim.sleep('3s'); // an election may take longer than a client waits
      await client.put('x', 0);
      const viewOf = (id: string) => sim.exposed<{ role: string; log: { lastIndex: number } }>(id)!;
      const leads = (id: string) => ['leader', 'primary'].includes(viewOf(id).role);
      const leader = sim.nodes.find(leads)!;
      const other = sim.nodes.find((id) => id !== leader)!;
      const cut = sim.partition([[other], [...sim.nodes, ...sim.clients].filter((id) => id !== other)]);
      for (let n = 1; n <= 50; n++) await client.put('x', n);
      cut.heal();
      await sim.sleep('700ms');
      expect(sim.nodes.filter(leads)).toEqual([leader]);
      expect(viewOf(other).log.lastIndex).toBe(viewOf(leader).log.lastIndex);
    },
  );
}
