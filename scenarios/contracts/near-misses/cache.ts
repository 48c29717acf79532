/**
 * The near misses of a cache. It is coherent in the end as long as an invalidation is under way for each old value that it holds or is about
 * to get (Nishtala et al., *Scaling Memcache at Facebook*, NSDI 2013, §3.2.1). Facts do not show invalidations, but they show old values.
 */
import type { CacheFact } from '../../../protocols/contracts/index.ts';
import { perMachine } from '../../../sim/check/index.ts';
import { canonical } from '../../../sim/check/plain.ts';
import type { NearMissRule } from '../../../sim/engine/index.ts';

/** Values as text, by key. */
type Entries = ReadonlyMap<string, string>;

/** What a machine holds now, and the keys whose values are new. */
function updated(before: Entries | undefined, fact: Extract<CacheFact, { entries: unknown }>) {
  const entries = new Map<string, string>();
  for (const [key, value] of fact.entries) entries.set(key, canonical(value));
  return { entries, changed: [...entries.keys()].filter((key) => before?.get(key) !== entries.get(key)) };
}

/** Larger stores and caches would take too long to compare after each turn. */
const keysMax = 32;

/** A near miss that arises when a store or a cache gets a new value, and the two then differ. */
const whenValueChanges = (
  type: 'stores' | 'caches',
  name: string,
  about: string,
): NearMissRule<readonly CacheFact[]> => ({
  name,
  about,
  start() {
    const held = { stores: new Map<string, Entries>(), caches: new Map<string, Entries>() };
    const others = held[type === 'stores' ? 'caches' : 'stores'];
    let isTooLarge = false;
    return {
      enters({ host, up, state: facts = [] }) {
        if (!up) held.caches.delete(host);
        let hasEntered = false;
        for (const fact of isTooLarge ? [] : facts) {
          if (fact.type === 'promises') continue;
          const { entries, changed } = updated(held[fact.type].get(host), fact);
          held[fact.type].set(host, entries);
          isTooLarge ||= entries.size > keysMax;
          const differs = (key: string) =>
            [...others.values()].some((other) => other.has(key) && other.get(key) !== entries.get(key));
          hasEntered ||= fact.type === type && changed.some(differs);
        }
        return hasEntered;
      },
    };
  },
});

const refill: NearMissRule<readonly CacheFact[]> = {
  name: 'refill',
  about:
    'A cache takes in again the value that it has last dropped, so an invalidation may have been used up.',
  start() {
    const held = new Map<string, Entries>();
    /** By machine: the last value of each key, even if it has been dropped. */
    const lastValues = perMachine(() => new Map<string, string>());
    return {
      enters({ host, up, state: facts = [] }) {
        const last = lastValues(host);
        if (!up) last.clear();
        const fact = facts.find(({ type }) => type === 'caches');
        if (fact?.type !== 'caches' || last.size > keysMax) return false;
        const { entries, changed } = updated(held.get(host), fact);
        held.set(host, entries);
        const isRefill = changed.some((key) => last.get(key) === entries.get(key));
        for (const key of changed) last.set(key, entries.get(key)!);
        return isRefill;
      },
    };
  },
};

export const cacheNearMisses = [
  refill,
  whenValueChanges(
    'stores',
    'overwritten-while-cached',
    'The store overwrites a value that a cache still holds.',
  ),
  whenValueChanges('caches', 'stale-fill', 'A cache takes in a value that differs from the stored one.'),
];
