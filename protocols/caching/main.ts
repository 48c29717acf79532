/**
 * `skerry/protocols/caching` provides a cluster of caches in front of a store.
 *
 * @example
 * import { cacheClients, caching, kvClients } from 'skerry/protocols/caching';
 * import { simulate } from 'skerry/sim';
 * import { test } from 'vitest';
 *
 * test('a client reads what it has written', () =>
 *   simulate({ scenario: { protocol: caching }, faults: [] }, (sim) =>
 *     sim.use(cacheClients, async (cache) => {
 *       await cache.set('x', 1);
 *       if ((await cache.get('x')) !== 1) throw new Error('stale');
 *     }),
 *   ));
 *
 * test('the store can be used without the caches', () =>
 *   simulate({ scenario: { protocol: caching }, faults: [] }, (sim) =>
 *     sim.use(kvClients, (store) => store.cas('x', null, 1)),
 *   ));
 *
 * @module skerry/protocols/caching
 */
export { type KvClient, kvClients } from '../clients.ts';
export { type CacheClient, cacheClients, type EntryInfo } from './cache.ts';
export { caching } from './index.ts';
