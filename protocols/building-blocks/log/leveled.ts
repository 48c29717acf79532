/** Clients of a replicated map that choose the consistency of each operation. */
import type { SteerableClient, Value } from '../../clients.ts';
import { type Host, type HostId, type Message, Refused } from '../../host.ts';
import { type Consistency, type LeveledClient, offeredLevel, type VersionedClient } from '../consistency.ts';
import { createKvClient, LogClient, type LogWire } from './client.ts';
import type { KvOperation } from './kv.ts';
import { followLeaders, type LeaderClient, type LeaderWatchWire } from './leader-watch.ts';
import { LeaderRoute, type NotLeader, type Relayed, type RouteOptions } from './route.ts';
import type { tokenAfter } from './token.ts';

export interface ReadRequest extends Relayed {
  readonly key: string;
  /** If present, any server may reply that has applied the entries up to here. */
  readonly seenTo?: number;
  /** With `seenTo`: the reply must show everything that was committed so many milliseconds before. */
  readonly maxAgeMs?: number;
}

/** The value after the entries up to `index`, or that the server has not applied those up to `seenTo`. */
export type ReadReply<V extends Message = Value> =
  | NotLeader
  | { readonly status: 'value'; readonly value: V; readonly index: number }
  | { readonly status: 'behind' };

/** The messages of a replicated map. */
export type MapWire = LogWire & LeaderWatchWire & { read(request: ReadRequest): ReadReply };

interface Settings {
  /** The levels that operations may choose. */
  readonly offered: readonly Consistency[];
  /** The level of operations that choose none. */
  readonly usual: Consistency;
  readonly tokenAfter: typeof tokenAfter;
  /** How old the values of reads may be that are not strong; by default, any age. Not all servers support it. */
  readonly maxAgeMs?: number;
}

/**
 * Strong reads are answered by the leader. All others are answered by any server: with the level `causal` only if it has applied
 * everything that this client has written or seen. Since there is one log, that includes whatever came before.
 */
export function leveledClient(
  host: Host<MapWire>,
  servers: readonly HostId[],
  options: RouteOptions,
  { offered, usual, tokenAfter, maxAgeMs }: Settings,
  route = new LeaderRoute(host, servers, options),
): VersionedClient & LeaderClient & SteerableClient {
  const log = new LogClient(route);
  // Separate, so that reads elsewhere do not make writes forget who the leader is.
  let readRoute: LeaderRoute<MapWire> | undefined;
  /** The index up to which causal reads must show the log. */
  let token = 0;
  /** The server that has been chosen for the next operation. */
  let chosen: HostId | undefined;

  const read: VersionedClient['read'] = async (key, { consistency, atLeast = 0 } = {}) => {
    if (typeof atLeast !== 'number') throw new Refused('this is a version of another store');
    const level = offeredLevel(offered, consistency) ?? usual;
    const first = chosen;
    chosen = undefined;
    const ask = () => {
      if (level === 'strong') return route.request('read', { key }, route.deadline());
      readRoute ??= new LeaderRoute(host, servers, options);
      const seenTo = Math.max(atLeast, level === 'causal' ? token : 0);
      const request = { key, seenTo, ...(maxAgeMs !== undefined && { maxAgeMs }) };
      return readRoute.request('read', request, route.deadline(), first ?? readRoute.anyServer());
    };
    const { value, index } = await ask();
    token = tokenAfter(token, index, 'read');
    return { value, version: index };
  };
  const submit = async (operation: KvOperation) => {
    chosen = undefined;
    const { result, index } = await log.submit(operation);
    token = tokenAfter(token, index, 'write');
    return { result, index };
  };
  const write: VersionedClient['write'] = async (key, value, { consistency } = {}) => {
    offeredLevel(offered, consistency);
    return (await submit({ kind: 'put', key, value })).index;
  };
  const get: LeveledClient['get'] = async (key, overrides) => (await read(key, overrides)).value;
  return {
    ...createKvClient(get, async (operation) => (await submit(operation)).result),
    get,
    read,
    write,
    put: async (key, value, overrides) => void (await write(key, value, overrides)),
    async delete(key, { consistency } = {}) {
      offeredLevel(offered, consistency);
      await submit({ kind: 'delete', key });
    },
    useServer(server) {
      chosen = server;
      route.leads(server);
    },
    onLeader: (listener) => followLeaders(host, servers, options, route, listener),
  };
}
