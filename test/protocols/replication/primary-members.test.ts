/** Changing the members of a primary and its secondaries, and failovers that do not wait for dead servers. */

import { describe, expect } from 'vitest';
import { memberClients } from '../../../protocols/clients.ts';
import { type PrimarySecondaryView, primarySecondary } from '../../../protocols/replication/main.ts';
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { simulation } from '../../results.ts';

const checks = ['election-safety', 'leader-completeness', 'state-machine-safety', 'linearizable'];
const stage = { protocol: primarySecondary, nodes: 3, seeds: 5, checks };
const viewOf = (sim: ScenarioSim, id: string) => sim.exposed<PrimarySecondaryView>(id);
const change = (sim: ScenarioSim, kind: 'add' | 'remove', server: string) =>
  sim.use(memberClients, (members) => members[kind](server));

/** The primary of three servers, and then its secondaries. */
async function primaryAndSecondaries(sim: ScenarioSim): Promise<readonly string[]> {
  await sim.client().put('x', 1);
  const primary = sim.nodes.find((id) => viewOf(sim, id)?.role === 'primary')!;
  return [primary, ...sim.nodes.filter((id) => id !== primary)];
}

describe('members', () => {
  for (const mode of ['synchronous', 'semi-synchronous']) {
    const title = `a ${mode} primary that is removed hands over to one of the others`;
    simulation(title, { ...stage, options: { mode } }, async (sim) => {
      const [before] = await primaryAndSecondaries(sim);
      await change(sim, 'remove', before!);
      await sim.client().put('x', 2);
      const after = sim.nodes.find((id) => viewOf(sim, id)?.role === 'primary')!;
      expect(after).not.toBe(before);
      expect(viewOf(sim, after)?.configuration.voters).not.toContain(before);
      expect(viewOf(sim, after)?.quorums.replicas).toBe(2);
    });
  }

  simulation('a server counts again after it has been removed and added', stage, async (sim) => {
    const [primary, left, right] = await primaryAndSecondaries(sim);
    await change(sim, 'remove', left!);
    await change(sim, 'add', left!);
    sim.kill(right!, { storage: 'keep' });
    await sim.client().put('x', 2);
    expect(viewOf(sim, primary!)?.configuration.voters).toContain(left);
    expect(viewOf(sim, left!)?.lastApplied).toBeGreaterThan(2);
  });

  simulation('a server that is down is not added, and the others continue without it', stage, async (sim) => {
    const [primary, secondary] = await primaryAndSecondaries(sim);
    await change(sim, 'remove', secondary!);
    sim.kill(secondary!, { storage: 'keep' });
    await expect(change(sim, 'add', secondary!)).rejects.toThrow();
    expect(viewOf(sim, primary!)?.configuration.voters).toHaveLength(2);
    await sim.client().put('x', 2);
  });
});

simulation(
  'a synchronous primary acknowledges no write while a secondary is down',
  { ...stage, options: { mode: 'synchronous' } },
  async (sim) => {
    const [, secondary] = await primaryAndSecondaries(sim);
    sim.kill(secondary!, { storage: 'keep' });
    await expect(sim.client().put('x', 2)).rejects.toThrow();
    sim.restart(secondary!);
    await sim.client().put('x', 3);
  },
);

describe('a primary in the mode in-sync', () => {
  const inSync = { ...stage, options: { mode: 'in-sync' } };

  simulation('waits for every secondary that replies', inSync, async (sim) => {
    const [primary, ...secondaries] = await primaryAndSecondaries(sim);
    await sim.client().put('x', 2);
    const stored = viewOf(sim, primary!)!.commitIndex;
    for (const id of secondaries) expect(viewOf(sim, id)!.log.lastIndex).toBeGreaterThanOrEqual(stored);
  });

  simulation('goes on without a dead one, also after a failover', inSync, async (sim) => {
    const [primary] = await primaryAndSecondaries(sim);
    sim.kill(primary!, { storage: 'keep' });
    // A request during the failover may time out, waiting for the dead primary both directly and through relays.
    const isPrimary = (id: string) => viewOf(sim, id)?.role === 'primary';
    await sim.until(() => sim.nodes.some(isPrimary), { what: 'the failover' });
    await sim.client().put('x', 2);
    const startMs = sim.now;
    await sim.client().put('x', 3);
    expect(await sim.client().get('x')).toBe(3);
    expect(sim.now - startMs, 'the dead server costs no further time').toBeLessThan(100);
    sim.restart(primary!);
    await sim.until(() => (viewOf(sim, primary!)?.commitIndex ?? 0) > 4, { what: 'it to catch up' });
  });
});
