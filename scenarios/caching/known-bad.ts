/** Caches with one bug each. */
import { cachingWith } from '../../protocols/caching/index.ts';
import { variant } from '../general/variant.ts';

export const knownBad = [
  variant(
    'zoo/cache-fills-stale',
    'A cache that accepts values that were invalidated after they were read: stale sets (Nishtala et al. 2013).',
    cachingWith({ mayFill: () => true }),
  ),
  variant(
    'zoo/cache-stampedes',
    'A cache that starts a load for every request for a missing key: thundering herds.',
    cachingWith({ mayLoad: () => true }),
    { options: { strategy: 'read-through' } },
  ),
  variant(
    'zoo/cache-forgets-session',
    'A client that accepts older values than it has read or written before.',
    cachingWith({ atLeast: () => 0 }),
  ),
  variant(
    'zoo/cache-by-wall-clock',
    'Caches whose entries expire by the wall clock, which may go back.',
    cachingWith({ now: (clock) => clock.now() }),
    { options: { invalidation: 'none', ttl: 400 } },
  ),
  variant(
    'zoo/cache-tells-once',
    'A cache that does not inform the others about a repeated write, although the first attempt may not have done so.',
    cachingWith({ mustInform: ({ isDone, isRepeated }) => isDone && !isRepeated }),
  ),
  variant(
    'zoo/cache-ages-from-fill',
    'Caches that count the age of an entry from when it arrived, not from before it was read.',
    cachingWith({ bornMs: (_, nowMs) => nowMs }),
    { options: { invalidation: 'none', ttl: 400 } },
  ),
];
