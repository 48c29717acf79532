/** The messages between servers, and from clients to servers. */

import { type ChangeWire, learnerChangeShapes } from '../building-blocks/log/changes.ts';
import type { LogWire } from '../building-blocks/log/client.ts';
import type { Query } from '../building-blocks/log/entry.ts';
import { type LeaderWatchWire, leaderWatchShapes } from '../building-blocks/log/leader-watch.ts';
import type { ReadReply } from '../building-blocks/log/leveled.ts';
import type { LogEnd } from '../building-blocks/log/log.ts';
import type { Conflict, Stretch } from '../building-blocks/log/replication.ts';
import type { Relayed } from '../building-blocks/log/route.ts';
import { logEnd, logShapes, relayed, snapshotPart, stretch } from '../building-blocks/log/shapes.ts';
import type { SnapshotPart } from '../building-blocks/log/snapshot.ts';
import { type StateMachine, shapesOf } from '../building-blocks/log/state.ts';
import {
  both,
  count,
  flag,
  nothing,
  number,
  object,
  optional,
  type Shape,
} from '../building-blocks/shape.ts';
import type { StatusWire } from '../building-blocks/status.ts';
import type { Message, Shapes } from '../host.ts';
import type { RaftStatus } from './status.ts';

export interface VoteRequest extends LogEnd {
  readonly term: number;
  /** Whether the candidate only asks if it could win `term`, without starting it (thesis §9.6). */
  readonly preVote: boolean;
}

export interface VoteReply {
  readonly term: number;
  readonly granted: boolean;
}

export interface AppendRequest extends Stretch {
  readonly term: number;
  readonly commitIndex: number;
  /** The cluster time of the leader, if the state machine needs it. */
  readonly timeMs?: number;
}

export interface AppendReply extends Conflict {
  readonly term: number;
  readonly success: boolean;
}

export interface InstallRequest extends SnapshotPart {
  readonly term: number;
}

export interface InstallReply {
  readonly term: number;
  /** How many characters of the snapshot the follower has; all of them if it needs none. */
  readonly received: number;
}

type SeenTo = {
  readonly seenTo?: number;
  /** The reply must show everything that was committed so many milliseconds before the server got the request. */
  readonly maxAgeMs?: number;
};

export type RaftWire = LogWire &
  ChangeWire &
  LeaderWatchWire &
  StatusWire<RaftStatus> & {
    requestVote(request: VoteRequest): VoteReply;
    appendEntries(request: AppendRequest): AppendReply;
    installSnapshot(request: InstallRequest): InstallReply;
    /** If `seenTo` is set, any server that has applied the entries up to that index can respond. */
    read(request: Query & Relayed & SeenTo): ReadReply<Message>;
  };

export function raftShapes(machine: StateMachine): Shapes<RaftWire> {
  const { operation, query } = shapesOf(machine);
  return {
    ...logShapes(operation),
    requestVote: object({ ...logEnd, term: count, preVote: flag }),
    appendEntries: object({
      ...stretch(operation),
      term: count,
      commitIndex: count,
      timeMs: optional(count),
    }) as Shape<AppendRequest>,
    installSnapshot: object({ ...snapshotPart, term: count }),
    read: both(object({ ...relayed, seenTo: optional(count), maxAgeMs: optional(number) }), query) as Shape<
      Query & Relayed & SeenTo
    >,
    ...learnerChangeShapes,
    ...leaderWatchShapes,
    status: nothing,
  };
}
