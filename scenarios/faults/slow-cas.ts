/** One server whose compare-and-set is atomic unless it takes a rare path. */
import type { Value } from '../../protocols/clients.ts';
import type { Host } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { anyServerClient, apply, type StoreWire } from './store-client.ts';

function server(host: Host<StoreWire>): void {
  const data = new Map<string, Value>();
  host.on('operate', async (operation) => {
    if (operation.f !== 'cas') return apply(data, operation);
    const isExpected = (data.get(operation.key) ?? null) === operation.from;
    if (host.buggify('slow cas')) await host.clock.sleep(20);
    if (!isExpected) return { value: null, ok: false };
    data.set(operation.key, operation.value);
    return { value: operation.value, ok: true };
  });
}

export const slowCas: Protocol = {
  name: 'zoo/slow-cas',
  about: 'One server that sometimes waits between the comparison and the write of a compare-and-set.',
  guarantee: 'Linearizable as long as it never waits.',
  options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => server } },
  clients: {
    kv: (host, servers) => anyServerClient(host, servers, 1000),
  },
};
