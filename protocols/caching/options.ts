import { retryOptions } from '../building-blocks/calls.ts';
import type { HostId } from '../host.ts';
import { duration, integer, type OptionsOf, type OptionTable } from '../options.ts';
import { shareOptions } from '../placement/options.ts';

export const cachePrefix = 'n';
export const storePrefix = 's';

export const isCache = (id: HostId): boolean => id.startsWith(cachePrefix);
export const isStore = (id: HostId): boolean => id.startsWith(storePrefix);

/** The protocol assumes that no clock runs faster or slower than real time by more than this, in parts per million. */
export const driftPpmMax = 1000;

/** All machines must have the same options. */
export const cachingOptions = {
  strategy: {
    type: 'choice',
    default: 'cache-aside',
    of: ['cache-aside', 'read-through', 'write-through'],
    about:
      'cache-aside: clients load missing values and write to the store. read-through: caches load missing values. ' +
      'write-through: caches also write to the store.',
  },
  invalidation: {
    type: 'choice',
    default: 'feed',
    of: ['none', 'writers', 'feed'],
    about:
      'How caches learn about writes. With none, they are not told, so entries can be stale for up to their ttl. With ' +
      "writers, the writer tells them, but the message may be lost. With feed, they also follow the store's change " +
      'feed, which never misses a write.',
  },
  ttl: duration(
    10_000,
    'How long an entry is served, unless it was set with a time to live of its own. Use 0 for no limit.',
    { min: 0 },
  ),
  size: integer(1000, 'How many entries a cache has room for.'),
  sessionKeys: integer(
    10_000,
    'The number of keys for which a client remembers the version it has seen. For other keys, it accepts only ' +
      'entries that are newer than every version it has forgotten.',
    { varies: [1, 3] },
  ),
  copies: integer(1, 'How many caches may hold a key.', { max: 16 }),
  ...shareOptions,
  points: integer(128, 'The number of points (virtual nodes) that each cache has on the ring.', {
    max: 4096,
  }),
  leaseTtl: duration(
    1000,
    'How long a client may take to load a value before another one may load it too. Set this well above storeTimeout.',
  ),
  leaseWait: duration(
    20,
    'How long a client waits before it asks again for a value that another one is loading.',
  ),
  feedInterval: duration(100, 'How often a cache polls the change feed of the store.'),
  viewInterval: duration(500, 'How often a cache looks for new views.'),
  storeTimeout: duration(200, 'How long caches and clients wait for the store.'),
  ...retryOptions,
  attemptTimeout: duration(300, 'How long a client waits for a cache. Set this above storeTimeout.'),
} as const satisfies OptionTable;

export type CachingOptions = OptionsOf<typeof cachingOptions>;
