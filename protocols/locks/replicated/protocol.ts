import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import { exceeding } from '../../guarantees.ts';
import type { Host, HostId } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { createLockClients } from '../clients.ts';
import { fencedGuarantees, lockConflict } from '../guarantees.ts';
import type { LockWire } from '../messages.ts';
import {
  isNode,
  isResource,
  nodePrefix,
  type ReplicatedOptions,
  replicatedOptions,
  resourcePrefix,
  sentinelPrefix,
} from '../options.ts';
import { guardedResource } from '../resource.ts';
import { type LockRules, soundRules } from '../rules.ts';
import { replicatedLocks } from './backend.ts';
import type { ReplicatedWire } from './messages.ts';
import { sentinel } from './sentinel.ts';
import { replicatedServer } from './server.ts';

/** Locks on a primary with replicas with some rules replaced, for tests and known-bad protocols. */
export function replicatedLockWith(replaced: Partial<LockRules>) {
  const rules = withReplaced(soundRules, replaced);
  return {
    name: 'locks/replicated',
    about:
      'Locks on a primary that waits for a majority of its replicas; a sentinel replaces it when it fails.',
    guarantee:
      'No two clients hold the same lock at the same time, and fencing tokens never go backwards, across ' +
      'any number of failovers, provided that disks keep synced data and no clock runs faster than another ' +
      'by more than driftPpm. This requires the primary to wait for a majority: one that answers first and ' +
      'replicates later, as Redis does, guarantees neither, and `WAIT` alone does not help ' +
      '(zoo/lock-copied-later). Locks are granted while a majority of the servers is up and connected to each ' +
      'other, the sentinel and the clients, whatever the other servers do: a primary without a majority steps ' +
      'down, and the sentinel, if it is up, soon promotes another server. A lock expires after its ttl, which ' +
      'starts again with every failover. Distributed Locks with Redis (redis.io), "Why Failover-based ' +
      'Implementations Are Not Enough"; Oki and Liskov, Viewstamped Replication (PODC 1988).',
    guarantees: fencedGuarantees,
    validate: (options: ReplicatedOptions) =>
      lockConflict(options) ??
      exceeding(options, 'pingInterval', 'downAfter', 'every primary would be taken for dead'),
    assumes: { steadyClocks: true },
    options: replicatedOptions,
    roles: {
      node: {
        prefix: nodePrefix,
        count: 3,
        program: (options: ReplicatedOptions) => replicatedServer(options, rules),
      },
      // Two sentinels would use the same epochs for different primaries.
      sentinel: { prefix: sentinelPrefix, count: 1, countMax: 1, program: sentinel },
      resource: { prefix: resourcePrefix, count: 1, program: () => guardedResource(rules) },
    },
    clients: {
      lock: (
        host: Host<LockWire & ReplicatedWire>,
        servers: readonly HostId[],
        options: ReplicatedOptions,
      ) => {
        const backend = replicatedLocks(host, servers.filter(isNode), options);
        return createLockClients(host, servers.find(isResource)!, backend, options, rules);
      },
    },
  } satisfies Protocol;
}

/**
 * `locks/replicated` keeps locks on a primary that waits for a majority of its replicas, and that a sentinel replaces when it
 * fails. Mutual exclusion and increasing fencing tokens survive failovers, provided that no clock runs faster than another by
 * more than `driftPpm`, and that disks keep synced data.
 *
 * Source: Oki & Liskov, *Viewstamped Replication*, PODC 1988.
 */
export const replicatedLock = replicatedLockWith({});
