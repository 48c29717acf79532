/** Clients of a cache cluster. */

import { cacheClients } from '../../protocols/caching/main.ts';
import type { Value } from '../../protocols/clients.ts';
import { duration, flag, integer } from '../../protocols/options.ts';
import { isImplemented } from '../../sim/engine/scenario/catalogue/implemented.ts';
import { probeKey } from '../../sim/engine/scenario/catalogue/key-writes.ts';
import { defineWorkload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { concurrency, deadline, inUse, nothing, readingKeys, weight } from '../general/workload.ts';

export const cache = defineWorkload({
  name: 'cache',
  about: 'get, put, delete and invalidate on a few keys, some of them hot',
  needs: cacheClients,
  calls: ['get', 'set', 'delete', 'invalidateAll'],
  uses: ({ puts, invalidations }) => ['get', ...inUse({ set: puts, invalidateAll: invalidations })],
  model: 'kv',
  options: {
    gets: weight(8, 'get'),
    puts: weight(2, 'put'),
    deletes: weight(1, 'delete'),
    invalidations: integer(
      0,
      'Weight of invalidate among the operations, for all keys or those with a common prefix.',
    ),
    ttlMax: duration(
      0,
      "Gives each value its own time to live, up to this limit. With 0, values use the caches' time to live.",
    ),
    invalidates: flag(
      true,
      'A write removes or replaces the old value in all caches. With false, they may serve it until it expires.',
    ),
    skewed: flag(
      true,
      'Use the n-th key 1/n as often as the first one (Zipf), instead of all equally often.',
    ),
    stopAfter: deadline(
      1_000_000,
      'Clients start no operations after this time, so that caches can converge.',
    ),
    concurrency,
  },
  operations: ['get', 'put', 'delete', 'invalidate'],
  weights: { delete: 'deletes', invalidate: 'invalidations' },
  checks: [
    'read-your-writes',
    'monotonic-reads',
    'fresh-at-rest',
    'fresh-as-promised',
    'cache-coherent',
    'progress',
  ],
  readBack: readingKeys('get'),
  view: ({ client }) => ({ hasDelete: isImplemented(client.delete) }),
  async probe(operations, key, context) {
    const { puts, invalidations, ttlMax } = context.options;
    const isDue = invalidations > 0 && !context.succeeded.has('invalidate');
    if (isDue && !(await operations.attempt({ f: 'invalidate', value: `${key}*` }))) return false;
    // An entry may have expired by the time that it is read.
    const mayMiss = context.mayMiss || (context.isMeasuring && ttlMax > 0);
    return probeKey(operations, key, puts > 0 ? 'put' : undefined, { ...context, mayMiss });
  },
  handlers: ({ client, operate, host, options: { ttlMax } }) => ({
    get: ({ f, key = '' }) => operate({ f, key }, async () => ({ value: await client.get(key) })),
    put({ f, key = '', value }) {
      const ttl = ttlMax > 0 ? ttlMax - host.random.below(Math.ceil(ttlMax), 'ttl') : undefined;
      return operate({ f, key, value }, () => client.set(key, value as Value, { ttl }).then(nothing));
    },
    delete: ({ f, key = '' }) => operate({ f, key }, () => client.delete(key).then(nothing)),
    invalidate: ({ f, value }) =>
      operate({ f, value }, () => client.invalidateAll(value as string).then(nothing)),
  }),
  async generate(ask, { random, keys, options, think, anyKey, choose, fresh, elapsedMs, view }) {
    // Zipf's law, in whole numbers.
    const popularity = keys.map((_, at) =>
      options.skewed ? Math.max(1, Math.floor(1_000_000 / (at + 1))) : 1,
    );
    const { gets, puts, deletes, invalidations } = options;
    while (elapsedMs() < options.stopAfter) {
      await think();
      const key = anyKey(popularity);
      // A deletion excuses reads that find nothing, so the hottest of several keys is spared.
      const mayDelete = view.hasDelete && (key !== keys[0] || keys.length === 1);
      const f = choose({ get: gets, put: puts, delete: mayDelete ? deletes : 0, invalidate: invalidations });
      if (f === 'invalidate') {
        const prefix = keys[random.below(keys.length, 'pattern')]![0];
        await ask({ f, value: random.chance([1, 2], 'part of the keys') ? `${prefix}*` : '*' });
      } else await ask(f === 'put' ? { f, key, value: fresh() } : { f, key });
    }
  },
});
