/**
 * The *census* of a system: the distinct steps, such as sends and syncs, that its machines take in a fault-free run. The search aims single
 * faults at them. `search/strategies/single-faults/census.ts` collects them.
 */
import type { HostId } from '../../../../protocols/host.ts';

/**
 * What the clients are doing when a step occurs.
 * - `rest`: nothing. In a system of locks, one client holds a lock, and another waits for it.
 * - `cold read`: the first read after a write, which no cache can answer.
 * - `many writes`: as many writes in a row as it takes for a file to grow by a sector.
 * - `contended write`: a request for a lock that another client holds.
 */
type ClientActivity = 'rest' | 'write' | 'read' | 'cold read' | 'many writes' | 'contended write';

/** What the operator is doing when a step occurs, such as `operator: remove the leader`. Clients are at rest then. */
type OperatorActivity = `operator: ${string}`;

export type CensusActivity = ClientActivity | OperatorActivity;

/** Something that a machine does. The same step of two replicas in the same role has one name. */
export interface DistinctStep {
  readonly activity: CensusActivity;
  /** Such as `the leader sends udp/append to a follower #2`. It is unique within the activity. */
  readonly name: string;
  /** `idle` stands for a machine that has nothing to do, and `crossing` for a write that spans two sectors of the disk. */
  readonly type: 'idle' | 'datagram' | 'segment' | 'change' | 'sync' | 'crossing';
  /** The role of the machine that takes the step. */
  readonly actor: string;
  /** The role of the machine to which a message goes. */
  readonly receiver?: string | undefined;
  /** Whether the machine has already sent a message at the same instant. Only a crash can come between the two. */
  readonly followsMessage: boolean;
  /** Whether the sender of a segment has opened several connections to its receiver. */
  readonly sharesLink: boolean;
  /** Whether the client whose operation is watched waits for a call that it can cancel. */
  readonly isCancellable: boolean;
}

export interface Census {
  readonly steps: readonly DistinctStep[];
  /** The servers to which the search can send a client. Empty if clients choose for themselves. */
  readonly entryPoints: readonly HostId[];
  /** Whether the search can choose the key of an operation. */
  readonly drawsKeys: boolean;
  /** How many replicas the system has shown that it can do without. */
  readonly dispensable: number;
}

export const isOfOperator = (activity: CensusActivity): activity is OperatorActivity =>
  activity.startsWith('operator: ');
