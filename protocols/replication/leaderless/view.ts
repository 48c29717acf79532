import type { LogView } from '../../building-blocks/compacted-journal.ts';
import type { QuorumSizes } from '../../building-blocks/quorum.ts';
import { viewKind } from '../../building-blocks/view-kind.ts';
import type { HostId, Sketch } from '../../host.ts';

/** The state that a `leaderless` server exposes. Everything except `reported`, `rounds` and the statistics is durable. */
export interface LeaderlessView {
  readonly role: 'node';
  /** All members, including those that are joining or leaving. */
  readonly members: readonly HostId[];
  /** A counter that increases at the start and end of each membership change. */
  readonly stage: number;
  /** The server's incarnation number, starting at 1. */
  readonly incarnation: number;
  /** A hash of the stored state for each key. Equal states have equal hashes. */
  readonly versions: ReadonlyMap<string, number>;
  /** The time of the latest write to each key. Empty if siblings are kept. */
  readonly times: ReadonlyMap<string, number>;
  /** The keys whose state is a tombstone. */
  readonly deleted: ReadonlySet<string>;
  /** Whether this server is a replica of the key. */
  stores(key: string): boolean;
  /**
   * Returns the number of the configuration since which this server has been a replica of the key, or `undefined` if it is not a
   * replica.
   */
  replicaSince(key: string): number | undefined;
  /**
   * Returns whether the key's replicas are being replaced and this server reports having read the key from the old replicas. This
   * state is not durable.
   */
  hasTakenOver(key: string): boolean;
  /** Number of states that are stored on behalf of other servers. */
  readonly hints: number;
  /** The timestamp of each hint, keyed by target server and key, as in `n2 x`. Empty if states have no timestamps. */
  readonly owed: ReadonlyMap<string, number>;
  /** The last version that this server reported to a writer or reader as being stored by a quorum. */
  readonly reported: Reported | null;
  readonly rounds: Readonly<Rounds>;
  readonly log: LogView;
  readonly quorums: QuorumSizes;
  readonly statistics: Readonly<Statistics>;
  readonly sketch?: () => Sketch;
}

export const leaderlessView = viewKind<LeaderlessView>('leaderless');

export interface Reported {
  readonly key: string;
  readonly time: number;
  /** The replicas of the key; both the old and the new ones while they are being replaced. */
  readonly replicas: readonly (readonly HostId[])[];
}

/** In a round, a coordinator asks the replicas of a key to read or to store it. Rounds are numbered from 1 in each incarnation. */
export interface Rounds {
  begun: number;
  /** The last one in which enough replicas have answered. `stage` is the coordinator's when it began. */
  complete: { readonly number: number; readonly stage: number; readonly answered: readonly HostId[] } | null;
}

/** What a server replies to operators. */
export type NodeStatus = Pick<LeaderlessView, 'members' | 'hints' | 'statistics'> & {
  /** The number of keys that it stores, without deleted ones. */
  readonly keys: number;
};

/** What happened in this incarnation of the server. */
export interface Statistics {
  /** Reads that wrote back the state they found before returning it. */
  writeBacks: number;
  /** States that were sent to replicas because a read had found them outdated. */
  readRepairs: number;
  /** Hints that were delivered to their target. */
  handoffs: number;
  /** Writes that another server accepted in place of a replica. */
  sloppyWrites: number;
  /** New states that were received in a comparison with another replica. */
  exchanged: number;
  /** Reads that found siblings. */
  siblingReads: number;
  /** Tombstones that this server decided to forget. */
  forgotten: number;
}

export const noStatistics = (): Statistics => ({
  writeBacks: 0,
  readRepairs: 0,
  handoffs: 0,
  sloppyWrites: 0,
  exchanged: 0,
  siblingReads: 0,
  forgotten: 0,
});
