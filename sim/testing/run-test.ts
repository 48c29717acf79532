/** Gives the scenario of a test to the runner, and puts its result into the words of a failing test. */

import { availableParallelism } from 'node:os';
import {
  causeText,
  type FailureGroup,
  groupFailures,
  isGood,
  isNew,
  printableLines,
  type ReportedFinding,
  type Result,
  type SuggestedCommand,
  statusOf,
  sweepFailureText,
  testFailureText,
} from '../../reports/index.ts';
import { reportPluginsOf } from '../../reports/plugin.ts';
import { adviceOn } from '../../reports/terminal/advice.ts';
import { renameText } from '../../reports/terminal/findings.ts';
import { sweepReasonText } from '../../reports/words/reasons.ts';
import type { Finding, Nondeterminism, Outcome, Sweep, Violation } from '../engine/index.ts';
import { type Problem, problemLines } from '../engine/scenario/problem.ts';
import { withVariable } from '../platform/shell.ts';
import { masked } from '../programs/secrets/secrets.ts';
import type { AcceptedFindings } from '../sweep/findings/accepted-findings.ts';
import { isUnexpected, looksTolerated } from '../sweep/findings/identity.ts';
import { loadAcceptedFindings } from '../sweep/load/accepted-findings.ts';
import type { Loaded } from '../sweep/load/load.ts';
import { type ExamineOptions, seedCommand } from '../sweep/runner/examine.ts';
import { callingThread } from '../sweep/runner/perform.ts';
import { type RunnerOrders, runScenarios } from '../sweep/runner/scenarios.ts';
import { type JobRunner, WorkerPool } from '../sweep/runner/worker-pool.ts';
import { identifyTest, showTrace, testCommand } from './commands.ts';
import { warnOnce } from './exits.ts';
import { asScenarioError, type Input } from './input.ts';
import type { TestLocation } from './location.ts';
import { type SeedOptions, seedInFocus, seedsFor, seedsText } from './seeds.ts';
import { differenceLines, scenarioPassText, warningsOfPass } from './warnings.ts';

/** The reasons whose advice also suits a test, whose scenario may have no file. */
const alwaysAdvised = ['untested-routes', 'hidden-by-finding', 'ended-at-finding', 'stale-acceptance'];

export interface TestOptions extends SeedOptions {
  /**
   * The number of workers. Use 0 to run the scenario in the calling thread, which is required if you pass the protocol as an
   * object. Default: 0 for a scenario object, and one worker per processor for a scenario file.
   */
  readonly jobs?: number;
  /**
   * A time budget in real milliseconds, after which no new seeds start. If you set a budget and the scenario has random faults,
   * skerry also branches from runs that reached rare sometimes assertions.
   */
  readonly budgetMs?: number;
  /** Whether to stop at the first failing seed. `assertHolds` does by default. */
  readonly bail?: boolean;
  /**
   * Controls the determinism check, which runs a seed twice and compares the runs. Use `true` to check every seed, or `false` to
   * check none. By default, only the first seed is checked.
   */
  readonly twice?: boolean;
  /** Whether to shrink the first failure, which takes up to 1,000 additional runs. Default: `true`. */
  readonly shrink?: boolean;
  /**
   * Aborting this signal stops the runs and any shrinking, and rejects the promise with the signal's reason. Pass your test's
   * signal so that a test that times out does not keep running.
   */
  readonly signal?: AbortSignal | undefined;
}

/** The result of running a scenario as a test. */
export interface TestResult extends Sweep {
  /** Whether the scenario had the expected verdict (`passed` by default) and every run was deterministic. */
  readonly ok: boolean;
  /** The seeds that failed unexpectedly, or that violated a check other than the expected one. */
  readonly failing: readonly string[];
  /**
   * The seeds that behaved differently when they were run twice. If a run used real time or randomness, its outcome has a
   * `nondeterminismSource`.
   */
  readonly nondeterministic: readonly Nondeterminism[];
  /**
   * The most severe finding or, if there is none, the first run responsible for the result. If the run violated a check, this
   * includes the paths to its failure file and HTML report. Absent if `ok` is true.
   */
  readonly failure?: Finding & Pick<ReportedFinding, 'file' | 'page'>;
  /** One entry for each distinct bug, most severe first. This includes warnings and findings accepted in `skerry-accepted.yaml`. */
  readonly findings: readonly FailureGroup[];
  /** A human-readable explanation, which `assertHolds` uses as its error message. Empty if `ok` is true. */
  readonly text: string;
  /** Commands that reproduce the failure. Empty if `ok` is true. */
  readonly commands: readonly SuggestedCommand[];
}

/** How kinds of tests differ. */
export interface TestKind {
  /** Runs exactly these seeds, whatever the options and the environment say. */
  readonly seeds?: readonly string[];
  /** Whether the test's error states this violation itself. */
  isStated?(violation: Violation): boolean;
  /** The values of its arbitraries, and further lines for the report of a failure. */
  readonly values?: readonly string[];
  readonly notes?: readonly string[];
  /** Is given the line that says what a pass has tried. */
  onPass?(text: string): void;
  /** Is called before a failure is shrunk. */
  onFailure?(seed: string): void;
  /** Is called with the failure that is reported, and returns a line for that report. */
  onExamined?(finding: Finding): string;
  /** The command that repeats a failure, if that does not follow from the seed of its run. */
  readonly command?: string;
}

/** Smaller than that of the command line, because tests have timeouts. Events and runs make the result the same on every machine. */
const shrinkBudget = { runs: 1_000, events: 500_000, wallMs: 30_000 };

export async function runTest(
  location: TestLocation,
  input: Input,
  options: TestOptions,
  kind: TestKind = {},
): Promise<TestResult> {
  const acceptedFindings = input.loaded.hooks
    ? undefined
    : await loadAcceptedFindings().catch(asScenarioError);
  const report = new TestReport(location, input, options, kind, acceptedFindings);
  const { loaded } = report;
  const seeds = kind.seeds ?? seedsFor(options, loaded.scenario);
  const jobs = countWorkers(input, options);
  await using workers = new WorkerPool();
  const hasDefaultSeeds = (options.seed ?? options.seeds ?? seedInFocus()) === undefined;
  const isOneRun = (options.seed ?? seedInFocus()) !== undefined;
  const results = runScenarios([{ loaded, seeds, hasDefaultSeeds, isOneRun }], {
    ...report.examination(jobs === 0 ? callingThread : workers),
    jobs,
    ...(options.bail !== undefined && { bail: options.bail }),
    budgetMs: options.budgetMs,
    checkDeterminism: options.twice ?? false,
    runsOnce: options.twice === false,
    skipsExpected: true,
  });
  const { value } = await results.next().catch(asScenarioError);
  options.signal?.throwIfAborted();
  if ((options.seed ?? kind.seeds) === undefined && isOneRun) await showTrace(loaded, seeds[0]!);
  return report.on(value.result, seeds);
}

export const warnAbout = (problem: Problem): void => warnOnce(printableLines(problemLines(problem)));

/** Says how the failures of one scenario are examined for its test, and puts its result into words. */
export class TestReport {
  /** The scenario, with the test as the owner of its failure files. */
  readonly loaded: Loaded;
  readonly #location: TestLocation;
  readonly #file: string | undefined;
  readonly #options: TestOptions;
  readonly #kind: TestKind;
  readonly #acceptedFindings: AcceptedFindings | undefined;
  /** What has gone wrong while a failure was examined. */
  readonly #mishaps: string[] = [];

  constructor(
    location: TestLocation,
    { loaded, file }: Input,
    options: TestOptions,
    kind: TestKind,
    acceptedFindings: AcceptedFindings | undefined,
  ) {
    this.loaded = {
      owner: file === undefined ? `${identifyTest(location)} > ${loaded.hash}` : undefined,
      ...loaded,
    };
    [this.#location, this.#file, this.#options] = [location, file, options];
    [this.#kind, this.#acceptedFindings] = [kind, acceptedFindings];
  }

  examination(pool: JobRunner): ExamineOptions & Pick<RunnerOrders, 'listener'> {
    const [{ name, isInMemory, catalogue }, { signal, shrink }] = [this.loaded, this.#options];
    return {
      pool,
      acceptedFindings: this.#acceptedFindings,
      shrink: { what: shrink === false ? 'nothing' : 'unexpected', budget: shrinkBudget },
      ...(signal && { signal }),
      ...(isInMemory && {
        describeTest: (finding) => ({
          command: this.#commandFor(finding.outcome.seed),
          report: testFailureText({
            name,
            finding: masked(finding),
            seeds: 1,
            commands: [],
            plugins: reportPluginsOf(catalogue),
          }),
        }),
      }),
      listener: {
        warned: warnAbout,
        shrinking: (subject, seed, outcome) => {
          if (!looksTolerated(subject, outcome, this.#acceptedFindings)) this.#kind.onFailure?.(seed);
          return { show() {}, stop() {} };
        },
        notRepeated: (_, error) => this.#mishaps.push(`it could not be repeated: ${error.message}`),
        notSaved: (_, error) => this.#mishaps.push(`it could not be saved: ${(error as Error).message}`),
      },
    };
  }

  #commandFor(seed: string): string {
    const whole = testCommand(this.#location);
    return (
      this.#kind.command ??
      (this.#options.seed === undefined ? withVariable('SKERRY_SEED', seed, whole) : whole)
    );
  }

  /** Prints the warnings of a result that is ok. */
  on(unmasked: Result, seeds: readonly string[]): TestResult {
    const [{ loaded }, location, file, options, kind] = [
      this,
      this.#location,
      this.#file,
      this.#options,
      this.#kind,
    ];
    const [result, { name, scenario }, whole] = [masked(unmasked), loaded, testCommand(location)];
    const { sweep, findings, nondeterministic } = result;
    const fresh = findings.filter((finding) => isNew(scenario, finding));
    const isToBlame = (outcome: Outcome) =>
      !looksTolerated(loaded, outcome, this.#acceptedFindings) ||
      fresh.some((finding) => finding.outcome.seed === outcome.seed);
    const failing = sweep.outcomes.filter(
      (outcome) => sweep.verdict === 'failed' && isUnexpected(scenario, outcome) && isToBlame(outcome),
    );
    const common = {
      ...sweep,
      file: file ?? location.file ?? name,
      ok: isGood(statusOf(result)),
      failing: failing.map(({ seed }) => seed),
      findings: groupFailures([result]),
      nondeterministic,
    };
    for (const text of common.ok ? warningsOfPass(name, loaded, result) : []) warnOnce(text);
    if (statusOf(result) === 'passed') kind.onPass?.(scenarioPassText(result));
    if (common.ok) return { ...common, text: '', commands: [] };

    const range =
      kind.seeds !== undefined || seeds.length < 2 ? undefined : seedsText(seeds, options, scenario);
    const all = {
      what: 'the whole test',
      command: range === undefined ? whole : withVariable('SKERRY_SEEDS', range, whole),
    };
    const blamed = findBlamed(result, [...fresh.map(({ outcome }) => outcome), ...failing]);
    if (blamed === undefined) {
      const advice = sweep.reasons
        .filter(({ type }) => scenario.regression !== undefined || alwaysAdvised.includes(type))
        .flatMap((reason) => adviceOn(reason, result) ?? []);
      return {
        ...common,
        text: sweepFailureText(
          name,
          sweep.verdict,
          [...sweep.reasons.map((reason) => sweepReasonText(reason, result.plugins)), ...advice],
          [all],
        ),
        commands: [all],
      };
    }
    const { seed, nondeterminismSource, verdict, violations } = blamed;
    const saved = findings.find(({ outcome }) => outcome.seed === seed);
    const failure = saved ?? { outcome: blamed };
    const outside = saved?.file === undefined ? file && seedCommand(loaded, seed) : saved.replay;
    const commands = [
      {
        what: kind.command === undefined ? 'this seed again' : 'this scenario again',
        command: this.#commandFor(seed),
      },
      outside === undefined || loaded.isInMemory
        ? all
        : { what: 'without the test', command: `npx ${outside}` },
    ].filter(({ command }, index, [first]) => index === 0 || command !== first!.command);
    const [differing] = nondeterministic;
    if (differing !== undefined && nondeterminismSource === undefined) {
      const reasons = differenceLines(differing);
      return {
        ...common,
        failure,
        commands,
        text: sweepFailureText(name, 'inconclusive', reasons, commands),
      };
    }
    const text = testFailureText({
      name,
      finding: failure,
      plugins: result.plugins,
      seeds: seeds.length,
      commands,
      values: kind.values,
      isStated: violations[0] !== undefined && kind.isStated?.(violations[0]) === true,
      warnings: [
        ...this.#mishaps,
        ...(kind.notes ?? []),
        ...(verdict === 'failed' && kind.onExamined ? [kind.onExamined(failure)] : []),
        ...fresh.flatMap(({ renamed }) =>
          renamed && !loaded.isInMemory ? renameText(renamed.entry.finding, `npx ${renamed.command}`) : [],
        ),
        ...fresh.slice(1).map(({ cause, replay }) => `also found: ${causeText(cause!)} (${replay})`),
      ],
    });
    return { ...common, failure, text, commands };
  }
}

export function countWorkers({ loaded, file }: Input, { jobs }: TestOptions): number {
  if (!loaded.isInMemory)
    return jobs ?? (file === undefined && !loaded.isRealTime ? 0 : availableParallelism());
  if (jobs === undefined || jobs === 0) return 0;
  throw new RangeError(
    'a protocol, workload, check or model that is passed as a value cannot run in worker threads: omit jobs, or pass a module path',
  );
}

/** Nondeterminism comes first, because it makes every other result doubtful. */
function findBlamed(
  { sweep: { outcomes, verdict }, nondeterministic }: Result,
  failing: readonly Outcome[],
): Outcome | undefined {
  return (
    outcomes.find(({ seed }) => seed === nondeterministic[0]?.seed) ??
    outcomes.find(({ nondeterminismSource }) => nondeterminismSource !== undefined) ??
    failing[0] ??
    outcomes.find(({ unsupported }) => unsupported !== undefined) ??
    outcomes.find((outcome) => verdict === 'inconclusive' && outcome.verdict === verdict)
  );
}
