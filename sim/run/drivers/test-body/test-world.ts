/** The simulated world as the body of a test sees it. */
import type { ClientKind, KvClient } from '../../../../protocols/clients.ts';
import type { Host, HostId, Random } from '../../../../protocols/host.ts';
import type { History } from '../../../check/index.ts';
import type { WrittenScenario } from '../../../scenario/index.ts';
import type { Invocation, Reply } from '../../../scenario/session.ts';
import type { ProgramOutput } from '../../../world/process-host.ts';
import type { Fault, Storage } from '../../../world/spec.ts';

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
 * The cluster that the body of a test controls.
 *
 * Only virtual time passes in a test body. It may await only promises that come from this object, and must not use real
 * time or randomness. Methods that inject faults have taken effect when they return.
 */
export interface TestWorld {
  readonly seed: string;
  /** All servers, including spare ones. */
  readonly nodes: readonly HostId[];
  readonly clients: readonly HostId[];
  /** Virtual milliseconds since the start of the run. */
  readonly now: number;
  /** All operations of the clients so far, for checkers. */
  readonly history: History;
  /** Random numbers that depend only on the seed. */
  readonly random: Random;

  /**
   * The protocol's key-value client on a client machine (default `c1`). Its operations are recorded in `history`. Its methods
   * reject like those of `KvClient`, and with `TimedOut` if the machine is killed.
   * @throws TypeError if the protocol has no such client, or there is no such machine
   */
  client(id?: HostId): KvClient;
  /**
   * Runs a task with another client of the protocol: `await world.use(lockClients, ({ locks }) => locks.acquire('orders'))`.
   * Its operations are not recorded.
   * @throws TypeError if the protocol has no such client, or there is no such machine
   */
  use<Client, T>(kind: ClientKind<Client>, task: (client: Client) => T | Promise<T>, id?: HostId): Promise<T>;
  /** Runs a task on a client machine, for instance with a client library of your own. */
  on<T>(id: HostId, task: (host: Host<never>) => T | Promise<T>): Promise<T>;
  /** Runs a task on a client machine, and records it in `history` as the operation `question`. */
  operate(invocation: Invocation, task: (host: Host<never>) => Promise<Reply>, id?: HostId): Promise<Reply>;

  /**
   * Sends a request to a program from a client machine (default `c1`), and resolves when the whole response has arrived.
   * @throws TypeError there is no response: its `cause` says why
   */
  fetch(resource: string, init?: RequestInit, id?: HostId): Promise<Response>;
  /** Opens a connection from a client machine (default `c1`) to a port of a machine. */
  connect(port: number, machine: HostId, id?: HostId): Promise<TestConnection>;

  /**
   * Runs SQL on a Postgres service, past the network, and resolves with the rows: `world.query('db', 'select n from stock where id = $1', [7])`.
   * On Redis it runs a command, of which the parameters are further words: `world.query<string>('cache', 'GET', [key])`.
   * Queries that follow each other share a session, so they can form a transaction.
   * @throws Error the server has refused it, or is down; `code` is the SQLSTATE, the first word of Redis' error, or `UNAVAILABLE`
   * @throws TypeError the machine is not a service
   */
  query<Result = Record<string, unknown>[]>(
    service: HostId,
    text: string,
    parameters?: readonly unknown[],
  ): Promise<Result>;

  sleep(time: VirtualTime): Promise<void>;
  /**
   * Waits until a condition is true. It is evaluated after every turn of every machine.
   * @throws Error if the condition is not true within the given time (default 10 s); `what` names it in the message
   */
  until(
    condition: () => boolean,
    options?: { readonly within?: VirtualTime; readonly what?: string },
  ): Promise<void>;
  /**
   * Waits for a server that exposes `role: 'leader'` or `role: 'primary'`. If there are several, it is the one with the highest `term`,
   * `epoch` or `view`, and then the first.
   * @throws Error if there is none within the given time (default 10 s)
   */
  leader(options?: { readonly within?: VirtualTime }): Promise<HostId>;
  /** The state that a machine exposes, which changes during the run; undefined if it is down or exposes none. */
  exposed<V extends object = Record<string, unknown>>(id: HostId): V | undefined;
  /**
   * What an ordinary program has printed so far, line by line, including what it printed before it was restarted:
   * `world.machine('api').stdout`. Once it has ended by itself, there is also its `exitStatus`.
   */
  machine(id: HostId): ProgramOutput;
  isUp(id: HostId): boolean;

  /** Kills machines. `storage` says what happens to their disks; the default is `lose-unsynced`. */
  kill(hosts: TestTargets, options?: { readonly storage?: Storage }): InjectedFault;
  /** Boots machines that are down. */
  restart(hosts: HostId | readonly HostId[]): void;
  /** Partitions the network into groups, or as in scenario files: `halves`, `{ isolate: 'leader' }` and so on. */
  partition(shape: readonly (readonly HostId[])[] | Entry['partition']): InjectedFault;
  /** Cuts machines off from all other servers and from each other. */
  isolate(hosts: TestTargets): InjectedFault;
  pause(hosts: TestTargets): InjectedFault;
  /**
   * Starts any fault that scenario files can contain.
   * @throws TypeError if the fault is invalid, or there is no machine that it could affect
   */
  fault(fault: TestFault): InjectedFault;
  /** Ends all faults, and boots all machines that are down. */
  heal(): void;
  /** Adds a line to the counterexample of the run. */
  note(text: string): void;
}
