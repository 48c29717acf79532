/**
 * Recognises a write that stores what is there already. No read can be stale after it, so its collisions prove little, even if it
 * also sets a time, adds a line to a log or clears a cache.
 */

import {
  changedBy,
  intersect,
  isSql,
  kindOfData,
  type ReadWriteSet,
  readBy,
  writtenBy,
} from '../../../sim/engine/world/programs/read-write-sets.ts';
import { mismatches } from '../judge/noise.ts';
import { namedValuesIn, parsed } from '../judge/result.ts';
import { isTime } from '../judge/times.ts';
import type { Call, Observed } from '../observation.ts';

/** A write request, with the tables, keys and files that it has `changed` or only `appended` to. Any request changes those in `routine`. */
interface Write extends Readonly<Record<'changed' | 'appended' | 'routine', readonly string[]>> {
  readonly call: Call;
}

/** What is known about the reads. */
interface Reads {
  /** What they have returned before the write. */
  readonly answers: unknown;
  readonly readWriteSet: ReadWriteSet;
  /** Whether the write has changed the answer of any. */
  readonly areChanged: boolean;
}

/**
 * The fields of a write's body whose values were already stored, or undefined if the write had a real effect. It has none if it only
 * changes timestamps, log tables that no read uses, and caches, or if it replaces a resource and no read shows a difference.
 * @param samples two runs of the write, at different times
 */
export function idleFieldsOf(
  { call, changed, appended, routine }: Write,
  samples: readonly Observed[],
  reads: Reads,
): string[] | undefined {
  const changesIn = ({ changes }: Observed, place: string) => changes.filter((each) => each.place === place);
  /**
   * Whether only timestamps have changed in a place. They must differ between the two runs, which rules out a time that the request sent.
   */
  const isOnlyTouched = (place: string) =>
    changesIn(samples[0]!, place).length === changesIn(samples[1]!, place).length &&
    changesIn(samples[0]!, place).every(({ before, after }, at) => {
      const now = parsed(after, false);
      const moving = mismatches(now, parsed(changesIn(samples[1]!, place)[at]?.after, false)).map(
        ({ field }) => `${field}`,
      );
      return mismatches(parsed(before, false), now).every(
        ({ field, serial, observed }) => isTime(serial) && isTime(observed) && moving.includes(`${field}`),
      );
    });
  const tables = writtenBy(call.readWriteSet.filter(isSql));
  const isAppended = (place: string) =>
    appended.includes(place) && samples.some((seen) => changesIn(seen, place).length > 0);
  const updated = changedBy(call.readWriteSet).filter(
    (place) => !isAppended(place) && !routine.includes(place),
  );
  const isLog = (place: string) =>
    appended.includes(place) && tables.includes(place) && !intersect([place], readBy(reads.readWriteSet));
  const isCache = (place: string) =>
    !tables.includes(place) && writtenBy(reads.readWriteSet).map(kindOfData).includes(kindOfData(place));
  const onlyTouches =
    changed.every((place) => isLog(place) || isCache(place) || isOnlyTouched(place)) &&
    !updated.every(isCache);
  // A PUT that no read notices may still be idle: it may have stored the previous default, or the service may keep its data in memory.
  if (!onlyTouches && (call.idempotence !== 'replaces' || reads.areChanged)) return undefined;

  const { changes } = samples[0]!;
  const present = namedValuesIn([onlyTouches && changes.map(({ before }) => before), reads.answers]).map(
    ({ key }) => key,
  );
  // Leave out the fields that hold a primary key. They select the row, and are not values to store.
  const keys = namedValuesIn(changes.map(({ key }) => key)).map(({ key }) => key);
  const sent = namedValuesIn(call.body).filter(({ key }) => !keys.includes(key));
  const stored = sent.filter(({ key }) => present.includes(key));
  // An update that found its row and left it unchanged is certainly idle. Otherwise every field must have been there before, since a new
  // one, such as a password, may be the purpose of the write.
  const isNoOp = changed.length === 0 && intersect(updated, tables);
  if (stored.length < sent.length && !isNoOp) return undefined;
  const fields = stored.length > 0 ? stored : sent;
  return fields.length === 0 ? undefined : [...new Set(fields.map(({ name }) => name))];
}
