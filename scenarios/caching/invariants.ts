/** Invariants about the content of caches and the store, and a check for invalidation. */

import { matches } from '../../protocols/caching/glob.ts';
import type { CacheServerView } from '../../protocols/caching/server.ts';
import { cacheView } from '../../protocols/caching/server.ts';
import type { StoreView } from '../../protocols/caching/store.ts';
import { backingStoreView } from '../../protocols/caching/store.ts';
import {
  alwaysOver,
  atMostOneInFlight,
  defineSometimes,
  failed,
  type History,
  inconclusive,
  type Operation,
  passed,
  type SometimesAssertion,
  select,
  shownByOperations,
  shownByStates,
  type Verdict,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { madeFor } from '../general/made-for.ts';

const storeOf = backingStoreView.of;
const cacheOf = cacheView.of;
const feedPositionOf = select(cacheView.of, ({ feedPosition }) => feedPosition ?? undefined);
const followsFeed = (state: unknown): boolean => feedPositionOf(state) !== undefined;

const singleFlight = atMostOneInFlight(
  'single-flight',
  'Only one client at a time loads a key, until the members change.',
  select(cacheView.of, ({ loading, version }) => (version > 1 ? [] : loading)),
);

/** A cache that is ahead of the store misses the changes that reuse these numbers. Later writes usually hide that. */
const feedDurable = alwaysOver(
  'feed-durable',
  'The store has every change that a cache has received from its feed, also after a restart.',
  followsFeed,
  () => {
    let store: { readonly host: string; readonly sinceUs: number; readonly version: number } | undefined;
    let cache = { host: '', sinceUs: 0, feedPosition: 0 };
    return ({ host, state, atUs: sinceUs }) => {
      const version = storeOf(state)?.version;
      const feedPosition = feedPositionOf(state);
      if (version !== undefined) store = { host, sinceUs, version };
      else if (feedPosition && feedPosition > cache.feedPosition) cache = { host, sinceUs, feedPosition };
      if (store === undefined || store.version >= cache.feedPosition) return undefined;
      return {
        message: `${cache.host} has received change ${cache.feedPosition}, and ${store.host} has only ${store.version} changes`,
        ...shownByStates([cache, store].map(({ host, sinceUs, ...shows }) => ({ host, sinceUs, shows }))),
      };
    };
  },
);

/** Finds at once what `cache-coherent` finds only if no later write replaces the value. All written values must differ. */
const feedApplied = alwaysOver(
  'feed-applied',
  'A cache never holds a value that was replaced by a change it has already processed from the feed.',
  followsFeed,
  () => {
    let latest: StoreView['stored'] = [];
    /** By key and value: the version of the store when it was first seen without it. */
    const replaced = new Map<string, number>();
    return ({ host, state, atUs: sinceUs }) => {
      const store = storeOf(state);
      if (store !== undefined && store.stored !== latest) {
        const { stored, version } = store;
        for (const [key, value] of latest) if (value !== null) replaced.set(`${key} ${value}`, version);
        // These have stayed, or have returned because a crash has undone a change.
        for (const [key, value] of stored) replaced.delete(`${key} ${value}`);
        latest = stored;
      }
      const { cached, feedPosition } = cacheOf(state) ?? {};
      if (typeof feedPosition !== 'number') return undefined;
      for (const [key, value] of cached ?? []) {
        const change = replaced.get(`${key} ${value}`);
        if (change === undefined || change > feedPosition) continue;
        return {
          message: `${host} still caches "${key}" = ${value}, although it has processed the change that replaced that value (number ${change} in the feed)`,
          ...shownByStates([{ host, sinceUs, shows: { key, value, feedPosition } }], { key }),
        };
      }
      return undefined;
    };
  },
);

/**
 * Reads that start after an invalidation return no value that was overwritten before it. All written values must
 * differ; reads of unknown or deleted values are ignored.
 */
export function freshAfterInvalidation(history: History): Verdict {
  const writes = history.filter(({ f, type }) => f === 'put' && type !== 'fail');
  const changes = history.filter(({ f, type }) => (f === 'put' || f === 'delete') && type === 'ok');
  const invalidations = history.filter(({ f, type }) => f === 'invalidate' && type === 'ok');
  const reads = history.filter(({ f, type }) => f === 'get' && type === 'ok');
  const writerOf = new Map(writes.map((write) => [JSON.stringify([write.key, write.value]), write]));
  for (const read of reads) {
    const writer = writerOf.get(JSON.stringify([read.key, read.output]));
    if (writer === undefined || writer.type !== 'ok') continue;
    for (const invalidation of invalidations) {
      const isOver = (invalidation.return as number) < read.call;
      if (!isOver || !matches(invalidation.value as string, read.key as string)) continue;
      const newer = changes.find(
        ({ key, call, return: end }) =>
          key === read.key && (end as number) < invalidation.call && call > (writer.return as number),
      );
      if (newer !== undefined) return staleRead(read, newer, invalidation);
    }
  }
  return reads.length > 0 && invalidations.length > 0
    ? passed
    : inconclusive('nothing was invalidated, or nothing read');
}

function staleRead(read: Operation, newer: Operation, invalidation: Operation): Verdict {
  const message =
    `${read.client ?? read.process}'s get → ${read.output} of key "${read.key}" is older than ` +
    `${newer.client ?? newer.process}'s ${newer.f} ${newer.value ?? ''}, which had returned before "${invalidation.value}" was invalidated`;
  return failed({
    check: fresh.name,
    message,
    ...shownByOperations([newer, invalidation, read]),
  });
}

const fresh: Check = {
  name: 'fresh-after-invalidation',
  about: 'After an invalidation, no client reads a value that was overwritten before it.',
  kind: 'history',
  fits: ({ operations = ['invalidate'] }) => operations.includes('invalidate'),
  options: {},
  judge: ({ history }) => freshAfterInvalidation(history),
};

const counted = (name: string, about: string, of: keyof CacheServerView['statistics']): SometimesAssertion =>
  defineSometimes(name, about, cacheView.of, ({ state }) => state.statistics[of] > 0);

const sometimesAssertions: readonly SometimesAssertion[] = [
  counted('cache-hit', 'A request is a cache hit.', 'hits'),
  counted('stale-fill-refused', 'A cache refuses an outdated value.', 'refusedFills'),
  counted('entry-evicted', 'An entry is evicted.', 'evictions'),
  counted('entry-expired', 'An entry expires.', 'expirations'),
];

export const cachingChecks: readonly Check[] = [
  fresh,
  ...madeFor(['caching'], singleFlight, feedDurable, feedApplied, ...sometimesAssertions),
];
