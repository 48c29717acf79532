import { viewKind } from '../../building-blocks/view-kind.ts';

/** `degraded`: some servers are unreachable. `recovering`: they are back, but this server may lack what they wrote. */
export type Mode = 'normal' | 'degraded' | 'recovering';

/** The status that a server reports and exposes, in addition to the state of its store. */
export interface CapView {
  readonly mode: Mode;
  /** The number of servers that this one reaches, including itself. */
  readonly available: number;
  /** Whether the server reaches enough others to serve clients. */
  readonly isEnough: boolean;
  /**
   * How stale this server may be, in milliseconds. Writes made within this time may be missing. The value is 0 in normal mode.
   * After the server starts, it is `null` (no bound) until the server has caught up.
   */
  readonly ageMs: number | null;
}

export const capView = viewKind<CapView>('cap');

export type CapWire = {
  /** Sent, to show that the sender is up, or called, to see whether the receiver is. */
  heartbeat(request: null): null;
  status(request: null): CapView;
};
