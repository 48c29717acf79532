/** Service discovery. */

import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { coordination, coordinationServer } from '../coordination/index.ts';
import { asDuration } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import type { RaftWire } from '../raft/index.ts';
import { registryClient } from './client.ts';
import { coordinationBackend } from './coordination.ts';
import { gossipBackend } from './gossip/backend.ts';
import type { GossipRegistryWire } from './gossip/messages.ts';
import { registryServer } from './gossip/server.ts';
import { type InstanceWire, requestTo, serviceInstance } from './instance.ts';
import {
  type CoordinationDiscoveryOptions,
  coordinationDiscoveryOptions,
  type GossipDiscoveryOptions,
  gossipDiscoveryOptions,
  instancePrefix,
  isNode,
  nodePrefix,
  type RegistryOptions,
} from './options.ts';
import type { DiscoveryClients, Registry } from './registry.ts';
import { type DiscoveryRules, soundRules } from './rules.ts';

const deadInstances = {
  'that clients stop calling a dead instance at once': 'checks: [dead-not-called: { within: 100ms }]',
};

/** What the protocols have in common: instances that register themselves, and the clients that find them. */
function discoveryBy<W extends InstanceWire, O extends RegistryOptions>(
  registryOf: (host: Host<W>, servers: readonly HostId[], options: O) => Registry,
) {
  return {
    instance: {
      prefix: instancePrefix,
      count: 4,
      program: (options: O) => (host: Host<W>) =>
        serviceInstance(host as unknown as Host<InstanceWire>, registryOf(host, host.peers, options)),
    },
    clients: {
      discovery: (host: Host<W>, servers: readonly HostId[], options: O): DiscoveryClients => ({
        registry: registryOf(host, servers, options),
        request: requestTo(host as unknown as Host<InstanceWire>, options),
      }),
    },
  };
}

/** Service discovery by gossip with some rules replaced, for tests and known-bad protocols. */
export function gossipDiscoveryWith(replaced: Partial<DiscoveryRules>) {
  const rules = withReplaced(soundRules, replaced);
  const { instance, clients } = discoveryBy(
    (host: Host<GossipRegistryWire & InstanceWire>, servers, options: GossipDiscoveryOptions) =>
      registryClient(host, gossipBackend(host, servers.filter(isNode), options), options, rules),
  );
  return {
    name: 'discovery/gossip',
    about:
      'Service discovery: instances register at any server, and the servers inform each other by gossip.',
    guarantee:
      'No client uses an instance that stopped more than a ttl ago, provided that no clock is slow (a slow clock ' +
      'extends this limit accordingly). This holds however long messages take, and even for clients that cannot reach ' +
      'the registry. Available as long as one server can be reached. Once machines can reach each other, all clients ' +
      'find all healthy instances. Leases: Gray & Cheriton, SOSP 1989; gossip: Demers et al., PODC 1987, §1.3 (pull).',
    guarantees: ({ ttl }: GossipDiscoveryOptions) => ({
      checks: [{ 'dead-not-called': { within: asDuration(1.05 * ttl) } }, 'healthy-found', 'progress'],
      notGuaranteed: deadInstances,
    }),
    assumes: { steadyClocks: true },
    options: gossipDiscoveryOptions,
    roles: {
      node: {
        prefix: nodePrefix,
        count: 3,
        program: (options: GossipDiscoveryOptions) => registryServer(options, rules),
      },
      instance,
    },
    clients,
  } satisfies Protocol;
}

/**
 * `discovery/gossip` provides service discovery on servers that inform each other by gossip. Unless a clock is slow, no client
 * uses an instance that stopped more than a ttl ago. The service is available while one server can be reached.
 *
 * Source: Gray & Cheriton, *Leases*, SOSP 1989; Demers et al., *Epidemic Algorithms*, PODC 1987, §1.3.
 */
export const gossipDiscovery = gossipDiscoveryWith({});

/**
 * `discovery/coordination` provides service discovery in a coordination service, with a session for each instance. All clients
 * that reach the registry see the same instances. The service is available while a majority of the servers are up and connected.
 *
 * Source: Hunt et al., *ZooKeeper*, USENIX ATC 2010, §2.4.
 */
export const coordinationDiscovery = (() => {
  const { instance, clients } = discoveryBy(
    (host: Host<RaftWire & InstanceWire>, servers, options: CoordinationDiscoveryOptions) => {
      const store = coordination.clients.coordination(
        host as unknown as Host<RaftWire>,
        servers.filter(isNode),
        options,
      );
      return registryClient(host, coordinationBackend(store, options.ttl), options, soundRules);
    },
  );
  return {
    name: 'discovery/coordination',
    about: 'Service discovery: instances are registered in a coordination service, with a session each.',
    guarantee:
      'All clients that reach the registry see the same instances. A registration ends one ttl after its last renewal or, if ' +
      'there is a new leader, after the election. A client that loses the registry stops using what it has found after ' +
      'another ttl. Available while a majority of the servers is up and connected. Service registration in ZooKeeper: Hunt et ' +
      'al., USENIX ATC 2010, §2.4 (group membership).',
    guarantees: { checks: ['healthy-found', 'progress'], notGuaranteed: deadInstances },
    assumes: { steadyClocks: true },
    options: coordinationDiscoveryOptions,
    roles: {
      node: {
        prefix: nodePrefix,
        count: 3,
        program: (options: CoordinationDiscoveryOptions) =>
          coordinationServer(options, undefined, (servers) => servers.filter(isNode)),
      },
      instance,
    },
    clients,
  } satisfies Protocol;
})();
