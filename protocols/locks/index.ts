/** Locks with a time to live, and a resource that they guard. */

import { withReplaced } from '../building-blocks/replaced-rules.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol, Role } from '../protocol.ts';
import { createLockClients } from './clients.ts';
import { lockConflict, redlockGuarantees, singleServerGuarantees } from './guarantees.ts';
import type { LockWire } from './messages.ts';
import {
  isNode,
  isResource,
  type NodeOptions,
  nodePrefix,
  redlockOptions,
  resourcePrefix,
  singleServerOptions,
} from './options.ts';
import { redlock, redlockQuorums, redlockServersMin } from './redlock.ts';
import { guardedResource } from './resource.ts';
import { type LockRules, soundRules } from './rules.ts';
import { lockServer } from './server.ts';
import { singleServer } from './single-server.ts';

const createRoles = (counts: Pick<Role, 'count' | 'countMin' | 'countMax'>, rules: LockRules) => ({
  node: {
    prefix: nodePrefix,
    ...counts,
    program: (options: NodeOptions) => lockServer(options, rules),
  },
  resource: { prefix: resourcePrefix, count: 1, program: () => guardedResource(rules) },
});

/** Locks on one server with some rules replaced, for tests and known-bad protocols. */
export function singleServerLockWith(replaced: Partial<LockRules>) {
  const rules = withReplaced(soundRules, replaced);
  return {
    name: 'locks/single-node',
    about: 'Locks on a single server that survive its restarts, with fencing tokens.',
    guarantee:
      'No two clients hold the same lock at the same time, provided that no clock runs faster than another ' +
      'by more than driftPpm. Wall clocks may jump, and machines may pause or crash. Once the guarded resource ' +
      'has accepted a write from a later holder, it rejects all earlier ones, provided that disks keep ' +
      'synced data. A lock expires after its ttl, which starts again when the server restarts. No locks are ' +
      'granted while the server is down. Distributed Locks with Redis (redis.io), "Correct implementation ' +
      'with a single instance"; Kleppmann, How to do distributed locking (2016).',
    guarantees: singleServerGuarantees,
    validate: lockConflict,
    assumes: { steadyClocks: true },
    options: singleServerOptions,
    roles: createRoles({ count: 1, countMax: 1 }, rules),
    clients: {
      lock: (host: Host<LockWire>, servers: readonly HostId[], options: NodeOptions) => {
        // Protocols that contain this one may call its server differently.
        const backend = singleServer(host, servers.find(isNode) ?? servers[0]!, options, rules);
        return createLockClients(host, servers.find(isResource)!, backend, options, rules);
      },
    },
  } satisfies Protocol;
}

/**
 * `locks/single-node` provides locks with fencing tokens on one server. They survive its restarts. Mutual exclusion is
 * guaranteed, provided that no clock runs faster than another by more than `driftPpm`. No locks are granted while the server is
 * down.
 *
 * Source: *Distributed Locks with Redis* (redis.io); Kleppmann, *How to Do Distributed Locking*, 2016.
 */
export const singleServerLock = singleServerLockWith({});

/** Redlock with some rules replaced, for tests and known-bad protocols. */
export function redlockWith(replaced: Partial<LockRules>) {
  const rules = withReplaced(soundRules, replaced);
  const roles = createRoles({ count: 5, countMin: redlockServersMin }, rules);
  const program = (options: NodeOptions) => lockServer(options, rules, redlockQuorums);
  return {
    name: 'locks/redlock',
    about: 'Redlock: locks on a majority of independent servers that need no disks. No fencing tokens.',
    guarantee:
      'No two clients hold the same lock at the same time, provided that no clock runs faster than another ' +
      'by more than driftPpm. Wall clocks may jump; machines may pause, crash and lose their data. A holder ' +
      'that is paused beyond the end of its lock can still write to the guarded resource. Locks are granted ' +
      'while a majority of the servers is up; a restarted server only counts after ttlMax, unless it writes ' +
      'every change to disk. Distributed Locks with Redis (redis.io), "The Redlock algorithm"; Kleppmann, ' +
      'How to do distributed locking (2016); antirez, Is Redlock safe? (2016).',
    guarantees: redlockGuarantees,
    validate: lockConflict,
    assumes: { steadyClocks: true },
    options: redlockOptions,
    roles: { ...roles, node: { ...roles.node, program } },
    clients: {
      lock: (host: Host<LockWire>, servers: readonly HostId[], options: NodeOptions) => {
        const backend = redlock(host, servers.filter(isNode), options, rules);
        return createLockClients(host, servers.find(isResource)!, backend, options, rules);
      },
    },
  } satisfies Protocol;
}

/**
 * `locks/redlock` holds locks on a majority of independent servers that need no disks. Mutual exclusion is guaranteed, provided
 * that no clock runs faster than another by more than `driftPpm`. There are no fencing tokens, so a holder that is paused beyond
 * the end of its lock can still write to the guarded resource.
 *
 * Source: *Distributed Locks with Redis* (redis.io); Kleppmann, *How to Do Distributed Locking*, 2016.
 */
export const redlockLock = redlockWith({});
