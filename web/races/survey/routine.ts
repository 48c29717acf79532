/**
 * Separates a request's own work from *routine* changes, which a service makes for every request, such as counting it or renewing its
 * session. We recognise them by the fact that reads make them too. They are no reason to race two requests, and a failed request may leave
 * them behind.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { propertiesOf } from '../../../sim/check/plain.ts';
import { changedBy, isSql, readBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { fieldsIn, leavesOf, valueAt } from '../judge/noise.ts';
import { changedPart, parsed } from '../judge/result.ts';
import { isTime } from '../judge/times.ts';
import { type Observed, requestAccessesIn } from '../observation.ts';

/** A change without its values. */
interface ChangeShape extends Pick<Change, 'store' | 'place'> {
  /** The place with its ids masked, so that it is the same for every user and time window: `cache/rate:#:#`. */
  readonly pattern: string;
  /** `touched`: a key was written, but has the same value as before. */
  readonly effect: 'added' | 'set' | 'removed' | 'touched';
  /** The fields that were set. */
  readonly fields: readonly string[];
  /** How much each numeric field increased, excluding timestamps. */
  readonly growth?: readonly (readonly [field: string, step: number])[];
}

/** A part of a name that contains a digit is taken for an id, apart from a leading word, as in `stock-42`. */
const withoutIds = (text: string): string =>
  text.replace(/[^:/]+/g, (part) => (/\d/.test(part) ? `${/^[a-z]+[_.-]/.exec(part) ?? ''}#` : part));
export const patternOf = (place: string): string => place.replace(/\/.*/, withoutIds);
/** Cuts off the name of a key where a route begins, as in `cache/latency:GET /orders`. */
const withoutRoute = (pattern: string): string => pattern.replace(/:([A-Z]+[ :]?)?\/.*/, ':/');

function shapeOf(change: Change): ChangeShape {
  const { place, store } = change;
  const where = { store, place, pattern: isSql(change) ? place : patternOf(place) };
  if (change.after === undefined) return { ...where, effect: 'removed', fields: [] };
  if (change.before === undefined && isSql(change)) return { ...where, effect: 'added', fields: [] };
  // The first request in a window of time creates the key that later ones change, so the two are alike.
  const [before, after] = [change.before, change.after].map((side) =>
    parsed(store === 'redis' ? propertiesOf(side).value : side, false),
  );
  const fields = fieldsIn(changedPart(before, after)).map((field) => field.join(':'));
  const growth = leavesOf(changedPart(before, after))
    .filter(({ value }) => !isTime(value))
    .map(({ field, value }) => {
      const old = valueAt(before, field);
      return [field.join(':'), Number(value) - Number(old ?? 0)] as const;
    });
  return {
    ...where,
    effect: 'set',
    fields: distinctBy(fields),
    growth: growth.filter(([, step]) => !Number.isNaN(step)),
  };
}

function shapesOf(seen: Observed): ChangeShape[] {
  const accesses = requestAccessesIn(seen);
  const touched = changedBy(accesses.filter(({ store }) => store === 'redis')).filter((key) =>
    seen.changes.every(({ place }) => place !== key),
  );
  return [
    ...seen.changes.filter(({ store }) => store !== 'call').map(shapeOf),
    ...touched.map(
      (place): ChangeShape => ({
        store: 'redis',
        place,
        pattern: patternOf(place),
        effect: 'touched',
        fields: [],
      }),
    ),
  ];
}

/** For each upsert that inserted a row, the update it would have made if the row had already existed. */
function upsertsIn(seen: Observed): ChangeShape[] {
  const added = seen.changes.flatMap(({ place, before }) => (before === undefined ? place : []));
  return requestAccessesIn(seen).flatMap(({ store, syntax, writes: [place = ''] }): ChangeShape[] =>
    syntax?.command === 'insert' && syntax.assigned && added.includes(place)
      ? [{ store, place, pattern: place, effect: 'set', fields: Object.keys(syntax.assigned) }]
      : [],
  );
}

export class Routine {
  /** The changes of each read that writes anything. */
  readonly #shapes: readonly (readonly ChangeShape[])[];
  readonly #readsMin: number;

  /**
   * @param reads one observation of each read request
   * @param readsMin how many reads must make a change for it to be routine. A single one may be a write in disguise
   * @param excluded the patterns of places where no change is routine
   */
  constructor(reads: readonly Observed[] = [], readsMin = 2, excluded: readonly string[] = []) {
    this.#shapes = reads
      .map((seen) =>
        [...shapesOf(seen), ...upsertsIn(seen)].filter(({ pattern }) => !excluded.includes(pattern)),
      )
      .filter(({ length }) => length > 0);
    this.#readsMin = readsMin;
  }

  /**
   * Builds the routine, excluding changes by reads that are really writes, such as `GET /up` and `GET /down`. A place is excluded if no
   * write makes the same change there, and some read queries it without changing it.
   */
  static given(reads: readonly Observed[], writes: readonly Observed[]): Routine {
    const ofReads = new Routine(reads);
    const shared = writes.flatMap(shapesOf).filter((shape) => ofReads.#covers(shape));
    const lookedAt = reads.flatMap((seen) => {
      const places = readBy(requestAccessesIn(seen));
      const changed = shapesOf(seen).map(({ pattern }) => pattern);
      return places.filter((place) => !changed.includes(place) && !changed.includes(patternOf(place)));
    });
    const excluded = lookedAt
      .flatMap((place) => [place, patternOf(place)])
      .filter((place) => shared.every(({ pattern }) => pattern !== place));
    return new Routine(reads, 2, excluded);
  }

  /**
   * Builds the routine that decides which changes a failed request may leave behind. Two reads must make the same change, or one if the
   * service has only one read.
   */
  static forLeftovers(reads: readonly Observed[]): Routine {
    return new Routine(reads, reads.length > 1 ? 2 : 1);
  }

  /** Whether enough reads make the same change. */
  includes(change: Change): boolean {
    return this.#isCommon(shapeOf(change));
  }

  /**
   * Whether a change is to a key in which reads keep statistics by route or status.
   * @param queried the places that any request has been seen to query
   */
  mayBeStatistics(change: Change, queried: readonly string[]): boolean {
    const shape = shapeOf(change);
    return this.#isStatistics(shape, queried.map(patternOf).includes(shape.pattern));
  }

  /**
   * Whether a change looks like a request counter rather than, say, a balance. Fields that no read sets must not have decreased. If reads
   * count in steps of one, those fields must also have grown by at most `writes`.
   */
  onlyCounts(change: Change, writes: number): boolean {
    const shape = shapeOf(change);
    const ofReads = this.#alikeByRead(shape, withoutRoute).flatMap((shapes) =>
      shapes.flatMap(({ growth = [] }) => growth),
    );
    const most = ofReads.some(([, step]) => step !== 1) ? Number.POSITIVE_INFINITY : writes;
    return (shape.growth ?? []).every(
      ([field, step]) => ofReads.some(([other]) => other === field) || (step >= 0 && step <= most),
    );
  }

  /** The places in which an observation has nothing but routine changes. */
  placesIn(seen: Observed): string[] {
    const shapes = this.#shapes.length === 0 ? [] : shapesOf(seen);
    const telling = shapes.filter((shape) => !this.#covers(shape)).map(({ place }) => place);
    return distinctBy(shapes.map(({ place }) => place).filter((place) => !telling.includes(place)));
  }

  #covers(shape: ChangeShape): boolean {
    return this.#isCommon(shape) || this.#isStatistics(shape, true);
  }

  /** For each read: its changes of the same kind to the same place. */
  #alikeByRead({ pattern, effect }: ChangeShape, general = (text: string) => text): ChangeShape[][] {
    return this.#shapes.map((shapes) =>
      shapes.filter((other) => general(other.pattern) === general(pattern) && other.effect === effect),
    );
  }

  #isCommon(shape: ChangeShape): boolean {
    const setsFields = (other: ChangeShape) =>
      shape.fields.every((field) => other.fields.map(withoutIds).includes(withoutIds(field)));
    return this.#alikeByRead(shape).filter((shapes) => shapes.some(setsFields)).length >= this.#readsMin;
  }

  #isStatistics(shape: ChangeShape, isQueried: boolean): boolean {
    if (shape.store !== 'redis') return false;
    const byRead = this.#alikeByRead(shape, isQueried ? undefined : withoutRoute);
    // Statistics by route or status are a hash with a field for each, or a key for each. A hash that a request queries only counts as such
    // if each read sets exactly one field, and no two set the same.
    const names = byRead.map((shapes) => shapes.flatMap((other) => other.fields));
    return isQueried
      ? names.length > 2 &&
          names.every(({ length }) => length === 1) &&
          new Set(names.flat()).size === names.length
      : shape.effect === 'set' && byRead.filter(({ length }) => length > 0).length >= this.#readsMin;
  }
}
