/** A request may query some data, answer, and only then write it back. Such requests also race when they are sent one at a time. */

import { distinctBy } from '../../../sim/check/collections.ts';
import type { Access } from '../../../sim/engine/world/programs/accesses.ts';
import {
  intersect,
  publishes,
  type ReadWriteSet,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { quietUs } from '../lab/bench.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';
import { excludesOthers } from '../survey/prospects.ts';

/** A change that a request makes well after its response, to a place that it has queried before. */
interface LateWrite {
  readonly place: string;
  /** The time of the last such query without a lock, or else of the last one with a lock. */
  readonly queriedUs: number;
  /** Whether all such queries were made under a lock that the request took during the transaction of the write. */
  readonly isLocked: boolean;
}

/** The accesses before a write, up to the first lock that is taken during its transaction. */
function unlockedBefore(write: Access, earlier: ReadWriteSet): ReadWriteSet {
  if (publishes(write)) return earlier;
  const begin = earlier.findLastIndex(({ syntax }) => syntax?.command === 'begin');
  const lock = earlier.findIndex((access, at) => at > begin && excludesOthers(access));
  return lock < 0 ? earlier : earlier.slice(0, lock);
}

function lateWritesOf({ readWriteSet, operation: { returnUs } }: Call): LateWrite[] {
  if (typeof returnUs !== 'number') return [];
  const late = readWriteSet.filter(({ committedUs = 0 }) => committedUs > returnUs + quietUs);
  return late.flatMap((write) => {
    const earlier = readWriteSet.slice(0, readWriteSet.indexOf(write));
    return write.writes.flatMap((place) => {
      const isQuery = ({ reads, writes }: Access) => writes.length === 0 && intersect([place], reads);
      const unlocked = unlockedBefore(write, earlier).findLast(isQuery);
      const query = unlocked ?? earlier.findLast(isQuery);
      return query ? { place, queriedUs: query.atUs, isLocked: unlocked === undefined } : [];
    });
  });
}

/** Whether a late write has no lock, or one that has evidently not kept the requests apart, such as that of each user's own row. */
export const mayRaceAfterResponses = (seen: Observed): boolean =>
  callsOf(seen)
    .flatMap(lateWritesOf)
    .some(({ isLocked }) => !isLocked) || racesAfterResponses(seen);

/** Whether two requests make late writes to the same data, and both queried it before either had changed it. */
export function racesAfterResponses(seen: Observed): boolean {
  const calls = callsOf(seen);
  const accesses = calls.flatMap(({ readWriteSet }) => readWriteSet);
  const unaware = calls
    .flatMap((call) => distinctBy(lateWritesOf(call), ({ place }) => place))
    .filter(
      ({ place, queriedUs }) =>
        !accesses.some(
          ({ writes, committedUs }) =>
            writes.includes(place) && committedUs !== undefined && committedUs <= queriedUs,
        ),
    );
  return distinctBy(unaware, ({ place }) => place).length < unaware.length;
}
