/** What clients of a registry find, and what they no longer find. */
import { expect, test } from 'vitest';
import { afterCheck, unchecked } from '../../../protocols/discovery/health.ts';
import {
  coordinationDiscovery,
  type DiscoveryClients,
  discoveryClients,
  gossipDiscovery,
  type Instance,
} from '../../../protocols/discovery/main.ts';
import { type BodyOptions, simulation } from '../../results.ts';

const shop: Instance = { service: 'shop', address: 'i1', port: 80, version: '1.0.0', metadata: {} };
const options = { ttl: '1s' };

const addresses = (instances: readonly Instance[]) => instances.map(({ address }) => address).sort();
const found = ({ registry }: DiscoveryClients) => registry.discover('shop').then(addresses);

test('health changes only after several checks in a row', () => {
  const thresholds = { healthyAfter: 2, unhealthyAfter: 3 };
  const checks = [true, false, true, true, false, false, true, false, false, false, true, true];
  let state = unchecked;
  const healths = checks.map((hasPassed) => {
    state = afterCheck(state, hasPassed, thresholds);
    return state.health;
  });
  expect(healths).toEqual([
    ...['unknown', 'unknown', 'unknown', 'healthy', 'healthy', 'healthy', 'healthy'],
    ...['healthy', 'healthy', 'unhealthy', 'unhealthy', 'healthy'],
  ]);
});

for (const protocol of [gossipDiscovery, coordinationDiscovery]) {
  const setting: BodyOptions = { protocol, options, seeds: 2, clients: 2 };

  simulation(
    `${protocol.name}: an instance that crashed is found for at most a ttl, and again after its restart`,
    setting,
    async (sim) => {
      await sim.sleep('3s');
      expect(await sim.use(discoveryClients, found)).toEqual(['i1', 'i2', 'i3', 'i4']);
      const crash = sim.kill('i2');
      await sim.sleep('1200ms');
      expect(await sim.use(discoveryClients, found)).toEqual(['i1', 'i3', 'i4']);
      crash.heal();
      await sim.sleep('2s');
      expect(await sim.use(discoveryClients, found)).toEqual(['i1', 'i2', 'i3', 'i4']);
    },
  );

  simulation(
    `${protocol.name}: an instance whose disk fails is unhealthy, and not found unless asked for`,
    setting,
    async (sim) => {
      sim.fault({ disk: { targets: ['i3'], 'io-error': { odds: '100%', on: 'sync' } } });
      await sim.sleep('3s');
      expect(await sim.use(discoveryClients, found)).toEqual(['i1', 'i2', 'i4']);
      const unhealthy = await sim.use(discoveryClients, ({ registry }) =>
        registry.discover('shop', { health: 'unhealthy' }),
      );
      expect(addresses(unhealthy)).toEqual(['i3']);
    },
  );

  simulation(
    `${protocol.name}: clients register instances of their own, and find them by version`,
    setting,
    async (sim) => {
      const metadata = { region: 'north' };
      const registration = await sim.use(discoveryClients, ({ registry }) => {
        registry.register({ ...shop, address: 'c1', version: '2.0.0', metadata });
        return registry.register({ ...shop, service: 'billing', address: 'c1' });
      });
      await sim.sleep('2s');
      const newer = await sim.use(discoveryClients, ({ registry }) =>
        registry.discover('shop', { version: '2.0.0' }),
      );
      expect(newer).toMatchObject([{ address: 'c1', port: 80, health: 'healthy', metadata }]);
      await registration.deregister();
      await sim.sleep('500ms');
      expect(await sim.use(discoveryClients, ({ registry }) => registry.discover('billing'))).toEqual([]);
    },
  );

  simulation(
    `${protocol.name}: a client that is cut off does not use instances whose registration has expired`,
    setting,
    async (sim) => {
      await sim.use(
        discoveryClients,
        async ({ registry }) => {
          const lists: string[][] = [];
          const watch = registry.watch('shop', {}, (instances) => lists.push(addresses(instances)));
          await sim.sleep('3s');
          expect(addresses(watch.instances())).toEqual(['i1', 'i2', 'i3', 'i4']);
          const cut = sim.isolate('c2');
          await sim.sleep('1200ms');
          expect(watch.instances()).toEqual([]);
          cut.heal();
          await sim.sleep('1s');
          expect(addresses(watch.instances())).toEqual(['i1', 'i2', 'i3', 'i4']);
          expect(lists.at(-1)).toEqual(['i1', 'i2', 'i3', 'i4']);
          watch.close();
        },
        'c2',
      );
    },
  );
}

simulation(
  'a node that has just started does not answer before it knows all instances',
  { protocol: gossipDiscovery, options, seeds: 3 },
  async (sim) => {
    await sim.sleep('3s');
    for (const node of ['n1', 'n2', 'n3']) {
      sim.kill(node);
      sim.restart(node);
      for (let asked = 0; asked < 5; asked += 1) {
        expect(await sim.use(discoveryClients, found)).toEqual(['i1', 'i2', 'i3', 'i4']);
      }
    }
  },
);
