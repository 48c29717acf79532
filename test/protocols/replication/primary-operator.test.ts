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
import type { ScenarioSim } from '../../../sim/testing/simulate/types.ts';
import { simulation } from '../../results.ts';

const protocol = primarySecondary;
const manual = { protocol, options: { failover: 'manual' }, seeds: 5 };
const clientOf = (sim: ScenarioSim): Promise<PrimaryClient> =>
  sim.use(primaryClients, async (client) => client);
const othersThan = (sim: ScenarioSim, id: HostId | null) => sim.nodes.filter((node) => node !== id);

/** Writes a value. Returns the client and the primary. */
async function started(sim: ScenarioSim) {
  const store = await clientOf(sim);
  await store.put('x', 'old');
  const { primary, epoch } = await store.status();
  return { store, primary: primary!, epoch };
}

simulation('manual failover: without an operator, no server replaces the primary', manual, async (sim) => {
  const { store, primary, epoch } = await started(sim);
  sim.kill(primary);
  await sim.sleep('3s');
  await expect(store.put('x', 'new')).rejects.toThrow();
  expect((await store.status()).epoch).toBe(epoch);
  const [successor] = othersThan(sim, primary);
  await store.promote(successor!);
  expect((await store.status()).primary).toBe(successor);
  expect(await store.get('x')).toBe('old');
  await store.put('x', 'new');
  sim.restart(primary);
  await sim.sleep('1s');
  expect((await store.status()).primary, 'the former primary follows the new one').toBe(successor);
});

simulation('manual failover: a primary that restarts resumes its office', manual, async (sim) => {
  const { store, primary } = await started(sim);
  sim.kill(primary, { storage: 'keep' });
  await sim.sleep('1s');
  sim.restart(primary);
  await store.put('x', 'new');
  expect((await store.status()).primary).toBe(primary);
});

simulation(
  'manual failover: a primary that is cut off for a while remains the primary',
  manual,
  async (sim) => {
    const { store, primary, epoch } = await started(sim);
    const cut = sim.partition([[primary], [...othersThan(sim, primary), ...sim.clients]]);
    await sim.sleep('3s');
    cut.heal();
    await store.put('x', 'new');
    expect(await store.status()).toMatchObject({ primary, epoch });
  },
);

simulation('manual failover: a primary that an operator removes is replaced', manual, async (sim) => {
  const { store, primary } = await started(sim);
  await sim.use(memberClients, (members) => members.remove(primary));
  await store.put('x', 'new');
  expect(othersThan(sim, primary)).toContain((await store.status()).primary);
});

for (const reads of ['confirmed', 'leased']) {
  const setting = { protocol, options: { reads }, seeds: 5 };
  simulation(
    `a primary hands over without losing or refusing writes (reads: ${reads})`,
    setting,
    async (sim) => {
      const { store, primary, epoch } = await started(sim);
      const [successor] = othersThan(sim, primary);
      let isDone = false;
      let written = 0;
      const write = async () => {
        while (!isDone) {
          await store.put('x', ++written);
          expect(await store.get('x')).toBe(written);
        }
      };
      const writing = write();
      await sim.sleep('100ms');
      const startMs = sim.now;
      await store.promote(successor!);
      expect(sim.now - startMs, 'no timeout has to pass').toBeLessThan(200);
      await sim.sleep('100ms');
      isDone = true;
      await writing;
      expect(written).toBeGreaterThan(10);
      expect(await store.status()).toMatchObject({ primary: successor, epoch: epoch + 1 });
    },
  );
}

simulation('clients learn of a new primary without a failed request', { protocol, seeds: 5 }, async (sim) => {
  const { store, primary } = await started(sim);
  const heard: HostId[] = [];
  const end = store.onLeader((server) => heard.push(server));
  await sim.until(() => heard.length === 1, { what: 'the current primary' });
  sim.kill(primary);
  await sim.until(() => heard.length > 1, { what: 'a new primary' });
  expect(heard[0]).toBe(primary);
  const current = heard.at(-1)!;
  expect(sim.exposed<PrimarySecondaryView>(current)?.role).toBe('primary');
  const startMs = sim.now;
  await store.put('x', 'new');
  expect(sim.now - startMs, 'the old primary is not asked').toBeLessThan(100);
  end();
  sim.kill(current);
  sim.restart(primary);
  await sim.sleep('3s');
  expect(heard.at(-1)).toBe(current);
});

simulation('the lag of a secondary is known in entries and in time', { protocol, seeds: 5 }, async (sim) => {
  const { store, primary, epoch } = await started(sim);
  const [slow, fast] = othersThan(sim, primary);
  const lags = async () => (await store.status()).servers[primary]!.secondaries;
  await sim.sleep('200ms');
  expect(await lags()).toEqual({ [slow!]: { lag: 0, lagMs: 0 }, [fast!]: { lag: 0, lagMs: 0 } });
  const cut = sim.partition([[slow!], [primary, fast!, ...sim.clients]]);
  for (let n = 0; n < 10; n++) await store.put('x', n);
  await sim.sleep('2s');
  const { [slow!]: behind, [fast!]: current } = await lags();
  expect(behind!.lag).toBe(10);
  expect(behind!.lagMs).toBeGreaterThan(1900);
  expect(behind!.lagMs).toBeLessThan(2700);
  expect(current).toEqual({ lag: 0, lagMs: 0 });
  expect((await store.status()).servers[slow!]).toBeNull();
  cut.heal();
  await sim.sleep('500ms');
  expect((await lags())[slow!]).toEqual({ lag: 0, lagMs: 0 });
  expect((await store.status()).epoch).toBe(epoch);
});
