/** Which servers form each group, and which shards there are. */
import type { HostId } from '../host.ts';
import type { ShardOptions } from './options.ts';

type Layout = Pick<ShardOptions, 'groups' | 'replicas' | 'keys' | 'shards'>;

/** The group that keeps the shard map is not one of the numbered ones. */
export const mapGroup = 'map';
/** Groups are numbered from 0. */
export const nameOf = (group: number): string => `group${group}`;

/** The servers of the store, and those of each group by its name. */
export type Placement = {
  readonly members: readonly HostId[];
  readonly groups: Readonly<Record<string, readonly HostId[]>>;
};

/** The placement at the start, which all machines compute alike. */
export function firstPlacement(servers: readonly HostId[], { groups, replicas }: Layout): Placement {
  const names = [...Array.from({ length: groups }, (_, group) => nameOf(group)), mapGroup];
  return placed(
    { members: [], groups: Object.fromEntries(names.map((name) => [name, []])) },
    servers,
    replicas,
  );
}

/**
 * Divides the groups among other members. Each group gets as many servers as it should have, and no server is in two groups more than
 * another. Only as many servers change as that takes.
 */
export function placed(before: Placement, members: readonly HostId[], replicas: number): Placement {
  const groups = Object.entries(before.groups).map(
    ([name, servers]) => [name, servers.filter((server) => members.includes(server))] as const,
  );
  const load = (server: HostId) => groups.filter(([, servers]) => servers.includes(server)).length;
  const leastUsed = (candidates: readonly HostId[]) =>
    candidates.reduce((least, server) => (load(server) < load(least) ? server : least));
  for (const [, servers] of groups) {
    while (servers.length < Math.min(replicas, members.length)) {
      servers.push(leastUsed(members.filter((server) => !servers.includes(server))));
    }
  }
  for (;;) {
    const least = leastUsed(members);
    const most = members.reduce((most, server) => (load(server) > load(most) ? server : most));
    if (load(most) - load(least) < 2) return { members, groups: Object.fromEntries(groups) };
    const [, servers] = groups.find(([, its]) => its.includes(most) && !its.includes(least))!;
    servers[servers.indexOf(most)] = least;
  }
}

/** The shards at the start. */
export const firstShards = ({ keys, shards }: Layout): number[] =>
  Array.from({ length: keys === 'range' ? 1 : shards }, (_, shard) => shard);

/** The group that owns a shard until it is moved. */
export const firstOwner = (shard: number, { groups }: Layout): number => shard % groups;
