/** What the machines of a world, and the programs on them, need from the world. */
import type { HostId } from '../../../protocols/host.ts';
import type { MessageFreezer } from '../../../protocols/message.ts';
import type { Choices } from '../../kernel/choices.ts';
import type { EventHandle } from '../../kernel/event-queue.ts';
import type { Fingerprint } from '../../kernel/fingerprint.ts';
import type { Loop } from '../../kernel/loop.ts';
import type { Buggify } from '../buggify.ts';
import type { DamageLedger } from '../disk/damage-ledger.ts';
import type { DiskTraits, StoredFiles } from '../disk/disk.ts';
import type { DiskFaultHooks } from '../disk/disk-faults.ts';
import type { Sampler } from '../distribution.ts';
import type { EventOrder } from '../event-order.ts';
import type { HostEventFields, HostEventType } from '../events.ts';
import type { Network } from '../network/network.ts';
import type { Packet } from '../network/packet.ts';
import type { ListeningPlace, ProgramOutput, SharedRunState } from '../programs/process-host.ts';
import type { Storage } from '../spec.ts';
import type { MachineClock } from './clock.ts';
import type { HandlerSites } from './handler-sites.ts';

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

/** How long each kind of file operation takes. */
export interface DiskSamplers {
  readonly read: Sampler;
  readonly write: Sampler;
  readonly sync: Sampler;
}

/** A world as its machines see it. Machines are given by index unless they have the type `HostId`. */
export interface WorldContext extends SharedRunState {
  readonly loop: Loop;
  readonly network: Network;
  readonly choices: Choices;
  readonly fingerprint: Fingerprint;
  /** How often programs have forced data to disk. */
  syncs: number;
  readonly freezer: MessageFreezer;
  readonly handlerSites: HandlerSites;
  /** Whether the order of events at one instant is random, rather than first in, first out. */
  readonly hasRandomTies: boolean;
  readonly names: readonly HostId[];
  /** The `peers` of every machine. */
  readonly servers: readonly HostId[];
  readonly disk: DiskSamplers;
  readonly diskTraits: DiskTraits;
  readonly ledger: DamageLedger;
  readonly buggify: Buggify | undefined;
  readonly order: EventOrder | undefined;
  /** The index of a machine; undefined if there is no such machine. */
  find(id: HostId): number | undefined;
  /** Adds an event to the trace. `fields` is called only if someone looks at it. */
  trace<T extends HostEventType>(type: T, index: number, fields: () => HostEventFields<T>): void;
  /** The program of a machine did not catch an error. A disk error ends the program. */
  uncaught(index: number, error: unknown): void;
  /** Traces that the program of a machine handles a socket, unless the current event is in the trace already. */
  traceSocket(index: number): void;
  /** Runs a task of the simulator at a virtual time. */
  at(atUs: number, task: () => void): void;
  /** Handles an event that `Machine.defer` took over. */
  handleDeferred(index: number, kind: number, payload: unknown): void;
  /** Announces an effect to the subscribers, which may kill the program. */
  beforeEffect(index: number, kind: unknown, request: Packet | undefined): void;
  /** A program has set a timer, or made a call with this timeout. */
  waits(index: number, ms: number, isCall: boolean): void;
  /** Shows a machine to the observers after a change outside the turns of its program. */
  stateChanged(index: number): void;
  /** Shows a machine to the observers right before its program ends. Never throws. */
  aboutToEnd(index: number): void;
}

/** A machine as the incarnation on it sees it. */
export interface MachineContext {
  readonly world: WorldContext;
  readonly index: number;
  readonly id: HostId;
  readonly clock: MachineClock;
  readonly files: StoredFiles;
  readonly sharesDisk: boolean;
  readonly output: ProgramOutput;
  readonly unsetVariables: Map<string, boolean>;
  readonly listened: ListeningPlace[];
  /** The disk faults in force. */
  readonly diskFaults: readonly DiskFaultHooks[];
  /** The DNS faults in force. Each decides whether a lookup fails. */
  readonly lookupFaults: readonly (() => boolean)[];
  schedule(delayUs: number, kind: number, payload: unknown): EventHandle;
  kill(storage: Storage): number;
  exit(status: number, restartMs?: number): void;
}
