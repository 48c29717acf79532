/** What the caches guarantee with each kind of invalidation. */
import { asDuration, type Guarantees, type RoleCounts, tooManyCopies } from '../guarantees.ts';
import type { CachingOptions } from './options.ts';

/** Clients do not read for much longer than this, so they would not see a longer ttl run out. */
const runMsMax = 60_000;

export function cachingGuarantees({ invalidation, ttl, copies }: CachingOptions): Guarantees {
  const hasFeed = invalidation === 'feed';
  return {
    workload: { type: 'cache', deletes: 0 },
    checks: [
      'read-your-writes',
      'monotonic-reads',
      ...(ttl > 0 ? ['fresh-as-promised'] : []),
      ...(ttl > 0 || hasFeed ? [{ 'fresh-at-rest': { settle: asDuration(2 * ttl + 10_000) } }] : []),
      ...(hasFeed ? ['cache-coherent', 'feed-durable', 'feed-applied'] : []),
      ...(copies === 1 ? ['single-flight'] : []),
      'cache-hit',
      'progress',
    ],
    notGuaranteed: {
      'that a read returns the latest write': 'checks: [bounded-staleness]',
      ...(!hasFeed && ttl === 0 && { 'that a stale entry ever goes away': 'checks: [cache-coherent]' }),
      ...(!hasFeed &&
        ttl > 0 && {
          'that a stale entry goes away before its ttl is over':
            ttl > runMsMax
              ? `checks: [cache-coherent: { settle: ${asDuration(ttl / 10)} }]`
              : `checks: [bounded-staleness: { within: ${asDuration(ttl / 10)} }]`,
        }),
    },
  };
}

export const cachingConflict = ({ copies }: CachingOptions, { cache = 0 }: RoleCounts) =>
  tooManyCopies('copies', copies, cache);
