/** The simulated world as the body of a test sees it. */
import type { ClientKind, KvClient } from '../../../protocols/clients.ts';
import type { Host, HostId, Random } from '../../../protocols/host.ts';
import type { History } from '../../check/index.ts';
import type { Invocation, Reply } from '../../engine/scenario/catalogue/session.ts';
import type { WrittenScenario } from '../../engine/scenario/index.ts';
import type { ProgramOutput } from '../../engine/world/programs/process-host.ts';
import type { Fault, Storage } from '../../engine/world/spec.ts';

/** A duration of virtual time: milliseconds, or text with a unit, such as `2s` or `150ms`. */
export type VirtualTime = number | string;

type Entry = NonNullable<WrittenScenario['faults']>[number];

/** A fault as a scenario file writes it, without a time: `{ packet: { targets: 'minority', loss: '20%' }, for: '2s' }`. */
export type TestFault = Omit<Entry, 'at' | 'every' | 'when' | 'after' | 'times'>;

/** A machine, a list of machines, or targets as in scenario files: `leader`, `minority`, `one` and so on. */
export type TestTargets = HostId | readonly HostId[];

/** A fault that has started. */
export interface InjectedFault {
  /** The machines it affects. */
  readonly hosts: readonly HostId[];
  /** What was started, with the machines and values that were chosen. */
  readonly faults: readonly Fault[];
  /** Ends the fault. */
  heal(): void;
}

/** A connection to a program. Its methods reject once the connection is lost. */
export interface TestConnection {
  write(data: string | Uint8Array): Promise<void>;
  /** The next bytes that arrive, as text; null once the program has ended the connection. */
  read(): Promise<string | null>;
  /** Sends nothing more. */
  end(): Promise<void>;
}

/**
 * The simulated cluster that a test body controls.
 *
 * A test body runs in virtual time. It may await only promises that come from this object, and must not use real time or
 * randomness. When a method that injects a fault returns, the fault is already in effect.
 */
export interface TestWorld {
  readonly seed: string;
  /** All servers, including spare ones. */
  readonly nodes: readonly HostId[];
  readonly clients: readonly HostId[];
  /** Virtual milliseconds since the start of the run. */
  readonly now: number;
  /** All client operations recorded so far, in the format that checkers accept. */
  readonly history: History;
  /** Random numbers that depend only on the seed. */
  readonly random: Random;

  /**
   * Returns the protocol's key-value client on a client machine (`c1` by default). Its operations are recorded in `history`. Its
   * methods reject as described in `KvClient`, and also reject with `TimedOut` if the machine is killed.
   *
   * @throws TypeError if the protocol has no key-value client or the machine does not exist.
   */
  client(id?: HostId): KvClient;
  /**
   * Runs a task with the given kind of client, as in `await world.use(lockClients, ({ locks }) => locks.acquire('orders'))`. The
   * task's operations are not recorded in `history`.
   *
   * @throws TypeError if the protocol has no client of this kind or the machine does not exist.
   */
  use<Client, T>(kind: ClientKind<Client>, task: (client: Client) => T | Promise<T>, id?: HostId): Promise<T>;
  /** Runs a task on a client machine, for instance with a client library of your own. */
  on<T>(id: HostId, task: (host: Host<never>) => T | Promise<T>): Promise<T>;
  /** Runs a task on a client machine, and records it in `history` as the operation that `invocation` describes. */
  operate(invocation: Invocation, task: (host: Host<never>) => Promise<Reply>, id?: HostId): Promise<Reply>;

  /**
   * Sends an HTTP request to a program from a client machine (`c1` by default), and resolves when the whole response has arrived.
   * If you start two to four requests at once, each seed holds another one of them between two of its statements while the others go ahead.
   *
   * @throws TypeError if there is no response. The error's `cause` gives the reason.
   */
  fetch(resource: string, init?: RequestInit, id?: HostId): Promise<Response>;
  /** Opens a connection from a client machine (`c1` by default) to the given port on `machine`. */
  connect(port: number, machine: HostId, id?: HostId): Promise<TestConnection>;

  /**
   * Queries a Postgres or Redis service directly, bypassing the simulated network.
   *
   * - On Postgres, it runs SQL and resolves with the rows: `world.query('db', 'select n from stock where id = $1', [7])`.
   * - On Redis, it runs a command with `parameters` as additional arguments: `world.query<string>('cache', 'GET', [key])`.
   *
   * Consecutive queries share a session, so they can form a transaction.
   *
   * @throws Error if the server rejects the query or is down. The error's `code` is the SQLSTATE, the first word of the Redis
   *   error, or `UNAVAILABLE`.
   * @throws TypeError if the machine is not a service.
   */
  query<Result = Record<string, unknown>[]>(
    service: HostId,
    text: string,
    parameters?: readonly unknown[],
  ): Promise<Result>;

  /** Waits for a period of virtual time, given in milliseconds or as a string with a unit, such as `2s`. */
  sleep(time: VirtualTime): Promise<void>;
  /**
   * Waits until a condition is true. The condition is evaluated after every turn of every machine. Use `options.what` to describe
   * it in the error message.
   *
   * @throws Error if the condition is still false after `options.within` (default: 10 virtual seconds).
   */
  until(
    condition: () => boolean,
    options?: { readonly within?: VirtualTime; readonly what?: string },
  ): Promise<void>;
  /**
   * Waits for a server that exposes `role: 'leader'` or `role: 'primary'`, and resolves with its id. If there are several, it
   * picks the one with the highest `term`, `epoch` or `view`. A tie goes to the first in `nodes`.
   *
   * @throws Error if there is still no leader after `options.within` (default: 10 virtual seconds).
   */
  leader(options?: { readonly within?: VirtualTime }): Promise<HostId>;
  /**
   * Returns a machine's exposed state, or `undefined` if the machine is down or exposes nothing. The state changes as the run
   * continues.
   */
  exposed<V extends object = Record<string, unknown>>(id: HostId): V | undefined;
  /**
   * Returns the lines that a Node program has printed so far, as in `world.machine('api').stdout`. This includes output from
   * before any restarts. If the program has exited on its own, the result also has its `exitStatus`.
   */
  machine(id: HostId): ProgramOutput;
  /** Returns whether a machine is up. */
  isUp(id: HostId): boolean;

  /** Kills the given machines. `storage` controls what happens to their disks, and defaults to `lose-unsynced`. */
  kill(hosts: TestTargets, options?: { readonly storage?: Storage }): InjectedFault;
  /** Boots machines that are down. */
  restart(hosts: HostId | readonly HostId[]): void;
  /**
   * Partitions the network. Pass a list of groups, or any partition that a scenario file accepts, such as `'halves'` or
   * `{ isolate: 'leader' }`.
   */
  partition(shape: readonly (readonly HostId[])[] | Entry['partition']): InjectedFault;
  /** Cuts machines off from all other servers and from each other. */
  isolate(hosts: TestTargets): InjectedFault;
  /** Pauses the given machines. Call `heal` on the result to resume them. */
  pause(hosts: TestTargets): InjectedFault;
  /**
   * Injects any fault that you can write in a scenario file.
   *
   * @throws TypeError if the fault is invalid or there is no machine that it could affect.
   */
  fault(fault: TestFault): InjectedFault;
  /** Ends all faults, and boots all machines that are down. */
  heal(): void;
  /** Adds a line to the counterexample of the run. */
  note(text: string): void;
}
