/** What caches guarantee. */
import { type CacheFact, type Contents, cacheContract } from '../../protocols/contracts/index.ts';
import {
  boundedStaleness,
  type CacheView,
  cacheCoherent,
  inconclusive,
  select,
} from '../../sim/check/index.ts';
import type { Check } from '../../sim/engine/index.ts';
import { throughout } from '../../sim/engine/scenario/catalogue/check-timing.ts';
import { staleWarningMs } from '../general/outdated.ts';
import { cacheNearMisses } from './near-misses/cache.ts';
import { fromFacts, latestFacts, mayBeIdle, ofType, reading } from './reading.ts';
import { atRest, settlingTiming } from './settling.ts';

type Guaranteed = Extract<CacheFact, { readonly type: 'promises' }>;

const { stores, caches, promises } = cacheContract.facts;
const contents = reading<readonly CacheFact[]>({
  kinds: [stores, caches],
  nearMisses: cacheNearMisses,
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

const coherentAtRest: Check = {
  // A time to live is often minutes long.
  ...atRest(coherent, { settleMs: 600_000, afterReads: false }),
  timing: (options) => ({ ...settlingTiming(options), warnsAfterMs: staleWarningMs }),
};

/** The weakest guarantee so far. A read may go to any cache, also to that of another protocol in the scenario. */
const weakestGuarantee = reading({
  kinds: [promises],
  start() {
    let staleMs = 0;
    return (reports) => {
      for (const { fact } of reports) staleMs = Math.max(staleMs, (fact as Guaranteed).staleMs);
      return staleMs;
    };
  },
});

const freshAsGuaranteed: Check = {
  name: 'fresh-as-promised',
  about: 'No read returns a value that was overwritten longer ago than the cache has guaranteed.',
  kind: 'history',
  timing: throughout,
  staleMs: (_, reported) => weakestGuarantee.state(reported) ?? 0,
  judge({ history }, _, reported) {
    // An invalidation neither reads nor writes.
    const operations = history.filter(({ f }) => f !== 'invalidate');
    if (!operations.every(({ f }) => ['get', 'put', 'cas', 'delete'].includes(f)))
      return inconclusive('the workload does not read and write keys');
    const withinUs = Math.ceil(1000 * weakestGuarantee.state(reported)!);
    return boundedStaleness(operations, { versions: 1, withinUs });
  },
};

export const cacheChecks: readonly Check[] = [
  mayBeIdle(fromFacts(coherentAtRest, contents, [stores, caches])),
  fromFacts(freshAsGuaranteed, weakestGuarantee, [promises]),
];
