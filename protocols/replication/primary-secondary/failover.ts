/**
 * Decisions of a failover: which server becomes primary (Oki & Liskov, *Viewstamped Replication*, PODC 1988; Liskov & Cowling,
 * *Viewstamped Replication Revisited*, 2012, §4.2).
 */

import type { LogEnd } from '../../building-blocks/log/log.ts';
import type { HostId } from '../../host.ts';
import type { Members } from './messages.ts';

/**
 * What a server has promised: not to follow a primary of an earlier epoch. The promise is durable before the server tells
 * anyone, so that an epoch which enough servers have promised shuts out all earlier primaries.
 */
export interface Pledge {
  readonly epoch: number;
  /** The server that may name the primary of this epoch; null if this server has promised that to none. */
  readonly coordinator: HostId | null;
  /** Whether this server is or was the primary of this epoch. It cannot become that again. */
  readonly taken: boolean;
}

export const noPledge: Pledge = { epoch: 0, coordinator: null, taken: false };

/** What a server's reply to a coordinator depends on. */
export interface ServerState {
  readonly pledge: Pledge;
  /** Whether it is primary, or has heard from one within the failover timeout. */
  readonly hearsPrimary: boolean;
}

/**
 * Whether a server agrees that the primary is gone. It does not while it hears the primary, so a server that is merely cut off
 * cannot depose it. (In Redis Sentinel, *subjectively down* likewise becomes *objectively down* once enough servers agree.)
 */
export function agreesToFailover({ pledge, hearsPrimary }: ServerState, epoch: number): boolean {
  return !hearsPrimary && epoch > pledge.epoch;
}

/** What a server promises when a coordinator asks for an epoch; null if it refuses. It promises an epoch to one coordinator. */
export function promised(state: ServerState, coordinator: HostId, epoch: number): Pledge | null {
  const { pledge, hearsPrimary } = state;
  if (hearsPrimary || epoch < pledge.epoch) return null;
  if (epoch > pledge.epoch) return { epoch, coordinator, taken: false };
  return pledge.coordinator === coordinator ? pledge : null;
}

/** Whether a server becomes primary of `epoch` when `coordinator` names it. */
export function mayBecomePrimary(pledge: Pledge, coordinator: HostId, epoch: number): boolean {
  return pledge.epoch === epoch && pledge.coordinator === coordinator && !pledge.taken;
}

/** A log that ends in a later epoch is fresher; if the epochs are equal, the longer log is. */
export function isFresher(left: LogEnd, right: LogEnd): boolean {
  if (left.lastTerm !== right.lastTerm) return left.lastTerm > right.lastTerm;
  return left.lastIndex > right.lastIndex;
}

/** The server with the freshest log; the first one if several are equal. */
export function freshest(ends: ReadonlyMap<HostId, LogEnd>): HostId {
  let best: readonly [HostId, LogEnd] | undefined;
  for (const end of ends) if (best === undefined || isFresher(end[1], best[1])) best = end;
  return best![0];
}

/**
 * The servers of which enough must promise an epoch: the members as the freshest of these logs has them. Another server may know of
 * later members than the coordinator, and only they may have what was acknowledged since.
 */
export function electorate(_own: Members, ends: ReadonlyMap<HostId, LogEnd & Members>): Members {
  return ends.get(freshest(ends))!;
}

/** Whether a server that has promised `promisedEpoch` ignores messages of `epoch`. */
export function isStale(epoch: number, promisedEpoch: number): boolean {
  return epoch < promisedEpoch;
}

const doublingsMax = 3;

/**
 * The shortest silence after which a server starts a failover. It doubles with every failed attempt, because the timeout may
 * be too short for the current network and disks (Dwork, Lynch & Stockmeyer, *Consensus in the Presence of Partial
 * Synchrony*, JACM 1988), and coordinators with too short a timeout would depose one primary after the other.
 */
export function failoverTimeoutAfter(failoverTimeout: number, failedAttempts: number): number {
  return failoverTimeout * (1 << Math.min(failedAttempts, doublingsMax));
}
