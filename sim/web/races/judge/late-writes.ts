/** A request may query some data, answer, and only then write it back. Such requests also race when they are sent one at a time. */

import type { Footprint } from '../../../engine/world/programs/footprints.ts';
import { changedBy, intersect, readBy } from '../../../engine/world/programs/footprints.ts';
import { quietUs } from '../lab/bench.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';

/** The queries whose results may be stale later on: all but those that follow a lock which was taken after the response. */
function unguardedQueriesOf({ footprint, operation: { returnUs } }: Call): Footprint {
  const lock = footprint.findIndex(({ syntax, atUs }) => syntax?.takesLock && atUs > returnUs!);
  return footprint.slice(0, lock < 0 ? undefined : lock).filter(({ writes }) => writes.length === 0);
}

/** The places that a request has queried, and changes well after its response. */
export function writtenBackLaterBy(call: Call): string[] {
  const { returnUs } = call.operation;
  if (typeof returnUs !== 'number') return [];
  const queried = readBy(unguardedQueriesOf(call));
  const late = call.footprint.filter(({ committedUs = 0 }) => committedUs > returnUs + quietUs);
  return changedBy(late).filter((place) => intersect([place], queried));
}

/** Whether two requests write a place back later that both have queried before either has changed it, so that neither knew of the other. */
export function racesAfterResponses(seen: Observed): boolean {
  const calls = callsOf(seen);
  const accesses = calls.flatMap(({ footprint }) => footprint);
  const places = calls.flatMap((call) =>
    [...new Set(writtenBackLaterBy(call))].filter((place) => {
      const query = unguardedQueriesOf(call).findLast(({ reads }) => intersect([place], reads))!;
      return !accesses.some(
        ({ writes, committedUs }) =>
          writes.includes(place) && committedUs !== undefined && committedUs <= query.atUs,
      );
    }),
  );
  return new Set(places).size < places.length;
}
