/** Which replicas keep copies of some data, and which of them an operation uses. */
import type { Change } from './changes.ts';
import { type Footprint, readBy, writtenBy } from './footprints.ts';

/** `db` for `db/account`. */
export const machineOf = (place: string): string => place.split('/')[0]!;

/** `/account` for `db/account`, which is the same on every replica. */
export const withoutMachine = (place: string): string => place.slice(machineOf(place).length);

/** Those of some replicas that an operation has called, or whose data it has used. */
export function usedAmong(replicas: readonly string[], footprint: Footprint): string[] {
  const used = [...readBy(footprint), ...writtenBy(footprint)].map(machineOf);
  return replicas.filter((replica) => used.includes(replica));
}

/** Whether some reads use the replicas, and none trusts a single one. Otherwise, each replica needs its copy. */
export function areQuorumReads(
  reads: readonly { footprint: Footprint }[],
  replicas: readonly string[],
): boolean {
  const counts = reads.map(({ footprint }) => usedAmong(replicas, footprint).length);
  return counts.some((count) => count > 1) && !counts.includes(1);
}

/** The machines that have changed the same rows, keys and files as a given one, including itself. Empty if it has changed nothing. */
export function machinesChangedLike(machine: string, changes: readonly Change[]): string[] {
  const changesOn = (host: string) =>
    changes
      .filter(({ place }) => machineOf(place) === host)
      .map(({ place, key }) => JSON.stringify([withoutMachine(place), key]))
      .sort()
      .join();
  return [...new Set(changes.map(({ place }) => machineOf(place)))].filter(
    (other) => changesOn(other) === changesOn(machine),
  );
}

/** Whether more than half of some replicas have one of these copies. */
export const isOnMajority = (copies: readonly { place: string }[], replicas: readonly string[]): boolean =>
  2 * replicas.filter((replica) => copies.some(({ place }) => machineOf(place) === replica)).length >
  replicas.length;
