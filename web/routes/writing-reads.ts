/** Finds the `GET` routes that write, such as a link that confirms an address, by sending a request to each. */
import type { Access } from '../../sim/engine/world/programs/accesses.ts';
import { writtenBy } from '../../sim/engine/world/programs/read-write-sets.ts';
import { patternOf } from '../races/survey/routine.ts';
import type { ServedRoute } from './tested-routes.ts';

/** Sends a `GET` request, and resolves with its accesses, or with undefined if the program has crashed. */
export type Get = (path: string) => Promise<readonly Access[] | undefined>;

/** A write is attributed to middleware if at least this many routes, and more than half of all routes, write to the same place. */
const routineRoutesMin = 3;

/**
 * Requests each route and reports the ones that write. A write counts even if it matches no row, since the parameters are made up. Writes
 * made for every request, such as to a rate-limit counter, do not count.
 * @param onProgress receives the routes that write or are still untried. It is called before each request, which may crash the program
 */
export async function findWritingReads(
  routes: readonly ServedRoute[],
  get: Get,
  onProgress: (writing: ServedRoute[]) => void,
): Promise<void> {
  const placesFor = async (path: string) => {
    const accesses = await get(path);
    return accesses && writtenBy(accesses).map(patternOf);
  };
  const written = new Map<ServedRoute, string[]>();
  const writing = (byAnyRequest: readonly string[] = []) => {
    const isRoutine = (place: string) => {
      const { length } = [...written.values()].filter((places) => places.includes(place));
      return byAnyRequest.includes(place) || (length >= routineRoutesMin && 2 * length > routes.length);
    };
    return routes.filter((route) => !written.get(route)?.every(isRoutine));
  };
  for (const route of routes) {
    onProgress(writing());
    const places = await placesFor(route.path.replace(/\{[^}]*\}/g, '1'));
    if (places === undefined) return;
    written.set(route, places);
  }
  onProgress(writing());
  // This comes last, since a request for an unknown path may crash the program.
  if (writing().length > 0) onProgress(writing(await placesFor('/no-such-route')));
}
