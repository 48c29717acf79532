/** Unique ids. */
import { callAnyServer } from '../building-blocks/calls.ts';
import { withReplaced } from '../building-blocks/replaced-rules.ts';
import { limitations } from '../guarantees.ts';
import type { Host, HostId } from '../host.ts';
import type { Protocol } from '../protocol.ts';
import { allocator } from './allocator.ts';
import type { IdClient } from './id-client.ts';
import { trustedUntil } from './lease-table.ts';
import { isWorker, type LeasedRules, leasedWorker } from './leased-worker.ts';
import {
  type IdOptions,
  idOptions,
  type LeasedIdOptions,
  layoutConflict,
  leasedIdOptions,
} from './options.ts';
import { lastSlot, nextSlot } from './snowflake.ts';
import { type IdWire, idWorker, type Rules } from './worker.ts';

const soundRules: Rules = { nextSlot, lastSlot, workerNumber: (position) => position };

/** Snowflake with some of its rules replaced, to show why they are needed. */
export function snowflakeWith(rules: Partial<Rules>) {
  return {
    name: 'ids/snowflake',
    about:
      'Ids made of a timestamp, a worker number and a sequence number, which each server generates independently.',
    guarantee:
      'Ids are unique, even across restarts and when wall clocks jump, as long as disks keep what was synced and all ' +
      'servers have the same list of servers. Available while at least one server is up. Twitter, Announcing ' +
      'Snowflake, 2010.',
    guarantees: { checks: ['unique-ids', 'progress'], notGuaranteed: limitations.unorderedIds },
    validate: layoutConflict,
    options: idOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: IdOptions) => idWorker(options, withReplaced(soundRules, rules)),
      },
    },
    clients: {
      ids: (host: Host<IdWire>, servers: readonly HostId[], options: IdOptions): IdClient => ({
        generate: async () => (await callAnyServer(host, servers, 'generate', null, options)).id,
      }),
    },
  } satisfies Protocol;
}

/**
 * `ids/snowflake` builds ids from a timestamp, a worker number and a sequence number. Each server generates them independently.
 * As long as disks keep synced data, ids are unique even across restarts and when wall clocks jump.
 *
 * Source: Twitter, *Announcing Snowflake*, 2010.
 */
export const snowflake = snowflakeWith({});

/** Leased Snowflake with some of its rules replaced. */
export function leasedSnowflakeWith(replaced: Partial<LeasedRules>) {
  const rules = withReplaced<LeasedRules>({ trustedUntil, lastSlot }, replaced);
  return {
    name: 'ids/leased',
    about: 'Snowflake for workers without disks, which lease their numbers from an allocator.',
    guarantee:
      'Ids are unique, and no two workers have the same number at the same time, whatever happens to workers, their disks ' +
      'and their wall clocks. This requires that the disk of the allocator keeps what was synced, and that no clock runs ' +
      'faster than another by more than driftPpm. Workers need the allocator only to renew their leases and to reserve ' +
      'more time for ids. Twitter, Announcing Snowflake, 2010; Gray & Cheriton, Leases, SOSP 1989.',
    guarantees: {
      checks: ['unique-ids', 'worker-number-exclusive', 'bound-kept', 'progress'],
      notGuaranteed: limitations.unorderedIds,
    },
    assumes: { steadyClocks: true },
    options: leasedIdOptions,
    roles: {
      node: {
        prefix: 'n',
        count: 3,
        program: (options: LeasedIdOptions) => leasedWorker(options, rules),
      },
      allocator: { prefix: 'a', count: 1, program: allocator },
    },
    clients: {
      ids: (host: Host<IdWire>, servers: readonly HostId[], options: LeasedIdOptions): IdClient => ({
        generate: async () =>
          (await callAnyServer(host, servers.filter(isWorker), 'generate', null, options)).id,
      }),
    },
  } satisfies Protocol;
}

/**
 * `ids/leased` is Snowflake for workers without disks, which lease their numbers from an allocator. Ids are unique, provided that
 * no clock runs faster than another by more than `driftPpm`, and that the allocator's disk keeps synced data.
 *
 * Source: Twitter, *Announcing Snowflake*, 2010; Gray & Cheriton, *Leases*, SOSP 1989.
 */
export const leasedSnowflake = leasedSnowflakeWith({});
