/** Regions: groups of machines that are close to each other, and may fail together. */

import { majority } from '../../building-blocks/quorum.ts';
import type { HostId } from '../../host.ts';
import { answersNeeded, type Level } from './level.ts';

/** So many of these servers have to answer. */
export interface Quorum {
  readonly nodes: readonly HostId[];
  readonly needed: number;
}

/** Machines belong to regions in turn, by their numbers: of three regions, n1, n4 and c1 are in the first one. */
export const regionOf = (host: HostId, regions: number): number =>
  (Number(/\d+$/.exec(host)?.[0] ?? 1) + regions - 1) % regions;

/**
 * Which replicas have to answer. `local-quorum` and `each-quorum` are those of Cassandra: a majority of the replicas in the region of
 * the coordinator, or in every region.
 *
 * @param here the coordinator
 */
export function quorumsOf(
  level: Level,
  replicas: readonly HostId[],
  here: HostId,
  regions: number,
): readonly Quorum[] {
  if (level !== 'local-quorum' && level !== 'each-quorum') {
    return [{ nodes: replicas, needed: answersNeeded(level, replicas.length) }];
  }
  return Array.from({ length: regions }, (_, region) => {
    const nodes = replicas.filter((replica) => regionOf(replica, regions) === region);
    const counts = nodes.length > 0 && (level === 'each-quorum' || region === regionOf(here, regions));
    return { nodes, needed: counts ? majority(nodes.length) : 0 };
  });
}

/** The number of servers that have to answer. */
export const neededOf = (quorums: readonly Quorum[]): number =>
  quorums.reduce((sum, { needed }) => sum + needed, 0);

/** Replicas in the order in which a machine should try them; the first `near` ones are in its region, unless none is. */
export function nearestFirst(host: HostId, replicas: readonly HostId[], regions: number) {
  const isNear = (replica: HostId) => regionOf(replica, regions) === regionOf(host, regions);
  const near = replicas.filter(isNear);
  return {
    near: near.length || replicas.length,
    ordered: [...near, ...replicas.filter((replica) => !isNear(replica))],
  };
}
