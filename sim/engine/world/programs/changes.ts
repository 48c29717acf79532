/** Tells what has changed in the stores of a world, and undoes it while the programs keep running. */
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

/**
 * In a table without a primary key, an update shows as one row that is removed and one that is added. This joins each removed row with the
 * most similar added one, if they have a value in common or no rivals. The columns that they agree on then serve as the key.
 */
export function withJoinedUpdates(changes: readonly Change[]): Change[] {
  const keyless = changes.filter((change) => isSql(change) && change.key === undefined);
  const replaced = new Map<Change, Change[]>();
  for (const removed of keyless.filter(({ after }) => after === undefined)) {
    const ofTable = keyless.filter(({ place }) => place === removed.place);
    const sharedWith = ({ after }: Change) =>
      Object.entries(Object(after)).filter(
        ([name, value]) => JSON.stringify(value) === JSON.stringify(Object(removed.before)[name]),
      );
    const [added] = ofTable
      .filter((other) => other.before === undefined && !replaced.has(other))
      .sort((left, right) => sharedWith(right).length - sharedWith(left).length);
    if (added === undefined || (sharedWith(added).length === 0 && ofTable.length > 2)) continue;
    replaced
      .set(added, [])
      .set(removed, [{ ...removed, key: Object.fromEntries(sharedWith(added)), after: added.after }]);
  }
  return changes.flatMap((change) => replaced.get(change) ?? change);
}
