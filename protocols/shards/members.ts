/** Adds servers to the store and removes them. */

import type { ChangeWire } from '../building-blocks/log/changes.ts';
import { membersClient } from '../building-blocks/log/members.ts';
import type { MembersClient } from '../clients.ts';
import { type Host, type HostId, isRefused, Refused, TimedOut } from '../host.ts';
import { ShardMap } from './map.ts';
import type { ShardOptions } from './options.ts';

/**
 * Creates a client that changes membership in two steps. First, the shard map records the servers for every group. Then each
 * group changes its own members, one at a time. If the client crashes in between, the groups keep working, and the next change
 * completes the interrupted one.
 */
export function storeMembersClient(
  host: Host,
  servers: readonly HostId[],
  options: ShardOptions,
): MembersClient {
  const map = new ShardMap(host, servers, options);
  const change = async (after: (members: readonly HostId[]) => readonly HostId[]) => {
    const { groups } = await map.place(after);
    const follow = async ([name, members]: readonly [string, readonly HostId[]]) => {
      const raft = membersClient(host.mount<ChangeWire>(name), servers, options);
      for (const server of members) await raft.add(server);
      for (const server of servers) if (!members.includes(server)) await raft.remove(server);
    };
    try {
      await Promise.all(Object.entries(groups).map(follow));
    } catch (error) {
      // Other groups may have changed.
      throw isRefused(error) ? new TimedOut(error.message) : error;
    }
  };
  return {
    add: (server) => change((members) => (members.includes(server) ? members : [...members, server])),
    remove: (server) =>
      change((members) => {
        const others = members.filter((member) => member !== server);
        if (others.length === 0) throw new Refused(`${server} is the last server`);
        return others;
      }),
  };
}
