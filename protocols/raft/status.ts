import type { Lag } from '../building-blocks/log/lag.ts';
import type { HostId } from '../host.ts';

/** The state of a Raft server (§5.1 of the paper). Every server boots as a follower. */
export type RaftRole = 'follower' | 'candidate' | 'leader';

/** A Raft server's response to a status request. */
export interface RaftStatus {
  readonly role: RaftRole;
  readonly term: number;
  /** The leader for this term, or `null` if the server does not know of one. */
  readonly leader: HostId | null;
  /** The voters, according to this server. */
  readonly members: readonly HostId[];
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** On a leader, the lag of each other member. */
  readonly lags: Readonly<Record<HostId, Lag>>;
  readonly statistics: Readonly<Statistics>;
}

/** Counters since the boot of a server, for operators. */
export class Statistics {
  /** Writes of clients that it added to the log, and reads that it answered. */
  writes = 0;
  reads = 0;
  /** Elections that it won. */
  elections = 0;
}
