/**
 * Separates a request's own work from what a service does for every request, such as counting it or renewing its session. The evidence
 * is that reads do the same. Such changes are no reason for two requests to meet, and a request that has not got through may leave them.
 */

import { distinctBy } from '../../../check/collections.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import { changedBy, isSql, readBy } from '../../../engine/world/programs/footprints.ts';
import { fieldsIn } from '../judge/noise.ts';
import { changedPart, parsed } from '../judge/result.ts';
import type { Observed } from '../observation.ts';
import { callsOf } from '../observation.ts';

/** A change without its values. */
interface Trace extends Pick<Change, 'store' | 'place'> {
  /** The same for each user and each time window: `cache/rate:#:#`. */
  readonly pattern: string;
  /** `touched`: a key was written, but has the same value as before. */
  readonly effect: 'added' | 'set' | 'removed' | 'touched';
  /** The fields that were set. */
  readonly fields: readonly string[];
}

/** A part of a name that contains a digit is taken for an id, apart from a leading word, as in `stock-42`. */
const withoutIds = (text: string): string =>
  text.replace(/[^:/]+/g, (part) => (/\d/.test(part) ? `${/^[a-z]+[_.-]/.exec(part) ?? ''}#` : part));
export const patternOf = (place: string): string => place.replace(/\/.*/, withoutIds);

function traceOf(change: Change): Trace {
  const { place, store } = change;
  const where = { store, place, pattern: isSql(change) ? place : patternOf(place) };
  if (change.after === undefined) return { ...where, effect: 'removed', fields: [] };
  if (change.before === undefined && isSql(change)) return { ...where, effect: 'added', fields: [] };
  // The first request in a window of time creates the key that later ones change, so the two are alike.
  const [before, after] = [change.before, change.after].map((side) =>
    parsed(store === 'redis' ? Object(side).value : side, false),
  );
  const fields = fieldsIn(changedPart(before, after)).map((field) => field.join(':'));
  return { ...where, effect: 'set', fields: distinctBy(fields) };
}

function tracesOf(seen: Observed): Trace[] {
  const accesses = callsOf(seen).flatMap(({ footprint }) => footprint);
  const touched = changedBy(accesses.filter(({ store }) => store === 'redis')).filter((key) =>
    seen.changes.every(({ place }) => place !== key),
  );
  return [
    ...seen.changes.filter(({ store }) => store !== 'call').map(traceOf),
    ...touched.map(
      (place): Trace => ({ store: 'redis', place, pattern: patternOf(place), effect: 'touched', fields: [] }),
    ),
  ];
}

export class Routine {
  /** For each read that writes anything. */
  readonly #traces: readonly (readonly Trace[])[];
  readonly #readsMin: number;

  /**
   * @param reads one observation of each
   * @param readsMin how many of them must make a change. A single one may be a write in disguise
   * @param excluded the patterns of places where no change is routine
   */
  constructor(reads: readonly Observed[] = [], readsMin = 2, excluded: readonly string[] = []) {
    this.#traces = reads
      .map((seen) => tracesOf(seen).filter(({ pattern }) => !excluded.includes(pattern)))
      .filter(({ length }) => length > 0);
    this.#readsMin = readsMin;
  }

  /**
   * Several reads may be writes in disguise, as `GET /up` and `GET /down` are. That shows if no write makes their change, and another
   * read only looks at it.
   */
  static given(reads: readonly Observed[], writes: readonly Observed[]): Routine {
    const ofReads = new Routine(reads);
    const shared = writes.flatMap(tracesOf).filter((trace) => ofReads.#covers(trace));
    const lookedAt = reads.flatMap((seen) => {
      const places = readBy(callsOf(seen).flatMap(({ footprint }) => footprint));
      const changed = tracesOf(seen).map(({ pattern }) => pattern);
      return places.filter((place) => !changed.includes(place) && !changed.includes(patternOf(place)));
    });
    const excluded = lookedAt
      .flatMap((place) => [place, patternOf(place)])
      .filter((place) => shared.every(({ pattern }) => pattern !== place));
    return new Routine(reads, 2, excluded);
  }

  /** For leftovers, the only read of a service is evidence enough. */
  static forLeftovers(reads: readonly Observed[]): Routine {
    return new Routine(reads, reads.length > 1 ? 2 : 1);
  }

  /** @param queried the places that any request has been seen to query */
  includes(change: Change, queried: readonly string[]): boolean {
    const trace = traceOf(change);
    return change.store !== 'call' && this.#covers(trace, queried.map(patternOf).includes(trace.pattern));
  }

  /** The places in which an observation has nothing but routine changes. */
  placesIn(seen: Observed): string[] {
    const traces = this.#traces.length === 0 ? [] : tracesOf(seen);
    const telling = traces.filter((trace) => !this.#covers(trace)).map(({ place }) => place);
    return distinctBy(traces.map(({ place }) => place).filter((place) => !telling.includes(place)));
  }

  #covers({ store, pattern, effect, fields }: Trace, isQueried = true): boolean {
    const byRead = this.#traces.map((traces) =>
      traces.filter((other) => other.pattern === pattern && other.effect === effect),
    );
    const setsFields = (other: Trace) =>
      fields.every((field) => other.fields.map(withoutIds).includes(withoutIds(field)));
    if (byRead.filter((traces) => traces.some(setsFields)).length >= this.#readsMin) return true;
    if (store !== 'redis') return false;
    // Statistics by route or status are a hash with a field for each. One that a request queries only counts as such
    // if each read sets exactly one field, and no two set the same.
    const names = byRead.map((traces) => traces.flatMap((other) => other.fields));
    return isQueried
      ? names.length > 2 &&
          names.every(({ length }) => length === 1) &&
          new Set(names.flat()).size === names.length
      : effect === 'set' && byRead.filter(({ length }) => length > 0).length >= this.#readsMin;
  }
}
