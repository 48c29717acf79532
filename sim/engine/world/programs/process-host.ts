/** What a simulated operating system process needs besides a `Host`: it ends by itself, and has sockets and an output. */

import type { DiskError, Host } from '../../../../protocols/host.ts';
import type { ShutdownPolicy } from '../machines/shutdown.ts';
import type { Ready } from '../machines/stall-order.ts';
import type { Sockets } from '../sockets/api.ts';
import type { SharedRunState } from './run-state.ts';

export interface ProcessHost extends Host<never> {
  readonly run: SharedRunState;
  readonly sockets: Sockets;
  /** See `ProgramSpec`. It is set before the program starts. */
  exposeLocalhost?: boolean;
  /** The prefix of the names of its files in the log of accesses. */
  readonly diskName: string;
  /** Resolves when the program ends, in whatever way. */
  readonly ended: Promise<void>;
  /** The environment variables that programs on the machine have read but not found, each with whether it concerns the application. */
  readonly unsetVariables: Map<string, boolean>;
  /** Counts the programs that the machine has started, from 1. */
  readonly boot: number;
  /** The id of the process that the machine has started. */
  readonly pid: number;
  /** False once the program has ended. */
  readonly isRunning: boolean;
  /**
   * Ends the program at once, as if its process had exited. The disk keeps everything.
   * @param restartMs a supervisor starts the program again after this time; otherwise it stays down
   * @param error why the run fails because of that
   */
  exit(status: number, restartMs?: number, error?: Error): void;
  /**
   * Registers a function that is called with errors that the program does not catch. The run goes on if it returns true.
   * @param isRejection a promise was rejected, or a microtask failed
   */
  onUncaught(handler: (error: unknown, isRejection: boolean) => boolean): void;
  /**
   * The trouble with its disk for which the program may end in any deliberate way, without printing why: a failed sync, until shortly
   * after its fault has ended, or a write that was cut short within the last `withinMs`. To report such an end, pass this to `uncaught`.
   */
  reasonToGiveUp(withinMs: number): DiskError | undefined;
  /** How many of the program's syncs have failed, and how many of its writes were cut short, together. */
  readonly failuresToStore: number;
  /** Gives an orderly stop a time limit of its own, and has it recorded. */
  setShutdown(policy: ShutdownPolicy): void;
  /** Reports an error that the program has not caught. */
  uncaught(error: unknown): void;
  /** Adds a function that is called after each event, when all that the event made runnable has run. */
  onTurn(handler: () => void): void;
  /** Adds a function that is called at the moment when the program ends, before a power loss affects the disk. */
  onEnd(task: () => void): void;
  /** Makes two runs differ if these bytes do. What is sent or stored counts anyway. */
  addToFingerprint(bytes: Uint8Array): void;
  /** Says that the program has set or cleared a timer, so that faults can aim at its length. One that is cleared was a timeout. */
  noteTimer(ms: number, isCleared: boolean): void;
  /** Like `clock.after`, for the end of work in the thread pool. After a stall, it need not keep its place among the timers. */
  afterWork(ms: number, task: () => void): void;
  /** Draws the order in which a thread handles what has arrived while it was blocked. */
  orderAfterStall<T extends Ready>(ready: T[]): T[];
  readonly output: ProgramOutput;
  /** Whether a program has listened since the machine started. */
  readonly hasListened: boolean;
  /** When each stream was last written to since the machine started, in virtual time. */
  readonly printedUs: Partial<Record<OutputStream, number>>;
  /** Adds a line to the output of the machine. */
  print(stream: OutputStream, line: string): void;
}

export type OutputStream = 'stdout' | 'stderr';

/** What the programs on a machine have printed since the start of the run, as whole lines. */
export interface ProgramOutput extends Readonly<Record<OutputStream, string[]>> {
  /**
   * The status with which a program last ended by itself, or 128 plus the number of the signal that ended it. Undefined
   * if no program has ended.
   */
  exitStatus?: number;
  /** Set if a program has failed the run by choosing to exit with an error status. */
  hasGivenUp?: true;
}

/** Where a program has listened. */
export interface ListeningPlace {
  readonly port: number;
  /** Absent if other machines can reach it at the usual address of its machine. */
  readonly address?: string;
}
