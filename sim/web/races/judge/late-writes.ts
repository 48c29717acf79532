/** A request may query some data, answer, and only then write it back. Such requests also race when they are sent one at a time. */

import { distinctBy } from '../../../check/collections.ts';
import type { Access } from '../../../engine/world/programs/accesses.ts';
import type { Footprint } from '../../../engine/world/programs/footprints.ts';
import { intersect, publishes } from '../../../engine/world/programs/footprints.ts';
import { quietUs } from '../lab/bench.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';
import { excludesOthers } from '../survey/promise.ts';

/** The queries that may be stale by the time of a write: all before it, except those under a lock that its own transaction has taken. */
function unguardedQueriesBefore(write: Access, footprint: Footprint): Footprint {
  const earlier = footprint.slice(0, footprint.indexOf(write));
  const begin = publishes(write)
    ? earlier.length
    : earlier.findLastIndex(({ syntax }) => syntax?.command === 'begin');
  const lock = earlier.findIndex((access, at) => at > begin && excludesOthers(access));
  return earlier.slice(0, lock < 0 ? undefined : lock).filter(({ writes }) => writes.length === 0);
}

/** Each place that a request changes well after its response, if it has queried that place before, and when it has done so. */
export function lateWritesOf({
  footprint,
  operation: { returnUs },
}: Call): { place: string; queriedUs: number }[] {
  if (typeof returnUs !== 'number') return [];
  const late = footprint.filter(({ committedUs = 0 }) => committedUs > returnUs + quietUs);
  const all = late.flatMap((write) =>
    write.writes.flatMap((place) => {
      const query = unguardedQueriesBefore(write, footprint).findLast(({ reads }) =>
        intersect([place], reads),
      );
      return query ? { place, queriedUs: query.atUs } : [];
    }),
  );
  return distinctBy(all, ({ place }) => place);
}

/** Whether two requests write a place back later that both have queried before either has changed it, so that neither knew of the other. */
export function racesAfterResponses(seen: Observed): boolean {
  const calls = callsOf(seen);
  const accesses = calls.flatMap(({ footprint }) => footprint);
  const unaware = calls
    .flatMap(lateWritesOf)
    .filter(
      ({ place, queriedUs }) =>
        !accesses.some(
          ({ writes, committedUs }) =>
            writes.includes(place) && committedUs !== undefined && committedUs <= queriedUs,
        ),
    );
  return distinctBy(unaware, ({ place }) => place).length < unaware.length;
}
