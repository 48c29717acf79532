/** A coordination service: keys with revisions, transactions, sessions and watches, on Raft. */

import { learnersClient, membersClient } from '../building-blocks/log/members.ts';
import type { Service } from '../building-blocks/log/state.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { limitations } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import {
  createService,
  paperRules,
  type Rules as RaftRules,
  type RaftWire,
  raftServer,
} from '../raft/index.ts';
import { kvOf, StoreClient } from './client.ts';
import { ConfigurationCopy } from './configuration.ts';
import { type CoordinationOptions, coordinationOptions } from './options.ts';
import { type CoordinationRules, soundRules } from './rules.ts';
import { Store } from './store.ts';

/** The servers of a coordination service, for protocols that build on it. */
export const coordinationServer = (
  options: CoordinationOptions,
  rules: RaftRules = paperRules,
  voters?: Service['voters'],
  led?: Service['led'],
) =>
  raftServer(
    options,
    rules,
    createService(() => new Store(options.historyMax), voters, led),
  );

/** A coordination service with some rules of its clients or of Raft replaced, for tests and known-bad protocols. */
export function coordinationWith(
  replaced: Partial<CoordinationRules>,
  replacedOfRaft: Partial<RaftRules> = {},
) {
  const rules = withReplaced(soundRules, replaced);
  const connect = (host: Host<RaftWire>, servers: readonly HostId[], options: CoordinationOptions) =>
    new StoreClient(host, servers, options, rules);
  return {
    name: 'coordination',
    about: 'A store of keys with revisions, transactions, sessions and watches, like etcd and ZooKeeper.',
    guarantee:
      'Transactions are linearizable, and durable as long as disks keep what was synced. A watch delivers every change ' +
      'after its revision exactly once and in order, whichever servers fail, or reports that the changes are no longer ' +
      'kept. The keys of a session disappear together. This never happens before the client stops relying on the ' +
      'session, provided that no clock runs faster than another by more than driftPpm. It happens no later than one ' +
      'ttl and two heartbeats after its last renewal or, if there is a new leader, after the election. Available while ' +
      'a majority of the servers is up and connected. etcd API guarantees (etcd.io); Hunt et al., ZooKeeper: Wait-free ' +
      'coordination for Internet-scale systems (USENIX ATC 2010), §2; Ongaro, Consensus: Bridging Theory and Practice, ' +
      '§6.3.',
    guarantees: { workload: { type: 'coordinate' }, notGuaranteed: limitations.drift },
    assumes: { steadyClocks: true },
    options: coordinationOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: CoordinationOptions) =>
          coordinationServer(options, withReplaced(paperRules, replacedOfRaft)),
      },
    },
    clients: {
      coordination: connect,
      kv: (host: Host<RaftWire>, servers: readonly HostId[], options: CoordinationOptions) =>
        kvOf(connect(host, servers, options)),
      configuration: (host: Host<RaftWire>, servers: readonly HostId[], options: CoordinationOptions) =>
        new ConfigurationCopy(connect(host, servers, options), host.clock),
      members: membersClient,
      learners: learnersClient,
    },
  } satisfies Protocol;
}

/**
 * `coordination` is a store with revisions, transactions, sessions and watches, like etcd and ZooKeeper. Transactions are
 * linearizable, and a watch delivers every change once and in order, or reports that changes are no longer kept. The service is
 * available while a majority of the servers are up and connected.
 *
 * Source: Hunt et al., *ZooKeeper*, USENIX ATC 2010, §2.
 */
export const coordination = coordinationWith({});
