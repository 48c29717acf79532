/** What operators of a primary and its secondaries can see and do. */

import { expect } from 'vitest';
import { memberClients } from '../../../protocols/clients.ts';
import type { HostId } from '../../../protocols/host.ts';
import {
  type PrimaryClient,
  type PrimarySecondaryView,
  primaryClients,
  primarySecondary,
} from '../../../protocols/replication/main.ts';
import type { TestWorld } from '../../../sim/sweep/test-body/test-world.ts';
import { simulate } from '../../../sim/testing/vitest.ts';

const protocol = primarySecondary;
const manual = { protocol, options: { failover: 'manual' }, seeds: 5 };
const clientOf = (world: TestWorld): Promise<PrimaryClient> =>
  world.use(primaryClients, async (client) => client);
const othersThan = (world: TestWorld, id: HostId | null) => world.nodes.filter((node) => node !== id);

/** Writes a value. Returns the client and the primary. */
async function started(world: TestWorld) {
  const store = await clientOf(world);
  await store.put('x', 'old');
  const { primary, epoch } = await store.status();
  return { store, primary: primary!, epoch };
}

simulate('manual failover: without an operator, no server replaces the primary', manual, async (world) => {
  const { store, primary, epoch } = await started(world);
  world.kill(primary);
  await world.sleep('3s');
  await expect(store.put('x', 'new')).rejects.toThrow();
  expect((await store.status()).epoch).toBe(epoch);
  const [successor] = othersThan(world, primary);
  await store.promote(successor!);
  expect((await store.status()).primary).toBe(successor);
  expect(await store.get('x')).toBe('old');
  await store.put('x', 'new');
  world.restart(primary);
  await world.sleep('1s');
  expect((await store.status()).primary, 'the former primary follows the new one').toBe(successor);
});

simulate('manual failover: a primary that restarts resumes its office', manual, async (world) => {
  const { store, primary } = await started(world);
  world.kill(primary, { storage: 'keep' });
  await world.sleep('1s');
  world.restart(primary);
  await store.put('x', 'new');
  expect((await store.status()).primary).toBe(primary);
});

simulate(
  'manual failover: a primary that is cut off for a while remains the primary',
  manual,
  async (world) => {
    const { store, primary, epoch } = await started(world);
    const cut = world.partition([[primary], [...othersThan(world, primary), ...world.clients]]);
    await world.sleep('3s');
    cut.heal();
    await store.put('x', 'new');
    expect(await store.status()).toMatchObject({ primary, epoch });
  },
);

simulate('manual failover: a primary that an operator removes is replaced', manual, async (world) => {
  const { store, primary } = await started(world);
  await world.use(memberClients, (members) => members.remove(primary));
  await store.put('x', 'new');
  expect(othersThan(world, primary)).toContain((await store.status()).primary);
});

for (const reads of ['confirmed', 'leased']) {
  const setting = { protocol, options: { reads }, seeds: 5 };
  simulate(
    `a primary hands over without losing or refusing writes (reads: ${reads})`,
    setting,
    async (world) => {
      const { store, primary, epoch } = await started(world);
      const [successor] = othersThan(world, primary);
      let isDone = false;
      let written = 0;
      const write = async () => {
        while (!isDone) {
          await store.put('x', ++written);
          expect(await store.get('x')).toBe(written);
        }
      };
      const writing = write();
      await world.sleep('100ms');
      const startMs = world.now;
      await store.promote(successor!);
      expect(world.now - startMs, 'no timeout has to pass').toBeLessThan(200);
      await world.sleep('100ms');
      isDone = true;
      await writing;
      expect(written).toBeGreaterThan(10);
      expect(await store.status()).toMatchObject({ primary: successor, epoch: epoch + 1 });
    },
  );
}

simulate('clients learn of a new primary without a failed request', { protocol, seeds: 5 }, async (world) => {
  const { store, primary } = await started(world);
  const heard: HostId[] = [];
  const end = store.onLeader((server) => heard.push(server));
  await world.until(() => heard.length === 1, { what: 'the current primary' });
  world.kill(primary);
  await world.until(() => heard.length > 1, { what: 'a new primary' });
  expect(heard[0]).toBe(primary);
  const current = heard.at(-1)!;
  expect(world.exposed<PrimarySecondaryView>(current)?.role).toBe('primary');
  const startMs = world.now;
  await store.put('x', 'new');
  expect(world.now - startMs, 'the old primary is not asked').toBeLessThan(100);
  end();
  world.kill(current);
  world.restart(primary);
  await world.sleep('3s');
  expect(heard.at(-1)).toBe(current);
});

simulate('the lag of a secondary is known in entries and in time', { protocol, seeds: 5 }, async (world) => {
  const { store, primary, epoch } = await started(world);
  const [slow, fast] = othersThan(world, primary);
  const lags = async () => (await store.status()).servers[primary]!.secondaries;
  await world.sleep('200ms');
  expect(await lags()).toEqual({ [slow!]: { lag: 0, lagMs: 0 }, [fast!]: { lag: 0, lagMs: 0 } });
  const cut = world.partition([[slow!], [primary, fast!, ...world.clients]]);
  for (let n = 0; n < 10; n++) await store.put('x', n);
  await world.sleep('2s');
  const { [slow!]: behind, [fast!]: current } = await lags();
  expect(behind!.lag).toBe(10);
  expect(behind!.lagMs).toBeGreaterThan(1900);
  expect(behind!.lagMs).toBeLessThan(2700);
  expect(current).toEqual({ lag: 0, lagMs: 0 });
  expect((await store.status()).servers[slow!]).toBeNull();
  cut.heal();
  await world.sleep('500ms');
  expect((await lags())[slow!]).toEqual({ lag: 0, lagMs: 0 });
  expect((await store.status()).epoch).toBe(epoch);
});
