/**
 * A scenario as plain data, in its three stages. It is written (`Scenario`), a seed draws what it leaves open (`DrawnScenario`), and the
 * run of that seed leaves a `Plan`.
 */

import type { HostId, Ratio } from '../../../protocols/host.ts';
import type { OptionValues } from '../../../protocols/options.ts';
import { isUntimed } from '../world/faults/script.ts';
import type { LinuxSpec } from '../world/programs/linux-choices.ts';
import type {
  BuggifySpec,
  ClockSpec,
  Core,
  DiskSpec,
  FaultKind,
  NemesisSpec,
  NetworkSpec,
  TimedFault,
} from '../world/spec.ts';
import type { AssumedSpec } from './assumptions.ts';
import type { Interruption } from './interruption.ts';
import type { Machines } from './machines/spec.ts';
import type { OperatorTasks } from './operator.ts';
import type { ReplicaSets } from './replicas/sets.ts';
import type { SavedRun } from './saved-run.ts';
import type { ClusterStudy } from './study.ts';

/** A scenario as it was written, with all defaults filled in. `notation/schema.ts` describes its files. */
export interface Scenario {
  readonly schema: 1;
  readonly name: string;
  /** A description in a few sentences; may be empty. */
  readonly about: string;
  /** Everything that runs besides the clients. `protocol: raft` in a file is the short form of one entry without a name. */
  readonly machines: Machines;
  /**
   * Which entries of `machines` are replicas of each other, according to the file. During a run and in its plan, this may also come from
   * observing a fault-free run.
   */
  readonly replicas?: ReplicaSets;
  readonly operator?: OperatorTasks;
  /** The number of servers, by role. */
  readonly nodes: Readonly<Record<string, number>>;
  /** Additional servers of the first role that are not members at the start. Default: 0. */
  readonly spares?: number;
  readonly options: OptionValues;
  /** What the system may count on, according to its protocol and the file. `nemesis` and `core` already respect it. */
  readonly assumes?: AssumedSpec;
  /** When runs begin: a day or a time in UTC, written as in ISO 8601. Default: 1 January 2026. */
  readonly date?: string;
  /** The length of the safety phase, in which faults occur. */
  readonly durationUs: number;
  /** The length of the recovery phase after it, in which the core has no faults. */
  readonly recoveryUs: number;
  /** The settings that have their defaults again in the recovery phase. */
  readonly temporary?: Readonly<Partial<Record<TemporarySetting, true>>>;
  readonly core: Core;
  /** What follows the recovery phase. By default the seed decides, within what the nemesis allows. */
  readonly readBack?: ReadBackKind;
  /** When the workload's probes run. By default the seed decides, if the scenario has the check `progress`. */
  readonly probes?: ProbeTiming;
  /** What the file says about how the system behaves. In a run and in its plan, also what experiments have shown. */
  readonly study?: ClusterStudy;
  /** The programs of the project that `skerry init` could not start and has left out of `machines`, each with the reason. */
  readonly omitted?: Readonly<Record<string, string>>;
  readonly network: NetworkSpec;
  readonly clocks: ClockSpec;
  readonly disk: DiskSpec;
  readonly linux?: LinuxSpec;
  readonly workload: WorkloadSpec;
  /** In the order of the file, which may differ from that of time. */
  readonly faults: readonly TimedFault[];
  readonly nemesis?: NemesisSpec;
  /** Enables the rare code paths that programs mark with `host.buggify`. */
  readonly buggify?: BuggifySpec;
  /** Whether threads of executables are paused at their locks, on machines with two processors. With `sometimes`, the seed decides. */
  readonly lockPauses?: true | 'sometimes';
  /**
   * Set to repeat a failure from a computer that lacks `objdump`. As there, `lockPauses` then gives machines two processors, but pauses no
   * thread. Scenario files never have this field.
   */
  readonly lacksDisassembler?: true;
  /** Kinds of faults that have no effect. All other random choices stay the same. */
  readonly without?: readonly FaultKind[];
  /** The settings that each seed draws anew. This object has the values of the file, or their defaults. */
  readonly varied?: readonly VariedSetting[];
  readonly checks: readonly CheckSpec[];
  /** Set if the file lists no checks. Each of these joins `checks` in a run as soon as a machine reports to its contract. */
  readonly standbyChecks?: readonly CheckSpec[];
  /** What must hold for the data of databases, by name. */
  readonly invariants?: Readonly<Record<string, InvariantSpec>>;
  /** Seeds that run first, before any others. */
  readonly seeds: readonly string[];
  readonly expect: Expectation;
  /** Whether a violation that is only a warning, such as a lost lease, fails a sweep. If absent, it does not. */
  readonly warnings?: 'pass' | 'fail';
  readonly limits: Limits;
  /** The order of events at the same virtual time: random, or as they were scheduled. */
  readonly ties: 'random' | 'fifo';
  readonly atLeast: AtLeast;
  /**
   * The check that was violated when this scenario was saved. The run then passes if that check holds and the system
   * serves its clients. The other checks need not have anything to judge.
   */
  readonly regression?: string;
  /** What worked when a regression test was made. */
  readonly saved?: SavedRun;
  /**
   * Set if this scenario comes from a failure file, and only has `regression` so that it is judged by the violated check. The run must
   * repeat the recorded one, so it gets none of the extra probes of a regression test. Scenario files never have this field.
   */
  readonly isOriginalRun?: true;
}

/** A scenario with the settings of one seed, so that nothing in it varies. Its faults and operations may still be left to chance. */
export interface DrawnScenario extends Scenario {
  readonly varied?: never;
  readonly lockPauses?: true;
  /** The safety phase ends after so many events, and the recovery phase as soon as clients are served again. */
  readonly shortRunEvents?: number;
  /** Whether the servers outside `core` are always down in the recovery phase, instead of only in half of the runs. */
  readonly killsOutsideCore?: boolean;
}

/** A scenario that lists the settings and the faults of one run, and its operations if its workload can be scripted. */
export interface Plan extends Scenario {
  readonly varied?: never;
  readonly lockPauses?: true;
  readonly nemesis?: never;
  readonly standbyChecks?: never;
}

/** A plan with all operations of its run. It is judged as strictly as that run was, and not as leniently as a script. No file holds one. */
export interface WholePlan extends Plan {
  readonly planned: {
    /** Whether its `readBack` was the choice of the seed, rather than of the scenario. */
    readonly isReadBackDrawn: boolean;
  };
}

export const isWholePlan = (scenario: Scenario): scenario is WholePlan => 'planned' in scenario;

/** The scenario as a file would have it, so that it is judged as a script. */
export function asScript(scenario: Scenario): Scenario {
  if (!isWholePlan(scenario)) return scenario;
  const { planned: _, ...script } = scenario;
  return script;
}

/** Whether the operations were chosen by hand or by shrinking, and may therefore be too few to show anything. */
export const isScripted = (scenario: Scenario): boolean =>
  scenario.workload.script !== undefined && !isWholePlan(scenario);

/** Whether it is up to the seed when faults occur: there is a nemesis, or a listed fault has no time. */
export const hasRandomFaults = ({ nemesis, faults }: Pick<Scenario, 'nemesis' | 'faults'>): boolean =>
  nemesis !== undefined || faults.some(isUntimed);

/** From the mildest to the harshest. The last two read, restart all servers, and read again. */
export const readBackKinds = ['none', 'reads', 'failovers', 'restart', 'power-failure'] as const;

export type ReadBackKind = (typeof readBackKinds)[number];

/** `last` is after all final reads, and `twice` is before the final faults as well. */
export const probeTimings = ['none', 'last', 'twice'] as const;

export type ProbeTiming = (typeof probeTimings)[number];

export const temporarySettings = [
  'network.latency',
  'network.loss',
  'network.duplicate',
  'network.reorder',
  'disk.sync',
  'workload.rate',
  'workload.timeout',
] as const;

export type TemporarySetting = (typeof temporarySettings)[number];

/** It has either `sql` or `run`. */
export interface InvariantSpec {
  readonly sql?: string;
  /** The Postgres database to query, or the program whose SQLite database to query. Default: the only Postgres that is not a replica. */
  readonly service?: string;
  /** A module as the file writes it, and after `#` the name of its export. */
  readonly run?: string;
  readonly when: 'always' | 'after-recovery';
}

/** A setting whose value differs from seed to seed. */
export interface VariedSetting {
  /** As for `--set`: `options.electionTimeout`. */
  readonly path: string;
  /** The values that the file lists under `vary`. Without them, seeds draw from skerry's own values. */
  readonly alternatives?: readonly Alternative[];
  /** Whether the file asks for the variation, with `vary` or `nemesis.swarm`. Otherwise the setting is *open*: the file leaves it out. */
  readonly isRequested?: boolean;
}

interface Alternative {
  /** As the file writes it. */
  readonly value: unknown;
  /** The parts of the scenario that have other values, by section. */
  readonly changes: Changes;
}

export const variedSections = [
  'nodes',
  'options',
  'network',
  'clocks',
  'disk',
  'linux',
  'workload',
  'nemesis',
] as const;

/** Other values for some parts of a `Scenario`. */
export interface Changes {
  readonly spares?: number;
  readonly nodes?: Readonly<Partial<Record<string, number>>>;
  readonly options?: Partial<OptionValues>;
  readonly network?: Partial<NetworkSpec>;
  readonly clocks?: Partial<ClockSpec>;
  readonly disk?: Partial<DiskSpec>;
  readonly linux?: LinuxSpec;
  readonly workload?: Partial<WorkloadSpec>;
  readonly nemesis?: Partial<NemesisSpec>;
  readonly faults?: readonly [];
  readonly durationUs?: number;
  readonly shortRunEvents?: number;
  readonly temporary?: Readonly<Partial<Record<TemporarySetting, true>>>;
  readonly core?: Core;
  readonly killsOutsideCore?: boolean;
  readonly lockPauses?: true;
}

export interface WorkloadSpec {
  readonly type: string;
  /** The number of clients. */
  readonly clients: number;
  /** Operations per second, of all clients together. */
  readonly rate: number;
  /** The number of different keys, such as locks or accounts. */
  readonly keys: number;
  readonly options: OptionValues;
  /** The operations of the clients, instead of random ones. */
  readonly script?: readonly ScriptedOperation[];
  /** The values of the keys that the workload brings with it; see `WorkloadNotation`. */
  readonly settings?: Readonly<Record<string, unknown>>;
  /** `self`, or a model for a workload that has none. */
  readonly model?: string;
}

/** An operation of a client. It starts at its time, or later if the previous one is still running. */
export interface ScriptedOperation {
  readonly client: HostId;
  readonly atUs: number;
  /** The function, as the model names it. */
  readonly f: string;
  readonly key?: string;
  readonly value?: unknown;
  /** The server that the client turns to first, unless it chooses its servers itself. */
  readonly server?: HostId;
  /** How many earlier operations of its client may still be running when it starts; `true` means any number. Default: none. */
  readonly overlaps?: boolean | number;
  /** Operations with the same number belong together, such as an acquire and its release. */
  readonly group?: number;
  /** The reply that the rest of this operation's group depends on. If the reply is different, the rest of the group is skipped. */
  readonly expects?: ExpectedReply;
  /**
   * The strings in `key` and `value` that are ids returned by an earlier operation, such as the id of a new order. A replay replaces each
   * with the id that the system returns this time. If the system has returned none, this operation is skipped.
   */
  readonly ids?: readonly string[];
  readonly interrupt?: Interruption;
}

/**
 * Returns the script with an operation added. Each client performs its operations in the order of the script, so the new one is inserted
 * before the first operation of the same client that has a later time.
 */
export function withOperation(
  script: readonly ScriptedOperation[],
  operation: ScriptedOperation,
): ScriptedOperation[] {
  const next = script.findIndex(({ client, atUs }) => client === operation.client && atUs > operation.atUs);
  return script.toSpliced(next < 0 ? script.length : next, 0, operation);
}

/** Whether an operation has succeeded, or the fields that its reply must have. */
export type ExpectedReply = 'success' | 'failure' | { readonly ok?: unknown; readonly value?: unknown };

/** The `f` of an entry of a script at which the client only wakes up. Checks see its state then, as they do after any other turn. */
export const idle = '(idle)';

/** Whether a check is judged without being binding. */
export const isOnlyTried = (check: string, { checks }: Pick<Scenario, 'checks'>): boolean =>
  checks.some(({ name, triedBy }) => name === check && triedBy !== undefined);

export interface CheckSpec {
  readonly name: string;
  readonly options: OptionValues;
  /**
   * Set if the scenario explicitly gives the check's `scaledOption`, such as `settle`, its default value. Seeds raise that option to suit
   * long timeouts if it was left out, but must not do so in this case.
   */
  readonly keepsDefault?: true;
  /** The name of the check that `tries` this one, if the scenario does not list it. It is then judged, but no run fails it. */
  readonly triedBy?: string;
}

/** The expected verdict over all seeds. */
export type Expectation =
  | { readonly verdict: 'passed' }
  | {
      readonly verdict: 'failed';
      /** The check that is violated first in every failed run. */
      readonly by?: string;
      /** The number of seeds, after the pinned ones, within which one fails. Default: `failsWithinDefault`. */
      readonly within?: number;
    };

export const failsWithinDefault = 100;

/** A run that exceeds one of these ends. */
interface Limits {
  /** The run is then inconclusive. */
  readonly events: number;
  /** Events at the same virtual time. The run then violates `no-livelock`. */
  readonly instantEvents: number;
}

/** What the median run must do. Otherwise the sweep is inconclusive. */
export interface AtLeast {
  /** Successful operations. */
  readonly operations: number;
  /** The proportion of operations that overlap another one on the same key. */
  readonly overlapping: Ratio;
  /** Faults that had an effect. */
  readonly faults: number;
  /** The roles that must take part in some run. Default: all roles of a cluster. */
  readonly roles?: readonly string[] | undefined;
}

/** Whether the seed has chosen the final faults. */
export const drawsReadBack = (scenario: Scenario): boolean =>
  isWholePlan(scenario) ? scenario.planned.isReadBackDrawn : scenario.readBack === undefined;
