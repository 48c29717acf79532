/** The results of runs and sweeps, as plain data. */
import type { HostId } from '../../protocols/host.ts';
import type { Availability, ClientGap, History, Violation } from '../check/index.ts';
import type { Tape } from '../kernel/choices.ts';
import type { Coverage, FaultHit } from '../search/coverage.ts';
import type { DamageTotals } from '../world/damage-ledger.ts';
import type { FaultFacts, ScriptedFault, TraceEvent } from '../world/events.ts';
import type { FaultKind } from '../world/spec.ts';
import type { RunReason, SweepReason } from './reason.ts';

/** The result of one scenario with one seed. */
export interface Outcome {
  readonly seed: string;
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** Empty unless broken. */
  readonly violations: readonly Violation[];
  /** Why it is unknown; empty otherwise. */
  readonly reasons: readonly RunReason[];
  /** A hash of everything that happened, as 16 hexadecimal digits. */
  readonly fingerprint: string;
  /** Events of the loop. */
  readonly events: number;
  readonly virtualUs: number;
  readonly wallMs: number;
  /** Faults that took effect, by kind. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  /**
   * Random choices for the run as a whole, by name: the kinds and frequencies of a swarm, the recovery core, the active
   * buggify sites.
   */
  readonly drawn?: Readonly<Record<string, string>>;
  /** The data that the disks of all hosts lost or corrupted. Absent if none. */
  readonly damage?: DamageTotals;
  /** The number of programs that exited because of a disk error. Absent if none. */
  readonly halts?: number;
  readonly messages: Messages;
  /** How often programs have forced data to disk. */
  readonly syncs?: number;
  /** What checks have measured, by name. */
  readonly figures?: Readonly<Record<string, number>>;
  /** The numbers that servers exposed at the end, by name: the largest of all servers. */
  readonly exposed?: Readonly<Record<string, number>>;
  readonly operations: OperationCounts;
  /** How well clients were served. Absent if they called nothing. */
  readonly availability?: RunAvailability;
  /** Whether each coverage point was true in this run, by name. */
  readonly sometimes: Readonly<Record<string, boolean>>;
  /** The first use of real time, real randomness or the outside world, which makes the run unknown. */
  readonly nondeterminismSource?: NondeterminismSource;
  /** What `RunSettings.observe` asked for, as plain data. A search reads it to choose further seeds. */
  readonly observed?: unknown;
  /**
   * The run ended without a result: it hung, ran out of memory or could not be judged. `events` is the number of its last
   * event; most other figures are 0.
   */
  readonly isLost?: true;
  /** Only with `record: 'full'`. */
  readonly record?: RunRecord;
}

export interface RunAvailability extends Availability {
  readonly longestGap: GapInRun;
}

export interface GapInRun extends ClientGap {
  /** Of the faults in force during the gap, the one that overlaps most with it. */
  readonly fault?: FaultFacts;
}

/** Everything that happened in a run. */
export interface RunRecord {
  readonly trace: readonly TraceEvent[];
  readonly history: History;
  /** Every random choice, by label and ordinal. */
  readonly tape: Tape;
  /** Every fault as an entry of a script, with its hosts, times and label. */
  readonly faults: readonly ScriptedFault[];
  /** What each of them affected. */
  readonly hits: readonly FaultHit[];
  /** How the exposed states changed, in order. */
  readonly states: readonly StateChange[];
  /** Every host at the end of the run. */
  readonly hosts: readonly HostNow[];
}

/** A change of the state that a host exposes, or of its disk. */
export interface StateChange {
  /** The number of the loop's event. */
  readonly event: number;
  readonly atUs: number;
  readonly host: HostId;
  /** The top-level fields that changed, with their new values; null if the host exposes nothing or is down. */
  readonly fields: Readonly<Record<string, unknown>> | null;
  /** The files on its disk that changed, by name; null if a file is gone. */
  readonly files?: Readonly<Record<string, FileNow | null>>;
}

/** A file on a simulated disk. */
export interface FileNow {
  readonly bytes: number;
  /** The number of changes that a power failure could undo. */
  readonly unsynced: number;
  /** The last characters. Other bytes appear as dots. */
  readonly end: string;
}

export interface HostNow {
  readonly host: string;
  /** Whether it runs a role of the protocol, rather than a client. */
  readonly isServer: boolean;
  readonly isUp: boolean;
  readonly isPaused: boolean;
  /** The number of boots. */
  readonly lives: number;
  /** The state that it exposes. Absent if it exposes none or is down. */
  readonly state?: unknown;
}

interface Messages {
  readonly sent: number;
  readonly delivered: number;
  /** On links or because of partitions. */
  readonly lost: number;
  readonly duplicated: number;
}

interface OperationCounts {
  readonly invoked: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Operations that overlapped another one on the same key. */
  readonly overlapping: number;
}

export interface NondeterminismSource {
  /** What was used: `Date.now`, `Math.random`, `fs.readFileSync` and so on. */
  readonly what: string;
  /** What to use instead. */
  readonly instead: string;
  readonly host: string;
  readonly atUs: number;
  /** The place in the program, if it is known: `store.ts:12:7`. */
  readonly where?: string;
}

export interface Explored {
  /** Every run that differs from the fault-free one in up to this many choices was made; absent if not even the fault-free one was. */
  readonly changes?: number;
  /** How many runs with one more change there are, and how many of them were made; absent if no more were asked for. */
  readonly next?: { readonly runs: number; readonly done: number };
}

/** The result of a scenario with many seeds. */
export interface Sweep {
  /** The name of the scenario in reports: `raft/partition`. */
  readonly scenario: string;
  /** The file, as given. Used in suggested commands. */
  readonly file: string;
  /** In the order of the seeds. */
  readonly outcomes: readonly Outcome[];
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** Whether the scenario's `expect` was met. */
  readonly expected: boolean;
  /** Why the verdict is unknown, or not the expected one. */
  readonly reasons: readonly SweepReason[];
  readonly medians: Medians;
  /** Of an exhaustive exploration: how far it got. */
  readonly explored?: Explored;
  /** What the runs have exercised, if that was measured. */
  readonly coverage?: Coverage;
  /** How well clients were served in all runs. Absent if they called nothing. */
  readonly availability?: SweepAvailability;
  /** In how many runs each coverage point was true, by name. */
  readonly sometimes: Readonly<Record<string, number>>;
  /**
   * Rates, latencies, and numbers that checks have measured (`figures.…`) or servers exposed at the end (`exposed.…`): percentiles
   * over the runs, by name.
   */
  readonly metrics: Readonly<Record<string, Percentiles>>;
}

/** Values are rounded to three digits if there are more than 1,000 seeds. */
export interface Percentiles {
  /** The number of runs that have a value. */
  readonly seeds: number;
  readonly p10: number;
  readonly p50: number;
  readonly p90: number;
  readonly p99: number;
  readonly max: number;
}

/**
 * Numbers of operations are sums over all runs. The 50th and 99th percentiles are medians of those of the runs. The maximum
 * latency and the gaps are the largest of any run.
 */
export interface SweepAvailability extends Availability {
  readonly longestGap: GapOfSeed;
  /** The longest gap in the median run. */
  readonly medianGap: GapOfSeed;
}

export interface GapOfSeed extends GapInRun {
  readonly seed: string;
}

export interface Medians {
  /** Successful operations. */
  readonly operations: number;
  /** The proportion of operations that overlapped another one on the same key, from 0 to 1. */
  readonly overlapping: number;
  readonly faults: number;
  readonly events: number;
  readonly virtualUs: number;
}
