/** The JSON report. `report.schema.json` describes it. Once released, its fields are never renamed or removed. */

import type {
  Finding,
  MethodResults,
  Nondeterminism,
  Outcome,
  RunReason,
  RunRecord,
  Scenario,
  Shrunk,
  Sweep,
  SweepReason,
  Violation,
} from '../../sim/engine/index.ts';
import { type FailureGroup, groupFailures } from '../groups.ts';
import {
  expectedIn,
  isGood,
  type Origin,
  type Report,
  type ReportedFinding,
  type Result,
  statusOf,
} from '../result.ts';
import type { Reporter } from '../style.ts';
import { reasonText, sweepReasonText } from '../words/reasons.ts';

export const reportSchemaVersion = 1;

export interface JsonReport {
  readonly tool: 'skerry';
  readonly version: string;
  /** The version of the format. A report without it has version 1. */
  readonly schema?: number;
  /** Every scenario met its `expect`. */
  readonly ok: boolean;
  /** One result for each scenario and seed. */
  readonly results: readonly JsonResult[];
  /** One sweep for each scenario. Whether a scenario met its `expect` depends on all its seeds. */
  readonly sweeps: readonly JsonSweep[];
  /** For each scenario, one failure of each distinct bug. */
  readonly findings: readonly JsonFinding[];
  /** The distinct bugs of all scenarios, the worst first, without those that their scenario expects. */
  readonly groups: readonly FailureGroup[];
  /** The accepted findings that did not occur. */
  readonly absent?: Report['absent'];
}

/** A failure with everything that it takes to explain it. */
export interface JsonFinding
  extends Pick<
      Finding,
      'settings' | 'excludedBy' | 'reliance' | 'decisions' | 'counterexample' | 'repeatedAs'
    >,
    Pick<ReportedFinding, 'cause' | 'seeds' | 'unexamined' | 'accepted' | 'isOpen' | 'sources' | 'guide'> {
  readonly scenario: string;
  readonly seed: string;
  readonly violations: readonly Violation[];
  /** The command that repeats the run. */
  readonly replay: string;
  /** The smallest known run that violates the same check. Absent for expected failures that were not shrunk. */
  readonly run?: JsonRun;
  /** What shrinking achieved. */
  readonly shrunk?: Omit<Shrunk, 'scenario' | 'seed' | 'outcome' | 'check' | 'draws' | 'rareOrders'>;
}

/** A run with its record. */
interface JsonRun extends Omit<RunRecord, 'tape' | 'codeLines'> {
  readonly scenario: Scenario;
  readonly seed: string;
  readonly fingerprint: string;
  readonly outcome: Omit<Outcome, 'record'>;
  /** Every random choice, by label and ordinal. */
  readonly choices: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** The fields of an outcome that only the runner needs, or that the report has in another form. */
type Unreported = 'record' | 'observed' | 'methodResults' | 'violations' | 'reasons';

interface JsonResult extends Omit<Outcome, Unreported> {
  /** What a plug-in's search method has found out. Its documentation describes the fields. */
  readonly methodResults?: Omit<MethodResults, 'scripts'>;
  readonly scenario: string;
  /** False for the seeds that made the scenario miss its `expect`. */
  readonly expected: boolean;
  readonly violations: readonly Omit<Violation, 'evidence' | 'about'>[];
  readonly reasons: readonly (RunReason & Worded)[];
}

export interface JsonSweep extends Omit<Sweep, 'outcomes' | 'reasons'> {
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

/** The fields that are defined, in this order. */
const pick = <T, Name extends keyof T>(value: T, ...names: Name[]) =>
  Object.fromEntries(
    names.flatMap((name) => (value[name] === undefined ? [] : [[name, value[name]]])),
  ) as Pick<T, Name>;

export const jsonReporter: Reporter = {
  name: 'json',
  about: 'one JSON object at the end, for programs',
  isForPrograms: true,
  end: (report) => [...jsonLines(report)].join('\n'),
  lines: jsonLines,
};

function withoutResults({ version, results, absent }: Report): Omit<JsonReport, 'results'> {
  return {
    tool: 'skerry',
    version,
    schema: reportSchemaVersion,
    ok: results.every((result) => isGood(statusOf(result))),
    ...(absent && { absent }),
    sweeps: results.map(jsonSweep),
    findings: results.flatMap(({ sweep, findings }) =>
      findings.map((finding) => jsonFinding(sweep.scenario, finding)),
    ),
    groups: groupFailures(results),
  };
}

/** Yields the results one at a time, because all of them together might not fit into memory. */
function* jsonResults({ results }: Report): Generator<JsonResult> {
  for (const result of results) {
    const isExpected = expectedIn(result);
    const { scenario, outcomes } = result.sweep;
    for (const outcome of outcomes) yield jsonResult(scenario, outcome, isExpected(outcome));
  }
}

function jsonResult(scenario: string, outcome: Outcome, expected: boolean): JsonResult {
  return {
    scenario,
    ...pick(outcome, 'seed', 'verdict'),
    expected,
    ...pick(outcome, 'fingerprint', 'events', 'virtualUs'),
    wallMs: Math.round(outcome.wallMs * 1000) / 1000,
    ...pick(
      outcome,
      'faults',
      'longestFaultsUs',
      'clientFaults',
      'serverFaults',
      'servers',
      'callsInFlight',
      'isPaceGuessed',
      'hasMissedLeader',
      'replicas',
      'study',
      'attacks',
      'singleFaults',
      'writesUnderFaults',
      'undirected',
      'skewUs',
      'driftPpm',
      'drawn',
      'damage',
      'halts',
      'processes',
    ),
    violations: outcome.violations.map((violation) => pick(violation, 'check', 'message', 'atUs', 'cause')),
    reasons: outcome.reasons.map((reason) => ({ ...reason, message: reasonText(reason) })),
    ...pick(outcome, 'checks', 'operations', 'exercised'),
    ...(outcome.methodResults && { methodResults: withoutScripts(outcome.methodResults) }),
    ...pick(
      outcome,
      'idleFault',
      'missingFeatures',
      'availability',
      'messages',
      'syncs',
      'figures',
      'exposed',
    ),
    ...pick(
      outcome,
      'nondeterminismSource',
      'unsupported',
      'unhealthy',
      'undelivered',
      'handled',
      'sometimes',
      'reportedFacts',
      'isAborted',
      'isCutShort',
    ),
  };
}

/** Each finding has its own script. */
const withoutScripts = ({ scripts: _, ...results }: MethodResults) => results;

export function jsonFinding(scenario: string, finding: ReportedFinding): JsonFinding {
  const { outcome, run, shrunk } = finding;
  return {
    scenario,
    ...pick(outcome, 'seed', 'violations'),
    ...pick(
      finding,
      'replay',
      'cause',
      'seeds',
      'unexamined',
      'accepted',
      'isOpen',
      'repeatedAs',
      'sources',
      'guide',
    ),
    ...(shrunk !== undefined && { shrunk: jsonShrunk(shrunk) }),
    ...pick(finding, 'settings', 'excludedBy', 'reliance', 'counterexample', 'decisions'),
    ...(run?.outcome.record !== undefined && { run: jsonRun(run, run.outcome.record) }),
  };
}

function jsonShrunk({
  scenario,
  seed,
  outcome,
  check,
  draws,
  rareOrders,
  ...shrunk
}: Shrunk): JsonFinding['shrunk'] {
  return { ...shrunk, wallMs: Math.round(shrunk.wallMs) };
}

function jsonRun(
  { scenario, seed, outcome }: NonNullable<Finding['run']>,
  { tape, codeLines: _lines, ...record }: RunRecord,
): JsonRun {
  const { record: _, ...facts } = outcome;
  const choices = jsonTape(tape);
  return { scenario, seed, fingerprint: outcome.fingerprint, outcome: facts, ...record, choices };
}

/** Random choices by label and ordinal. */
export const jsonTape = (tape: RunRecord['tape']) =>
  Object.fromEntries([...tape].map(([label, values]) => [label, Object.fromEntries(values)]));

export function jsonSweep(result: Result): JsonSweep {
  const { sweep } = result;
  return {
    ...pick(sweep, 'scenario', 'file', 'verdict'),
    expected: sweep.expected && isGood(statusOf(result)),
    reasons: sweep.reasons.map((reason) => ({ ...reason, message: sweepReasonText(reason, result.plugins) })),
    ...pick(
      sweep,
      'checks',
      'unsentOperations',
      'notGuaranteed',
      'guarantees',
      'knownBugs',
      'medians',
      'availability',
      'coverage',
      'methodResults',
      'explored',
      'abandoned',
      'sometimes',
      'metrics',
    ),
    seeds: sweep.outcomes.length,
    seedsAsked: result.seedsAsked,
    wallMs: Math.round(result.wallMs),
    ...pick(result, 'nondeterministic', 'stopped'),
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
