/** Stores with one server, which performs one operation at a time. They differ in how they store values. */
import type { Value } from '../../protocols/clients.ts';
import type { Host } from '../../protocols/host.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import { anyServerClient, type StoreAnswer, type StoreOperation, type StoreWire } from './store-client.ts';

interface Storage {
  get(key: string): Value | Promise<Value>;
  set(key: string, value: Value): void | Promise<void>;
}

export type OpenStorage = (host: Host<StoreWire>) => Promise<Storage>;

export const singleServerStore = (
  described: Pick<Protocol, 'name' | 'about' | 'guarantee'>,
  open: OpenStorage,
): Protocol => ({
  ...described,
  options: {},
  roles: { node: { prefix: 'n', count: 1, program: () => serverOf(open) } },
  clients: {
    kv: (host, servers) => anyServerClient(host, servers, 1000),
  },
});

const serverOf = (open: OpenStorage) => async (host: Host<StoreWire>) => {
  const opening = open(host);
  let last: Promise<unknown> = opening;
  host.on('operate', (operation) => {
    const answer = last.then(async () => operate(await opening, operation));
    last = answer.catch(() => {});
    return answer;
  });
  await opening;
};

async function operate(storage: Storage, { f, key, value, from }: StoreOperation): Promise<StoreAnswer> {
  if (f === 'put') {
    await storage.set(key, value);
    return { value, ok: true };
  }
  const stored = await storage.get(key);
  if (f === 'get') return { value: stored, ok: true };
  if (stored !== from) return { value: stored, ok: false };
  await storage.set(key, value);
  return { value, ok: true };
}
