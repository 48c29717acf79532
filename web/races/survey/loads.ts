/** A *load* is how a read gets its data from elsewhere: a query or an outgoing call. A cache exists to save loads. */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import {
  intersect,
  isSql,
  kindOfData,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Call } from '../observation.ts';
import { without } from '../recovery/effects.ts';
import { patternOf } from './routine.ts';

/** Whether a table is a system catalogue. Drivers read those once per connection, so such queries do not count as loads. */
const isCatalogue = (place: string): boolean => /\/(pg|sqlite)_/.test(place);

/** The successful queries and outgoing calls of a request. Lookups of data that it also writes are left out: that is the cache itself. */
export function loadsOf({ readWriteSet }: Pick<Call, 'readWriteSet'>): Access[] {
  const written = writtenBy(readWriteSet.filter(({ store }) => store !== 'call'));
  const isQuery = ({ reads, writes }: Access) =>
    writes.length === 0 && !reads.every(isCatalogue) && !intersect(reads, written);
  return readWriteSet.filter(
    (access) => access.error === undefined && (access.store === 'call' || (isSql(access) && isQuery(access))),
  );
}

/** A key that is equal for loads from the same tables or the same service. */
export const kindOfLoad = ({ reads }: Access): string => reads.map(kindOfData).sort().join();

/** The extra loads that a read makes on a cache miss, compared with a cache hit. */
export const loadsBeyond = (miss: Call, hit: Call): Access[] =>
  without(loadsOf(miss), loadsOf(hit), kindOfLoad);

/** The kinds of loads that more than half of these requests make, and at least two. */
export function commonLoads(calls: readonly Call[]): string[] {
  const kinds = calls.flatMap((call) => distinctBy(loadsOf(call).map(kindOfLoad)));
  const half = Math.max(1, calls.length / 2);
  return distinctBy(kinds).filter((kind) => kinds.filter((other) => other === kind).length > half);
}

/** Whether a read takes its answer from memory when it is repeated: it makes no access, or fewer without looking at what it has stored. */
export function isRemembered(first: Call, repeated: Call): boolean {
  const [before, after] = [first, repeated].map(({ readWriteSet }) =>
    readWriteSet.filter(({ reads, writes }) => ![...reads, ...writes].every(isCatalogue)),
  ) as [Access[], Access[]];
  // The two may have run in different worlds, where the same thing has different ids.
  const [written, rewritten] = [before, after].map((readWriteSet) => writtenBy(readWriteSet).map(patternOf));
  const filled = written!.filter((pattern) => !rewritten!.includes(pattern));
  return after.length < Math.max(1, before.length) && !intersect(readBy(after).map(patternOf), filled);
}
