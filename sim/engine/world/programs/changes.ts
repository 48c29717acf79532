/** Tells what has changed in the stores of a world, and undoes it while the programs keep running. */
import { DiskStore } from '../disk/changes.ts';
import type { World } from '../world.ts';
import { combinedStore, type Store } from './store.ts';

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
