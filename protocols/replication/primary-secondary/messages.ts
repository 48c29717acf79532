/** The messages between servers, and from clients to servers. */

import { type ChangeWire, changeShapes } from '../../building-blocks/log/changes.ts';
import type { LogWire } from '../../building-blocks/log/client.ts';
import { keyValueShapes } from '../../building-blocks/log/kv.ts';
import { type LeaderWatchWire, leaderWatchShapes } from '../../building-blocks/log/leader-watch.ts';
import type { ReadReply, ReadRequest } from '../../building-blocks/log/leveled.ts';
import type { LogEnd } from '../../building-blocks/log/log.ts';
import type { Conflict, Stretch } from '../../building-blocks/log/replication.ts';
import { logShapes, relayed, snapshotPart, stretch } from '../../building-blocks/log/shapes.ts';
import type { SnapshotPart } from '../../building-blocks/log/snapshot.ts';
import { count, nothing, object, optional, text } from '../../building-blocks/shape.ts';
import type { StatusWire } from '../../building-blocks/status.ts';
import type { HostId, Shapes } from '../../host.ts';
import type { ServerStatus } from './statistics.ts';

interface EpochRequest {
  /** The epoch that a failover would start, or has started. */
  readonly epoch: number;
  /** The primaries of this epoch and of earlier ones have handed over. Servers that have just heard one need not wait. */
  readonly ended?: number;
}

interface SuspectReply {
  readonly agrees: boolean;
  /** The latest epoch that the server has promised. */
  readonly epoch: number;
}

/** The members as the log of a server has them. */
export interface Members {
  /** In the latest configuration. */
  readonly voters: readonly HostId[];
  /** In earlier ones that may still be in force, because the server does not know that a later one is committed. */
  readonly earlier: readonly (readonly HostId[])[];
}

export interface PromiseReply {
  readonly granted: boolean;
  /** The latest epoch that the server has promised. */
  readonly epoch: number;
  /** The end of the server's log, all of which is durable. */
  readonly end: LogEnd & Members;
}

/** Entries for a secondary, or a heartbeat without any. The term of an entry is the epoch of the primary that created it. */
export interface ReplicateRequest extends Stretch {
  readonly epoch: number;
  /** Everything up to here may have been acknowledged. */
  readonly commitIndex: number;
}

/** A conflict of 0 and 0 with `accepted: false` means that the epoch is over. */
export interface ReplicateReply extends Conflict {
  /** The latest epoch that the secondary has promised. */
  readonly epoch: number;
  /** Identifies the incarnation of the secondary. */
  readonly incarnation: number;
  readonly accepted: boolean;
  /** Entries do not help, because the difference is in a part of the log that the secondary has compacted. */
  readonly needsSnapshot?: true;
}

/** A part of the primary's snapshot. */
export interface InstallRequest extends SnapshotPart {
  readonly epoch: number;
  /** The incarnation of the secondary that needs it. A later one may have more, and not know that it is committed. */
  readonly incarnation: number;
}

export interface InstallReply {
  /** The latest epoch that the secondary has promised. */
  readonly epoch: number;
  /** How many characters of the snapshot the secondary has; all of them if it needs none. Null if it takes none. */
  readonly received: number | null;
}

export type PrimarySecondaryWire = LogWire &
  ChangeWire &
  LeaderWatchWire &
  StatusWire<ServerStatus> & {
    /** Asks whether a failover should start; changes nothing. */
    suspect(request: EpochRequest): SuspectReply;
    /** Asks for the promise not to follow a primary of an earlier epoch. */
    promise(request: EpochRequest): PromiseReply;
    /** Makes the receiver primary. */
    promote(request: EpochRequest): { readonly accepted: boolean };
    replicate(request: ReplicateRequest): ReplicateReply;
    install(request: InstallRequest): InstallReply;
    /** Asks the primary to step down once the sender has all entries. Returns the epoch that has ended; 0 if none has. */
    handOver(request: null): { readonly ended: number };

    // From clients.

    /** Makes the receiver primary, at the request of an operator. */
    appoint(request: null): null;
    read(request: ReadRequest): ReadReply;
  };

const { operation } = keyValueShapes;
const epoch = object({ epoch: count, ended: optional(count) });

export const primarySecondaryShapes: Shapes<PrimarySecondaryWire> = {
  ...logShapes(operation),
  ...changeShapes,
  ...leaderWatchShapes,
  suspect: epoch,
  promise: epoch,
  promote: epoch,
  replicate: object({ ...stretch(operation), epoch: count, commitIndex: count }),
  install: object({ ...snapshotPart, epoch: count, incarnation: count }),
  handOver: nothing,
  appoint: nothing,
  status: nothing,
  read: object({ ...relayed, key: text, seenTo: optional(count) }),
};
