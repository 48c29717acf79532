/**
 * Recognises a write that stores what is there already. No read can be stale after it, so its collisions prove little, even if it
 * also sets a time, adds a line to a log or clears a cache.
 */
import {
  changedBy,
  type Footprint,
  intersect,
  isSql,
  kindOfData,
  readBy,
  writtenBy,
} from '../world/programs/footprints.ts';
import type { Observed } from './experiment.ts';
import { generalized, leavesOf, Varying } from './noise.ts';
import type { Situation } from './profiles.ts';
import { changedPart, parsed } from './result.ts';

/** `unitPrice: 5` in a body is `unit_price: "5"` in a row. */
const entriesIn = (data: unknown) =>
  leavesOf(parsed(data, false)).flatMap(({ field, value }) => {
    const name = field.findLast((step) => step !== '*');
    return name === undefined ? [] : { name, key: `${name.replace(/[_-]/g, '').toLowerCase()}=${value}` };
  });

/** What is known about the reads. */
interface Reads {
  /** What they have returned before the write. */
  readonly answers: unknown;
  readonly footprint: Footprint;
}

/**
 * The fields of a write's body that have been there with the same values. Undefined if it changes anything else than what varies anyway,
 * tables that no read looks at, and entries that reads fill, too.
 * @param samples repetitions of the write, at different times
 */
export function idleFieldsOf(
  { call, changed, appended }: Situation,
  samples: readonly Observed[],
  reads: Reads,
): string[] | undefined {
  const changesIn = ({ changes }: Observed, place: string) => changes.filter((each) => each.place === place);
  const isOnlyTouched = (place: string) =>
    changesIn(samples[0]!, place).every(({ before, after }) => before !== undefined && after !== undefined) &&
    leavesOf(
      samples
        .map((seen): unknown =>
          changesIn(seen, place).map(({ before, after }) =>
            changedPart(parsed(before, false), parsed(after, false)),
          ),
        )
        .reduce(generalized),
    ).every(({ value }) => value instanceof Varying);
  const tables = writtenBy(call.footprint.filter(isSql));
  const updated = changedBy(call.footprint).filter((place) => !appended.includes(place));
  const isLog = (place: string) =>
    appended.includes(place) && tables.includes(place) && !intersect([place], readBy(reads.footprint));
  const isCache = (place: string) =>
    !tables.includes(place) && writtenBy(reads.footprint).map(kindOfData).includes(kindOfData(place));
  if (!changed.every((place) => isLog(place) || isCache(place) || isOnlyTouched(place))) return undefined;
  if (changed.length > 0 && updated.every(isCache)) return undefined;

  const rows = samples[0]!.changes.map(({ before, key = {} }) =>
    Object.fromEntries(Object.entries(Object(before)).filter(([column]) => !(column in key))),
  );
  const present = entriesIn([rows, reads.answers]).map(({ key }) => key);
  const sent = entriesIn(call.body);
  const stored = sent.filter(({ key }) => present.includes(key));
  // An update that has found its row and left it as it was shows that, too.
  const fields = stored.length === 0 && changed.length === 0 && updated.length > 0 ? sent : stored;
  return fields.length === 0 ? undefined : [...new Set(fields.map(({ name }) => name))];
}
