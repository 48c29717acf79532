/** The client library of the small stores: each operation is one call. */
import type { KvClient, Value } from '../../protocols/clients.ts';
import type { Host, HostId } from '../../protocols/host.ts';
import { Refused } from '../../protocols/host.ts';

export interface StoreOperation {
  readonly f: 'get' | 'put' | 'cas';
  readonly key: string;
  readonly value: Value;
  /** The value that a cas expects. */
  readonly from: Value;
}

/** `value` answers a get, `ok` a cas. */
export interface StoreAnswer {
  readonly value: Value;
  readonly ok: boolean;
}

export type StoreWire = { operate(ask: StoreOperation): StoreAnswer };

/** @param operate performs one operation, and rejects like `Host.call` */
export function storeClient(operate: (operation: StoreOperation) => Promise<StoreAnswer>): KvClient {
  return {
    get: async (key) => (await operate({ f: 'get', key, value: null, from: null })).value,
    put: async (key, value) => void (await operate({ f: 'put', key, value, from: null })),
    delete: async (key) => void (await operate({ f: 'put', key, value: null, from: null })),
    cas: async (key, from, value) => (await operate({ f: 'cas', key, value, from })).ok,
  };
}

/**
 * Calls one server after another until one accepts. A call that timed out may have succeeded, and is not repeated.
 * @param nearest the place of the server to begin with. Default: a random one each time
 */
export function anyServerClient(
  host: Host<StoreWire>,
  servers: readonly HostId[],
  timeoutMs: number,
  nearest?: number,
): KvClient {
  return storeClient(async (operation) => {
    const first = nearest ?? host.random.below(servers.length, 'first server');
    for (let tried = 0; tried < servers.length; tried += 1) {
      const server = servers[(first + tried) % servers.length]!;
      try {
        return await host.call(server, 'operate', operation, { timeoutMs });
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
      }
    }
    throw new Refused('all servers refused');
  });
}

/** Each client always calls the same server. */
export function homeServerClient(
  host: Host<StoreWire>,
  servers: readonly HostId[],
  timeoutMs: number,
): KvClient {
  const home = servers[host.random.below(servers.length, 'home server')]!;
  return storeClient((operation) => host.call(home, 'operate', operation, { timeoutMs }));
}

export function apply(map: Map<string, Value>, { f, key, value, from }: StoreOperation): StoreAnswer {
  const stored = map.get(key) ?? null;
  if (f === 'get') return { value: stored, ok: true };
  if (f === 'cas' && stored !== from) return { value: stored, ok: false };
  map.set(key, value);
  return { value, ok: true };
}
