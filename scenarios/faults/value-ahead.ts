/** Clients send a value and the command to store it as two messages. */
import type { Value } from '../../protocols/clients.ts';
import { type Host, type HostId, Refused } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { apply, type StoreAnswer, type StoreOperation, storeClient } from './store-client.ts';

type Wire = {
  value(ask: { readonly value: Value }): void;
  operate(ask: Omit<StoreOperation, 'value'>): StoreAnswer;
};

function server(host: Host<Wire>): void {
  const data = new Map<string, Value>();
  /** The last value from each client. */
  const ahead = new Map<HostId, Value>();
  host.on('value', ({ value }, from) => void ahead.set(from, value));
  host.on('operate', (operation, from) => {
    const value = ahead.get(from);
    // The value was sent before this server had started.
    if (value === undefined && operation.f !== 'get') throw new Refused('there is no value to store');
    return apply(data, { ...operation, value: value ?? null });
  });
}

function client(host: Host<Wire>, servers: readonly HostId[]) {
  return storeClient(async ({ f, key, value, from }) => {
    const server = servers[0]!;
    if (f !== 'get') {
      host.send(server, 'value', { value });
      await host.clock.sleep(1);
    }
    return host.call(server, 'operate', { f, key, from }, { timeoutMs: 500 });
  });
}

export const valueAhead: Protocol = {
  name: 'zoo/value-ahead',
  about: 'One server that stores the last value from a client when the client tells it to.',
  guarantee: 'Linearizable as long as every message arrives exactly once, unchanged and in order.',
  options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => server } },
  clients: { kv: client },
};
