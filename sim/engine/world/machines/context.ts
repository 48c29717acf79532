/** What the machines of a world, and the programs on them, need from the world. */

import type { MessageFreezer } from '../../../../protocols/building-blocks/message.ts';
import type { HostId } from '../../../../protocols/host.ts';
import type { Choices } from '../../kernel/choices.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import type { Fingerprint } from '../../kernel/fingerprint.ts';
import type { Loop } from '../../kernel/loop.ts';
import type { Buggify } from '../buggify.ts';
import type { StoredFiles } from '../disk/disk.ts';
import type { DiskFaultHooks } from '../disk/disk-faults.ts';
import type { Disks } from '../disk/disks.ts';
import type { EventOrder } from '../event-order.ts';
import type { Network } from '../network/network.ts';
import type { Observers } from '../observers.ts';
import type { ListeningPlace, ProgramOutput } from '../programs/process-host.ts';
import type { SharedRunState } from '../programs/run-state.ts';
import type { Storage } from '../spec.ts';
import type { HasActor } from './actor.ts';
import type { MachineClock } from './clock.ts';
import type { HandlerSites } from './handler-sites.ts';
import type { Undelivered } from './undelivered.ts';

/**
 * The kinds of events in the queue of a world. `task` belongs to the simulator; the subject of the others is the index
 * of a machine. `stack` is a task of its network stack, `socket` a turn in which the program handles a socket.
 */
export const eventKind = {
  task: 0,
  deliver: 1,
  timer: 2,
  callTimeout: 3,
  disk: 4,
  boot: 5,
  stack: 6,
  socket: 7,
} as const;

/** A world as its machines see it. Machines are given by index unless they have the type `HostId`. */
export interface WorldContext extends HasActor {
  readonly loop: Loop;
  readonly network: Network;
  readonly choices: Choices;
  readonly fingerprint: Fingerprint;
  /** Virtual time since the start of the run. */
  readonly nowUs: number;
  readonly dispatcher: {
    /** The program of a machine did not catch an error. A disk error ends the program. */
    uncaught(index: number, error: unknown): void;
    /** Handles an event that `Machine.defer` took over. */
    handleDeferred(index: number, kind: number, payload: unknown): void;
  };
  readonly observers: Observers;
  readonly disks: Disks;
  readonly programs: SharedRunState;
  readonly freezer: MessageFreezer;
  readonly handlerSites: HandlerSites;
  readonly undelivered: Undelivered;
  /** The checks of the run, as far as they read facts. */
  readonly factReaders: FactReaders | undefined;
  /** Whether the order of events at one instant is random, rather than first in, first out. */
  readonly hasRandomTies: boolean;
  /** See `WorldSpec.hasReplicas`. */
  readonly hasReplicas: boolean;
  readonly names: readonly HostId[];
  /** The `peers` of every machine. */
  readonly peers: readonly HostId[];
  readonly buggify: Buggify | undefined;
  readonly order: EventOrder | undefined;
  /** The index of a machine; undefined if there is no such machine. */
  find(id: HostId): number | undefined;
  /** Whether a machine is a server, rather than a client or an operator. */
  isServer(index: number): boolean;
  /** Runs a task of the simulator at a virtual time. */
  at(atUs: number, task: () => void): void;
}

/** A machine as the incarnation on it sees it. */
export interface MachineContext {
  hasHandlers: boolean;
  wasAsked: boolean;
  readonly world: WorldContext;
  readonly index: number;
  readonly id: HostId;
  readonly clock: MachineClock;
  readonly files: StoredFiles;
  usesStorage: boolean;
  readonly sharesDisk: boolean;
  readonly output: ProgramOutput;
  /** When each line of its standard error was printed, in virtual microseconds. */
  readonly stderrUs: number[];
  readonly unsetVariables: Map<string, boolean>;
  hasDatagramSocket: boolean;
  readonly listened: ListeningPlace[];
  /** The disk faults in force. */
  readonly diskFaults: readonly DiskFaultHooks[];
  /** The DNS faults in force. Each decides whether a lookup fails. */
  readonly lookupFaults: readonly (() => boolean)[];
  schedule(delayUs: number, kind: number, payload: unknown): EventHandle;
  kill(storage: Storage): number;
  exit(status: number, restartMs?: number): void;
}

export interface FactReaders {
  /** Called for each report of a machine. Returns whether a check reads the facts of that contract. */
  accepts(contract: string): boolean;
}
