/** The kinds of steps that only a causal slice has. */

import type { SourceLocation } from '../source-location.ts';
import type { SlowDiskOperation } from '../world/disk/disks.ts';
import type { TraceEventOf } from '../world/events.ts';
import type { LossReason, PacketRole } from '../world/network/packet.ts';

/** A point of a run. Points with the same `event` happened in one turn of one machine. */
export interface RunPoint {
  /** The number of the loop's event. It sorts points, even those of the same time, so that causes come first. */
  readonly event: number;
  readonly atUs: number;
}

/** The way of one message. */
export interface MessagePassage {
  readonly from: string;
  readonly to: string;
  /** The kind of message: `raft/appendEntries`. */
  readonly message: string;
  readonly role: PacketRole;
  /** The most telling parts of its contents. A field or an entry that is `…` stands for the others. */
  readonly gist?: unknown;
  readonly sent: RunPoint;
  /** When it was handled or, if it was lost, when that was decided. */
  readonly ended: RunPoint;
  readonly lost?: LossReason;
  /** Set if it took much longer than most messages of the run. */
  readonly isLate?: true;
  /** Set if the network has duplicated it, and this is the second arrival. */
  readonly isCopy?: true;
  /** Set for an answer if its receiver had already given its own answer, on the strength of others that say something else. */
  readonly isTooLate?: true;
  /** Set for a call that arrived, if no answer had come back by the time of the violation. */
  readonly isUnanswered?: true;
  /** Set instead of `isUnanswered` if the answer might still have come when the run ended. */
  readonly isPending?: true;
  /** The line of the user's code that has sent the request, also for its answer. */
  readonly caller?: SourceLocation;
  /** For a request that has arrived: the line that has registered its handler. */
  readonly handler?: SourceLocation;
  /** Set if it begins or ends an operation that is shown. The gist leaves out what the operation says. */
  readonly isOfOperation?: true;
}

/** A difference between two exposed states of a machine. `path` names a field, with dots between nested ones. */
export type StateDifference = { readonly path: string } & (
  | { readonly type: 'set'; readonly from?: unknown; readonly to: unknown }
  /** An entry of a list or a map. */
  | { readonly type: 'added' | 'removed'; readonly entry: unknown }
);

/** A step stands for this many of its kind, which have all ended in the same way. */
export interface Repetition {
  readonly times: number;
  readonly fromUs: number;
  readonly untilUs: number;
  /** Set if they differ in their senders, counters or identifiers. */
  readonly varies?: true;
}

/** What a machine has not done from `sinceUs` until the violation. */
export type LastingSilence = { readonly host: string; readonly sinceUs: number } & (
  | {
      /** It has neither sent nor logged anything. */
      readonly of: 'machine';
      /** How many messages have reached it meanwhile. */
      readonly received: number;
      /** Its last request, if that has had neither an answer nor a timeout. */
      readonly awaited?: { readonly message: string; readonly from: string };
    }
  | {
      /** It has not sent this request again, which it had sent so many `times`. */
      readonly of: 'request';
      readonly to: string;
      readonly message: string;
      /** How the paths begin that these requests have named. */
      readonly path?: string;
      readonly times: number;
      /** Whether the last one has had neither an answer nor a timeout. */
      readonly isAwaited: boolean;
    }
);

export type SliceStep = RunPoint &
  (
    | {
        /**
         * Messages of one kind, from one machine or to one machine. The answers are in the same step unless something happened
         * in between, so either list may be empty.
         */
        readonly type: 'exchange';
        readonly requests: readonly MessagePassage[];
        readonly answers: readonly MessagePassage[];
        readonly repetition?: Repetition;
      }
    | {
        /** `change`: the exposed state has changed in one turn. `restart`: how the state after a restart differs from that before the crash. */
        readonly type: 'change' | 'restart';
        readonly hosts: readonly string[];
        readonly differences: readonly StateDifference[];
      }
    | {
        /** A machine has given up waiting for answers. */
        readonly type: 'timeout';
        readonly host: string;
        readonly message: string;
        readonly awaited: readonly string[];
      }
    | {
        /** Some of what a machine exposes at this point, although it has not just changed. */
        readonly type: 'state';
        readonly host: string;
        readonly fields: Readonly<Record<string, unknown>>;
      }
    | {
        /** A connection of `host` has failed. */
        readonly type: 'disconnection';
        readonly host: string;
        readonly peer: string;
        readonly failure: TraceEventOf<'reset'>['failure'];
      }
    | ({ readonly type: 'silence' } & LastingSilence)
    | ({ readonly type: 'slow disk' } & SlowDiskOperation)
    | { readonly type: 'timer'; readonly host: string; readonly setUs: number }
    | {
        /** A write that had not been synced when the machine lost power. */
        readonly type: 'write';
        readonly host: string;
        readonly file: string;
      }
  );
