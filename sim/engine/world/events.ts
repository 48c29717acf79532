/** The trace of a run: a plain object for everything that happens in a world. Only reports turn it into words. */

import type { DiskErrorCode, HostId } from '../../../protocols/host.ts';
import type { SourceLocation } from '../source-location.ts';
import type { LostName } from './disk/directory.ts';
import type { RebootLoss } from './disk/disk.ts';
import type { LossReason, PacketRole, SocketFacts, TcpFailure } from './network/packet.ts';
import type { PacketIdentity } from './network/packet-identities.ts';
import type { StatementReadWriteSet, Task } from './programs/accesses.ts';
import type { Fault, Storage, TimedFault } from './spec.ts';

export type { SourceLocation };

/** Where an event stands in its run. */
interface Position {
  /** Numbers the events of the trace from 0. */
  readonly seq: number;
  /** The number of the loop's event during which it happened. One of them can cause several trace events. */
  readonly event: number;
  /** The number of the loop's event that scheduled `event`. -1 is the start of the run. */
  readonly cause: number;
  readonly atUs: number;
}

/**
 * `message` is the kind of message, with the names of its mounts: `raft/appendEntries`. Sockets send `tcp/connect`,
 * `tcp/accept`, `tcp/data`, `tcp/end`, `tcp/reset` and `udp/data`. In a cluster, `data` gives way to a name that is guessed from the
 * contents: `udp/vote`.
 */
export interface PacketFacts extends PacketIdentity, Partial<SocketFacts> {
  readonly role: PacketRole;
  readonly message: string;
  readonly from: HostId;
  readonly to: HostId;
  /** The request or reply, as `contentsOf` shortens it. For a refusal or reset: the reason. */
  readonly body?: unknown;
  /** Numbers the calls of a run. A request and its answer have the same number. Absent for other packets. */
  readonly call?: number;
  /** When the packet was sent. Absent if that was during this event. */
  readonly sentUs?: number;
  /** When the packet was due at its machine. It is handled later if it is held back, or the machine is paused or busy. */
  readonly dueUs?: number;
}

/** A value in a statement or a row, as text, and its column if that is known. */
export interface NamedValue {
  readonly column?: string;
  readonly value: string;
}

/** An SQL statement or a Redis command, as the server saw it; or a file operation or an outgoing call of a request. */
export interface StatementFacts extends StatementReadWriteSet {
  /** The machine that has sent the statement. */
  readonly client: HostId;
  /** Numbers the connections of the database from 1. Absent for files and calls, and if the database has not accepted the connection. */
  readonly connection?: number;
  /** `wait`: the statement has to wait, for example for a lock. It appears again when it is done. */
  readonly stage: 'wait' | 'done';
  readonly text: string;
  readonly parameters?: readonly string[];
  /** In short: `UPDATE 1`, `(id: 1, n: 5)`, `ERROR 40P01: deadlock detected`. */
  readonly result?: string;
  readonly isError?: true;
  /** The code of the error that a database has sent. For Postgres, this is the SQLSTATE. */
  readonly errorCode?: string;
  /** For SQL: the values by which it picks or inserts rows, and those of the first rows that it returns. */
  readonly values?: readonly NamedValue[];
  /** Set if a Redis command carries the text of its script, rather than a digest. */
  readonly sendsScript?: true;
  /** Set if a Redis command that can write is not known to have changed anything, like a `SET … NX` that finds its key. */
  readonly isIneffective?: true;
  /** The commands by which its Lua scripts have changed keys or published messages, in order. The embedded Redis does not tell. */
  readonly scriptWrites?: readonly { readonly text: string; readonly keys: readonly string[] }[];
  /** The messages that a Redis command has published, also from a transaction or a script. */
  readonly published?: readonly Pick<PushFacts, 'channel' | 'text'>[];
  /** The channels to which a Redis command subscribes. */
  readonly subscribed?: readonly string[];
  /**
   * When the statement began, if it did not have to wait and another connection has written or committed since. For a commit: if
   * logical replication has sent a change since.
   */
  readonly overlapsFromUs?: number;
  /** Set if a request still waits for the result when the run ends. `isForgotten`: the database no longer knows of the connection. */
  readonly unanswered?: { readonly sinceUs: number; readonly isForgotten: boolean };
  /** The request or the background work that has caused it. */
  readonly task: Task;
  /** The client behind that request, and the name that the scenario gives it. */
  readonly request?: { readonly client: HostId; readonly name: string };
  /** The lines of the user's code that have led to it, innermost first. If a package is its author, the lines of that come before them. */
  readonly callers?: readonly SourceLocation[];
  /** The first of them that is not a shared helper. */
  readonly where?: SourceLocation;
}

/** What a database sends to a client without being asked. It appears when it is sent, and again when the client's program reads it. */
export interface PushFacts {
  readonly stage: 'sent' | 'received';
  /** A message that was published in Redis, a notification of Postgres, or a change in its logical replication. */
  readonly kind: 'message' | 'notification' | 'change';
  /** For a change, this is its table. */
  readonly channel: string;
  /** The contents, in short. */
  readonly text: string;
  /** For a change: the values of its row. */
  readonly values?: readonly NamedValue[];
  readonly service: HostId;
  readonly client: HostId;
  readonly connection: number;
  /** Where it ends among the bytes of its connection. That tells it from all others there. */
  readonly offset: number;
  readonly sentUs: number;
}

/** How many unsynced writes to a file a power loss has undone. */
export interface LostWrites {
  readonly file: string;
  readonly count: number;
  /** Set if the whole file is gone, because it was in a folder such as /dev/shm. */
  readonly wasInMemory?: true;
  /** Its former name, if it was renamed before these writes had been synced. */
  readonly writtenAs?: string;
}

/** What happened on one machine, by type. */
interface HostEvents {
  /** The program started. `incarnation` counts from 1. `reboot`: what the machine has lost by rebooting after a failed sync. */
  readonly boot: { readonly incarnation: number; readonly reboot?: RebootLoss };
  /** The program was killed. `changesLost`: unsynced changes that its disk lost. `namesLost`: those of them that concern names; `writesLost`: the others, by file. */
  readonly kill: {
    readonly incarnation: number;
    readonly storage: Storage;
    readonly changesLost: number;
    readonly namesLost?: readonly LostName[];
    readonly writesLost?: readonly LostWrites[];
  };
  /** The program ended by itself. `code`: the disk error that it did not catch, or the exit status of its process. */
  readonly halt: { readonly incarnation: number; readonly code: DiskErrorCode | number };
  readonly pause: object;
  /** `events`: how many events had waited. */
  readonly resume: { readonly events: number };
  /** The program called `host.log(name, fields)`. The name starts with the names of its mounts. */
  readonly log: { readonly name: string; readonly fields: Readonly<Record<string, unknown>> };
  /** The program has reported a fact, or one that it reports as a function has changed. Long fields are summarised. */
  readonly fact: {
    readonly contract: string;
    /** Set if it was reported as a function, so that it replaces the last one of its type. */
    readonly isStanding?: true;
    readonly fact: { readonly type: string } & Readonly<Record<string, unknown>>;
  };
  /** The machine has carried out a statement, a file operation or a call. */
  readonly statement: StatementFacts;
  /** Redis has removed a key because its time was up, or because memory was short. The embedded Redis does not tell. */
  readonly expiry: { readonly key: string; readonly isEvicted?: true };
  readonly push: PushFacts;
  readonly timer: object;
  /** The time for an answer was up. */
  readonly timeout: Pick<PacketFacts, 'call'>;
  /** The program learnt what had happened at one of its sockets. */
  readonly socket: object;
  /** A file operation ended. */
  readonly disk: object;
  /**
   * A fault made a file operation fail. `operation` is a method of `Disk`; `file` is empty if it concerns all files.
   */
  readonly 'disk error': { readonly operation: string; readonly file: string };
  /** A client called an operation, or learnt its outcome. */
  readonly operation: {
    readonly stage: 'invoke' | 'ok' | 'fail' | 'info';
    readonly f: string;
    readonly key?: string;
    readonly value?: unknown;
  };
  /** A packet arrived. */
  readonly deliver: PacketFacts;
  /** A packet did not arrive. */
  readonly lost: PacketFacts & { readonly why: LossReason };
  readonly duplicated: PacketFacts;
  /** A packet waits until a fault ends. */
  readonly held: PacketFacts;
  /** The connection of `from` with `to` was reset or refused, or has timed out. */
  readonly reset: Pick<PacketFacts, 'from' | 'to' | 'ports'> & { readonly failure: TcpFailure };
}

/** A fault as it happened. */
export interface FaultFacts {
  /** Identifies the fault in its run, and labels its random choices. */
  readonly label: string;
  /** The fault, with the machines and values that were chosen at random filled in. */
  readonly fault: Fault;
  /** The machines that the fault affects. */
  readonly hosts: readonly HostId[];
  readonly forUs?: number;
}

/** What happened to the world as a whole, by type. */
interface WorldEvents {
  readonly fault: FaultFacts;
  readonly heal: FaultFacts;
  /** The recovery phase began: these machines were healed, and everything else that is broken stays broken. */
  readonly recovery: { readonly core: readonly HostId[] };
}

export type HostEventType = keyof HostEvents;
export type WorldEventType = keyof WorldEvents;
export type HostEventFields<T extends HostEventType> = HostEvents[T];
export type WorldEventFields<T extends WorldEventType> = WorldEvents[T];

/**
 * An event in a run, as plain data. `type` says what happened, `atUs` is the time in virtual microseconds since the run started,
 * and `seq` is the event's zero-based position in the trace.
 *
 * `host` is the machine on which the event happened. Faults and the start of the recovery phase have no `host`.
 */
export type TraceEvent =
  | {
      [T in HostEventType]: Position & { readonly type: T; readonly host: HostId } & HostEvents[T];
    }[HostEventType]
  | {
      [T in WorldEventType]: Position & { readonly type: T; readonly host?: undefined } & WorldEvents[T];
    }[WorldEventType];

/** The trace events of one type. */
export type TraceEventOf<T extends TraceEvent['type']> = Extract<TraceEvent, { readonly type: T }>;

/** A fault of a run as a line of a script, which repeats it with the same seed. */
export type ScriptedFault = TimedFault & { readonly atUs: number; readonly label: string };
