/** How protocols offer client libraries, and what the compiler checks. */
import { expect, test } from 'vitest';
import { type Clients, clientKind, kvClients } from '../../protocols/clients.ts';

interface QueueClient {
  push(item: string): Promise<void>;
}
const queueClients = clientKind<QueueClient>('queue');

test('a kind finds the library of a protocol', async () => {
  const pushed: string[] = [];
  const clients: Clients = {
    queue: (): QueueClient => ({ push: async (item) => void pushed.push(item) }),
  };
  const connect = queueClients.of({ clients });
  await connect?.({} as never, [], {} as never).push('a');
  expect(pushed).toEqual(['a']);
  expect(kvClients.of({ clients })).toBeUndefined();
});

test('the parameters of inline libraries have types, and map clients must be complete', () => {
  const clients: Clients = {
    kv: (host, [first]) => ({
      get: (key) => host.call(first!, 'get', { key }, { timeoutMs: 100 }),
      put: (key, value) => host.call(first!, 'put', { key, value }, { timeoutMs: 100 }),
      delete: (key) => host.call(first!, 'delete', { key }, { timeoutMs: 100 }),
      cas: () => Promise.resolve(false),
    }),
  };
  // @ts-expect-error: it has no `put`
  const incomplete: Clients = { kv: () => ({ get: () => Promise.resolve(null) }) };
  expect([clients, incomplete].map((offered) => kvClients.of({ clients: offered }) !== undefined)).toEqual([
    true,
    true,
  ]);
});
