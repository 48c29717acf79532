/** The results of runs, as plain data. */

import type { HostId, Sketch } from '../../../protocols/host.ts';
import type { Availability, ClientGap, History } from '../../check/index.ts';
import type { Tape } from '../kernel/choices.ts';
import type { Scenario, ScriptedOperation } from '../scenario/scenario.ts';
import type { SourceLocation } from '../source-location.ts';
import type { CheckResult, RunVerdict } from '../verdict/results.ts';
import type { DamageTotals } from '../world/disk/damage-account.ts';
import type { SlowDiskOperation } from '../world/disk/disks.ts';
import type { FaultFacts, ScriptedFault, TraceEvent } from '../world/events.ts';
import type { IdleFault } from '../world/faults/script.ts';
import type { CodeLineTable } from '../world/machines/code-lines.ts';
import type { UndeliveredMessage } from '../world/machines/undelivered.ts';
import type { Mishap } from '../world/network/network.ts';
import type { MissingFeature } from '../world/programs/missing-features.ts';
import type { ListeningPlace } from '../world/programs/process-host.ts';
import type { FaultKind, FaultVariant } from '../world/spec.ts';
import type { Outage } from './observing/outages.ts';
import type { ChosenSetting } from './settings/chosen.ts';

/**
 * The result of running one scenario with one seed, as plain data. The same scenario, code and seed always give the same outcome,
 * apart from `wallMs`.
 */
export interface Outcome extends Judgement, Measurements, Diagnostics {
  /** The seed that reproduces the run, such as `17`. It can include a search strategy, as in `17+events`. */
  readonly seed: string;
  /** A hash of everything that happened, as 16 hexadecimal digits. */
  readonly fingerprint: string;
  /** The number of simulated events: arrivals, timers, file operations and so on. */
  readonly events: number;
  /** How many system calls its executables have made. Absent if there were none. */
  readonly systemCalls?: number;
  /** The virtual time at the end of the run, in microseconds. */
  readonly virtualUs: number;
  /** The real time that the run took, in milliseconds. */
  readonly wallMs: number;
  /** For a saved failure: when its system is ready if nothing goes wrong, in virtual microseconds. */
  readonly readyUs?: number;
  /** The data requested by `RunSettings.observe`. A search uses it to choose further seeds. */
  readonly observed?: unknown;
  /**
   * Set if the run was aborted because it hung, ran out of memory or could not be judged. In that case, `events` is the number of
   * the last event, and most other figures are 0.
   */
  readonly isAborted?: true;
  /** Set if the seed consists of many runs, and its sweep has ended before it did. The outcome then has what it had found so far. */
  readonly isCutShort?: true;
  /** What the scenario's search method has found out besides. The engine only passes it on. */
  readonly methodResults?: MethodResults;
  /** The full record of the run. Present only with `record: 'full'`. */
  readonly record?: RunRecord;
}

/** Whether a run passed, and why not. */
export interface Judgement extends RunVerdict, GuardReports {
  /** The result of each check, by its name. Those that every run has, such as `no-uncaught-error`, only appear if they are violated. */
  readonly checks: Readonly<Record<string, CheckResult>>;
  /** Set if the run has failed before its end. It then says nothing about what would have happened later. */
  readonly hasEndedEarly?: true;
  /** The first fault that had no effect. It is set if the run still passed because the scenario pins this exact seed. */
  readonly idleFault?: IdleFault;
}

/** What the guards around a run noticed. A run ends at the first use of something that the simulator does not control. */
export interface GuardReports {
  /** The first use of real time, real randomness or the outside world, which makes the run inconclusive. */
  readonly nondeterminismSource?: NondeterminismSource;
  /** A feature that a program needed but skerry does not simulate. The run ended at that point and is inconclusive. */
  readonly unsupported?: Unsupported;
}

/** What the workload and the faults did, up to the final reads. */
export interface Measurements {
  /** The number of faults that took effect, by kind. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  /** How long the longest of those faults lasted, by kind, in virtual microseconds. Faults that never ended are left out. */
  readonly longestFaultsUs?: Readonly<Partial<Record<FaultKind, number>>>;
  /** The kinds of those faults that have hit a client. Absent if there are none. */
  readonly clientFaults?: readonly FaultKind[];
  /** The kinds of those faults that have hit a server. Absent if there are none. */
  readonly serverFaults?: readonly FaultKind[];
  /** What those of the kinds `client` and `disk` have done. Absent if there are none. */
  readonly faultVariants?: readonly FaultVariant[];
  /** Set if a timed fault was aimed at the leader when none was known, and hit a random server. */
  readonly hasMissedLeader?: true;
  /** Which entries are replicas, if the scenario says so or a fault-free run has shown it. */
  readonly replicas?: Scenario['replicas'];
  /** What is known about how the system behaves. */
  readonly study?: Scenario['study'];
  /** What the run's attacks (short, targeted sequences of faults and operations) have achieved. Absent if it had none. */
  readonly attacks?: AttackTally;
  /** Absent unless the run belongs to the phase of single faults. */
  readonly singleFaults?: SingleFaultTally;
  /** How many writes were acknowledged while a fault was in force. Only counted if there is a study. */
  readonly writesUnderFaults?: number;
  /** The most calls that one client had in flight. Absent if none had more than one. */
  readonly callsInFlight?: number;
  /** Set if a run without faults has shown no timeouts, or no successful operation, so that the faults could not be scaled to the system. */
  readonly isPaceGuessed?: true;
  /**
   * Set if the search could not decide when clients act. `fixed` lists the settings of the scenario that prevented it. It is empty if the
   * reason is that clients never called `think`.
   */
  readonly undirected?: { readonly fixed: readonly string[] };
  /** The bound on the standing error of the wall clocks, in microseconds. Absent if it is 0. */
  readonly skewUs?: number;
  /** The bound on the standing drift of the clocks, in parts per million. Absent if it is 0. */
  readonly driftPpm?: number;
  /** The number of servers, without spare ones and those that skerry provides. */
  readonly servers?: number;
  /**
   * The random choices that apply to the whole run, by name. They include the settings that vary, the recovery core and the
   * active `buggify` sites.
   */
  readonly drawn?: Readonly<Record<string, string>>;
  /** The data that the disks of all machines lost or corrupted. Absent if none. */
  readonly damage?: DamageTotals;
  /** The number of programs that exited because of a disk error. Absent if none. */
  readonly halts?: number;
  /** The number of times that Node programs were started. Absent if the scenario has none. */
  readonly processes?: number;
  /** The number of packets, including replies. */
  readonly messages: Messages;
  /** The number of times that programs synced data to disk. */
  readonly syncs?: number;
  /** The measurements that checks reported, by name. */
  readonly figures?: Readonly<Record<string, number>>;
  /** The numeric values that servers exposed at the end of the run, by name. Each is the maximum across all servers. */
  readonly exposed?: Readonly<Record<string, number>>;
  /** The number of client operations, by result. */
  readonly operations: OperationCounts;
  /** The availability that clients experienced. Absent if they made no calls. */
  readonly availability?: RunAvailability;
}

/** What a run shows about its programs, whatever its verdict. */
export interface Diagnostics {
  /** The behaviour that the run showed to work. Absent if the run was aborted. */
  readonly exercised?: Exercised;
  /** Whether each sometimes assertion was true in this run, by name. */
  readonly sometimes: Readonly<Record<string, boolean>>;
  /** The kinds of facts that were reported to the checks, such as `saga/done`. */
  readonly reportedFacts?: readonly string[];
  /** The messages that went to an unknown machine, or whose kind had no handler on any machine. Absent if there are none. */
  readonly undelivered?: readonly UndeliveredMessage[];
  /** The kinds of messages for which some machine had a handler. Absent if there are none. */
  readonly handled?: readonly string[];
  /** How many operations of a script got another reply than they expect, so that clients did less than their workload would. Absent if none. */
  readonly unexpectedReplies?: number;
  /** Set if a protocol wrote to `console`. In a recorded run, the output appears in the trace as log events named `console`. */
  readonly hasPrinted?: true;
  /** Set if a protocol used global timers, clocks or random numbers, such as `setTimeout`. HTML pages cannot repeat such a run. */
  readonly usesGlobals?: true;
  /** What the programs had to run without, such as addons, commands or outside hosts. Absent if nothing was missing. */
  readonly missingFeatures?: readonly MissingFeature[];
  /** By port of localhost: the machine to which other machines' connections and datagrams were passed on. Absent if there are none. */
  readonly forwardedPorts?: Readonly<Record<number, string>>;
  /** The programs that died or never served a client. Absent if there are none. */
  readonly unhealthy?: readonly UnhealthyProgram[];
}

/** What a search method reports about a seed. It may add fields of its own, which must be plain data. */
export interface MethodResults {
  /** For each violation, by the name of its cause: a short script that shows it from a fresh start. It pins its seed. */
  readonly scripts?: Readonly<Record<string, Scenario>>;
  /** How many timings were tried, if the seed reruns a script with several. */
  readonly schedules?: number;
  /** Set if the seed has done only a part of its work. */
  readonly progress?: {
    /** The bugs that it suspects, but has had no time to confirm. */
    readonly unconfirmed: readonly string[];
  };
}

/** What one run has shown to work. */
export interface Exercised {
  /** The counts for each kind of operation, by its `f`, such as `get`. */
  readonly kinds: Readonly<Record<string, KindCounts>>;
  /** Whether some answer showed what another operation had written. Absent if nothing was written. */
  readonly readsBack?: boolean;
  /**
   * For each replicated program that has served a request: its replicas, and whether each of them received a request. Absent if there are
   * none.
   */
  readonly replicas?: readonly { readonly entry: string; readonly id: string; readonly wasAsked: boolean }[];
  /** Absent unless the system is a cluster of programs. */
  readonly contacts?: Contacts;
  /** The number of probes that have succeeded. Absent if none has. */
  readonly probes?: number;
  /** Set if all faults were over before any operation had succeeded. */
  readonly hasOnlyEarlyFaults?: true;
  /** The roles of a cluster that have had nothing to do with a client or another role, or whose handlers were never called. Absent if there are none. */
  readonly idleRoles?: readonly string[];
  /** Nothing was requested, sent or asserted. */
  readonly isIdle?: true;
}

/** Who has connected to whom. Addresses are written as `node2:3000`. */
export interface Contacts {
  /** The addresses to which clients have connected, and those that have always refused them. */
  readonly reached: readonly string[];
  readonly refused: readonly string[];
  /** Whether the servers may have worked together, or there is only one. */
  readonly arePeersConnected: boolean;
}

/** The numbers of operations of one kind. An operation that the system has turned down is no success, even if its type is `ok`. */
export interface KindCounts {
  readonly ended: number;
  readonly succeeded: number;
  /** Those that the system has turned down with a proper answer, such as 409. Absent if none. */
  readonly turnedDown?: number;
  /**
   * The operations that show whether the system works after the last fault: those called after it, and earlier ones that succeeded after
   * it.
   */
  readonly afterFaults: number;
  readonly succeededAfterFaults: number;
  /** The label of the last answer that was no success. */
  readonly lastAnswer?: string;
  /** The beginning of what the last error of the server said, if no operation has succeeded. */
  readonly lastOutput?: string;
}

/** How well clients were served in one run. */
export interface RunAvailability extends Availability {
  readonly longestGap: GapInRun;
  readonly outages: readonly Outage[];
}

/** A time in which a client had no successful operation. */
export interface GapInRun extends ClientGap {
  /** Of the faults in force during the gap, the one that overlaps most with it. */
  readonly fault?: FaultFacts;
}

/**
 * A record of everything that happened in a run. It is available only for fully recorded runs. Recording does not change how a
 * run behaves.
 */
export interface RunRecord {
  /** The effects of `network.loss` and `network.reorder`. Absent if they had none. */
  readonly mishaps?: readonly Mishap[];
  /** The operations of disks that took 10 ms or longer, in the order in which they began. Absent if there were none. */
  readonly slowDiskOperations?: readonly SlowDiskOperation[];
  /** Every event, in order. */
  readonly trace: readonly TraceEvent[];
  /** The client operations, in the format that checkers receive. */
  readonly history: History;
  /** What the workload asked each client to do, as entries of a script. Absent if the scenario had a script, or clients had no operations. */
  readonly script?: readonly ScriptedOperation[];
  /** The servers that an entry of a script can name as its `server`. Absent if the clients choose by themselves. */
  readonly steerableTo?: readonly HostId[];
  /** The source line that responded to each request, keyed by operation id. */
  readonly responseLines?: Readonly<Record<string, SourceLocation>>;
  /** The lines of the user's code behind handlers, messages and log events. Absent if there are none. */
  readonly codeLines?: CodeLineTable;
  /** The final reads and the probes that were chosen, if any were. A violation may have ended the run before them. */
  readonly ending: Pick<Scenario, 'readBack' | 'probes'>;
  /** The settings that the seed chose instead of the scenario's values. */
  readonly settings: readonly ChosenSetting[];
  /** The lengths of the safety and recovery phases, either of which may have ended early. */
  readonly phases: Pick<Scenario, 'durationUs' | 'recoveryUs'>;
  /** The checks and the bounds that they used, which may have been scaled to suit the protocol. */
  readonly checks: Scenario['checks'];
  readonly core: Scenario['core'];
  /** Every random choice, by label and ordinal. */
  readonly tape: Tape;
  /** Every fault as an entry of a script, with its machines, times and label. */
  readonly faults: readonly ScriptedFault[];
  /** What each entry in `faults` affected. */
  readonly hits: readonly FaultHit[];
  /** How the exposed states changed, in order. */
  readonly states: readonly StateChange[];
  /** How the sketches of machines changed, in order. */
  readonly sketches?: readonly SketchChange[];
  /** The standing errors of the clocks. Absent if all were right. */
  readonly clocks?: readonly ClockError[];
  /** The state of every machine at the end of the run. */
  readonly hosts: readonly MachineState[];
}

/** How wrong the clocks of a machine were from the start, apart from any fault. */
export interface ClockError {
  readonly host: HostId;
  /** How far its wall clock was ahead of the true time; negative if it was behind. */
  readonly skewUs: number;
  /** How much faster its clocks ran; negative if they were slow. */
  readonly driftPpm: number;
  /** Whether its program has read a clock that was wrong. */
  readonly wasRead: boolean;
}

/** What one fault affected. */
interface FaultHit {
  readonly kind: FaultKind;
  readonly hosts: readonly string[];
  /** Whether the fault has changed what happened. */
  readonly hadEffect: boolean;
}

/** A change of the state that a machine exposes, or of its disk. */
export interface StateChange {
  /** The number of the loop's event. */
  readonly event: number;
  readonly atUs: number;
  readonly host: HostId;
  /** The top-level fields that changed, with their new values; null if the machine exposes nothing or is down. */
  readonly fields: Readonly<Record<string, unknown>> | null;
  /** The files on its disk that changed, by name; null if a file is gone. */
  readonly files?: Readonly<Record<string, FileState | null>>;
}

/** The parts of the sketch of a machine that have changed. */
export interface SketchChange extends Omit<Sketch, 'timer'> {
  readonly atUs: number;
  readonly host: HostId;
  /** When the timer ends, and its whole length; null if it was stopped. */
  readonly timer?: { readonly dueUs: number; readonly ofUs: number } | null;
}

/** A file on a simulated disk. */
export interface FileState {
  readonly bytes: number;
  /** The number of changes that a power failure could undo. */
  readonly unsynced: number;
  /** The last characters. Other bytes appear as dots. */
  readonly end: string;
}

/** A machine at the end of a run. */
export interface MachineState {
  readonly host: string;
  /** Whether it runs a role of the protocol, rather than a client. */
  readonly isServer: boolean;
  readonly isUp: boolean;
  readonly isPaused: boolean;
  /** The number of boots. */
  readonly boots: number;
  /** The state that it exposes. Absent if it exposes none or is down. */
  readonly state?: unknown;
}

interface Messages {
  readonly sent: number;
  readonly delivered: number;
  /** The packets that were lost on unreliable links or in partitions. */
  readonly lost: number;
  readonly duplicated: number;
}

interface OperationCounts {
  readonly invoked: number;
  readonly ok: number;
  /** Refused: they had no effect. */
  readonly fail: number;
  /** Their outcome is unknown. */
  readonly info: number;
  /** Operations that overlapped another one on the same key. */
  readonly overlapping: number;
}

/** A use of something that the simulator does not control, so that the run cannot be repeated. */
export interface NondeterminismSource {
  /** What was used: `Date.now`, `Math.random`, `fs.readFileSync` and so on. */
  readonly what: string;
  /** What to use instead. */
  readonly instead: string;
  readonly host: string;
  readonly atUs: number;
  /** The place in the program, if it is known. */
  readonly where?: SourceLocation;
}

/** A capability that a program needs and skerry does not simulate. It says nothing about the program's correctness. */
export interface Unsupported {
  /** By the name that the program used: `inspector.open`. */
  readonly capability: string;
  /** What the user can do instead. */
  readonly instead: string;
  /** The package that asked for it. Absent if the program itself did. */
  readonly package?: string;
  readonly host: string;
  readonly atUs: number;
  /** The place in the program or package, if it is known. */
  readonly where?: SourceLocation;
}

/** A program that may be the reason why a run has not passed, and what it has to say. */
export interface UnhealthyProgram {
  readonly host: string;
  /** Its entry under `machines`. */
  readonly entry: string;
  /** The status with which the program last exited on its own. Absent if it never did. */
  readonly exitStatus?: number;
  /** Where it has listened at some time. */
  readonly listened: readonly ListeningPlace[];
  /** Set if it has started without listening: it has bound a UDP socket, or exported the functions that clients call. */
  readonly needsNoPort?: true;
  /** The last lines of its standard output. */
  readonly stdout: readonly string[];
  /** The last lines of its standard error. */
  readonly stderr: readonly string[];
  /** The lines of the error that it did not catch, if that has ended the run. */
  readonly crash?: readonly string[];
  /** Set if it chose to exit with an error status, in which case `crash` only says that. */
  readonly hasGivenUp?: true;
  /** The paths in its output that are those of native addons which skerry has hidden from it. */
  readonly hiddenAddons?: readonly string[];
  /** The commands and outside servers that it has not found, each with how to supply it. */
  readonly missed?: readonly { readonly capability: string; readonly instead: string }[];
  /** The environment variables that it has read and not found, each with whether its output or its error names it. */
  readonly unset?: readonly { readonly name: string; readonly isMentioned: boolean }[];
}

/** What the attacks of a run have achieved. */
export interface AttackTally {
  /** By the name of each attack that suits the system: in how many rounds it took effect. */
  readonly effective: Record<string, number>;
  /** The attacks that have had a round. A run may end before each has had its turn. */
  readonly tried: string[];
  /** How often the other servers have replaced a leader that was hit. */
  failovers: number;
}

/**
 * What one run has contributed to the phase of single faults, in which a sweep tries each fault at each step of the system, one at a time.
 */
export interface SingleFaultTally {
  /**
   * `total` is the number of pairs of a fault and a step in the whole phase. `parts` is the number of seeds that it takes to try them all.
   */
  total: number;
  parts: number;
  /** Set if clients call functions that cannot be cancelled. */
  cannotCancel?: true;
  /** The pairs in which this run's fault has met its step and had an effect, such as `freeze at write: the leader sends udp/append to a follower #1`. */
  readonly tried: string[];
  /** The pairs whose step has not occurred, or whose fault has had no effect. */
  readonly missed: string[];
  /** The pairs that got no round, because the system took too long to start, or to recover from an earlier one. */
  readonly skipped: string[];
  /** The rounds that this run has begun: the place of each one's pair in the whole phase, and when it began, in virtual microseconds. */
  readonly rounds: { readonly place: number; readonly atUs: number }[];
}
