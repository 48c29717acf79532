import { retryOptions } from '../calls.ts';
import type { HostId } from '../host.ts';
import type { OptionsOf, OptionTable } from '../options.ts';
import { shareOptions } from '../placement/options.ts';

export const cachePrefix = 'n';
export const storePrefix = 's';

export const isCache = (id: HostId): boolean => id.startsWith(cachePrefix);
export const isStore = (id: HostId): boolean => id.startsWith(storePrefix);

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
      'How caches learn about writes. none: not at all, so entries are stale for up to their ttl. writers: from the writer, ' +
      'unless the message is lost. feed: also from the change feed of the store, which misses none.',
  },
  ttl: { type: 'duration', default: 10_000, min: 1, about: 'How long an entry is served.' },
  size: { type: 'integer', default: 1000, min: 1, about: 'How many entries a cache has room for.' },
  sessionKeys: {
    type: 'integer',
    default: 10_000,
    min: 1,
    about:
      'For how many keys a client remembers which version it has seen. For others it accepts only entries that are newer ' +
      'than all versions that it has forgotten.',
  },
  copies: { type: 'integer', default: 1, min: 1, max: 16, about: 'How many caches may hold a key.' },
  ...shareOptions,
  points: { type: 'integer', default: 128, min: 1, max: 4096, about: 'Points of each cache on the ring.' },
  leaseTtl: {
    type: 'duration',
    default: 1000,
    min: 1,
    about:
      'How long a client may take to load a value before another one may load it too; well above storeTimeout.',
  },
  leaseWait: {
    type: 'duration',
    default: 20,
    min: 1,
    about: 'How long a client waits before it asks again for a value that another one is loading.',
  },
  feedInterval: {
    type: 'duration',
    default: 100,
    min: 1,
    about: 'How often a cache polls the change feed of the store.',
  },
  viewInterval: { type: 'duration', default: 500, min: 1, about: 'How often a cache looks for new views.' },
  storeTimeout: {
    type: 'duration',
    default: 200,
    min: 1,
    about: 'How long caches and clients wait for the store.',
  },
  ...retryOptions,
  attemptTimeout: {
    type: 'duration',
    default: 300,
    min: 1,
    about: 'How long a client waits for a cache; above storeTimeout.',
  },
} as const satisfies OptionTable;

export type CachingOptions = OptionsOf<typeof cachingOptions>;
