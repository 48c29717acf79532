/** What the body of a test sees. */
import type { ClientKind, KvClient } from '../../../protocols/clients.ts';
import type { Host, HostId } from '../../../protocols/host.ts';
import type { History } from '../../check/index.ts';
import type { WrittenScenario } from '../../engine/scenario/index.ts';
import type { ProgramOutput } from '../../engine/world/programs/process-host.ts';
import type { Storage } from '../../engine/world/spec.ts';
import type { MachineApi } from '../../programs/objects/objects.ts';
import type { Arbitrary } from '../draws.ts';

/** A duration of virtual time: milliseconds, or text with a unit, such as `2s` or `150ms`. */
export type VirtualTime = number | `${number}${'' | ' '}${TimeUnit}`;

type TimeUnit =
  | 'us'
  | 'ms'
  | 's'
  | 'm'
  | 'h'
  | `${'sec' | 'min' | 'millisecond' | 'second' | 'minute' | 'hour'}${'' | 's'}`;

type Data =
  | string
  | number
  | Date
  | RegExp
  | Error
  | ArrayBuffer
  | ArrayBufferView
  | readonly unknown[]
  | ReadonlySet<unknown>
  | ReadonlyMap<unknown, unknown>;

/** A value on another machine, as its reader gets it. */
export type RemoteValue<T> = 0 extends 1 & T
  ? T
  : T extends Data
    ? T
    : T extends (...args: infer Args) => infer Result
      ? (...args: Args) => Promise<RemoteValue<Awaited<Result>>>
      : T extends object
        ? ObjectHandle<T>
        : T;

declare const held: unique symbol;

/**
 * An object that lives on a machine. Its methods run there, and return promises. A call from the test bypasses the network, and one from
 * another machine crosses it. Data in arguments and results are copied, and a result that has methods is a handle, too. Properties are
 * read directly, and throw `Crashed` while the machine is down.
 */
export type ObjectHandle<T> = { readonly [Key in keyof T]: RemoteValue<T[Key]> } & { readonly [held]?: T };

/** A handle or the name of a machine, or a list of those. A name may also be a target of scenario files, such as `leader` or `minority`. */
export type Victims = object | HostId;

/** What a closure has returned gets a handle even if it is data, such as a `Set`. */
type Built<T> = T extends Data & object ? ObjectHandle<T> : RemoteValue<T>;

type Tuple<T, Length extends number, Items extends T[] = []> = number extends Length
  ? T[]
  : Items['length'] extends Length
    ? Items
    : Tuple<T, Length, [...Items, T]>;

type FaultEntry = NonNullable<WrittenScenario['faults']>[number];

/** A fault as a scenario file writes it, without a time: `{ packet: { targets: 'minority', loss: '20%' }, for: '2s' }`. */
export type TestFault = Omit<FaultEntry, 'at' | 'every' | 'when' | 'after' | 'times'>;

/** A fault that the test has started. */
export interface InjectedFault {
  /** The names of the machines that it affects. */
  readonly hosts: readonly HostId[];
  /** Ends the fault. */
  heal(): void;
}

/** How long to wait. */
interface WaitOptions {
  readonly within?: VirtualTime;
}

/** Options for `sim.eventually`. */
export interface EventuallyOptions extends WaitOptions {
  /**
   * How long the system goes on before the assertion must hold again. With `0`, one success is enough. Default: a virtual minute, or until
   * its pending timers of up to an hour have fired, but at most 3,000 events. In the body of a test with a `workload`, the default is `0`.
   */
  readonly holdFor?: VirtualTime;
}

/** Options for `sim.machines`. */
export interface GroupOptions {
  /** The kinds of random faults that these machines are spared, for example because they stand in for a service that you trust. */
  readonly without?: readonly ('kill' | 'clock' | 'pause' | 'disk')[];
}

/**
 * The simulation of one seed. Timers, clocks and random numbers are simulated in the body, too. A fault is in effect when the method that
 * starts it returns, and lasts until it is healed.
 */
export interface Sim {
  /** Virtual milliseconds since the start of the run. */
  readonly now: number;
  /** The calls of the test so far, in the format that checkers accept. */
  readonly history: History;

  /**
   * Starts machines, named `n1`, `n2` and so on if `name` is `n`. Each calls `build` now, and again after every crash. It resolves once
   * all have built their objects and opened their links. No random fault hits before then.
   *
   * @throws RangeError if a name is taken, or the test would have more than 50 machines.
   */
  machines<T, const Count extends number>(
    name: string,
    count: Count,
    build: (machine: MachineApi) => T,
    options?: GroupOptions,
  ): Promise<Tuple<Built<Awaited<T>>, Count>>;
  /** Runs a task on the machine of a handle, with the object itself. Use it for generic methods, whose types a handle loses. */
  on<T, Result>(
    handle: { readonly [held]?: T },
    task: (object: T) => Result,
  ): Promise<RemoteValue<Awaited<Result>>>;
  /** Returns a value of a fast-check arbitrary. After a failure, it is shrunk together with the faults. */
  draw<T>(arbitrary: Arbitrary<T>): T;

  sleep(time: VirtualTime): Promise<void>;
  /**
   * Waits until a condition is true, while faults go on. It is evaluated after every turn of every machine.
   *
   * @param options `what` describes the condition in the error.
   * @throws Error if it is still false after `options.within` (default: 10 virtual seconds), and after at least as long again without random faults.
   */
  until(condition: () => boolean, options?: WaitOptions & { readonly what?: string }): Promise<void>;
  /**
   * Ends all faults, and repeats an assertion until it succeeds. The system then goes on for a while, and the assertion must succeed once
   * more. No random fault hits meanwhile. Unless `holdFor` is under a minute, some seeds first let their faults go on for a while.
   *
   * It has not succeeded if it throws, returns a falsy value, or leaves a call unawaited. Nor has it if it returns `undefined`, an empty
   * collection or a list with a gap, unless it has made an assertion or has no `return` with a value.
   *
   * @throws the last error of the assertion after `options.within` (default: 30 virtual seconds, or twice the longest fault), or its error after `options.holdFor`.
   */
  eventually(assertion: () => unknown, options?: EventuallyOptions): Promise<void>;
  /**
   * States an invariant, which is evaluated now and after every turn of every machine. It gets those of the handles whose machines are up,
   * and can read their properties and getters. The test fails as soon as it throws, or returns a falsy value other than `undefined`.
   */
  always<Handle extends object>(handles: readonly Handle[], invariant: (up: Handle[]) => unknown): void;
  /** For an invariant that reads from no machine which may be down. */
  always(invariant: () => unknown): void;

  /** Crashes machines. `storage` says what happens to their files, and defaults to `lose-unsynced`. */
  kill(machines: Victims, options: { readonly storage: Storage }): InjectedFault;
  kill(...machines: Victims[]): InjectedFault;
  /** Boots machines that are down. */
  restart(...machines: Victims[]): void;
  /** Freezes machines, as a long garbage collection would. */
  pause(...machines: Victims[]): InjectedFault;
  /** Cuts machines off from all other servers and from each other. */
  isolate(...machines: Victims[]): InjectedFault;
  /** Partitions the network into groups, or in any shape that a scenario file accepts, such as `'halves'`. */
  partition(shape: readonly (readonly Victims[])[] | FaultEntry['partition']): InjectedFault;
  /**
   * Starts any fault that you can write in a scenario file.
   *
   * @throws TypeError if the fault is invalid, or there is no machine that it could affect.
   */
  fault(fault: TestFault): InjectedFault;
  /** Ends all faults, and boots all machines that are down. */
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

/** The simulation of a test that has a `scenario`. Where a method takes a client machine, the default is `c1`. */
export interface ScenarioSim extends Sim {
  /** The servers of the scenario, including spare ones. */
  readonly nodes: readonly HostId[];
  readonly clients: readonly HostId[];

  /**
   * Returns the protocol's key-value client on a client machine. Its operations are recorded in `history`. Its methods reject as described
   * in `KvClient`, and with `TimedOut` if the machine is killed.
   *
   * @throws TypeError if the protocol has no key-value client, or the machine does not exist.
   */
  client(id?: HostId): KvClient;
  /**
   * Runs a task with the given kind of client, as in `await sim.use(lockClients, ({ locks }) => locks.acquire('orders'))`. Its
   * operations are not recorded in `history`.
   *
   * @throws TypeError if the protocol has no client of this kind, or the machine does not exist.
   */
  use<Client, T>(kind: ClientKind<Client>, task: (client: Client) => T | Promise<T>, id?: HostId): Promise<T>;
  /** Given the name of a client machine, it runs a task there with that machine's `Host`. */
  // biome-ignore lint/suspicious/noExplicitAny: the task may send any message of the protocol
  on: Sim['on'] & (<T>(id: HostId, task: (host: Host<any>) => T | Promise<T>) => Promise<T>);

  /**
   * Sends an HTTP request to a program from a client machine, and resolves when the whole response has arrived. If you start two to four
   * requests at once, each seed holds another one of them between two of its statements while the others go ahead.
   *
   * @throws TypeError if there is no response. The error's `cause` gives the reason.
   */
  fetch(resource: string, init?: RequestInit, id?: HostId): Promise<Response>;
  /** Opens a connection from a client machine to the given port on `machine`. */
  connect(port: number, machine: HostId, id?: HostId): Promise<TestConnection>;
  /**
   * Queries a Postgres or Redis service directly, bypassing the simulated network. Consecutive queries share a session, so they can form a
   * transaction.
   *
   * - On Postgres, it runs SQL and resolves with the rows: `sim.query('db', 'select n from stock where id = $1', [7])`.
   * - On Redis, it runs a command with `parameters` as additional arguments: `sim.query<string>('cache', 'GET', [key])`.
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

  /**
   * Waits for a server that exposes `role: 'leader'` or `role: 'primary'`, and resolves with its id. If there are several, it
   * picks the one with the highest `term`, `epoch` or `view`. A tie goes to the first in `nodes`.
   *
   * @throws Error if there is still no leader after `options.within` (default: 10 virtual seconds).
   */
  leader(options?: WaitOptions): Promise<HostId>;
  /** Returns the state that a machine exposes, or `undefined` if it is down or exposes nothing. The state changes as the run goes on. */
  exposed<V extends object = Record<string, unknown>>(id: HostId): V | undefined;
  /**
   * Returns the lines that a program has printed so far, also before any restarts, as in `sim.outputOf('api').stdout`. If it has exited
   * by itself, the result has its `exitStatus`.
   */
  outputOf(id: HostId): ProgramOutput;
  isUp(id: HostId): boolean;
}
