/** The JSON report. `report.schema.json` describes it. Once released, its fields are never renamed or removed. */
import type {
  Finding,
  Nondeterminism,
  Outcome,
  RunReason,
  RunRecord,
  Scenario,
  Shrunk,
  Sweep,
  SweepReason,
} from '../sim/index.ts';
import { type FailureGroup, groupFailures } from './groups.ts';
import {
  expectedIn,
  isGood,
  type Origin,
  type Report,
  type ReportedFinding,
  type Result,
  statusOf,
} from './result.ts';
import type { Reporter } from './style.ts';
import { reasonText } from './words/reasons.ts';

export interface JsonReport {
  readonly tool: 'skerry';
  readonly version: string;
  /** Every scenario met its `expect`. */
  readonly ok: boolean;
  /** One for each scenario and seed. */
  readonly results: readonly JsonResult[];
  /** One for each scenario. Whether it met its `expect` depends on all its seeds. */
  readonly sweeps: readonly JsonSweep[];
  /** The failures worth looking at: for each scenario, the first seed that violated each check. */
  readonly findings: readonly JsonFinding[];
  /** Unexpected failures that probably have one cause. */
  readonly groups: readonly FailureGroup[];
}

/** A failure with everything that it takes to explain it. */
export interface JsonFinding
  extends Pick<Finding, 'settings' | 'decisions' | 'counterexample' | 'repeatedAs' | 'pointOfNoReturn'> {
  readonly scenario: string;
  readonly seed: string;
  readonly violations: Outcome['violations'];
  /** The command that repeats the run. */
  readonly replay: string;
  /** The path of a regression test that still fails in the same way. */
  readonly known?: string;
  /** The smallest known run that violates the same check. Absent for expected failures that were not shrunk. */
  readonly run?: JsonRun;
  /** What shrinking achieved. */
  readonly shrunk?: Omit<Shrunk, 'scenario' | 'seed' | 'outcome' | 'check' | 'draws'>;
}

/** A run with its record. */
interface JsonRun extends Omit<RunRecord, 'tape'> {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly fingerprint: string;
  readonly outcome: Omit<Outcome, 'record'>;
  /** Every random choice, by label and ordinal. */
  readonly choices: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

interface JsonResult extends Pick<Outcome, 'seed' | 'verdict' | 'fingerprint' | 'events'> {
  readonly scenario: string;
  /** False for the seeds because of which the scenario did not meet its `expect`. */
  readonly expected: boolean;
  readonly virtualUs: number;
  readonly wallMs: number;
  readonly faults: Outcome['faults'];
  readonly drawn?: Outcome['drawn'];
  readonly damage?: Outcome['damage'];
  readonly halts?: number;
  readonly violations: readonly Omit<Outcome['violations'][number], 'evidence' | 'about'>[];
  readonly reasons: readonly (RunReason & Worded)[];
  readonly operations: Outcome['operations'];
  readonly availability?: Outcome['availability'];
  readonly messages: Outcome['messages'];
  readonly syncs?: Outcome['syncs'];
  readonly figures?: Outcome['figures'];
  readonly exposed?: Outcome['exposed'];
  readonly nondeterminismSource?: Outcome['nondeterminismSource'];
  /** Whether each coverage point was true in this run, by name. */
  readonly sometimes: Outcome['sometimes'];
  /** The run ended without a result: it hung, ran out of memory or could not be judged. */
  readonly isAborted?: true;
}

export interface JsonSweep
  extends Pick<
    Sweep,
    | 'scenario'
    | 'file'
    | 'verdict'
    | 'expected'
    | 'medians'
    | 'availability'
    | 'coverage'
    | 'explored'
    | 'sometimes'
    | 'metrics'
  > {
  readonly reasons: readonly (SweepReason & Worded)[];
  readonly seeds: number;
  readonly seedsAsked: number;
  readonly wallMs: number;
  readonly nondeterministic: readonly Nondeterminism[];
  /** What stopped the sweep early. */
  readonly stopped?: Result['stopped'];
  /** What was run, for `skerry merge`. `value` is the scenario. */
  readonly origin?: Origin & { readonly value: Scenario };
}

/** Facts together with the sentence that people read. */
interface Worded {
  readonly message: string;
}

const withMessage = <R extends RunReason | SweepReason>(reason: R): R & Worded => ({
  ...reason,
  message: reasonText(reason),
});

export const jsonReporter: Reporter = {
  name: 'json',
  about: 'one JSON object at the end, for programs',
  isForPrograms: true,
  result: () => '',
  end: (report) => [...jsonLines(report)].join('\n'),
  lines: jsonLines,
};

export const jsonReport = (report: Report): JsonReport => ({
  ...withoutResults(report),
  results: [...jsonResults(report)],
});

function withoutResults({ version, results }: Report): Omit<JsonReport, 'results'> {
  return {
    tool: 'skerry',
    version,
    ok: results.every((result) => isGood(statusOf(result))),
    sweeps: results.map(jsonSweep),
    findings: results.flatMap(({ sweep, findings }) =>
      findings.map((finding) => jsonFinding(sweep.scenario, finding)),
    ),
    groups: groupFailures(results),
  };
}

/** One at a time: all of them might not fit into memory. */
function* jsonResults({ results }: Report): Generator<JsonResult> {
  for (const result of results) {
    const isExpected = expectedIn(result);
    const { scenario, outcomes } = result.sweep;
    for (const outcome of outcomes) yield jsonResult(scenario, outcome, isExpected(outcome));
  }
}

function jsonResult(scenario: string, outcome: Outcome, expected: boolean): JsonResult {
  const { seed, verdict, fingerprint, events, virtualUs, wallMs, faults, drawn, damage, halts } = outcome;
  return {
    scenario,
    seed,
    verdict,
    expected,
    fingerprint,
    events,
    virtualUs,
    wallMs: Math.round(wallMs * 1000) / 1000,
    faults,
    ...(drawn !== undefined && { drawn }),
    ...(damage !== undefined && { damage }),
    ...(halts !== undefined && { halts }),
    violations: outcome.violations.map(({ check, message, atUs }) => ({
      check,
      message,
      ...(atUs !== undefined && { atUs }),
    })),
    reasons: outcome.reasons.map(withMessage),
    operations: outcome.operations,
    ...(outcome.availability && { availability: outcome.availability }),
    messages: outcome.messages,
    ...(outcome.syncs !== undefined && { syncs: outcome.syncs }),
    ...(outcome.figures && { figures: outcome.figures }),
    ...(outcome.exposed && { exposed: outcome.exposed }),
    ...(outcome.nondeterminismSource && { nondeterminismSource: outcome.nondeterminismSource }),
    sometimes: outcome.sometimes,
    ...(outcome.isAborted && { isAborted: true }),
  };
}

export function jsonFinding(scenario: string, finding: ReportedFinding): JsonFinding {
  const {
    outcome,
    run,
    shrunk,
    settings,
    decisions,
    pointOfNoReturn,
    counterexample,
    repeatedAs,
    replay,
    known,
  } = finding;
  return {
    scenario,
    seed: outcome.seed,
    violations: outcome.violations,
    replay,
    ...(known !== undefined && { known }),
    ...(repeatedAs !== undefined && { repeatedAs }),
    ...(shrunk !== undefined && { shrunk: jsonShrunk(shrunk) }),
    ...(settings !== undefined && { settings }),
    ...(counterexample !== undefined && { counterexample }),
    ...(decisions !== undefined && { decisions }),
    ...(pointOfNoReturn !== undefined && { pointOfNoReturn }),
    ...(run?.outcome.record !== undefined && { run: jsonRun(run, run.outcome.record) }),
  };
}

function jsonShrunk({ scenario, seed, outcome, check, draws, ...shrunk }: Shrunk): JsonFinding['shrunk'] {
  return { ...shrunk, wallMs: Math.round(shrunk.wallMs) };
}

function jsonRun(
  { scenario, seed, outcome }: NonNullable<Finding['run']>,
  { tape, ...record }: RunRecord,
): JsonRun {
  const { record: _, ...facts } = outcome;
  const choices = Object.fromEntries([...tape].map(([label, values]) => [label, Object.fromEntries(values)]));
  return { scenario, seed, fingerprint: outcome.fingerprint, outcome: facts, ...record, choices };
}

export function jsonSweep(result: Result): JsonSweep {
  const {
    scenario,
    file,
    verdict,
    expected,
    reasons,
    medians,
    availability,
    coverage,
    explored,
    sometimes,
    metrics,
    outcomes,
  } = result.sweep;
  return {
    scenario,
    file,
    verdict,
    expected: expected && isGood(statusOf(result)),
    reasons: reasons.map(withMessage),
    medians,
    ...(availability && { availability }),
    ...(coverage && { coverage }),
    ...(explored && { explored }),
    sometimes,
    metrics,
    seeds: outcomes.length,
    seedsAsked: result.seedsAsked,
    wallMs: Math.round(result.wallMs),
    nondeterministic: result.nondeterministic,
    ...(result.stopped && { stopped: result.stopped }),
    ...(result.origin && { origin: { ...result.origin, value: result.scenario } }),
  };
}

/** One line per entry, so that the text can be searched and compared line by line. */
function* jsonLines(report: Report): Iterable<string> {
  const { sweeps, findings, groups, ...head } = withoutResults(report);
  yield '{';
  for (const [name, value] of Object.entries(head)) yield `  "${name}": ${JSON.stringify(value)},`;
  yield* listLines('results', jsonResults(report), ',');
  yield* listLines('sweeps', sweeps, ',');
  yield* listLines('findings', findings, ',');
  yield* listLines('groups', groups, '');
  yield '}';
}

function* listLines(name: string, values: Iterable<unknown>, end: string): Iterable<string> {
  let line: string | undefined;
  for (const value of values) {
    yield line === undefined ? `  "${name}": [` : `${line},`;
    line = `    ${JSON.stringify(value)}`;
  }
  if (line === undefined) yield `  "${name}": []${end}`;
  else yield* [line, `  ]${end}`];
}
