/** The client of a replicated map. */
import { callAnyServer } from '../building-blocks/calls.ts';
import { clientKind, type Value } from '../clients.ts';
import type { Host, HostId } from '../host.ts';
import type { GossipWire } from './messages.ts';
import type { GossipOptions } from './options.ts';

/**
 * A client for a map that is replicated on every server. Changes made on one server reach the others later. See `KvClient` for
 * the errors that methods can reject with.
 */
export interface MapClient {
  /** Reads a key from any one server. Resolves with `null` if the key has no value there. */
  get(key: string): Promise<Value>;
  put(key: string, value: Exclude<Value, null>): Promise<void>;
  delete(key: string): Promise<void>;
}

/** The client kind for an eventually consistent map. Use it with `sim.use` or in a workload to get a `MapClient`. */
export const mapClients = clientKind<MapClient>('map');

export function mapClient(
  host: Host<GossipWire>,
  servers: readonly HostId[],
  options: GossipOptions,
): MapClient {
  const write = async (key: string, value: Value) => {
    await callAnyServer(host, servers, 'write', { key, value }, options);
  };
  return {
    get: async (key) => (await callAnyServer(host, servers, 'read', { key }, options)).value,
    put: write,
    delete: (key) => write(key, null),
  };
}
