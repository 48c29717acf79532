/** What clients do: how they perform each operation, and which operation comes next. */

import type { z } from 'zod';
import type { FactKind } from '../../../../protocols/building-blocks/fact.ts';
import type { ClientKind } from '../../../../protocols/clients.ts';
import type { Host, HostId, Random } from '../../../../protocols/host.ts';
import type { OptionsOf, OptionTable, OptionValues } from '../../../../protocols/options.ts';
import type { History, LockLog, Operation } from '../../../check/index.ts';
import type { RefusedConnection } from '../../world/sockets/refusals.ts';
import type { Gate } from '../interruption.ts';
import type { Machines } from '../machines/spec.ts';
import type { Issue, Path } from '../problem.ts';
import type { WorkloadSpec } from '../scenario.ts';
import type { ClientCommand, Invocation, Reply, Session } from './session.ts';

/**
 * Defines what clients do. Create one with {@link defineWorkload}, and export it in `workloads` from a module that your scenario names.
 *
 * `generate` decides which operations the clients perform, and `handlers` perform them. A run records each operation that `generate` asks
 * for, and shrinking replays that list without calling `generate`. So `generate` gets neither the client library nor the machine, and
 * must not change anything that the handlers read.
 *
 * @typeParam Client the interface of the client library
 */
export interface Workload<
  Client = unknown,
  Table extends OptionTable = OptionTable,
  Name extends string = string,
  View = unknown,
> extends WorkloadDefinition<Client, Table, Name, View> {
  readonly options: Table;
}

/** The argument of {@link defineWorkload}. */
export interface WorkloadDefinition<Client, Table extends OptionTable, Name extends string, View> {
  readonly name: string;
  /** A one-line description of the workload. */
  readonly about: string;
  /** The protocol must have a client library of this kind. */
  readonly needs: ClientKind<Client>;
  /**
   * The methods of the client that it may call, such as `get` or `locks.held`. A client need only have those that a scenario's
   * operations use. Calling one that it lacks ends the sweep with a message that names it.
   */
  readonly calls?: readonly string[];
  /** The methods and properties of the client that it is certain to use with these options. They are checked before the first seed. */
  uses?(options: OptionValues): readonly string[];
  /** The name of the model against which `linearizable` checks the history. */
  readonly model?: string;
  /** The keys that a scenario can set under `workload`. An option called `concurrency` runs `generate` that many times on each client. */
  readonly options?: Table;
  /** The names of the operations. Without this list, scripts are not validated. */
  readonly operations?: readonly Name[];
  /** The operations that a system may lack, each with the option that is its weight. With a weight of 0, it is never sent. */
  readonly weights?: Readonly<Record<string, string>>;
  /** The names of the checks that apply if neither the scenario nor the protocol lists any. Those that need facts apply if the facts are reported. */
  readonly checks: readonly string[];
  /**
   * If the workload's checks read the facts of several contracts: the one whose facts the report of a passed sweep suggests adding.
   * Default: the contract of the first check that needs facts.
   */
  readonly contract?: string;
  /**
   * Default options for checks, keyed by check name. They apply when a scenario does not list the check, or lists it without
   * options.
   */
  readonly checkOptions?: Readonly<Record<string, OptionValues>>;
  /** Whether the clients stop at a time chosen to suit the default `duration`. If so, seeds never choose a longer duration. */
  readonly isTimed?: boolean;
  /**
   * Names an option whose `values` prevent later writes from erasing the evidence of earlier ones. Seeds choose one of these
   * values unless the scenario sets this option, `keys` or `duration`.
   */
  readonly preserving?: { readonly option: string; readonly values: readonly string[] };
  /**
   * Option values that keep a history of thousands of operations quick to check, such as `{ cas: 0 }`. Seeds with that many operations use
   * them, except for options that the scenario sets.
   */
  readonly inBulk?: Readonly<Record<string, number>>;
  /** Defines extra scenario keys for a workload whose operations are described in the scenario. Experimental. */
  readonly notation?: WorkloadNotation;
  /**
   * Returns how a client performs operations: a function for each name, or one for all of them. It is called whenever a client starts. If
   * it returns a promise, the client performs nothing until that has resolved.
   */
  handlers(
    context: HandlerContext<NoInfer<Client>, NoInfer<Table>>,
  ): Handlers<NoInfer<Name>> | Promise<Handlers<NoInfer<Name>>>;
  /** Returns what `generate` and `readBack` need to know about a client, such as its accounts. Reading it must have no effect. */
  view?(context: HandlerContext<NoInfer<Client>, NoInfer<Table>>): View;
  /** Chooses the operations of one client, usually in an endless loop. It is called whenever a client starts, unless the scenario has a script. */
  generate(ask: Ask<NoInfer<Name>>, context: GeneratorContext<NoInfer<Table>, NoInfer<View>>): Promise<void>;
  /**
   * Issues the final reads, which show whether the system has kept what it acknowledged. It is called on one client after the recovery
   * phase, and again if servers are then restarted or cut off.
   */
  readBack?(
    reads: FinalOperations<NoInfer<Name>>,
    context: ReaderContext<NoInfer<Table>, NoInfer<View>>,
  ): Promise<unknown>;
  /**
   * Does the workload's real work once on one key, and looks for its effect. It has succeeded if it resolves with a truthy value, other
   * than a reply with `ok: false`. It is called at the end of a run, when no other client is active, and must only ask for what a correct
   * system has to grant. It is repeated until it succeeds, or the time of the check `progress` is up, which then fails. After that, that
   * check calls it again to measure how much of the work is served.
   */
  probe?(
    operations: FinalOperations<NoInfer<Name>>,
    key: string,
    context: ProbeContext<NoInfer<Table>, NoInfer<View>>,
  ): Promise<unknown>;
  /** The keys to probe. Default: all that an operation has named, or else the first of `keys`. */
  probedKeys?(history: History, context: ReaderContext<NoInfer<Table>, NoInfer<View>>): readonly string[];
  /** Releases what a client holds, so that it keeps nobody waiting. It is called for each living client once its last operation has ended. */
  windDown?(
    operations: FinalOperations<NoInfer<Name>>,
    context: ReaderContext<NoInfer<Table>, NoInfer<View>>,
  ): Promise<unknown>;
  /** Whether its operations may use up their data, such as a stock, so that a correct system may keep refusing them. */
  readonly mayRunDry?: boolean;
}

/** The keys that operations have named, in the order of their first use. */
export const keysIn = (history: History): string[] => [...new Set(history.flatMap(({ key }) => key ?? []))];

/**
 * Defines a {@link Workload}, and infers the types of its client, options and operations. `options` may be left out.
 *
 * @example
 * import { clientKind, defineWorkload } from 'skerry';
 *
 * export const tickets = defineWorkload({
 *   name: 'tickets',
 *   about: 'Clients draw numbered tickets.',
 *   needs: clientKind<{ draw(): Promise<number> }>('tickets'),
 *   operations: ['generate'],
 *   model: 'unique-ids',
 *   checks: ['unique-ids', 'progress'],
 *   handlers: ({ client, operate }) => ({
 *     generate: (command) => operate(command, async () => ({ value: await client.draw() })),
 *   }),
 *   async generate(ask, { think }) {
 *     for (;;) {
 *       await think();
 *       await ask({ f: 'generate' });
 *     }
 *   },
 * });
 */
export const defineWorkload = <
  Client,
  const Table extends OptionTable = Record<never, never>,
  Name extends string = string,
  View = undefined,
>(
  definition: WorkloadDefinition<Client, Table, Name, View>,
): Workload<Client, Table, Name, View> => ({ options: {} as Table, ...definition });

/**
 * Performs an operation, and resolves when it has ended: with its reply if it has succeeded, and with `undefined` otherwise. Only what
 * goes through `operate` enters the history, and only what goes through `gate` can be interrupted by a script.
 */
export type Perform = (command: Invocation, gate?: Gate) => Promise<Reply | undefined>;

/** The values of the options in a table, which may be unknown. */
type Options<Table extends OptionTable> = string extends keyof Table ? OptionValues : OptionsOf<Table>;

type Handlers<Name extends string> = Readonly<Record<Name, Perform>> | Perform;

/** What the handlers of one client work with. */
export interface HandlerContext<Client = unknown, Table extends OptionTable = OptionTable> extends Session {
  /** The client library, which is connected to the servers. */
  readonly client: Client;
  /** The machine of the client. */
  readonly host: Host<never>;
  readonly options: Options<Table>;
  readonly keys: readonly string[];
  readonly run: WorkloadContext;
}

/**
 * Has the client perform an operation, and resolves as its handler does. The command must be JSON, so that a file can hold it.
 *
 * The operations between two calls of `think` form a group, such as an acquire and its release. Shrinking removes a group as a whole. It
 * may also cut off the end of one, as a crash of the client would, unless the failure is a lack of progress. If an
 * operation gets another reply than `generate` saw, the rest of its group is skipped. Pass `isOptional` for an
 * operation that makes sense without the others and that they do not need, so that shrinking can remove it by itself. It is never skipped.
 */
export type Ask<Name extends string = string> = (
  command: ClientCommand<Name>,
  options?: { readonly isOptional?: boolean },
) => Promise<Reply | undefined>;

/** What `generate`, `readBack`, `probe` and `windDown` all work with. */
export interface ReaderContext<Table extends OptionTable = OptionTable, View = unknown> {
  /** What the workload's `view` has returned for this client. */
  readonly view: View;
  readonly options: Options<Table>;
  /** As many names as `workload.keys` says. */
  readonly keys: readonly string[];
  /** Returns a positive integer that is unique within the run, for use as a value to write. In the final reads, it is above a million. */
  fresh(): number;
  /** Waits for this many milliseconds by the client's clock. */
  sleep(ms: number): Promise<void>;
  /** Returns the milliseconds since the run started. It does not reset when a client restarts. */
  elapsedMs(): number;
}

/** What `probe` works with. */
export interface ProbeContext<Table extends OptionTable = OptionTable, View = unknown>
  extends ReaderContext<Table, View> {
  /** The names of the operations that clients have tried on its key. Any one of them may be stuck. */
  readonly tried: ReadonlySet<string>;
  /**
   * The names of the operations that have succeeded in earlier attempts of this probe. It need not repeat them, which matters on a lossy
   * network, where several steps rarely all succeed in one go.
   */
  readonly succeeded: ReadonlySet<string>;
  /**
   * The operations of this probe's earlier attempts. The probe may accept the effect of any of them, such as a value that was written then.
   */
  readonly earlier: History;
  /** Whether the effect has been seen, and this call only measures what is served. It then need not wait for copies that lag behind. */
  readonly isMeasuring: boolean;
  /** Whether the measurement is spread over time, so that slow work costs nothing. */
  readonly hasTime: boolean;
  /**
   * Given if the measurement also demands the effect of each write. It repeats `look`, which must only read, until that resolves with
   * true, or with undefined after a failure, or until the time for the effect is up. It resolves with the last result.
   */
  readonly awaitEffect?:
    | ((look: () => Promise<boolean | undefined>) => Promise<boolean | undefined>)
    | undefined;
  /**
   * Whether the probe may accept a read that finds nothing. This is so if a check allows misses, and an earlier key's probe has succeeded.
   */
  readonly mayMiss: boolean;
  /** Like `attempt`, on another client if there is one. It is the same one throughout a call of the probe. */
  attemptByAnother(command: ClientCommand): Promise<Reply | undefined>;
  /** Says which effect has not shown, as in `c1 did not read back what it had written`, for the report. Return its result. Pass `write` if an earlier write may have overruled it. */
  lacks(text: string, about?: 'write'): false;
}

/** What `generate` works with. */
export interface GeneratorContext<Table extends OptionTable = OptionTable, View = unknown>
  extends ReaderContext<Table, View> {
  /** The name of the client, such as `c1`. */
  readonly id: HostId;
  readonly servers: readonly HostId[];
  readonly random: Random;
  /**
   * Waits for a random time, so that all clients together keep the rate of the scenario, or until the search wants this client to act. The
   * next operation begins a new group.
   */
  think(): Promise<void>;
  /**
   * Returns one of `keys`. The search may choose which, for example to give each fault a key of its own.
   * @param weights a whole number for each key, if some should be drawn more often than others
   */
  anyKey(weights?: readonly number[]): string;
  /**
   * Draws a name with a probability proportional to its weight, which is a whole number, or the last one if all weights are 0. Use it to
   * choose between reads and writes: the search learns which names lead to which, and can then ask for one of them.
   * @param label names the draw, as for `random.below`
   */
  choose<Name extends string>(weights: Readonly<Record<Name, number>>, label?: string): Name;
  /** Whether the search decides when this client acts. If so, leave it time to inject a fault, for example while a lock is held. */
  isDirected(): boolean;
  /** Whether the faults are over. */
  isRecovering(): boolean;
  /** Calls `create` once per run, and shares the result between the generators of all clients that pass the same function. */
  shared<T>(create: () => T): T;
}

/** The first argument of `readBack`, `probe` and `windDown`. Operations performed through it become part of the history. */
export interface FinalOperations<Name extends string = string> {
  /** The operations of all clients so far, including the final reads. */
  readonly history: History;
  /** Retries an operation until it succeeds. If none does for as long as the check `progress` allows, the run fails that check. */
  ask(command: ClientCommand<Name>): Promise<Reply>;
  /** Performs an operation once. Resolves with the reply if the outcome is `ok`, and with `undefined` otherwise. */
  attempt(command: ClientCommand<Name>): Promise<Reply | undefined>;
}

/** The keys that a workload adds to the section `workload`, besides its options. Their values are `WorkloadSpec.settings`. */
interface WorkloadNotation {
  readonly keys: z.ZodRawShape;
  /**
   * The mistakes that the schemas of the keys cannot find.
   * @param roles the names of the system's roles
   */
  check(spec: WorkloadSpec, roles: readonly string[], machines?: Machines): Issue[];
  /** The workload that a valid section describes. */
  configure(spec: WorkloadSpec): ConfiguredWorkload;
}

/** A workload as one scenario uses it. */
export interface ConfiguredWorkload<Client = unknown> extends Workload<Client> {
  /** The operations that must succeed in some run of a sweep, even if no client gets as far as trying them. */
  readonly requiredOperations?: readonly string[];
  /** Whether a sweep must show that written data is read back, for a workload that has no model to check this. */
  readonly mustReadBack?: boolean;
  /** Prepares a client. It is called for one client at a time, and no fault begins until all are done. */
  setUp?(context: WorkloadContext<Client>, host: Host<never>): Promise<SetUpFailure | undefined>;
  /** Renews what may have expired while the set-up has waited. It is called for each client once all are prepared, if there was a wait. */
  catchUp?(
    context: WorkloadContext<Client>,
    host: Host<never>,
    waitedMs: number,
  ): Promise<SetUpFailure | undefined>;
  /** Closes a client that has no operation under way, before its process ends. It must settle, whatever the system does. */
  close?(context: WorkloadContext<Client>, host: Host<never>): Promise<void>;
  /** Looks for mistakes in the scenario that only the system's answers show. It is called once before a sweep, on the first client. */
  tryOut?(context: WorkloadContext<Client>, host: Host<never>): Promise<SetUpFailure | undefined>;
  /** Whether an operation would change the state. If this is defined, a sweep only begins once such an operation has succeeded without faults. */
  isWrite?(operation: Operation): boolean;
  /** Like `tryOut`, once that write has succeeded. */
  tryReads?(
    context: WorkloadContext<Client>,
    host: Host<never>,
    write: Operation,
  ): Promise<SetUpFailure | undefined>;
  /** Returns what the clients know so far about why their operations were rejected; see `RejectionDiagnosis`. */
  diagnoseRejections?(context: WorkloadContext<Client>): RejectionDiagnosis;
}

/** Whether the rejections that clients have met are the fault of the system. They are not if a login has merely expired. */
export interface RejectionDiagnosis {
  /** Why that is unknown. Absent if nothing is in doubt. */
  readonly reason?: string;
  /** What the clients have found out, if the system is to blame. */
  readonly finding?: string;
  /** The clients need the run to go on until this time to find out, in virtual microseconds. */
  readonly untilUs: number;
}

/** Why a workload cannot begin: a mistake at this path in the scenario. */
export interface SetUpFailure {
  readonly path: Path;
  readonly message: string;
  readonly hint?: string;
  /** The address at which no program listens. */
  readonly unreached?: string;
  /** Lines that show what was tried. */
  readonly notes?: readonly string[];
  /** Set if the trial has only found something that is probably a mistake. The sweep goes ahead then. */
  readonly isWarning?: true;
  /** Set if the programs have started, and nothing has worked. */
  readonly refusedConnections?: readonly RefusedConnection[];
}

/** The run to which the clients of a workload belong. Its options and its pace may change when the faults are over. */
export interface WorkloadContext<Client = unknown> {
  readonly servers: readonly HostId[];
  /** The number of clients. */
  readonly clients: number;
  /** The mean time between one client's operations, in microseconds. */
  readonly thinkUs: number;
  readonly keys: readonly string[];
  /**
   * Calls `create` once per run, and shares the result between the handlers of all clients that pass the same function. Available only
   * in simulations.
   */
  shared?<T>(create: () => T): T;
  /** Reports that a client has got a lock which is valid for this long, so that faults can outlast it. Available only in simulations. */
  noteLease?(host: Host<never>, ms: number): void;
  /** Reports that the system makes the set-up wait for this long. The run becomes longer by as much. Available only in simulations. */
  noteSetUpWait?(ms: number): void;

  /** Whether the faults are over. Available only in simulations. */
  readonly isRecovering?: boolean;
  /** Whether the clients have been told to stop. Available only in simulations. */
  haveStopped?(): boolean;
  /** The largest group of servers that run the same program. Available only in simulations. */
  readonly replicas?: readonly HostId[];
  /** Whether the operator has removed a server from the cluster, or may have. Available only in simulations. */
  isRemoved?(server: HostId): boolean;
  /** Available only in simulations. */
  readonly finalServers?: FinalServers;
  /**
   * The server that a strategy or a script has chosen for the operation which a client has just begun. Only the first call returns it.
   * Available only in simulations.
   * @param otherwise where the client goes if none was chosen, which the plan of the run then records
   */
  takeWantedServer?(client: HostId, otherwise?: HostId): HostId | undefined;
  /** Reports the servers among which a client is choosing. Available only in simulations. */
  noteEntryPoints?(servers: readonly HostId[]): void;
  /** Whether a fault has changed a clock. Available only in simulations. */
  readonly hadWrongClock?: boolean;
  /** Whether the servers are a cluster, which may have a leader. Available only in simulations. */
  readonly isCluster?: boolean;
  /** Where clients note the locks that they hold. Available only to the workload `mutex`. */
  readonly locks?: LockLog | undefined;
  /** Whether a check that the scenario has from the start needs facts of this kind. Available only in simulations. */
  isNeeded?(kind: FactKind): boolean;

  /** The options of the workload. */
  readonly options: OptionValues;
  /** Creates a client of the kind that the workload needs. */
  connect(host: Host<never>): Client;
  /** Starts a client session, whose operations are recorded in the history. */
  session(host: Host<never>): Session;
  /** Returns the milliseconds since the run started. Unlike `host.clock.elapsed()`, it does not reset when a client restarts. */
  elapsedMs(): number;
}

/** Where the final reads should go. */
export interface FinalServers {
  /** The server that is to get the next request, although it has just failed one. */
  again?: string | undefined;
  /** If a check compares the servers: the index of the server that the final reads should ask now. */
  position?: number | undefined;
  /** The servers that a final failover has cut off. A client that waited for one of them would miss the failover. */
  cutOff: readonly HostId[];
  /** The server that a client has turned to last, if it had a choice. */
  chosen?: string | undefined;
}
