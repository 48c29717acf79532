/** A key-value store that is divided among several Raft groups, with transactions across them. */
import { inBackground } from '../building-blocks/background.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { coordinationServer } from '../coordination/index.ts';
import { limitations, type RoleCounts, tooManyCopies } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import { createService, paperRules, type RaftWire, raftServer } from '../raft/index.ts';
import { ShardClient } from './client.ts';
import { Group } from './group.ts';
import { firstOwner, firstPlacement, firstShards, mapGroup, nameOf } from './layout.ts';
import { ShardMap, storeOptions } from './map.ts';
import { storeMembersClient } from './members.ts';
import { moveShards } from './mover.ts';
import { type ShardOptions, shardOptions } from './options.ts';
import { type ShardRules, soundRules } from './rules.ts';

/** The program of a server. It can join any group, and the one that keeps the shard map. */
async function server(host: Host, options: ShardOptions, rules: ShardRules): Promise<void> {
  const { groups } = firstPlacement(host.peers, options);
  const foundersOf = (name: string) => () => rules.founders(groups[name]!, host.id);
  const starting: unknown[] = [];
  for (let group = 0; group < options.groups; group++) {
    const owned = firstShards(options).filter((shard) => firstOwner(shard, options) === group);
    const service = createService(
      () => new Group(owned, options.sessionsMax, rules),
      foundersOf(nameOf(group)),
    );
    starting.push(raftServer(options, paperRules, service)(host.mount<RaftWire>(nameOf(group))));
  }
  // Its first server may be this one, which is no peer if it was added later.
  const map = new ShardMap(host, [...new Set([host.id, ...host.peers])], options);
  const led = (isLeader: () => boolean) =>
    inBackground(host.clock, moveShards(map, isLeader, options.requestTimeout));
  const program = coordinationServer({ ...options, ...storeOptions }, paperRules, foundersOf(mapGroup), led);
  starting.push(program(host.mount<RaftWire>(mapGroup)));
  await Promise.all(starting);
}

/** The store with some of its rules replaced, for tests and known-bad protocols. */
export function shardsWith(replaced: Partial<ShardRules>) {
  const rules = withReplaced(soundRules, replaced);
  const connect = (host: Host, servers: readonly HostId[], options: ShardOptions) =>
    new ShardClient(host, servers, options, rules);
  return {
    name: 'shards',
    about:
      'A map that is divided among several Raft groups by hash or by range, with transactions across them, and shards that can be moved.',
    guarantee:
      'Operations and transactions are linearizable (strictly serializable), and durable as long as disks keep what ' +
      'was synced, even while shards are split or move from one group to another, and while servers are replaced. A ' +
      'request takes effect once, provided that no more than sessionsMax others reach its shard before its last copy. ' +
      'A key is available while a majority of its group is up and connected and, while its shard moves or a ' +
      'transaction has locked it, majorities of the other groups concerned. No single machine can block a transaction: ' +
      'others end it if its client crashes. Gray & Lamport, Consensus on Transaction Commit, 2006, §3; Corbett et al., ' +
      'Spanner (OSDI 2012), §4.2.1; Peng & Dabek, Percolator (OSDI 2010), §2.2.',
    guarantees: {
      workload: { type: 'moving-shards' },
      checks: ['transactions-linearizable', 'shard-moved', 'progress'],
      notGuaranteed: limitations.lostDisks,
    },
    validate: ({ replicas }: ShardOptions, { node = 0 }: RoleCounts) =>
      tooManyCopies('replicas', replicas, node),
    assumes: { allServers: true },
    options: shardOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: ShardOptions) => (host: Host) => server(host, options, rules),
      },
    },
    clients: { kv: connect, shards: connect, members: storeMembersClient },
  } satisfies Protocol;
}

/**
 * `shards` is a map that is divided among several Raft groups by hash or by range. Transactions across groups are strictly
 * serializable, even while shards are split or moved, and no single machine can block one.
 *
 * Source: Gray & Lamport, *Consensus on Transaction Commit*, 2006, §3; Corbett et al., *Spanner*, OSDI 2012, §4.2.1.
 */
export const shards = shardsWith({});
