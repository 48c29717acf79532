import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import { StoreClient } from '../../coordination/client.ts';
import { coordinationServer } from '../../coordination/index.ts';
import { soundRules as storeRules } from '../../coordination/rules.ts';
import type { Host, HostId } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { paperRules, type RaftWire } from '../../raft/index.ts';
import { createLockClients } from '../clients.ts';
import { fencedGuarantees, lockConflict } from '../guarantees.ts';
import type { LockWire } from '../messages.ts';
import {
  type CoordinationLockOptions,
  coordinationLockOptions,
  isNode,
  isResource,
  nodePrefix,
  resourcePrefix,
} from '../options.ts';
import { guardedResource } from '../resource.ts';
import { type LockRules, soundRules } from '../rules.ts';
import { coordinationLocks, type QueueRules } from './backend.ts';
import { blockerOf } from './queue.ts';

/** Locks in a coordination service with some rules replaced, for tests and known-bad protocols. */
export function coordinationLockWith(replaced: Partial<LockRules & QueueRules>) {
  const rules = withReplaced({ ...soundRules, blocker: blockerOf }, replaced);
  return {
    name: 'locks/coordination',
    about: 'Locks, read-write locks and semaphores in a coordination service, with fencing tokens.',
    guarantee:
      'No two clients hold the same lock at the same time, unless both share it, provided that no clock runs faster than ' +
      'another by more than driftPpm. Wall clocks may jump, and machines may pause or crash. Fencing tokens are revisions, which ' +
      'always increase, so that the guarded resource rejects writes from earlier holders once it has accepted one from a later ' +
      'holder. Fair clients are served in the order of their requests, and a release wakes only the next one. Locks are ' +
      'granted while a majority of the servers is up and connected. Hunt et al., ZooKeeper (USENIX ATC 2010), §2.4: simple locks ' +
      'without herd effect, read/write locks; Burrows, The Chubby lock service (OSDI 2006), §2.4.',
    guarantees: fencedGuarantees,
    validate: lockConflict,
    assumes: { steadyClocks: true },
    options: coordinationLockOptions,
    roles: {
      node: {
        prefix: nodePrefix,
        count: 3,
        program: (options: CoordinationLockOptions) =>
          coordinationServer(options, paperRules, (servers) => servers.filter(isNode)),
      },
      resource: { prefix: resourcePrefix, count: 1, program: () => guardedResource(rules) },
    },
    clients: {
      lock: (
        host: Host<LockWire & RaftWire>,
        servers: readonly HostId[],
        options: CoordinationLockOptions,
      ) => {
        const store = new StoreClient(host, servers.filter(isNode), options, storeRules);
        const backend = coordinationLocks(store, host.clock, options.wake === 'all', rules);
        return createLockClients(host, servers.find(isResource)!, backend, options, rules);
      },
    },
  } satisfies Protocol;
}

/**
 * `locks/coordination` provides locks, read-write locks and semaphores in a coordination service, with fencing tokens. Mutual
 * exclusion is guaranteed, provided that no clock runs faster than another by more than `driftPpm`. The service is available
 * while a majority of the servers are up and connected.
 *
 * Source: Hunt et al., *ZooKeeper*, USENIX ATC 2010, §2.4.
 */
export const coordinationLock = coordinationLockWith({});
