/** The client of a replicated map. */
import { callAnyServer } from '../calls.ts';
import { clientKind, type Value } from '../clients.ts';
import type { Host, HostId } from '../host.ts';
import type { GossipWire } from './messages.ts';
import type { GossipOptions } from './options.ts';

/** A map of which every server has a copy. Changes at one server reach the others later. Errors are those of `KvClient`. */
export interface MapClient {
  /** The value at any one of the servers, or null if there is none. */
  get(key: string): Promise<Value>;
  put(key: string, value: Exclude<Value, null>): Promise<void>;
  delete(key: string): Promise<void>;
}

/** Clients of an eventually consistent map, for `world.use` and workloads. `MapClient` has their methods and errors. */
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
