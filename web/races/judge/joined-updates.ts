import { propertiesOf } from '../../../sim/check/plain.ts';
import { isSql } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { qualifiedPlaceOf } from './result.ts';

/** Joining takes quadratic time, so a table with more changed rows is left as it is. */
const joinedRowsMax = 200;

/**
 * In a table without a primary key, an update shows as one row that is removed and one that is added. This joins each removed row with the
 * added one that is clearly the most similar. The columns that they agree on then serve as the key.
 */
export function withJoinedUpdates(changes: readonly Change[]): Change[] {
  const keyless = changes.filter((change) => isSql(change) && change.key === undefined);
  const replaced = new Map<Change, Change[]>();
  for (const rows of Map.groupBy(keyless, qualifiedPlaceOf).values()) {
    if (rows.length > joinedRowsMax) continue;
    for (const removed of rows.filter(({ after }) => after === undefined)) {
      const [best, second] = rows
        .filter((added) => added.before === undefined && !replaced.has(added))
        .map((added) => ({ added, shared: sharedColumns(removed.before, added.after) }))
        .sort((left, right) => right.shared.length - left.shared.length);
      if (best === undefined || (rows.length > 2 && best.shared.length === (second?.shared.length ?? 0)))
        continue;
      const update = { ...removed, key: Object.fromEntries(best.shared), after: best.added.after };
      replaced.set(best.added, []).set(removed, [update]);
    }
  }
  return changes.flatMap((change) => replaced.get(change) ?? change);
}

/** The former content of the row that was updated in a table without a primary key. Undefined unless there is just one. */
export function replacedRowIn(table: string, changes: readonly Change[]): unknown {
  const rows = changes.filter(({ place, key }) => place === table && key === undefined);
  const updates = withJoinedUpdates(rows).filter(({ key }) => key !== undefined);
  return updates.length === 1 ? updates[0]!.before : undefined;
}

const sharedColumns = (left: unknown, right: unknown) =>
  Object.entries(propertiesOf(left)).filter(
    ([name, value]) => JSON.stringify(value) === JSON.stringify(propertiesOf(right)[name]),
  );
