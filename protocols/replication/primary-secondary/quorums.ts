/**
 * How many servers each decision takes. A failover is safe because the sets overlap: among the servers that promise a new
 * epoch, at least one has stored each acknowledged write (Oki & Liskov, *Viewstamped Replication*, PODC 1988; Gifford,
 * *Weighted Voting for Replicated Data*, SOSP 1979).
 */
import { majority } from '../../building-blocks/quorum.ts';
import type { PrimarySecondaryOptions } from './options.ts';

export interface Quorums {
  /** Secondaries that must store a write before it is acknowledged, besides the primary. */
  readonly acknowledgements: number;
  /** Servers of which at least one has stored each acknowledged write. */
  readonly witnesses: number;
  /** Servers that must promise a new epoch before it can have a primary, including the coordinator. */
  readonly promises: number;
  /** Servers that must follow a primary, including itself, so that there can be no other. */
  readonly confirmations: number;
}

/**
 * The quorums for a number of servers. Promises are a majority, so that only one coordinator gets them for an epoch, and enough
 * to overlap with every set that acknowledges a write: `promises + acknowledgements + 1 > servers`. With fewer
 * acknowledgements, writes continue when more servers are down, but failovers need more servers. An asynchronous primary needs
 * no acknowledgements, and a failover may lose writes. A semi-synchronous primary waits for acknowledgements indefinitely,
 * unlike MySQL, which gives up after `rpl_semi_sync_source_timeout`.
 */
export function quorumsOf(
  { mode, acknowledgements: asked }: Pick<PrimarySecondaryOptions, 'mode' | 'acknowledgements'>,
  servers: number,
): Quorums {
  const acknowledgements = acknowledgementsOf(mode, asked, servers);
  const witnesses = mode === 'asynchronous' ? 0 : servers - acknowledgements;
  const promises = Math.max(majority(servers), witnesses);
  return { acknowledgements, witnesses, promises, confirmations: servers - promises + 1 };
}

function acknowledgementsOf(mode: string, asked: number, servers: number): number {
  if (mode === 'asynchronous') return 0;
  if (mode === 'synchronous' || mode === 'in-sync') return servers - 1;
  return Math.min(servers - 1, asked > 0 ? asked : majority(servers) - 1);
}

/**
 * The last index that the primary and the required number of secondaries have stored.
 *
 * @param ownIndex the last index that the primary has stored
 * @param stored the last index that each secondary has stored
 */
export function acknowledgedTo(
  ownIndex: number,
  stored: readonly number[],
  acknowledgements: number,
): number {
  if (acknowledgements === 0) return ownIndex;
  const descending = [...stored].sort((left, right) => right - left);
  return Math.min(ownIndex, descending[acknowledgements - 1] ?? 0);
}
