import type { Lag } from '../../building-blocks/log/lag.ts';
import type { HostId } from '../../host.ts';

/** A server's response to a status request. */
export interface ServerStatus {
  readonly role: 'primary' | 'secondary';
  /**
   * The epoch of the primary that the server follows, or its own epoch if it is the primary. Until the server hears of a primary,
   * this is 0 and `primary` is `null`.
   */
  readonly epoch: number;
  readonly primary: HostId | null;
  /** The members of the cluster, according to this server. */
  readonly members: readonly HostId[];
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** For a primary, the lag of each secondary. */
  readonly secondaries: Readonly<Record<HostId, Lag>>;
  readonly statistics: Readonly<Statistics> & AverageLag;
}

/**
 * The mean lag of the secondaries, measured with every heartbeat since the server became primary. Both are 0 on a secondary, so
 * their sums over a cluster with one primary are the figures of that primary.
 */
export interface AverageLag {
  /** In entries. */
  readonly averageLag: number;
  readonly averageLagMs: number;
}

export class LagAverage {
  #count = 0;
  #lag = 0;
  #lagMs = 0;

  add({ lag, lagMs }: Lag): void {
    this.#count += 1;
    this.#lag += lag;
    this.#lagMs += lagMs;
  }

  get value(): AverageLag {
    const count = Math.max(1, this.#count);
    return { averageLag: this.#lag / count, averageLagMs: this.#lagMs / count };
  }
}

/** Counters since the boot of a server, for operators. */
export class Statistics {
  /** Requests of clients that it served. */
  writes = 0;
  reads = 0;
  /** Messages to secondaries with and without a reply. */
  replicationsSucceeded = 0;
  replicationsFailed = 0;
  /** How often a secondary's log differed from this primary's, or was too short. */
  conflicts = 0;
  /** Entries that it removed from its log because the primary did not have them. */
  entriesCut = 0;
  /** How many of those it knew to be acknowledged. These writes are lost; it only happens in asynchronous mode. */
  acknowledgedCut = 0;
  /** Failovers that it coordinated successfully. */
  failovers = 0;
}
