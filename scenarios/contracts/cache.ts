/** What caches guarantee. */
import { type CacheFact, type Contents, cacheContract } from '../../protocols/contracts/index.ts';
import {
  atTheEnd,
  boundedStaleness,
  type CacheView,
  cacheCoherent,
  inconclusive,
  select,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { fromFacts, latestFacts, mayBeIdle, ofType, reading } from './reading.ts';
import { atRest } from './settling.ts';

const { stores, caches, promises } = cacheContract.facts;
const contents = reading({
  kinds: [stores, caches, promises],
  start: () => latestFacts((fact: CacheFact) => ({ ...fact })),
});

const entriesOf = (facts: readonly { readonly entries: Contents }[]) =>
  facts.flatMap(({ entries }) => [...entries]);

const coherent = cacheCoherent(
  'cache-coherent',
  'In the end, every cached value equals the stored one.',
  select(contents.state, (facts): CacheView => {
    const [stored, cached] = [ofType(facts, 'stores'), ofType(facts, 'caches')];
    return { ...(stored.length > 0 && { stored: entriesOf(stored) }), cached: entriesOf(cached) };
  }),
);

const freshAsPromised = atTheEnd(
  'fresh-as-promised',
  'No read returns a value that was overwritten longer ago than the cache has promised.',
  contents.state,
  () => {
    let staleMs = 0;
    return {
      observe({ state }) {
        for (const promise of ofType(state, 'promises')) staleMs = Math.max(staleMs, promise.staleMs);
      },
      judge(_, __, { history = [] }) {
        // An invalidation neither reads nor writes.
        const operations = history.filter(({ f }) => f !== 'invalidate');
        if (!operations.every(({ f }) => ['get', 'put', 'cas', 'delete'].includes(f)))
          return inconclusive('the workload does not read and write keys');
        return boundedStaleness(operations, { versions: 1, withinUs: Math.ceil(1000 * staleMs) });
      },
    };
  },
);

export const cacheChecks: readonly Check[] = [
  // A time to live is often minutes long.
  mayBeIdle(fromFacts(atRest(coherent, 600_000), contents, [stores, caches])),
  fromFacts(freshAsPromised, contents, [promises]),
];
