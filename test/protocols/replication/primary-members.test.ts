/** Changing the members of a primary and its secondaries, and failovers that do not wait for dead servers. */

import { describe, expect } from 'vitest';
import { memberClients } from '../../../protocols/clients.ts';
import { type PrimarySecondaryView, primarySecondary } from '../../../protocols/replication/main.ts';
import type { TestWorld } from '../../../sim/sweep/test-body/test-world.ts';
import { simulate } from '../../../sim/testing/vitest.ts';

const checks = ['election-safety', 'leader-completeness', 'state-machine-safety', 'linearizable'];
const stage = { protocol: primarySecondary, nodes: 3, seeds: 5, checks };
const viewOf = (world: TestWorld, id: string) => world.exposed<PrimarySecondaryView>(id);
const change = (world: TestWorld, kind: 'add' | 'remove', server: string) =>
  world.use(memberClients, (members) => members[kind](server));

/** The primary of three servers, and then its secondaries. */
async function primaryAndSecondaries(world: TestWorld): Promise<readonly string[]> {
  await world.client().put('x', 1);
  const primary = world.nodes.find((id) => viewOf(world, id)?.role === 'primary')!;
  return [primary, ...world.nodes.filter((id) => id !== primary)];
}

describe('members', () => {
  for (const mode of ['synchronous', 'semi-synchronous']) {
    const title = `a ${mode} primary that is removed hands over to one of the others`;
    simulate(title, { ...stage, options: { mode } }, async (world) => {
      const [before] = await primaryAndSecondaries(world);
      await change(world, 'remove', before!);
      await world.client().put('x', 2);
      const after = world.nodes.find((id) => viewOf(world, id)?.role === 'primary')!;
      expect(after).not.toBe(before);
      expect(viewOf(world, after)?.configuration.voters).not.toContain(before);
      expect(viewOf(world, after)?.quorums.replicas).toBe(2);
    });
  }

  simulate('a server counts again after it has been removed and added', stage, async (world) => {
    const [primary, left, right] = await primaryAndSecondaries(world);
    await change(world, 'remove', left!);
    await change(world, 'add', left!);
    world.kill(right!, { storage: 'keep' });
    await world.client().put('x', 2);
    expect(viewOf(world, primary!)?.configuration.voters).toContain(left);
    expect(viewOf(world, left!)?.lastApplied).toBeGreaterThan(2);
  });

  simulate('a server that is down is not added, and the others continue without it', stage, async (world) => {
    const [primary, secondary] = await primaryAndSecondaries(world);
    await change(world, 'remove', secondary!);
    world.kill(secondary!, { storage: 'keep' });
    await expect(change(world, 'add', secondary!)).rejects.toThrow();
    expect(viewOf(world, primary!)?.configuration.voters).toHaveLength(2);
    await world.client().put('x', 2);
  });
});

describe('a synchronous primary', () => {
  const synchronous = { ...stage, options: { mode: 'synchronous' } };

  simulate('waits for every secondary that replies', synchronous, async (world) => {
    const [primary, ...secondaries] = await primaryAndSecondaries(world);
    await world.client().put('x', 2);
    const stored = viewOf(world, primary!)!.commitIndex;
    for (const id of secondaries) expect(viewOf(world, id)!.log.lastIndex).toBeGreaterThanOrEqual(stored);
  });

  simulate('goes on without a dead one, also after a failover', synchronous, async (world) => {
    const [primary] = await primaryAndSecondaries(world);
    world.kill(primary!, { storage: 'keep' });
    // A request during the failover may time out, waiting for the dead primary both directly and through relays.
    const isPrimary = (id: string) => viewOf(world, id)?.role === 'primary';
    await world.until(() => world.nodes.some(isPrimary), { what: 'the failover' });
    await world.client().put('x', 2);
    const startMs = world.now;
    await world.client().put('x', 3);
    expect(await world.client().get('x')).toBe(3);
    expect(world.now - startMs, 'the dead server costs no further time').toBeLessThan(100);
    world.restart(primary!);
    await world.until(() => (viewOf(world, primary!)?.commitIndex ?? 0) > 4, { what: 'it to catch up' });
  });
});
