/** The messages between servers with a logical clock, and their exposed state. */
import { viewKind } from '../building-blocks/view-kind.ts';
import type { HostId } from '../host.ts';

export type ClockWire<Timestamp> = {
  /** Records an event at the server. */
  stamp(request: null): { readonly timestamp: Timestamp };
  /** Tells another server about an event. */
  note(request: Sent<Timestamp>): void;
};

/** The event of sending a message. */
interface Sent<Timestamp> {
  /** Unique among all events of a run. */
  readonly name: string;
  readonly timestamp: Timestamp;
}

/** An event at a server: with a `cause` the receipt of a message, otherwise the sending of one. */
export interface ClockEvent<Timestamp> extends Sent<Timestamp> {
  readonly cause?: Sent<Timestamp> & { readonly from: HostId };
}

/** The exposed state of a server. Everything is counted from its last boot. */
export interface ClockView<Timestamp = unknown> {
  /** `lamport`, `vector` or `hybrid`. */
  readonly clock: string;
  /** A random number for each boot, which keeps the names of events unique. */
  readonly life: number;
  /** The timestamp of the last event, if any. */
  readonly timestamp: Timestamp | null;
  /** The latest wall-clock time that this server has read, in microseconds since 1970. */
  readonly physicalUsMax: number;
  /** The number of events. */
  readonly count: number;
  /** The last events in order, up to `recentMax`. */
  readonly recent: readonly ClockEvent<Timestamp>[];
  /** Messages ignored because of implausible timestamps. */
  readonly ignored: number;
}

export const clockView = viewKind<ClockView>('clock');

export const recentMax = 256;
