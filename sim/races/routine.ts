/**
 * Separates a request's own work from what a service does for every request, such as counting it or renewing its session. Otherwise all
 * requests would conflict. This only chooses which requests meet: routine changes are compared like all others.
 */
import type { Change } from '../world/programs/changes.ts';
import { changedBy, isSql } from '../world/programs/footprints.ts';
import { callsOf, type Observed } from './experiment.ts';
import { distinctBy } from './moves.ts';
import { leavesOf } from './noise.ts';
import { changedPart, parsed } from './result.ts';

/** A change without its values, or a key that was written to no lasting effect. */
interface Trace extends Pick<Change, 'store' | 'place'> {
  /** The same for each user and each time window: `cache/rate:#:#`. */
  readonly pattern: string;
  /** The names of the fields that were set, or what else has happened. */
  readonly effect: string;
}

/** A part of a name that contains a digit is taken for an id, apart from a leading word, as in `stock-42`. */
const withoutIds = (text: string): string =>
  text.replace(/[^:/]+/g, (part) => (/\d/.test(part) ? `${/^[a-z]+[_.-]/.exec(part) ?? ''}#` : part));
const patternOf = (place: string): string => place.replace(/\/.*/, withoutIds);

function traceOf(change: Change): Trace {
  const { place, store } = change;
  const pattern = isSql(change) ? place : patternOf(place);
  if (change.after === undefined) return { store, place, pattern, effect: 'removed' };
  // The first request in a window of time creates the key that later ones change.
  const [before, after] = [change.before, change.after].map((side) =>
    parsed(store === 'redis' ? Object(side).value : side, false),
  );
  const fields = leavesOf(changedPart(before, after)).map(({ field }) => field.join(':'));
  return { store, place, pattern, effect: `set:${distinctBy(fields).join(':')}` };
}

function tracesOf(seen: Observed): Trace[] {
  const accesses = callsOf(seen).flatMap(({ footprint }) => footprint);
  const touched = changedBy(accesses.filter(({ store }) => store === 'redis')).filter((key) =>
    seen.changes.every(({ place }) => place !== key),
  );
  return [
    ...seen.changes.filter(({ store }) => store !== 'call').map(traceOf),
    ...touched.map(
      (place): Trace => ({ store: 'redis', place, pattern: patternOf(place), effect: 'touched' }),
    ),
  ];
}

/**
 * Learns from reads, and returns a function that lists the places which a request has only changed as they do. A change is routine if two
 * different reads make it, or if each of at least three reads sets a field of its own in that key, as with statistics by route.
 * @param reads one observation of each
 */
export function routineOf(reads: readonly Observed[]): (seen: Observed) => string[] {
  const all = reads.map(tracesOf).filter(({ length }) => length > 0);
  const isRoutine = ({ store, pattern, effect }: Trace) => {
    const effects = all.map((traces) => traces.flatMap((own) => (own.pattern === pattern ? own.effect : [])));
    const areAllDifferent =
      store === 'redis' &&
      effect.startsWith('set:') &&
      all.length > 2 &&
      effects.every(({ length }) => length === 1) &&
      new Set(effects.flat()).size === all.length;
    return (
      areAllDifferent || effects.filter((own) => own.map(withoutIds).includes(withoutIds(effect))).length > 1
    );
  };
  return (seen) => {
    const traces = all.length > 1 ? tracesOf(seen) : [];
    const telling = traces.filter((trace) => !isRoutine(trace)).map(({ place }) => place);
    return distinctBy(traces.map(({ place }) => place).filter((place) => !telling.includes(place)));
  };
}
