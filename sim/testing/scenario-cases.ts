/**
 * The cases of `assertHolds` that are no plain seeds of one scenario. In a scenario with arbitraries, each seed decides those values, and
 * then runs as it would in `skerry run`. A failure that only its test can replay is saved in `__skerry__`, with a scenario of its own.
 */
import { isDeepStrictEqual } from 'node:util';
import { isNew, type Result } from '../../reports/index.ts';
import type { Finding, Outcome, Scenario } from '../engine/index.ts';
import { focusedOn } from '../engine/run/judging/causes.ts';
import { hasRandomFaults } from '../engine/scenario/scenario.ts';
import { methodOf } from '../engine/search/method.ts';
import { seedsBetween } from '../engine/search/seeds.ts';
import { hadFaults } from '../engine/search/unproven.ts';
import { withVariable } from '../platform/shell.ts';
import type { AcceptedFindings } from '../sweep/findings/accepted-findings.ts';
import { untoleratedIn } from '../sweep/findings/identity.ts';
import type { Examiner } from '../sweep/findings/triage.ts';
import { loadAcceptedFindings } from '../sweep/load/accepted-findings.ts';
import type { Loaded } from '../sweep/load/load.ts';
import { examinerOf, isWorthShrinking } from '../sweep/runner/examine.ts';
import type { FinishedSeed } from '../sweep/runner/loop.ts';
import { runOne, runUntil } from '../sweep/runner/one-run.ts';
import { callingThread } from '../sweep/runner/perform.ts';
import { jobOf, withPlaces } from '../sweep/runner/sweep.ts';
import { tryWorkload } from '../sweep/runner/trial.ts';
import { type JobRunner, WorkerPool } from '../sweep/runner/worker-pool.ts';
import { adaptedCase } from './adapted-plan.ts';
import { type Cases, type CountedRuns, furtherSeedsMax, mayFailTest, runCases, runWith } from './cases.ts';
import { identifyTest, showTrace, testCommand } from './commands.ts';
import { type CurrentTest, currentTest } from './current-test.ts';
import { type DrawnValues, Draws, isArbitrary } from './draws.ts';
import { warnOnce } from './exits.ts';
import { evidenceIn, isHopeless } from './generated-evidence.ts';
import {
  asScenarioError,
  type Input,
  type InputOptions,
  ScenarioError,
  type ScenarioValue,
} from './input.ts';
import type { TestCall } from './location.ts';
import { reportOrphans } from './orphans.ts';
import {
  countWorkers,
  runTest,
  type TestKind,
  type TestOptions,
  TestReport,
  type TestResult,
  warnAbout,
} from './run-test.ts';
import { identityOf, type SavedFailure, SavedFailures } from './saved-failures.ts';
import { seedInFocus, seedsFor } from './seeds.ts';
import { loadForTest } from './test-inputs.ts';

type AssertOptions = TestOptions & InputOptions;

/** Parts without an arbitrary are not copied, so protocols and checks keep their identity. */
function withValues(
  written: unknown,
  draw: (arbitrary: never) => unknown,
  parents: readonly unknown[] = [],
): unknown {
  if (typeof written !== 'object' || written === null || parents.includes(written)) return written;
  if (isArbitrary(written)) return draw(written as never);
  const parts = Object.entries(written).map(
    ([key, part]) => [key, withValues(part, draw, [...parents, written]), part] as const,
  );
  if (parts.every(([, value, part]) => Object.is(value, part))) return written;
  return Object.assign(
    Array.isArray(written) ? [] : {},
    Object.fromEntries(parts.map(([key, value]) => [key, value])),
  );
}

/** A simpler value changes the whole run, so the seed that has failed may now miss the bug. The following seeds get a chance, too. */
const seedsWhileShrinking = { randomFaults: 10, givenFaults: 2 };
const shrinkingRunsMax = 300;
/** At most so many seeds take the place of uneventful ones. */
const replacementsMax = 100_000;

/** A scenario with the values that were drawn for it. */
interface Drawn extends Input {
  readonly draws: Draws;
}

interface ScenarioRun extends Drawn, FinishedSeed {
  /** Set if it replays a saved failure: the test's own scenario, by which its findings are accepted. */
  readonly savedBy?: Loaded;
}

export class ScenarioCases implements Cases<SavedFailure<Scenario>, ScenarioRun> {
  readonly #call: TestCall;
  readonly #test: CurrentTest;
  readonly #written: unknown;
  readonly #options: AssertOptions;
  readonly #isGenerated: boolean;
  readonly #saved: SavedFailures<Scenario>;
  readonly #workers = new WorkerPool();
  #acceptedFindings!: AcceptedFindings;
  /** If the next scenario is the same, it is not loaded and measured again. */
  #latest: (Input & { readonly value: unknown }) | undefined;
  /** The hashes of the scenarios that have been tried out. */
  readonly #tried = new Set<string>();
  /** How many runs must have been judged. Zero if the test asks for one particular run. */
  #wanted = 0;
  /** By the outcome of their findings: the reports on the failures that were examined. */
  readonly #reports = new Map<Outcome, TestReport>();
  /** The result of a scenario that has needed a sweep of its own, and has ended the test. */
  #ending: TestResult | undefined;
  /** What the latest sweep has tried, if it has passed. */
  #passText: string | undefined;

  /** To be called while the test is the current one. */
  constructor(call: TestCall, written: unknown, options: AssertOptions) {
    [this.#call, this.#written, this.#options] = [call, written, options];
    this.#isGenerated = withValues(written, () => null) !== written;
    this.#test = currentTest(call);
    this.#saved = new SavedFailures(this.#test, identityOf([written, options.set]));
  }

  /**
   * Returns the result of the test. Undefined if it has passed in several sweeps.
   * @throws ScenarioError
   */
  async run(): Promise<TestResult | undefined> {
    const result = await this.#search();
    if (result?.ok === false) return result;
    reportOrphans(this.#test, this.#saved);
    if (this.#passText !== undefined) await this.#test.annotate(this.#passText);
    return result;
  }

  async #search(): Promise<TestResult | undefined> {
    const first = await this.#load({ seed: '1', paths: [] });
    const saved =
      first.loaded.isInMemory && seedInFocus() === undefined
        ? await this.#saved.read(warnOnce, async (failure) =>
            adaptedCase(failure, (await this.#load(failure.drawn)).loaded),
          )
        : [];
    if (this.#isGenerated) return this.#runCases(saved, this.#seedsOf(first.loaded.scenario));
    const again = saved.length === 0 ? undefined : await this.#runCases(saved, []);
    return again?.verdict === 'failed'
      ? again
      : runTest(this.#call, first, { bail: true, ...this.#options }, this.#kindOf(first));
  }

  /** Plain numbers, since the strategy of each depends on the scenario that it draws. */
  #seedsOf(scenario: Scenario): string[] {
    const numbers = seedsFor(this.#options, { ...scenario, seeds: [] }).map((seed) =>
      Number.parseInt(seed, 10),
    );
    if (numbers.some(Number.isNaN))
      throw new RangeError('the seeds of a scenario with arbitraries must be numbers');
    if ((this.#options.seed ?? seedInFocus()) === undefined) this.#wanted = numbers.length;
    return numbers.map(String);
  }

  async #runCases(
    saved: readonly SavedFailure<Scenario>[],
    seeds: readonly string[],
  ): Promise<TestResult | undefined> {
    await using _workers = this.#workers;
    const acceptedFindings = await loadAcceptedFindings().catch(asScenarioError);
    this.#acceptedFindings = acceptedFindings;
    const length = Math.min(replacementsMax, furtherSeedsMax * this.#wanted);
    const forEvidence = Array.from({ length }, (_, at) => String(Number(seeds.at(-1)) + 1 + at));
    const { result, runs } = await runCases(this, { saved, seeds, forEvidence, acceptedFindings }).catch(
      asScenarioError,
    );
    this.#options.signal?.throwIfAborted();
    // A saved failure that is tolerated decides nothing.
    const last = result.sweep.verdict === 'failed' ? runs.at(-1) : runs.findLast(({ savedBy }) => !savedBy);
    return this.#ending ?? (last && this.#reportOn(result, last).on(result, [last.outcome.seed]));
  }

  #reportOn({ scenario, findings }: Result, last: ScenarioRun): TestReport {
    const failure = findings.find((finding) => isNew(scenario, finding));
    return (failure && this.#reports.get(failure.outcome)) ?? this.#newReport(last);
  }

  #newReport(run: ScenarioRun): TestReport {
    const notes = [`this failure was saved in ${this.#saved.file}, and was the only run`];
    const [options, kind] = run.savedBy
      ? [{ seed: run.outcome.seed, shrink: false }, { notes }]
      : [this.#options, this.#kindOf(run)];
    return new TestReport(this.#call, run, options, kind, this.#acceptedFindings);
  }

  /** The report of a failure has its values. One that only the test can replay is saved, both before and after shrinking. */
  #kindOf({ loaded, draws }: Drawn): TestKind {
    const [saved, { drawn }] = [this.#saved, draws];
    const command = withVariable('SKERRY_SEED', drawn.seed, testCommand(this.#call));
    return {
      onPass: (text) => {
        this.#passText = text;
      },
      ...(this.#isGenerated && { command, values: draws.texts }),
      ...(loaded.isInMemory && {
        onFailure: (seed) => saved.save({ seed, drawn }, draws.generatedTexts, 'it has not been shrunk'),
        onExamined({ outcome, shrunk }) {
          const { seed, violations } = shrunk?.outcome ?? outcome;
          saved.save(
            { seed, drawn, plan: shrunk?.scenario },
            draws.generatedTexts,
            violations[0]?.message ?? '',
          );
          return saved.problem ?? `saved in ${saved.file}, from where it runs first next time`;
        },
      }),
    };
  }

  /** @throws ScenarioError */
  async #load(drawn: DrawnValues): Promise<Drawn> {
    const draws = new Draws(drawn);
    const value = withValues(this.#written, (arbitrary) => draws.next(arbitrary));
    if (this.#latest === undefined || !isDeepStrictEqual(value, this.#latest.value)) {
      const { loaded, file } = await loadForTest(this.#call, value as ScenarioValue, this.#options);
      // With one owner, a smaller failure replaces the file of a larger one.
      const input = this.#isGenerated
        ? { loaded: { ...loaded, owner: identifyTest(this.#call) } }
        : { loaded, ...(file && { file }) };
      this.#latest = { ...input, value };
    }
    return { ...this.#latest, draws };
  }

  #poolFor(input: Input): JobRunner {
    return countWorkers(input, this.#options) === 0 ? callingThread : this.#workers;
  }

  /** @param isFirst as in any sweep, only the first seed runs twice by default */
  async #run(drawn: Drawn, seed: string, isFirst = false): Promise<ScenarioRun> {
    const { twice, signal } = this.#options;
    const job = jobOf(seed, isFirst, { checkDeterminism: twice === true, runsOnce: twice === false });
    const result = await runUntil(signal, drawn.loaded, job, { pool: this.#poolFor(drawn) }, false);
    signal?.throwIfAborted();
    const { outcome, difference } = result!;
    return { ...drawn, outcome: withPlaces(outcome, drawn.loaded), ...(difference && { difference }) };
  }

  async replay(failure: SavedFailure<Scenario>): Promise<ScenarioRun> {
    const { seed, drawn, plan } = failure;
    const { loaded, draws } = await this.#load(drawn);
    const run = await this.#run({ loaded: { ...loaded, scenario: plan ?? loaded.scenario }, draws }, seed);
    const isDisarmed = Boolean(plan?.faults.length) && !hadFaults(run.outcome);
    if (run.outcome.verdict !== 'failed')
      for (const text of this.#saved.doubtsAbout(failure, draws, isDisarmed)) warnOnce(text);
    return { ...run, savedBy: { ...loaded } };
  }

  /** A scenario that is drawn for the first time is also tried out, and runs its pinned seeds. */
  async *runsOf(given: string): AsyncGenerator<ScenarioRun> {
    if (this.#ending !== undefined) return;
    const number = String(Number.parseInt(given, 10));
    const drawn = await this.#load({ seed: number, paths: [] });
    const { loaded } = drawn;
    const [isFirst, isUntried] = [this.#tried.size === 0, !this.#tried.has(loaded.hash)];
    this.#tried.add(loaded.hash);
    if (choosesOwnSeeds(loaded)) return isUntried ? this.#sweep(drawn) : undefined;
    if (isUntried) await tryWorkload(loaded, { pool: this.#poolFor(drawn) }, this.#options.signal, warnAbout);
    for (const pinned of isUntried ? loaded.scenario.seeds : []) yield this.#run(drawn, pinned);
    const [seed] = given === number ? seedsBetween(Number(number), Number(number), loaded.scenario) : [given];
    const run = await this.#run(drawn, seed!, isFirst);
    if (seedInFocus() !== undefined) await showTrace(loaded, seed!);
    yield run;
  }

  async #sweep(drawn: Drawn): Promise<void> {
    const { seed: _, ...options } = this.#options;
    const seeds = seedsFor({}, drawn.loaded.scenario, {});
    const result = await runTest(
      this.#call,
      drawn,
      { ...options, bail: true },
      { ...this.#kindOf(drawn), seeds },
    );
    if (!result.ok) this.#ending = result;
  }

  isHopeless = isHopeless;

  subjectOf(run?: ScenarioRun): Loaded {
    return run?.savedBy ?? (run ?? this.#latest!).loaded;
  }

  evidenceIn(runs: readonly ScenarioRun[]): CountedRuns {
    const outcomes = runs.map(({ outcome }) => outcome);
    if (this.#wanted === 0) return { outcomes, doubts: [], mayGrow: false };
    const evidence = evidenceIn(this.subjectOf(runs.at(-1)).scenario, outcomes, this.#wanted);
    return this.#ending === undefined ? evidence : { ...evidence, mayGrow: false };
  }

  /** Shrinks the values of a failure, and leaves the rest to the examiner of the scenario that results. */
  examinerOf(runs: readonly ScenarioRun[]): Examiner {
    const [{ loaded, savedBy }] = runs as [ScenarioRun];
    const examinerFor = (report: TestReport) =>
      examinerOf(report.loaded, report.examination(this.#poolFor(report)));
    const what = savedBy || this.#options.shrink === false ? 'nothing' : 'unexpected';
    return {
      isWorthShrinking: (outcome) =>
        isWorthShrinking(loaded, outcome, { what, budget: {} }) &&
        mayFailTest(loaded, outcome, this.#acceptedFindings),
      examine: async (outcome, shrinks, knownCauses): Promise<Finding> => {
        const found = { ...runWith(runs, outcome), outcome };
        // A run that hangs would take seconds each time.
        const simplest = shrinks && !outcome.isAborted ? await this.#withSimplerValues(found) : found;
        const report = this.#newReport(simplest);
        const finding = await examinerFor(report).examine(simplest.outcome, shrinks, knownCauses);
        this.#reports.set(finding.outcome, report);
        return finding;
      },
      save: (finding) => examinerFor(this.#reports.get(finding.outcome)!).save(finding),
      commandFor: () => testCommand(this.#call),
      mayGoOn: () => !this.#options.signal?.aborted,
    };
  }

  /** A failure that looks accepted keeps its values. */
  async #withSimplerValues(found: ScenarioRun): Promise<ScenarioRun> {
    const { check } = found.outcome.violations[0]!;
    const violationIn = ({ loaded, outcome }: ScenarioRun) =>
      untoleratedIn(loaded, outcome, this.#acceptedFindings).find((violation) => violation.check === check);
    if (violationIn(found) === undefined) return found;
    this.#kindOf(found).onFailure?.(found.outcome.seed);
    let [best, runs] = [found, 0];
    const fails = async (values: DrawnValues) => {
      // A simpler value that is invalid must not take the place of the failure.
      const simpler = await this.#load(values).catch((error) =>
        error instanceof ScenarioError ? undefined : Promise.reject(error),
      );
      runs += 1;
      if (simpler === undefined) return undefined;
      const [{ scenario }, { seed }] = [simpler.loaded, best.outcome];
      const number = Number.parseInt(seed, 10) || 1;
      const count = seedsWhileShrinking[hasRandomFaults(scenario) ? 'randomFaults' : 'givenFaults'];
      for (const other of new Set([seed, ...seedsBetween(number + 1, number + count - 1, scenario)])) {
        runs += 1;
        const { outcome } = await runOne(
          simpler.loaded,
          { type: 'run', seed: other },
          { pool: callingThread },
        );
        const violation = violationIn({ ...simpler, outcome });
        if (violation === undefined) continue;
        best = { ...simpler, outcome: focusedOn(outcome, violation) };
        return simpler.draws;
      }
      return undefined;
    };
    await found.draws.shrink(fails, () => runs >= shrinkingRunsMax || this.#options.signal?.aborted === true);
    return best;
  }
}

/** Whether no single seed can judge a scenario. It then gets a whole sweep. */
function choosesOwnSeeds(loaded: Loaded): boolean {
  const { expect, regression } = loaded.scenario;
  return expect.verdict === 'failed' || regression !== undefined || methodOf(loaded).chooser !== undefined;
}
