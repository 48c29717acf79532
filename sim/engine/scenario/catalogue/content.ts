/** What protocol families and users' modules add to a catalogue: protocols, workloads, checks and models. */

import type { z } from 'zod';
import type { FactKind } from '../../../../protocols/building-blocks/fact.ts';
import type { ClientKind } from '../../../../protocols/clients.ts';
import type { AnyProgram, Host, HostId } from '../../../../protocols/host.ts';
import type { Option, OptionTable, OptionValues } from '../../../../protocols/options.ts';
import type {
  CoveragePoint,
  FaultTimeline,
  FinalInvariant,
  History,
  Invariant,
  LockLog,
  Model,
  Verdict,
} from '../../../check/index.ts';
import type { Shutdown } from '../../world/machines/shutdown.ts';
import type { KeptConnection } from '../../world/programs/accesses.ts';
import type { Gate } from '../interruption.ts';
import type { Machines } from '../machines/spec.ts';
import type { Issue, Path } from '../problem.ts';
import type { WorkloadSpec } from '../scenario.ts';
import type { FactUse } from './facts.ts';
import type { Invocation, Reply, Session } from './session.ts';

/**
 * Defines what clients do. A workload provides the program that each client machine runs, and records its operations in the
 * history. `Client` is the interface of the client library that it uses.
 *
 * To add custom workloads, export them as `workloads` from a module that your scenario names.
 */
export interface Workload<Client = unknown> {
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
  readonly options: OptionTable;
  /** The function names that scripts are allowed to use. If you omit this list, scripts are not validated. */
  readonly operations?: readonly string[];
  /** The names of the checks that apply if a scenario lists none. Those that need facts apply if the facts are reported. */
  readonly checks: readonly string[];
  /**
   * Default options for checks, keyed by check name. They apply when a scenario does not list the check, or lists it without
   * options.
   */
  readonly checkOptions?: Readonly<Record<string, OptionValues>>;
  /** Whether the clients stop at a time chosen to suit the default `duration`. If so, seeds never choose a longer duration. */
  readonly isTimed?: boolean;
  /**
   * Whether even a correct system may stall if an operation is left out, such as the release of a lock. Shrinking then removes only
   * faults from a failure of `progress`.
   */
  readonly mayBlockItself?: boolean;
  /**
   * Names an option whose `values` prevent later writes from erasing the evidence of earlier ones. Seeds choose one of these
   * values unless the scenario sets this option, `keys` or `duration`.
   */
  readonly preserving?: { readonly option: string; readonly values: readonly string[] };
  /** Options with which a history of thousands of operations is still quick to check. Such runs use those that the scenario leaves open. */
  readonly inBulk?: Readonly<Record<string, number>>;
  /** Defines extra scenario keys for a workload whose operations are described in the scenario. Experimental. */
  readonly notation?: WorkloadNotation;
  /** Returns the program that each client runs. */
  program(context: WorkloadContext<Client>): AnyProgram;
  /**
   * Returns a function that performs individual operations in one client session, just as the client's program would. Scripts and
   * shrinking require this method.
   *
   * The function's promise resolves when the operation ends, regardless of its result. Only operations that go through `gate` can
   * be interrupted.
   */
  performer?(
    context: WorkloadContext<Client>,
    host: Host<never>,
  ): (invocation: Invocation, gate?: Gate) => Promise<unknown>;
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
  /** Whether its operations may use up their data, and so need not succeed again after the faults. */
  readonly mayRunDry?: boolean;
  /** Prepares a client. It is called for one client at a time, and no fault begins until all are done. */
  setUp?(context: WorkloadContext<Client>, host: Host<never>): Promise<SetUpFailure | undefined>;
  /** Renews what may have expired while the set-up has waited. It is called for each client once all are prepared, if there was a wait. */
  catchUp?(
    context: WorkloadContext<Client>,
    host: Host<never>,
    waitedMs: number,
  ): Promise<SetUpFailure | undefined>;
  /** Looks for mistakes in the scenario that only the system's answers show. It is called once before a sweep, on the first client. */
  tryOut?(context: WorkloadContext<Client>, host: Host<never>): Promise<SetUpFailure | undefined>;
  /** What the clients cannot tell yet. */
  doubtOf?(context: WorkloadContext<Client>): Doubt;
}

/** Whether the rejections that clients have met are the fault of the system. They are not if a login has merely expired. */
export interface Doubt {
  /** Why that is unknown. Absent if nothing is in doubt. */
  readonly reason?: string;
  /** What the clients have found out, if the system is to blame. */
  readonly finding?: string;
  /** The clients need the run to go on until this time to find out, in virtual microseconds. */
  readonly untilUs: number;
}

/** Defines the final reads, in which one client reads back the data that was acknowledged to all clients during the run. */
export interface Reader {
  /** Performs an operation in the client's existing session. It must call `operate` before it awaits anything. */
  perform(invocation: Invocation): Promise<Reply | undefined>;
  /** Issues the final reads, one at a time. It is called on one client, and is called again if all servers are restarted. */
  readBack(reads: FinalReads): Promise<unknown>;
}

/** The context passed to `Reader.readBack`. Operations performed through it become part of the history. */
export interface FinalReads {
  /** The operations of all clients before the final reads. */
  readonly history: History;
  /** Retries an operation until it succeeds. The run ends if no operation succeeds for five seconds. */
  ask(invocation: Invocation): Promise<Reply>;
  /** Performs an operation once. Resolves with the reply if the outcome is `ok`, and with `undefined` otherwise. */
  attempt(invocation: Invocation): Promise<Reply | undefined>;
}

/** Why a workload cannot begin: a mistake at this path in the scenario. */
export interface SetUpFailure {
  readonly path: Path;
  readonly message: string;
  readonly hint?: string;
  /** The address at which no program listens. */
  readonly unreached?: string;
}

/** The settings and helpers available to a workload's clients. */
export interface WorkloadContext<Client = unknown> {
  readonly servers: readonly HostId[];
  /** The number of clients. */
  readonly clients: number;
  /** The mean time between one client's operations, in microseconds. */
  readonly thinkUs: number;
  readonly keys: readonly string[];
  /**
   * Calls `create` once per run, and shares the result between all clients that pass the same function. Available only in
   * simulations.
   */
  shared?<T>(create: () => T): T;
  /**
   * Registers the `Reader` that this client uses for the final reads. Call it from both `program` and `performer`. Available only
   * in simulations.
   */
  offerReader?(host: Host<never>, reader: Reader): void;
  /** Reports that a client has got a lock which is valid for this long, so that faults can outlast it. Available only in simulations. */
  noteLease?(host: Host<never>, ms: number): void;
  /**
   * Reports that a client begins to work on an operation which it only calls later, so that a script of the run begins it now, too.
   * Available only in simulations.
   */
  notePreparation?(host: Host<never>, invocation: Invocation): void;
  /** Reports that the system makes the set-up wait for this long. The run becomes longer by as much. Available only in simulations. */
  noteSetUpWait?(ms: number): void;

  /** Whether the faults are over. Available only in simulations. */
  readonly isRecovering?: boolean;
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
  /** Returns a number that is unique within the run, for use as a value to write. */
  fresh(): number;
  /** Returns the milliseconds since the run started. Unlike `host.clock.elapsed()`, it does not reset when a client restarts. */
  elapsedMs(): number;
}

interface CheckInfo {
  readonly name: string;
  /** What it guarantees, in one sentence. */
  readonly about: string;
  /**
   * Two names are special. `within` is a time limit; scenarios too short for it to expire are rejected. `grace` says for how long the
   * run is extended while a check of the kind `eventually`, `finally` or `history` does not pass.
   */
  readonly options?: OptionTable;
  /** The type of any option that `options` does not list. */
  readonly anyOption?: Option;
  /** An option that must be given, and that scenarios may write in place of the map of options: `durable: [term, vote]`. */
  readonly shorthand?: string;
  /** For the kind `finally`: while it fails after the recovery phase, clients stop, and the run goes on for up to its option `settle`. */
  readonly needsQuiet?: boolean;
  /**
   * For the kind `finally`: whether the next reader may finish what is pending. The check is then judged after the final reads, which are
   * repeated while it fails, for up to its option `settle` or else 100 seconds. An option `afterReads` takes precedence.
   */
  readonly afterReads?: boolean;
  /** Applies to every run, even if the scenario does not list it. */
  readonly everywhere?: boolean;
  /** Whether it judges rates or proportions, which are meaningless for a few operations. Shrinking then removes only faults. */
  readonly needsLoad?: boolean;
  /** Set if it observes the facts of a contract, instead of exposed state. It then has the option `optional`. */
  readonly facts?: FactUse;
  /** Set if it reads what only these built-in protocols expose. */
  readonly protocols?: readonly string[];
}

/** An invariant about exposed state that may take options. */
type Watched<Kind extends Invariant | CoveragePoint | FinalInvariant> = CheckInfo &
  Omit<Kind, 'name' | 'about' | 'start'> & { start(options: OptionValues): ReturnType<Kind['start']> };

/**
 * A guarantee that scenarios can list under `checks`. To add custom checks, export them from your module as `checks`.
 *
 * - Use `always` or `sometimes` to check exposed state after every turn of a machine.
 * - Use `atTheEnd` to check exposed state at the end of the recovery phase.
 * - Use the kind `history` or `eventually` to check a finished run. See `failed` for an example.
 */
export type Check =
  | Watched<Invariant>
  | Watched<CoveragePoint>
  | Watched<FinalInvariant>
  | (CheckInfo & {
      readonly kind: 'eventually' | 'history';
      /** Returns whether the check supports a workload's operations. By default, it supports every workload. */
      fits?(workload: Workload): boolean;
      /**
       * Returns whether a run has what the check is about, such as fencing tokens, which a lock need not have. If not, the check is
       * skipped, and a pass says so. Default: yes.
       */
      hasSubject?(run: FinishedRun): boolean;
      /** Whether the final reads are repeated, after longer and longer pauses, for as long as the check is inconclusive. */
      readonly readsAgain?: boolean;
      /** @param reported for a check with `facts`: what its reader has last made of them */
      judge(run: FinishedRun, options: OptionValues, reported?: unknown): Verdict;
      /** Returns the check's measurements by name. As with `finally` invariants, these are totals for the run. */
      figures?(run: FinishedRun): Readonly<Record<string, number>>;
    });

/** The data that a history check receives when a run ends. Times are in virtual microseconds since the start of the run. */
export interface FinishedRun {
  /** The operations of all clients. */
  readonly history: History;
  /** When the run ended and when each fault was active. */
  readonly faultTimeline: FaultTimeline;
  /** The graceful shutdowns of Node programs. `isDisturbed` means that another fault may have delayed the program's requests. */
  readonly shutdowns?: readonly (Shutdown & { readonly isDisturbed: boolean })[];
  /** The database connections that requests still held after their response was sent. */
  readonly keptConnections?: readonly KeptConnection[];
  /** For the workload `mutex`: who has held which lock, and what has hindered them. */
  readonly locks?: LockLog | undefined;
  /** The workload that the clients ran. */
  readonly workload?: Workload;
  /** The model of the workload, if it has one. */
  readonly model: Model | undefined;
  /** The machines for which all faults ended with the recovery phase. Default: all. */
  readonly healed?: ReadonlySet<string>;
  /** The start and end of the recovery phase, or `undefined` if the run ended before that phase. */
  readonly recoveryUs: { readonly from: number; readonly to: number } | undefined;
  /** When the final reads began; undefined if there were none. */
  readonly finalReadsUs?: number;
  /** When servers were first restarted or cut off for the final reads; undefined if they were not. */
  readonly finalFaultsUs?: number;
  /** When the recovery phase ends unless a check with `grace` extends it. */
  readonly plannedEndUs?: number;
  /** When the faults were over, including the retransmissions that they caused. */
  readonly faultsEndUs?: number;
  /** Whether the operations came from a script or test body, which may be too short to provide any evidence. */
  readonly isScripted?: boolean;
  /** Whether the system is to blame for rejecting operations. */
  readonly doubt?: Doubt | undefined;
  /** Whether the recovery phase ended early because every client and every kind of operation had succeeded again. */
  readonly hasRecovered?: boolean;
}

/**
 * The argument passed to a function in a scenario's `invariants`. No time passes while the function runs, so all its queries see
 * the data at the same moment.
 *
 * The invariant is violated if the function returns `false`, returns a non-empty array, or throws. The function must not be
 * `async`.
 *
 * @example
 * import type { Data } from 'skerry';
 *
 * export function everyChargeHasAnOrder({ query, calls }: Data) {
 *   return calls('payments').length === query('db', 'select * from orders where paid').length;
 * }
 */
export interface Data {
  /**
   * Runs a query and returns the Postgres rows or the Redis reply. For Redis, `parameters` are additional arguments to the
   * command.
   *
   * If the database is down or the data is locked, this method throws and skerry ignores this evaluation of the invariant.
   */
  query<Result = Record<string, unknown>[]>(
    service: string,
    text: string,
    parameters?: readonly unknown[],
  ): Result;
  /** Returns the calls to a mock that took effect, in order. JSON and form bodies are parsed. */
  calls(mock: string): { method: string; path: string; body: unknown }[];
}

export type DataInvariant = (data: Data) => unknown;

export type RecordedCall = ReturnType<Data['calls']>[number];
