/** The input of reports: plain data, and the words that plug-ins have for theirs. */

import type {
  Cause,
  Finding,
  Nondeterminism,
  Outcome,
  RunReason,
  Scenario,
  SeedRequest,
  Sweep,
  SweepReason,
} from '../sim/engine/index.ts';
import type { PluginWords } from './words/plugin.ts';

/** The result of one scenario. */
export interface Result {
  readonly sweep: Sweep;
  readonly scenario: Scenario;
  /** Those that the scenario has loaded; see `reportPluginsOf`. */
  readonly plugins?: readonly PluginWords[] | undefined;
  /** The real time of the sweep. */
  readonly wallMs: number;
  /** The number of seeds requested. There are fewer outcomes if the sweep was stopped. */
  readonly seedsAsked: number;
  /** What stopped the sweep early. */
  readonly stopped?: 'bail' | 'budget' | 'interrupt';
  /** One for each distinct bug, the worst first. */
  readonly findings: readonly ReportedFinding[];
  /** Seeds whose two runs differed. */
  readonly nondeterministic: readonly Nondeterminism[];
  /** What was run. `skerry merge` needs it to combine results. */
  readonly origin?: Origin;
  /** The line that an annotation points to, from 1. Default: the first one of the scenario file. */
  readonly location?: { readonly file: string; readonly line: number };
  /** Set if the result is the replay of one run, whose failure is then explained in full. */
  readonly replay?: Replay;
}

export interface Replay {
  /** Whether the scenario says that it fails. */
  readonly isExpected: boolean;
  /** Present for a failure file, and for a regression test whose own run passes. */
  readonly fate?: FailureFate;
}

/** The runs with which a saved failure is looked for: its shrunk run, other timings of that, the run in which it was found, and other seeds of its scenario. */
export type RepeatedRun = 'shrunk' | 'timing' | 'original' | 'search';

/** What such a run shows of the saved failure. */
export type FailureSighting =
  /** The run passes, or leaves the decision to its other timings. */
  | 'none'
  | 'same'
  /** It has another symptom, or needs other kinds of fault. */
  | 'different'
  /** It has another symptom, and has not got far enough to show whether the saved failure would follow. */
  | 'hidden'
  /** It has the same symptom and needs the same kinds of fault, but its violation reads differently. */
  | 'alike'
  /** It has the same symptom, but it is not known which faults one of the two failures needs. */
  | 'unexamined'
  /** It has the same symptom even without the faults that the saved failure needs. */
  | 'faultless'
  /** It has failed, but not when it was repeated. */
  | 'unrepeatable'
  /** It is inconclusive, or was interrupted. */
  | 'undecided';

/** What has become of a saved failure: the sighting that decides, and its run. */
export interface FailureFate {
  readonly sighting: FailureSighting;
  readonly run: RepeatedRun;
  /** How many other timings have not shown it. Without any, a failure that is not seen does not count as gone. */
  readonly timings: number;
  /** How many seeds of its scenario have passed. Absent if that was not searched. */
  readonly seeds?: number;
  /** Why that run is undecided, unless the reasons of the result say so. */
  readonly reason?: RunReason | SweepReason;
}

export interface Origin {
  /** SHA-256 of the scenario's value, in hexadecimal. */
  readonly hash: string;
  readonly program: {
    /** SHA-256 of all code that decides a run, in hexadecimal. */
    readonly hash: string;
    /** The source files of a user's protocol. */
    readonly modules: readonly string[];
    /** The real files and folders that the runs have read, each with a hash or with what was there. */
    readonly files?: Readonly<Record<'contents' | 'listings' | 'lookups', Readonly<Record<string, string>>>>;
  };
  /** The `--set` options with which the command has changed values of the file, quoted for a shell. */
  readonly overrides?: string;
  /** The seeds that were asked for; several requests if results were merged. */
  readonly asked: readonly SeedRequest[];
}

export interface ReportedFinding extends Finding {
  /** The command that repeats the run. */
  readonly replay: string;
  /** The path of the finding's failure file. */
  readonly file?: string;
  /** The path of the page that explains the finding. */
  readonly page?: string;
  /** Which bug it is. Absent if nothing was violated. */
  readonly cause?: Cause;
  /** How many seeds count towards this finding. Default: 1. */
  readonly seeds?: number;
  /** How many of those seeds were not shrunk, and so only resemble it. Default: 0. */
  readonly unexamined?: number;
  readonly accepted?: AcceptedFinding;
  /** Set for a finding that the user has yet to review. It makes a sweep inconclusive, but does not fail it. */
  readonly isOpen?: true;
  /** The entry that probably stands for it under an older name, and the command that updates that entry. */
  readonly renamed?: { readonly entry: AcceptedFinding; readonly command: string };
  /** The code around the lines that its statements name, by `file:line`. */
  readonly sources?: Readonly<Record<string, SourceExcerpt>>;
  /** The path of the page with the usual fixes. Each pattern of race has a page, and hangs and leaks have a `#section` of a shared page. */
  readonly guide?: string;
  /** The lines that its annotations point to. */
  readonly locations?: readonly NonNullable<Result['location']>[];
}

export interface SourceExcerpt {
  /** From 1. */
  readonly firstLine: number;
  readonly lines: readonly string[];
}

/** An accepted finding. It applies to all scenarios that run its `program`, and is expected to occur in its `scenario`. */
export interface AcceptedFinding {
  /** The name of its cause. It only identifies the finding if the entry has no `kind`. */
  readonly finding: string;
  /** Without one, the entry covers every anomaly of its check. */
  readonly anomaly?: string;
  readonly kind?: string;
  /** `POST /orders/{order}`. */
  readonly routes?: readonly string[];
  readonly data?: readonly string[];
  readonly details?: readonly string[];
  /** The values in the rows at stake. Only the columns that both the entry and a finding have are compared. */
  readonly values?: Readonly<Record<string, string>>;
  readonly faults?: Cause['faults'];
  /** Where a route may stand for different code: for the label of each request, a hash of what it sends. Either identifies it. */
  readonly requests?: Readonly<Record<string, string>>;
  /** For an uncaught error: the file and the text of the line that throws. Either identifies it. */
  readonly source?: { readonly file: string; readonly code: string };
  readonly reason: string;
  readonly program: string;
  readonly scenario: string;
  /** The `name` of the scenario, by which it is recognised after both it and its program have moved. */
  readonly name?: string;
}

/** Whether a finding fails its sweep: it is neither accepted, nor open, nor a mere warning. */
export const isNew = ({ warnings }: Scenario, { cause, accepted, isOpen }: ReportedFinding): boolean =>
  cause !== undefined &&
  accepted === undefined &&
  !isOpen &&
  (cause.severity !== 'warning' || warnings === 'fail');

/** All scenarios of one command. */
export interface Report {
  readonly version: string;
  readonly results: readonly Result[];
  readonly wallMs: number;
  /** Whether the report combines the results of several commands, in which case it says more about all of them together. */
  readonly isMerged?: true;
  /** Present if the command was interrupted. `notRun` counts the scenarios that have no result. */
  readonly interruption?: { readonly notRun: number };
  /** The accepted findings that did not occur, and the path of their file. */
  readonly absent?: { readonly acceptedFindings: string; readonly entries: readonly AcceptedFinding[] };
}

/**
 * `passed`: every check passed, as expected. `found`: a check was violated, as expected. `failed`: an
 * unexpected violation, or an expected one that did not happen. `inconclusive`: nothing was proved.
 * `nondeterministic`: the runs depended on more than their seeds, so they prove nothing.
 * `unsupported`: a program needs something that is not simulated, and no other seed has failed.
 */
export type Status = 'passed' | 'found' | 'failed' | 'inconclusive' | 'nondeterministic' | 'unsupported';

export const statusTexts: Readonly<Record<Status, string>> = {
  passed: 'passed',
  found: 'failed as expected',
  failed: 'failed',
  inconclusive: 'inconclusive',
  nondeterministic: 'not deterministic',
  unsupported: 'unsupported',
};

export function statusOf({ sweep, nondeterministic }: Result): Status {
  if (
    nondeterministic.length > 0 ||
    sweep.outcomes.some((outcome) => outcome.nondeterminismSource !== undefined)
  ) {
    return 'nondeterministic';
  }
  if (sweep.verdict !== 'failed' && sweep.outcomes.some(({ unsupported }) => unsupported !== undefined)) {
    return 'unsupported';
  }
  if (sweep.verdict === 'inconclusive') return 'inconclusive';
  if (!sweep.expected) return 'failed';
  return sweep.verdict === 'failed' ? 'found' : 'passed';
}

export const isGood = (status: Status): boolean => status === 'passed' || status === 'found';

/** A function that returns false for the seeds because of which the result is not as expected. */
export function expectedIn(result: Result): (outcome: Outcome) => boolean {
  if (isGood(statusOf(result))) return () => true;
  const { expect } = result.scenario;
  const varying = new Set(result.nondeterministic.map(({ seed }) => seed));
  const isToBlame = (outcome: Outcome): boolean => {
    const { seed, verdict, violations } = outcome;
    if (outcome.nondeterminismSource !== undefined || varying.has(seed)) return true;
    if (verdict !== 'failed' || expect.verdict === 'passed') return verdict !== 'passed';
    return expect.by !== undefined && violations[0]?.check !== expect.by;
  };
  // If no single seed is the reason (an expected violation did not happen, or too little was done), all of them are.
  const isAnyToBlame = result.sweep.outcomes.some(isToBlame);
  return (outcome) => isAnyToBlame && !isToBlame(outcome);
}

/** How many seeds violated each check before any other, in the order in which the checks first failed. */
export function countViolations(outcomes: readonly Outcome[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { violations } of outcomes) {
    const check = violations[0]?.check;
    if (check !== undefined) counts.set(check, (counts.get(check) ?? 0) + 1);
  }
  return counts;
}

/** Sums over all seeds. */
export interface Totals {
  readonly seeds: number;
  readonly events: number;
  readonly virtualUs: number;
  /** Most frequent first. */
  readonly faults: readonly (readonly [kind: string, count: number])[];
}

export function totalsOf(outcomes: readonly Outcome[]): Totals {
  let events = 0;
  let virtualUs = 0;
  const faults = new Map<string, number>();
  for (const outcome of outcomes) {
    events += outcome.events;
    virtualUs += outcome.virtualUs;
    for (const [kind, count] of Object.entries(outcome.faults)) {
      if (count > 0) faults.set(kind, (faults.get(kind) ?? 0) + count);
    }
  }
  return {
    seeds: outcomes.length,
    events,
    virtualUs,
    faults: [...faults].sort((left, right) => right[1] - left[1] || (left[0] < right[0] ? -1 : 1)),
  };
}
