/** The orderly stop of an ordinary process: it gets a signal, and is killed if it has not exited after its grace period. */
import type { HostId } from '../../../../protocols/host.ts';

export interface ShutdownPolicy {
  readonly graceMs: number;
  /** Called when the process ends. Returns whether it crashed, in which case the stop is not recorded as a shutdown. */
  isCrash(): boolean;
}

/** An orderly stop that has ended with the exit of the process, or with its grace period. Times are virtual. */
export interface Shutdown {
  readonly host: HostId;
  readonly fromUs: number;
  readonly toUs: number;
  readonly wasKilled: boolean;
  /** What the process exposed at these two times. */
  readonly before: object;
  readonly after: object;
}

/** An orderly stop that is under way. */
export interface Stopping extends Pick<Shutdown, 'fromUs' | 'before'> {
  /** Called as tasks of the world, when the process has ended in whatever way. */
  readonly afterwards: (() => void)[];
}
