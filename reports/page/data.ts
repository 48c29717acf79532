/** What a page contains, as JSON. The page turns it into words and pictures with the same code as all other reports. */

import type {
  Outcome,
  PluginData,
  RunReason,
  SweepReason,
  TraceEvent,
  Violation,
} from '../../sim/engine/index.ts';
import type { CheckReport } from '../commands/check.ts';
import type { JsonFinding, JsonSweep } from '../formats/json.ts';
import type { FailureGroup } from '../groups.ts';
import type { Status } from '../result.ts';
import type { TimedAction } from './cluster/actions.ts';
import type { PageSetup } from './cluster/setup.ts';
import type { CourseEntry, Lesson } from './lesson/lesson.ts';
import type { View } from './route.ts';

export interface PageData {
  readonly version: string;
  readonly runs: readonly PageRun[];
  /** The scenarios of a sweep, if it was one. */
  readonly sweeps?: readonly PageSweep[];
  /** A history that was recorded elsewhere. */
  readonly history?: PageHistory;
  /**
   * A run to play with. If there are two, the first is calm and the second has the random faults of the scenario. If the page cannot
   * simulate them, `runs` has their recordings.
   */
  readonly playground?: readonly PageSetup[];
  /** The view with which a run opens. Default: its counterexample. */
  readonly firstView?: View;
  readonly lesson?: Lesson;
  /** All lessons of a site. Without `lesson`, the page lists them. */
  readonly course?: readonly CourseEntry[];
  /** Why the page cannot simulate. Absent if it can. */
  readonly whyNotRunnable?: string;
  /** Set if the page comes from a local server, which simulates for it. */
  readonly isLive?: true;
}

/** A run with everything that happened in it. */
export interface PageRun
  extends JsonFinding,
    Partial<Pick<PageSetup, 'system' | 'roles' | 'operations' | 'guarantees'>> {
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  readonly reasons: readonly (RunReason | SweepReason)[];
  readonly run?: NonNullable<JsonFinding['run']> & {
    /** Present while a live run has not ended: the packets on their way, as the events with which they are due to arrive. */
    readonly underWay?: readonly TraceEvent[];
  };
  /** How well the clients of the recorded run were served. */
  readonly availability?: Outcome['availability'];
  /** The scenario of the smallest run, as a file writes it. */
  readonly file?: string;
  /** The number of all events, if the record has only those around the start, faults and the violation. */
  readonly events?: number;
  /** The record lacks what only the cluster view needs, which therefore simulates the run again. */
  readonly isSlim?: true;
}

/** One scenario with many seeds. */
export interface PageSweep extends JsonSweep {
  readonly status: Status;
  /** What a plug-in shows about the sweep. */
  readonly details?: PluginData;
  /** Set if its seeds are not runs, so that a square for each would mean nothing. */
  readonly hidesSeeds?: boolean;
  /** The known bugs of its protocols, and what they do not guarantee. */
  readonly caveats: readonly string[];
  /** What a pass has covered, and what it has not. */
  readonly covered: readonly string[];
  /** Absent unless its lines were counted. */
  readonly unexecuted?: readonly UnexecutedCode[];
  /** Each with its place in `PageData.runs`. */
  readonly findings: readonly (FailureGroup & { readonly run: number })[];
  /** What to do about an unexpected result. */
  readonly advice: readonly string[];
  /** The first seeds, and those that the page explains. */
  readonly outcomes: readonly PageOutcome[];
  /** In milliseconds of real time. */
  readonly pace: { readonly median: number; readonly slowest: readonly Pick<Outcome, 'seed' | 'wallMs'>[] };
}

/** The lines of a file that have never run. */
export interface UnexecutedCode {
  readonly file: string;
  readonly count: number;
  readonly excerpts: readonly (readonly {
    readonly line: number;
    readonly text: string;
    readonly hasRun: boolean;
  }[])[];
}

export interface PageOutcome {
  readonly seed: string;
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** The first check that was violated. */
  readonly check?: string;
  /** The place of the run in `PageData.runs`, if the page explains it. */
  readonly run?: number;
}

/** The result of `skerry check`. */
export interface PageHistory
  extends Pick<
    CheckReport,
    'file' | 'model' | 'verdict' | 'reason' | 'operations' | 'keys' | 'violationCount'
  > {
  readonly violations: readonly Violation[];
}

/** What the page asks its simulator, and the answer. */
export interface SimulationRequest extends Pick<PageSetup, 'name' | 'scenario' | 'seed'> {
  readonly actions: readonly TimedAction[];
}

export type SimulationReply = { readonly run: PageRun } | { readonly error: string };
