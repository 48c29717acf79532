/** What protocol families and users' modules add to a catalogue: protocols, workloads, checks and models. */

import type { z } from 'zod';
import type { ClientKind } from '../../protocols/clients.ts';
import type { AnyProgram, Host, HostId } from '../../protocols/host.ts';
import type { Option, OptionTable, OptionValues } from '../../protocols/options.ts';
import type { Protocol } from '../../protocols/protocol.ts';
import type {
  Consistency,
  CoveragePoint,
  FaultTimeline,
  FinalInvariant,
  History,
  Invariant,
  Model,
  Operation,
  OperationTraits,
  Verdict,
} from '../check/index.ts';
import type { KeptConnection } from '../world/accesses.ts';
import type { Shutdown } from '../world/shutdown.ts';
import type { MachineKind } from './machines/kind.ts';
import type { Issue, Path } from './problem.ts';
import type { ClientAction, Gate, Turn } from './rounds.ts';
import type { WorkloadSpec } from './scenario.ts';
import type { Invocation, Reply, Session } from './session.ts';

/** The exports of such a module. */
export interface Module {
  readonly protocols?: readonly Protocol[];
  readonly workloads?: readonly Workload[];
  readonly checks?: readonly Check[];
  readonly models?: readonly Model[];
  /** Only built-in modules can add these. */
  readonly machineKinds?: readonly MachineKind[];
}

/**
 * What clients do: the program of each client machine, which records its operations in the history. A module that a scenario names
 * exports its workloads as `workloads`. `Client` is the interface of the client library that they use.
 */
export interface Workload<Client = unknown> {
  readonly name: string;
  /** One line. */
  readonly about: string;
  /** The protocol must have a client library of this kind. */
  readonly needs: ClientKind<Client>;
  /** The name of the model against which `linearizable` checks the history. */
  readonly model?: string;
  readonly options: OptionTable;
  /** The functions of its operations, which are all that scripts may use. Scripts are not checked without it. */
  readonly operations?: readonly string[];
  /** The names of the checks that apply if a scenario lists none. */
  readonly checks: readonly string[];
  /** The options of checks that a scenario does not list, or lists without any, by the name of the check. */
  readonly checkOptions?: Readonly<Record<string, OptionValues>>;
  /** Its clients stop at a time that suits the default `duration`, so no seed draws a longer one. */
  readonly isTimed?: boolean;
  /**
   * An option whose values keep later writes from erasing the evidence of earlier ones. Seeds draw one of `values` if the scenario
   * gives neither this option, nor `keys`, nor `duration`.
   */
  readonly preserving?: { readonly option: string; readonly values: readonly string[] };
  /** For a workload whose operations each scenario describes. Experimental. */
  readonly notation?: WorkloadNotation;
  /** The program of each client. */
  program(context: WorkloadContext<Client>): AnyProgram;
  /**
   * Performs given operations in one session of a client, as its program would. Each promise resolves when the operation
   * has ended, whatever its result. Scripts and shrinking need it. Only operations that go through the `gate` can be interrupted.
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
  check(spec: WorkloadSpec, roles: readonly string[]): Issue[];
  /** The workload that a valid section describes. */
  configure(spec: WorkloadSpec): ConfiguredWorkload;
}

/** A workload as one scenario uses it. */
export interface ConfiguredWorkload<Client = unknown> extends Workload<Client> {
  /** The operations that must succeed in some run of a sweep, even if no client gets as far as trying them. */
  readonly requiredOperations?: readonly string[];
  /** Whether a sweep must show that something written is read again, although there is no model to tell. */
  readonly mustReadBack?: boolean;
  /** Prepares one client after the other. No fault begins before that. */
  setUp?(context: WorkloadContext<Client>, host: Host<never>): Promise<SetUpFailure | undefined>;
  /** Looks for mistakes in the scenario that only the system's answers show. It is called once before a sweep, on the first client. */
  tryOut?(context: WorkloadContext<Client>, host: Host<never>): Promise<SetUpFailure | undefined>;
  /** What the program calls the operation with this id, without any values: `POST /orders/{order}`. */
  routeOf?(context: WorkloadContext<Client>, id: string): string | undefined;
  /** Default: what `run/drivers/serial-support.ts` derives from the operations `get` and `read`. */
  readonly serial?: SerialSupport<Client>;
}

/** What `model: self` needs from a workload. */
export interface SerialSupport<Client = unknown> {
  /** Applies unless the scenario gives one. */
  readonly consistency: Consistency;
  /** The default checks that still apply, although there are only a few operations and none in the recovery phase. */
  readonly checks: readonly string[];
  /** The parts of answers that operations do not contain, and that are therefore never compared. */
  readonly unrecorded?: readonly string[];
  readonly actions: readonly ClientAction[];
  /** Whether a client can take a second turn during the first, and (below) whether the system knows clients as different users. */
  readonly overlapsItself?: boolean;
  readonly hasUsers?: boolean;
  /** The program of each client. It must wait for its next turn each time before it acts. */
  program(context: WorkloadContext<Client>, nextTurn: (host: Host<never>) => Promise<Turn>): AnyProgram;
  /** For how many microseconds reads may be stale, by their names. */
  readonly staleUs?: ReadonlyMap<string, number>;
  traitsOf(context: WorkloadContext<Client>, operation: Operation): OperationTraits;
  /** The operations that show the final state. */
  finalReads(context: WorkloadContext<Client>, history: History): readonly ScriptedInvocation[];
}

/** How a client reads back, at the end of a run, what all clients were promised. */
export interface Reader {
  /** Performs an operation in the session that the client has used all along. It must call `operate` before it awaits anything. */
  perform(invocation: Invocation): Promise<Reply | undefined>;
  /** Asks for the reads, one at a time. It is called on one client, and again if all servers are restarted. */
  readBack(reads: FinalReads): Promise<unknown>;
}

/** What a `Reader` works with. Its operations are part of the history. */
export interface FinalReads {
  /** The operations of all clients before the final reads. */
  readonly history: History;
  /** Repeats an operation until it succeeds. The run ends if none has succeeded for five seconds. */
  ask(invocation: Invocation): Promise<Reply>;
  /** Performs an operation once. Resolves with undefined unless it was ok. */
  attempt(invocation: Invocation): Promise<Reply | undefined>;
}

/** An operation, and the client that performs it. */
export interface ScriptedInvocation extends Invocation {
  readonly client: HostId;
}

/** Why a workload cannot begin: a mistake at this path in the scenario. */
export interface SetUpFailure {
  readonly path: Path;
  readonly message: string;
  readonly hint?: string;
  /** The address at which no program listens. */
  readonly unreached?: string;
}

/** What the clients of a workload work with. */
export interface WorkloadContext<Client = unknown> {
  readonly servers: readonly HostId[];
  /** The number of clients. */
  readonly clients: number;
  /** Mean microseconds between two operations of one client. */
  readonly thinkUs: number;
  readonly keys: readonly string[];
  /** In a simulation: what a function returns, for all clients of the run. It is called once. */
  shared?<T>(create: () => T): T;
  /** In a simulation: says how this client reads back at the end of the run. Both `program` and `performer` should call it. */
  offerReader?(host: Host<never>, reader: Reader): void;
  /** In a simulation: whether clients must not give up the attempts of such operations on purpose. */
  avoidsDisturbing?(f: string): boolean;
  /** The options of the workload. */
  readonly options: OptionValues;
  /** Creates a client of the kind that the workload needs. */
  connect(host: Host<never>): Client;
  /** Starts a client session, whose operations are recorded in the history. */
  session(host: Host<never>): Session;
  /** A number that is unique within the run: a value to write. */
  fresh(): number;
  /** Milliseconds since the run started. Unlike `host.clock.elapsed()`, it does not start over when a client restarts. */
  elapsedMs(): number;
}

interface CheckInfo {
  readonly name: string;
  /** What it guarantees, in one sentence. */
  readonly about: string;
  /**
   * One called `within` is a bound of time; scenarios in which it cannot pass are rejected. One called `grace` says for how long the
   * run is extended while a check of the kind `eventually`, `finally` or `history` does not pass.
   */
  readonly options?: OptionTable;
  /** What options of any other name are. */
  readonly anyOption?: Option;
  /** An option that must be given, and that scenarios may write in place of the map of options: `durable: [term, vote]`. */
  readonly shorthand?: string;
  /** For the kind `finally`: while it fails after the recovery phase, clients stop, and the run goes on for up to its option `settle`. */
  readonly needsQuiet?: boolean;
  /** Applies to every run, even if the scenario does not list it. */
  readonly everywhere?: boolean;
  /** It judges rates or proportions, which say nothing about a few operations. Shrinking then removes only faults. */
  readonly needsLoad?: boolean;
}

/** An invariant about exposed state that may take options. */
type Watched<Kind extends Invariant | CoveragePoint | FinalInvariant> = CheckInfo &
  Omit<Kind, 'name' | 'about' | 'start'> & { start(options: OptionValues): ReturnType<Kind['start']> };

/**
 * A guarantee that scenarios can list under `checks`; a module exports its own as `checks`. `always` and `sometimes` create checks
 * of exposed state that run after every turn of a machine, and `atTheEnd` one for the end of the recovery phase. The kinds `history`
 * and `eventually` judge the finished run; see `failed` for an example.
 */
export type Check =
  | Watched<Invariant>
  | Watched<CoveragePoint>
  | Watched<FinalInvariant>
  | (CheckInfo & {
      readonly kind: 'eventually' | 'history';
      /** Whether it can judge the operations of a workload. Default: those of any. */
      fits?(workload: Workload): boolean;
      judge(run: FinishedRun, options: OptionValues): Verdict;
      /** What it has measured, by name: totals of the run, as for `finally` invariants. */
      figures?(run: FinishedRun): Readonly<Record<string, number>>;
    });

/** What a check of histories gets when a run has ended. Times are virtual microseconds since its start. */
export interface FinishedRun {
  /** The operations of all clients. */
  readonly history: History;
  /** The end of the run, and when each fault was in force. */
  readonly faultTimeline: FaultTimeline;
  /** The orderly stops of ordinary programs. `isDisturbed`: another fault may have delayed its requests. */
  readonly shutdowns?: readonly (Shutdown & { readonly isDisturbed: boolean })[];
  /** The connections to services that requests have kept after their response. */
  readonly keptConnections?: readonly KeptConnection[];
  /** What the clients have done. */
  readonly workload?: Workload;
  /** The model of the workload, if it has one. */
  readonly model: Model | undefined;
  /** The machines for which all faults ended with the recovery phase. Default: all. */
  readonly healed?: ReadonlySet<string>;
  /** The start and end of the recovery phase; undefined if the run ended before. */
  readonly recoveryUs: { readonly from: number; readonly to: number } | undefined;
  /** When servers were first restarted or cut off for the final reads; undefined if they were not. */
  readonly finalFaultsUs?: number;
  /** When the recovery phase ends unless a check with `grace` extends it. */
  readonly plannedEndUs?: number;
  /** When the faults were over, including the retransmissions that they caused. */
  readonly faultsEndUs?: number;
  /** The operations come from a script or the body of a test, which may be too short to show anything. */
  readonly isScripted?: boolean;
  /** The recovery phase was cut short, because each client and each kind of operation had succeeded again. */
  readonly hasRecovered?: boolean;
  /** The final state was read, so that the run can be compared with serial runs. */
  readonly hasFinalState?: boolean;
}

/**
 * What a function among the `invariants` of a scenario can read. No time passes while it runs, so all its queries see the same moment.
 * The invariant is violated if the function returns `false` or a list that is not empty, or if it throws. It must not be `async`.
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
   * The rows that Postgres returns, or the reply of Redis, for which the parameters are further words of the command.
   * If the service is down or the data is locked, this throws, and the evaluation does not count.
   */
  query<Result = Record<string, unknown>[]>(
    service: string,
    text: string,
    parameters?: readonly unknown[],
  ): Result;
  /** The calls to a mock that have taken effect, in order. A body in JSON or a form is parsed. */
  calls(mock: string): { method: string; path: string; body: unknown }[];
}

export type DataInvariant = (data: Data) => unknown;

export type RecordedCall = ReturnType<Data['calls']>[number];
