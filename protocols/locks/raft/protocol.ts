import { withReplaced } from '../../building-blocks/replaced-rules.ts';
import type { Host, HostId } from '../../host.ts';
import type { Protocol } from '../../protocol.ts';
import { createService, paperRules, type RaftWire, type Rules, raftServer } from '../../raft/index.ts';
import { createLockClients } from '../clients.ts';
import { fencedGuarantees, lockConflict } from '../guarantees.ts';
import type { LockWire } from '../messages.ts';
import {
  isNode,
  isResource,
  nodePrefix,
  type RaftLockOptions,
  raftLockOptions,
  resourcePrefix,
} from '../options.ts';
import { guardedResource } from '../resource.ts';
import { type LockRules, soundRules } from '../rules.ts';
import { raftLocks } from './backend.ts';
import { LockMachine } from './machine.ts';

/** Locks on Raft with some rules of locks or of Raft replaced, for tests and known-bad protocols. */
export function raftLockWith(replaced: Partial<LockRules>, replacedOfRaft: Partial<Rules> = {}) {
  const rules = withReplaced(soundRules, replaced);
  const raftRules = withReplaced(paperRules, replacedOfRaft);
  const service = createService(
    () => new LockMachine(rules),
    (servers) => servers.filter(isNode),
  );
  return {
    name: 'locks/raft',
    about: 'Locks as a replicated state machine on Raft, with fencing tokens.',
    guarantee:
      'No two clients hold the same lock at the same time, unless both share it, provided that no clock runs ' +
      'faster than another by more than driftPpm. Wall clocks may jump, and machines may pause or crash. Fencing tokens always ' +
      'increase, so that the guarded resource rejects writes from earlier holders once it has accepted one ' +
      'from a later holder. Fair clients are served in the order of their requests in the log. Locks are ' +
      'granted while a majority of the servers is up and connected. A lock expires after its ttl, not ' +
      'counting the time without a leader. Ongaro, Consensus: Bridging Theory and Practice, §6.3; Burrows, ' +
      'The Chubby lock service (OSDI 2006), §2.4.',
    guarantees: fencedGuarantees,
    validate: lockConflict,
    assumes: { steadyClocks: true },
    options: raftLockOptions,
    roles: {
      node: {
        prefix: nodePrefix,
        count: 3,
        program: (options: RaftLockOptions) => raftServer(options, raftRules, service),
      },
      resource: { prefix: resourcePrefix, count: 1, program: () => guardedResource(rules) },
    },
    clients: {
      lock: (host: Host<LockWire & RaftWire>, servers: readonly HostId[], options: RaftLockOptions) => {
        const backend = raftLocks(host, servers.filter(isNode), options);
        return createLockClients(host, servers.find(isResource)!, backend, options, rules);
      },
    },
  } satisfies Protocol;
}

/**
 * `locks/raft` implements locks as a state machine on Raft, with fencing tokens. Mutual exclusion is guaranteed, provided that no
 * clock runs faster than another by more than `driftPpm`. The service is available while a majority of the servers are up and
 * connected.
 *
 * Source: Burrows, *The Chubby Lock Service*, OSDI 2006, §2.4.
 */
export const raftLock = raftLockWith({});
