/** One call of `simulate`: hands its cases to the loop over seeds, and turns the result into an error or into warnings. */
import { isNew, printableLines, type Result, traceLines } from '../../../reports/index.ts';
import type { Difference, Finding, Outcome } from '../../engine/index.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import type { AcceptedFindings } from '../../sweep/findings/accepted-findings.ts';
import { looksTolerated, untoleratedIn } from '../../sweep/findings/identity.ts';
import type { Examiner } from '../../sweep/findings/triage.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { discard } from '../calling-property.ts';
import { type Cases, type CountedRuns, furtherSeedsMax, mayFailTest, runCases, runWith } from '../cases.ts';
import { print } from '../exits.ts';
import type { TestLocation } from '../location.ts';
import { reportOrphans } from '../orphans.ts';
import type { SavedFailure, SavedFailures, TestCase } from '../saved-failures.ts';
import { seedInFocus } from '../seeds.ts';
import { warningsOfPass } from '../warnings.ts';
import { countingAssertions } from './assertions.ts';
import { failureError, inconclusiveError, outsideState, unprovenError } from './failure.ts';
import { evidenceIn, gapTexts, lastingGapTexts } from './gaps.ts';
import type { AnyOptions } from './options.ts';
import { otherFindings } from './other-findings.ts';
import { passText, triedIn } from './pass.ts';
import type { Property } from './property.ts';
import type { Runner } from './runner.ts';
import { caseOf, isHopeless, type Search, type TestRun } from './search.ts';

export interface TestParts<Plan> {
  readonly location: TestLocation;
  readonly loaded: Loaded;
  readonly runner: Runner;
  readonly search: Search<Plan>;
  readonly saved: SavedFailures<Plan>;
  readonly acceptedFindings: AcceptedFindings;
  readonly seeds: readonly string[];
  /** How many seeds each call of a property runs. */
  readonly seedsPerCall: number;
  readonly options: AnyOptions;
  /** Tells the user something that does not fail the test. */
  warn(text: string): void;
}

export class SimulatedTest<Plan> implements Cases<TestCase<Plan>, TestRun<Plan>> {
  readonly #parts: TestParts<Plan>;
  /** The property of fast-check that has made this call. */
  readonly #property: Property<Plan> | undefined;
  /** Whether the test has yet to be tried out, and one of its seeds to be repeated. A property does that in its first call. */
  readonly #isFirst: boolean;
  #trial: Promise<void> | undefined;
  /** The runs of saved failures, each with its failure. */
  readonly #replayed = new Map<TestRun<Plan>, TestCase<Plan>>();
  /** By the outcome of its finding: what makes the error for a failure that has been examined. */
  readonly #errors = new Map<Outcome, () => Error>();

  /** The lines for the failures besides the one that is reported. */
  #otherFindings: readonly string[] = [];

  constructor(parts: TestParts<Plan>, property?: Property<Plan>) {
    [this.#parts, this.#property, this.#isFirst] = [parts, property, !property?.hasBegun];
  }

  /** @throws SimulationError, or in a property the error that has fast-check discard its values */
  run(): Promise<void> {
    const property = this.#property;
    return countingAssertions(() => {
      if (property !== undefined) return this.#runAsCall(property);
      return seedInFocus() === undefined ? this.#runAll() : this.#runInFocus();
    });
  }

  /** The saved failures that can run under the options that the test has now. */
  #savedFailures(): Promise<TestCase<Plan>[]> {
    const { saved, search, warn } = this.#parts;
    return saved.read(warn, async (failure) => search.adapt(failure));
  }

  async #runAll(): Promise<void> {
    const { search, loaded, location, seeds, options, acceptedFindings, runner, saved } = this.#parts;
    const last = Number.parseInt(seeds.at(-1)!, 10) || 0;
    const forEvidence = search.seedsBetween(last + 1, last + furtherSeedsMax);
    const { result, runs } = await runCases(this, {
      saved: await this.#savedFailures(),
      seeds,
      forEvidence,
      acceptedFindings,
    });
    if (result.sweep.verdict === 'failed') this.#otherFindings = await this.#findOthers(runs);
    const error = this.#failureIn(result, runs) ?? this.#flawIn(result, runs);
    if (error !== undefined) throw error;
    if (result.sweep.verdict !== 'passed') throw unprovenError(location, result);
    this.#warnOf(result, gapTexts(loaded.scenario, runs));
    reportOrphans(runner.test, saved);
    await runner.test.annotate(passText(triedIn(runs), options, result.sweep.unsentOperations));
  }

  /** @param runs they end with the first failure */
  async #findOthers(runs: readonly TestRun<Plan>[]): Promise<string[]> {
    const { seeds, runner, loaded, acceptedFindings } = this.#parts;
    const failed = runs.at(-1)!;
    if (!failed.hasFailed || this.#isOnlyRun(failed)) return [];
    const left = seeds.filter((seed) => runs.every(({ testCase }) => testCase.seed !== seed));
    const run = (seed: string) => this.#run(caseOf(seed), true);
    async function* further() {
      yield failed;
      for (const seed of left) if (!runner.test.isLate()) yield run(seed);
    }
    return otherFindings(further(), ({ outcome }) => untoleratedIn(loaded, outcome, acceptedFindings));
  }

  /** A call of a property cannot know whether it is the last, so it only counts if all runs so far would pass together. */
  async #runAsCall(property: Property<Plan>): Promise<void> {
    const { search, location, seedsPerCall, acceptedFindings } = this.#parts;
    const { failure, earlier } = property;
    const { result, runs } = await runCases(this, {
      saved: failure === undefined ? await this.#savedFailures() : search.variantsOf(failure),
      seeds: search.seedsBetween(...property.takeSeeds(seedsPerCall)),
      ...{ earlier, acceptedFindings },
    });
    const error = this.#failureIn(result, runs);
    if (error !== undefined) throw error;
    // For fast-check, that is as good as a pass while it shrinks. At any other time, it must not count as one.
    if (failure !== undefined) discard();
    const flaw = this.#flawIn(result, runs);
    if (flaw !== undefined) throw property.endedBy(flaw);
    if (this.#isFirst) this.#afterFirstCall(property);
    const fate = property.add(runs, result.sweep.verdict === 'passed');
    this.#warnOf(fate === 'passed' ? result : undefined, lastingGapTexts(property.runs));
    if (fate === 'discarded') discard();
    if (fate === 'hopeless') throw property.endedBy(unprovenError(location, result));
  }

  #afterFirstCall(property: Property<Plan>): void {
    const { runner, saved, options } = this.#parts;
    runner.test.annotateAtEnd(() => passText(property.tried, options));
    try {
      reportOrphans(runner.test, saved);
    } catch (error) {
      throw property.endedBy(error as Error);
    }
  }

  /** Runs the seed in `SKERRY_SEED`, and prints its events. A failure is then shrunk and saved like any other. */
  async #runInFocus(): Promise<void> {
    const { search, runner, location, loaded, seeds, acceptedFindings } = this.#parts;
    const seed = seeds[0]!;
    const run = await search.run(caseOf(seed), 'full');
    const { outcome } = run;
    print(
      printableLines([`seed ${seed}: ${outcome.verdict}`, ...traceLines(masked(outcome), undefined, true)]),
    );
    if (outcome.verdict !== 'inconclusive' && looksTolerated(loaded, outcome, acceptedFindings)) return;
    const again =
      run.hasFailed &&
      (await runner.muted(() => runCases(this, { saved: [], seeds: [seed], acceptedFindings })));
    throw (
      (again && this.#failureIn(again.result, again.runs)) || failureError(location, run, { seed, notes: [] })
    );
  }

  /** The error for the failure that ends the test, if there is one. */
  #failureIn({ sweep, scenario, findings }: Result, runs: readonly TestRun<Plan>[]): Error | undefined {
    if (sweep.verdict !== 'failed') return undefined;
    const [error] = findings
      .filter((finding) => isNew(scenario, finding))
      .flatMap(({ outcome }) => this.#errors.get(outcome) ?? []);
    return error?.() ?? this.#errorAsFound(runs.findLast(({ hasFailed }) => hasFailed)!);
  }

  /** The error for a run that has not been shrunk in this call. */
  #errorAsFound(run: TestRun<Plan>): Error {
    const { location, saved } = this.#parts;
    const origin = this.#isOnlyRun(run)
      ? {
          savedIn: saved.file,
          isBySeed: false,
          notes: ['this failure was saved earlier, and was the only run'],
        }
      : { notes: [] };
    return failureError(location, run, { seed: run.testCase.seed, ...origin });
  }

  /** A saved failure is reported as it is, so that a debugger stops in it. In a property it has new values, and is shrunk again. */
  #isOnlyRun(run: TestRun<Plan>): boolean {
    return this.#property === undefined && this.#replayed.has(run);
  }

  /** The error for runs that no further ones can make up for: the simulator has refused one, or one has not repeated. */
  #flawIn(result: Result, runs: readonly TestRun<Plan>[]): Error | undefined {
    const { location } = this.#parts;
    const run = runs.find(({ outcome }) => isHopeless(outcome));
    if (run !== undefined) return this.#errorAsFound(run);
    return result.nondeterministic.length > 0
      ? unprovenError(location, result, this.#property !== undefined)
      : undefined;
  }

  #warnOf(pass: Result | undefined, gaps: readonly string[]): void {
    const { runner, loaded, warn } = this.#parts;
    const name = `"${runner.test.name}"`;
    for (const gap of gaps) warn(`${name} ${gap}`);
    for (const text of pass ? warningsOfPass(name, loaded, pass) : [])
      if (this.#property?.hasTold(text) !== true) warn(text);
  }

  async replay(testCase: TestCase<Plan>): Promise<TestRun<Plan>> {
    const { search, saved, warn } = this.#parts;
    // A property has other values in each call, so it cannot expect the run that it has saved.
    const run = await (this.#property ? this.#run(testCase) : search.run(testCase, 'full'));
    this.#replayed.set(run, testCase);
    if (this.#property === undefined && !run.hasFailed)
      for (const text of saved.doubtsAbout(
        testCase as SavedFailure<Plan>,
        run.draws,
        search.isDisarmed(testCase, run),
      ))
        warn(text);
    return run;
  }

  async *runsOf(seed: string): AsyncGenerator<TestRun<Plan>> {
    if (this.#isFirst) this.#trial ??= this.#tryOut();
    await this.#trial;
    yield this.#run(caseOf(seed));
  }

  async #tryOut(): Promise<void> {
    const run = await this.#parts.search.tryOut?.();
    if (run !== undefined && isHopeless(run.outcome)) throw this.#errorAsFound(run);
  }

  /** Only the first run of a case prints anything, and none does while fast-check shrinks. */
  #run(testCase: TestCase<Plan>, isMuted = this.#property?.failure !== undefined): Promise<TestRun<Plan>> {
    const { search, runner } = this.#parts;
    return isMuted ? runner.muted(() => search.run(testCase)) : search.run(testCase);
  }

  isHopeless = isHopeless;

  /** The first run may have filled a cache in a module, so only a difference between two further ones counts. */
  async differenceOf({ testCase, outcome }: TestRun<Plan>): Promise<Difference | undefined> {
    if (!this.#isFirst) return undefined;
    const again = async () => (await this.#run(caseOf(testCase.seed), true)).outcome.fingerprint;
    const second = await again();
    const third = second === outcome.fingerprint ? second : await again();
    return second === third ? undefined : { fingerprints: [second, third] };
  }

  subjectOf(): Loaded {
    return this.#parts.loaded;
  }

  evidenceIn(runs: readonly TestRun<Plan>[]): CountedRuns {
    return evidenceIn(this.#parts.loaded, runs, this.#parts.options.meantToFail);
  }

  examinerOf(runs: readonly TestRun<Plan>[]): Examiner {
    const { loaded, runner, acceptedFindings } = this.#parts;
    return {
      // A run that hangs would take seconds each time. The error of a test only tells of the first violation of a run.
      isWorthShrinking: (outcome) =>
        !outcome.isAborted &&
        outcome.violations[0] === runWith(runs, outcome).outcome.violations[0] &&
        mayFailTest(loaded, outcome, acceptedFindings),
      examine: async (outcome, shrinks) =>
        shrinks ? this.#examine(runWith(runs, outcome), runs[0]!) : { outcome },
      // A failure is saved while it is shrunk, since the test may time out at any moment.
      save: async () => ({ replay: '' }),
      commandFor: () => '',
      mayGoOn: () => !runner.test.isLate(),
    };
  }

  /** @param first the test's first run. If that has passed but fails now, a failure says nothing about the seed that has met it */
  async #examine(failed: TestRun<Plan>, first: TestRun<Plan>): Promise<Finding> {
    if (this.#isOnlyRun(failed)) return this.#noted(failed.explain(), () => this.#errorAsFound(failed));
    const again =
      this.#property || first.hasFailed ? undefined : await this.#run(caseOf(first.testCase.seed), true);
    if (!again?.hasFailed) return this.#shrink(failed);
    const reason = `seed ${again.testCase.seed} passed at first, but now fails: ${again.outcome.violations[0]!.message}`;
    return this.#noted({ outcome: failed.outcome }, () =>
      inconclusiveError(this.#parts.location, [reason, outsideState]),
    );
  }

  /** Saves a failure, and then each smaller one. One that looks accepted is only saved if it turns out to be another bug. */
  async #shrink(failed: TestRun<Plan>): Promise<Finding> {
    const { search, saved, runner, location, loaded, acceptedFindings } = this.#parts;
    const replaced = this.#property?.failure ?? this.#replayed.get(failed);
    const save = ({ testCase, draws, outcome }: Pick<TestRun<Plan>, 'testCase' | 'draws' | 'outcome'>) =>
      saved.save(testCase, draws.generatedTexts, outcome.violations[0]!.message, replaced);
    const isKnown = ({ outcome }: TestRun<Plan>) => looksTolerated(loaded, outcome, acceptedFindings);
    const onGain = isKnown(failed) ? () => {} : save;
    onGain(failed);
    let isLate = false;
    const isStopped = () => (isLate ||= runner.test.isLate());
    const smallest = await runner.muted(() => search.shrink(failed, { isStopped, onGain }));
    // Another seed may have led from a new bug to an accepted one.
    const shown = smallest.hasFailed && (isKnown(failed) || !isKnown(smallest)) ? smallest : failed;
    const finding = shown === smallest ? shown.explain() : { outcome: failed.outcome };
    const repeated = smallest.hasFailed ? {} : { repeatedAs: smallest.outcome.fingerprint };
    return this.#noted({ ...finding, ...repeated }, () => {
      save(shown);
      if (this.#property) this.#property.failure = shown.testCase;
      const notes = [
        ...(smallest.hasFailed ? [] : [`it did not fail when it was run again; ${outsideState}`]),
        ...(isLate ? ['shrinking has stopped early, because the test was about to time out'] : []),
        ...(saved.problem === undefined ? [] : [saved.problem]),
        ...this.#otherFindings,
      ];
      const savedIn = saved.problem === undefined ? saved.file : undefined;
      return failureError(location, shown, {
        seed: failed.testCase.seed,
        notes,
        savedIn,
        isBySeed: this.#property === undefined,
      });
    });
  }

  #noted(finding: Finding, error: () => Error): Finding {
    this.#errors.set(finding.outcome, error);
    return finding;
  }
}
