/** A cluster of caches on a consistent-hash ring, in front of a store. */

import { withReplaced } from '../building-blocks/replaced-rules.ts';
import type { Host, HostId } from '../host.ts';
import { directory, directoryMembers } from '../placement/directory.ts';
import { weightsFor } from '../placement/view.ts';
import type { Protocol } from '../protocol.ts';
import type { CacheClient } from './cache.ts';
import { CachingClient, storeClient } from './client.ts';
import { cachingConflict, cachingGuarantees } from './guarantees.ts';
import type { CacheWire, StoreWire } from './messages.ts';
import {
  type CachingOptions,
  cachePrefix,
  cachingOptions,
  driftPpmMax,
  isCache,
  isStore,
  storePrefix,
} from './options.ts';
import { type CachingRules, soundRules } from './rules.ts';
import { cacheServer } from './server.ts';
import { store } from './store.ts';

/** Returns the store's program, which also runs the directory of caches. */
const storeProgram =
  ({ shares }: CachingOptions) =>
  async (host: Host<StoreWire>) => {
    await Promise.all([store(host), directory(host, host.peers.filter(isCache), weightsFor(shares))]);
  };

/** The cache cluster with some of its rules replaced, to show why they are needed. */
export function cachingWith(replaced: Partial<CachingRules>) {
  const rules = withReplaced(soundRules, replaced);
  return {
    name: 'caching',
    about: 'Caches on a ring in front of a store: cache-aside, read-through or write-through, with leases.',
    guarantee:
      'The store is linearizable and durable, as long as its disk keeps what was synced and no write is repeated after ' +
      '1,024 other sessions have written. Caches never serve a value for longer than its ttl, if it has one, by their own clocks, which may drift by 0.1%. A ' +
      'session, which is one run of a client, never sees an older value of a key than it has read or written before. ' +
      'After invalidateAll no member serves what was cached before; a cache that has left may do so, for up to the ' +
      'ttl, to clients that do not know that it has left. With invalidation: feed, caches converge to the content of ' +
      'the store. With invalidation: writers, they also converge, unless messages are lost, clients stop during a ' +
      'write, or the members change. Only one client at a time loads a key, unless a load takes longer than leaseTtl ' +
      'or the members change. Nishtala et al., Scaling Memcache at Facebook, NSDI 2013, §3.2.1 (leases), §4.1 ' +
      '(invalidation by the log of the store); Terry et al., Session Guarantees for Weakly Consistent Replicated Data, ' +
      'PDIS 1994.',
    guarantees: cachingGuarantees,
    validate: cachingConflict,
    assumes: { maxDrift: `${driftPpmMax}ppm` },
    options: cachingOptions,
    roles: {
      cache: {
        prefix: cachePrefix,
        count: 3,
        program: (options: CachingOptions) => cacheServer(options, rules),
      },
      store: { prefix: storePrefix, count: 1, program: storeProgram },
    },
    clients: {
      cache: (host: Host<CacheWire>, servers: readonly HostId[], options: CachingOptions): CacheClient =>
        new CachingClient(host, servers, options, rules),
      kv: (host: Host<CacheWire>, servers: readonly HostId[], options: CachingOptions) =>
        storeClient(host, servers, options, rules),
      members: (host: Host, servers: readonly HostId[], { storeTimeout, shares }: CachingOptions) =>
        directoryMembers(host, servers.find(isStore)!, storeTimeout, weightsFor(shares)),
    },
  } satisfies Protocol;
}

/**
 * `caching` places caches on a ring in front of a linearizable store. No value is served for longer than its ttl, and a client
 * never sees an older value than it has read or written before.
 *
 * Source: Nishtala et al., *Scaling Memcache at Facebook*, NSDI 2013, §3.2.1 and §4.1.
 */
export const caching = cachingWith({});
