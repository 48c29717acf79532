/** Tells what has changed in the stores of a world, and undoes it while the programs keep running. */
import { groupBy } from '../../../check/collections.ts';
import { DiskStore } from '../disk/changes.ts';
import type { World } from '../world.ts';
import { isSql } from './footprints.ts';
import { type Change, combinedStore, type Store } from './store.ts';

export type { Change } from './store.ts';

/**
 * Begins to track all stores of the world, including those that are opened later. The present state is the saved one, and a world has
 * only one. Replicas are left to follow their primaries.
 *
 * Using the result is part of the run, so it must not depend on whether the run is recorded.
 * @throws Error with a `code`: a store is not available, or a lock is held; a later attempt may succeed
 */
export function trackChanges({ programs: { stores, sqlite }, machines }: World): Required<Store> {
  const disks = new Map(machines.map(({ id, sharesDisk, files }) => [sharesDisk ? 'shared' : id, files]));
  const diskStores = [...disks].map(
    ([name, files]) => new DiskStore(name, files, () => sqlite.pathsOn(name)),
  );
  const log = combinedStore(() => [...stores, ...sqlite.all.map(({ store }) => store), ...diskStores]);
  sqlite.areTracked = true;
  log.save();
  return log;
}

/** Joining takes quadratic time, so a table with more changed rows is left as it is. */
const joinedRowsMax = 200;

/**
 * In a table without a primary key, an update shows as one row that is removed and one that is added. This joins each removed row with the
 * added one that is clearly the most similar. The columns that they agree on then serve as the key.
 */
export function withJoinedUpdates(changes: readonly Change[]): Change[] {
  const keyless = changes.filter((change) => isSql(change) && change.key === undefined);
  const replaced = new Map<Change, Change[]>();
  for (const rows of groupBy(keyless, ({ place }) => place).values()) {
    for (const removed of rows.length > joinedRowsMax
      ? []
      : rows.filter(({ after }) => after === undefined)) {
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

const sharedColumns = (left: unknown, right: unknown) =>
  Object.entries(Object(left)).filter(
    ([name, value]) => JSON.stringify(value) === JSON.stringify(Object(right)[name]),
  );
