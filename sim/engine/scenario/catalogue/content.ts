/** The checks and data invariants that protocol families and users' modules add to a catalogue, and what they get to see. */

import type { Option, OptionTable, OptionValues } from '../../../../protocols/options.ts';
import type {
  FaultTimeline,
  FinalInvariant,
  History,
  Invariant,
  LockLog,
  Model,
  SometimesAssertion,
  Verdict,
} from '../../../check/index.ts';
import type { Shutdown } from '../../world/machines/shutdown.ts';
import type { KeptConnection } from '../../world/programs/accesses.ts';
import type { ReadBackKind } from '../scenario.ts';
import type { ClusterStudy } from '../study.ts';
import type { CheckTiming, Stage } from './check-timing.ts';
import type { FactUse } from './facts.ts';
import type { FinalStall } from './stall.ts';
import type { ConfiguredWorkload, RejectionDiagnosis, Workload } from './workload.ts';

interface CheckInfo {
  readonly name: string;
  /** What it guarantees, in one sentence. */
  readonly about: string;
  /**
   * Whether it is about safety or liveness, the stages at which it is due, and how long they wait for it. By default, the kinds `always` and
   * `history` are about safety, and `history` does not see the probes. `finally` and `eventually` must hold at the end of the recovery phase.
   */
  readonly timing?: CheckTiming | ((options: OptionValues) => CheckTiming);
  readonly options?: OptionTable;
  /** The type of any option that `options` does not list. */
  readonly anyOption?: Option;
  /** An option that must be given, and that scenarios may write in place of the map of options: `durable: [term, vote]`. */
  readonly shorthand?: string;
  /**
   * Is called when a scenario is loaded. Returns the options of the check that follow from the workload's options, such as an isolation
   * level, or an error message if the scenario must still specify something.
   */
  complete?(
    options: OptionValues,
    ofWorkload: OptionValues,
  ): { readonly options: OptionValues } | { readonly message: string; readonly hint: string };
  /**
   * For the kind `finally`: the name of an option that skerry fills in from fault-free runs, if a scenario with faults leaves it empty. Its
   * value becomes the `holdings` that all those runs end with, joined with a comma and a space, or `nothing` if they have none in common.
   */
  readonly learns?: string;
  /**
   * Further checks that are judged without being binding, with their options as a scenario would write them. A sweep says which of them have
   * held, and cannot pass. Those that the scenario lists itself stay binding, and those that do not fit its workload are left out.
   */
  tries?(
    options: OptionValues,
  ): readonly { readonly name: string; readonly options: Readonly<Record<string, string | boolean>> }[];
  /** Applies to every run, even if the scenario does not list it. */
  readonly everywhere?: boolean;
  /** Whether the final reads of a cluster of programs go to each of its servers in turn. */
  readonly comparesServers?: boolean;
  /**
   * For how many milliseconds it lets reads return a value that has been overwritten. Probes wait that much longer for their effect.
   * Default: its option `settle`, or else 0.
   */
  staleMs?(options: OptionValues, reported?: unknown): number;
  /** Set if it observes the facts of a contract, instead of exposed state. It then has the option `optional`. */
  readonly facts?: FactUse;
  /** Set if it reads what only these built-in protocols expose. */
  readonly protocols?: readonly string[];
}

/** An invariant about exposed state that may take options. */
type Watched<Kind extends Invariant | SometimesAssertion | FinalInvariant> = CheckInfo &
  Omit<Kind, 'name' | 'about' | 'start'> & { start(options: OptionValues): ReturnType<Kind['start']> };

/**
 * A guarantee that scenarios can list under `checks`. To add custom checks, export them from your module as `checks`.
 *
 * - Use `defineInvariant` or `defineSometimes` to check exposed state after every turn of a machine.
 * - Use `atTheEnd` to check exposed state at the end of the recovery phase.
 * - Use the kind `history` or `eventually` to check a finished run. See `failed` for an example.
 */
export type Check =
  | Watched<Invariant>
  | Watched<SometimesAssertion>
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
      /**
       * Judges a finished run.
       * @param reported for a check with `facts`: the latest state that its reader has built from the reported facts
       */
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
  /** The database connections that requests still held after their response was sent. Absent without a database. */
  readonly keptConnections?: readonly KeptConnection[];
  /** For the workload `mutex`: who has held which lock, and what has hindered them. */
  readonly locks?: LockLog | undefined;
  /** The keys of the locks whose holders have crashed, if the scenario says that those stay taken. */
  readonly orphanedLocks?: ReadonlySet<string | undefined>;
  /** The workload that the clients ran. */
  readonly workload?: ConfiguredWorkload;
  /** The model of the workload, if it has one. */
  readonly model: Model | undefined;
  /** The machines for which all faults ended with the recovery phase. Default: all. */
  readonly healed?: ReadonlySet<string>;
  /** The start and end of the recovery phase, or `undefined` if the run ended before that phase. */
  readonly recoveryUs: { readonly from: number; readonly to: number } | undefined;
  /** The stages that have begun since the safety phase, in order. The last one is being judged. */
  readonly stages?: readonly { readonly name: Stage; readonly fromUs: number }[];
  /** The final reads and faults that were chosen for the run. */
  readonly readBack?: ReadBackKind;
  /** Whether links lose packets even when the faults are over. */
  readonly isLossy?: boolean;
  /** By how much a wall clock has ever been wrong, through a fault or a standing error. */
  readonly clockErrorUs?: number;
  /** Set once a final read or a probe has gone unserved for too long. */
  readonly stall?: FinalStall | undefined;
  /** Whether the run is going to have probes, or has had them. */
  readonly hasProbes?: boolean;
  /** The number of probes that have succeeded. */
  readonly probed?: number;
  /**
   * How many operations failed after the probes, but were tolerated: the failures stopped in time, or the option `share` of `progress`
   * allows them.
   */
  readonly toleratedFailures?: number;
  /** How many writes after the probes nothing has verified, because a wrong clock may have overruled them. With `linearizable`, there are none. */
  readonly unverifiedWrites?: number;
  /** The values of the workload's options. */
  readonly workloadOptions?: OptionValues;
  /** What experiments with a cluster of programs have measured. */
  readonly study?: ClusterStudy | undefined;
  /** Set if wall clocks have stayed wrong in the recovery phase. It says whether they still are. */
  readonly wallClocks?: 'wrong' | 'corrected' | undefined;
  /** When the recovery phase ends, unless a check that is pending extends it. */
  readonly plannedEndUs?: number;
  /** When the connections had sent again what the faults made them lose. */
  readonly retransmittedUs?: number;
  /** Whether the operations came from a script or test body, which may be too short to provide any evidence. */
  readonly isScripted?: boolean;
  /** What the clients know about whether the system is to blame for rejecting their operations, or a login has merely expired. */
  readonly diagnosis?: RejectionDiagnosis | undefined;
  /** Whether an operation of a script has got another reply than it expects. */
  readonly hasDiverged?: boolean;
  /** Whether the system is an application, rather than a cluster. */
  readonly isApplication?: boolean;
}

/** When a stage first began; undefined if it has not. */
export const startOf = ({ stages }: Pick<FinishedRun, 'stages'>, stage: Stage): number | undefined =>
  stages?.find(({ name }) => name === stage)?.fromUs;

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
