/** A driver tells the clients of a run what to do. `drivers/` has those for workloads and scripts. */

import type { AnyProgram, HostId } from '../../../protocols/host.ts';
import type { Verdict, Violation } from '../../check/index.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type {
  ConfiguredWorkload,
  RejectionDiagnosis,
  SetUpFailure,
  WorkloadContext,
} from '../scenario/catalogue/workload.ts';
import type { System } from '../scenario/machines/system.ts';
import type { ScriptedOperation } from '../scenario/scenario.ts';
import type { Faults } from '../world/faults/faults.ts';
import type { Recorder } from './observing/recorder.ts';
import type { RunEnding } from './phases/ending.ts';
import type { RunContext } from './strategy.ts';

/** Tells the clients of a run what to do. A driver keeps no state between runs, so the same one can drive any number of them. */
export interface Driver {
  /**
   * Whether the driver decides what happens and when the run ends. Such a run keeps the machines and the timing that the scenario
   * gives, has no recovery phase, and passes even if no operation succeeds.
   */
  readonly controlsRun: boolean;
  /** Whether the operations are given rather than random, and may therefore be too few to show anything. */
  readonly isScripted: boolean;
  /** Whether the driver needs the log of what each request accesses, such as SQL statements and files. */
  readonly followsRequests?: boolean;
  /** Whether it needs a machine of its own, which is called `test` and which no fault affects. It may then add servers to the world. */
  readonly hasMachine?: boolean;
  /** Is called before the first event of a run. */
  start(run: DriverContext): ActiveDriver;
}

/** A driver during one run. */
export interface ActiveDriver {
  /** The program of the clients, and of the driver's machine. It is called each time that one of them boots. */
  readonly boot: AnyProgram;
  /** The client that performs the final reads and the probes. Only present if the driver uses the scenario's workload. */
  readonly lastClient?: LastClient;
  /** What it has asked the clients to do so far, if the run is recorded and the driver chooses the operations. */
  script?(): ScriptedOperation[];
  /** Adds an operation whose time is still to come, if the driver follows a script. */
  add?(operation: ScriptedOperation): void;
  /** The context that is passed to the workload. Only present if the driver uses the scenario's workload. */
  readonly context?: WorkloadContext;
  /**
   * Present if the driver must start the system first. It calls `task`, which schedules the faults and the phases, once the system is
   * ready.
   */
  whenReady?(task: () => void): void;
  report(): DriverReport;
}

/**
 * One step at the end of a run, such as a round of final reads. It starts the work, and arranges for the event loop to pause afterwards.
 */
export type Step = () => void | Promise<void>;

/** What a driver has achieved so far. */
interface DriverReport {
  /** Why the clients cannot begin, or have not yet. */
  readonly setUpFailure?: SetUpFailure | undefined;
  readonly diagnosis?: RejectionDiagnosis | undefined;
  /** The servers to which its clients can be sent, unless they choose by themselves. */
  readonly steerableTo?: readonly HostId[] | undefined;
  /** How many operations of a script have got another reply than they expect. */
  readonly unexpectedReplies?: number;
  /** Why a driver that must finish has not. */
  readonly unfinished?: string | undefined;
}

/** The one client that goes on at the end of a run. */
export interface LastClient {
  /** Has all clients stop, and release what they hold. */
  windDown(): void;
  /** Runs a task that uses the methods below. Pauses the loop when that has ended, or has stalled; see `RunEnding.stall`. */
  perform(task: () => Promise<void>): void;
  /**
   * Performs the final reads.
   * @param hinderedUs for how long a fault may keep the reads from being served
   * @param cutOff the servers that this fault has cut off, which the client avoids during that time
   */
  read(hinderedUs?: number, cutOff?: readonly string[]): Promise<void>;
  probe(): Promise<void>;
  rest(us: number): Promise<void>;
  /** The machine that has last sent it a message. */
  readonly lastServer: string;
}

/** The parts of a run that a driver works with. */
export interface DriverContext extends RunContext {
  readonly faults: Faults;
  readonly catalogue: Catalogue;
  readonly system: System;
  readonly workload: ConfiguredWorkload;
  readonly recorder: Recorder;
  /** Whether the outcome will have a record. */
  readonly isRecorded: boolean;
  readonly ending: RunEnding;
  /** The verdict of a check so far; undefined if the scenario does not apply it. */
  verdictOf(check: string): Verdict | undefined;
  /** For how long the checks let reads return a value that has been overwritten, in microseconds. */
  staleUs(): number;
  /** An upper bound on how wrong any wall clock has been so far, in microseconds. */
  clockErrorUs(): number;
  /** Ends the run. */
  end(violation?: Violation): void;
}
