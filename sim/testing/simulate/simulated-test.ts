/** The course of one call of `simulate`: its saved failures, then its seeds, and then either shrinking or the verdict on all runs. */
import { printableLines, traceLines } from '../../../reports/index.ts';
import { masked } from '../../programs/secrets/secrets.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { discard } from '../calling-property.ts';
import { print } from '../exits.ts';
import type { TestLocation } from '../location.ts';
import type { SavedFailures, TestCase } from '../saved-failures.ts';
import { seedInFocus } from '../seeds.ts';
import { warningsOfPass } from '../warnings.ts';
import { failureError, inconclusiveError } from './failure.ts';
import { gapTexts, lastingGapTexts } from './gaps.ts';
import { discardedMax, type Property } from './property.ts';
import type { Runner } from './runner.ts';
import { caseOf, isHopeless, type Search, type TestRun } from './search.ts';

export interface TestParts<Plan> {
  readonly location: TestLocation;
  readonly loaded: Loaded;
  readonly runner: Runner;
  readonly search: Search<Plan>;
  readonly saved: SavedFailures<Plan>;
  readonly seeds: readonly string[];
  /** How many seeds each call of a property runs. */
  readonly seedsPerCall: number;
  /** Whether the test leaves the choice of faults to skerry. */
  readonly hasDefaultFaults: boolean;
  /** Tells the user something that does not fail the test. */
  warn(text: string): void;
}

/** A test that shows too little with so many further seeds is taken to be unable to. */
const furtherSeedsMax = 100;
/** While fast-check shrinks, each of its values gets this many new seeds. */
const seedsWhileShrinking = 6;
/** After this many runs of a property that have passed together, a further one is not worth judging them all again. */
const settledRuns = 200;

const idleReasons = [
  'the test asks for faults, but none had an effect in any run',
  'faults only hit what sim.machines or a scenario has started, and the messages in between; to ask for none, pass faults: []',
];

export class SimulatedTest<Plan> {
  readonly #parts: TestParts<Plan>;

  constructor(parts: TestParts<Plan>) {
    this.#parts = parts;
  }

  /** @throws SimulationError */
  async run(): Promise<void> {
    const { search, saved, loaded, location, seeds, hasDefaultFaults, warn } = this.#parts;
    if (seedInFocus() !== undefined) return this.#runInFocus(seeds[0]!);
    for (const testCase of saved.read(warn)) {
      const run = await this.#replay(testCase);
      if (search.isDisarmed(testCase, run)) warn(saved.disarmedText);
      const otherValues = saved.otherValuesText(testCase, run.draws.generatedTexts);
      if (otherValues !== undefined) warn(otherValues);
    }
    await this.#tryOut();
    const runs: TestRun<Plan>[] = [];
    for (const seed of seeds) runs.push(await this.#try(caseOf(seed), runs[0]));
    const last = Number.parseInt(seeds.at(-1)!, 10) || 0;
    for (const seed of search.seedsBetween(last + 1, last + furtherSeedsMax)) {
      if (!this.#lacksFaults(runs) && !search.lacksEvidence(runs)) break;
      runs.push(await this.#try(caseOf(seed), runs[0]));
    }
    const inconclusiveReasons = this.#whyInconclusive(runs);
    if (inconclusiveReasons.length > 0) throw inconclusiveError(location, inconclusiveReasons);
    await this.#compare(runs[0]!);
    this.#warnOf(gapTexts(loaded.scenario, hasDefaultFaults, runs));
    for (const text of warningsOfPass(
      loaded,
      runs.map(({ outcome }) => outcome),
    ))
      warn(text);
  }

  /**
   * One call of a property. It cannot know whether it is the last, so it only counts if all runs so far would pass together.
   * @throws SimulationError, or the error that has fast-check discard its values
   */
  runIn(property: Property<Plan>): Promise<void> {
    return property.during(() => this.#runIn(property));
  }

  async #runIn(property: Property<Plan>): Promise<void> {
    const { search, saved, location, seedsPerCall: count, warn } = this.#parts;
    if (property.isHopeless) discard();
    const { failure } = property;
    if (property.seeds === 0) await this.#tryOut();
    const known = failure === undefined ? saved.read(warn) : search.variantsOf(failure);
    const from = property.seeds + 1;
    property.seeds += failure === undefined ? count : Math.max(count, seedsWhileShrinking);
    const runs: TestRun<Plan>[] = [];
    for (const testCase of [...known, ...search.seedsBetween(from, property.seeds).map(caseOf<Plan>)]) {
      const run = await (failure === undefined
        ? search.run(testCase)
        : this.#parts.runner.muted(() => search.run(testCase)));
      if (run.hasFailed)
        throw await this.#shrink(
          run,
          (smallest) => (property.failure = smallest),
          known.includes(testCase) || failure !== undefined,
        );
      if (isHopeless(run) && failure === undefined) {
        property.isHopeless = true;
        throw failureError(location, run, { seed: testCase.seed, notes: [] });
      }
      if (!known.includes(testCase)) runs.push(run);
    }
    // For fast-check, that is as good as a pass while it shrinks. At any other time, it must not count as one.
    if (failure !== undefined) discard();
    const isSettled = property.runs.length >= settledRuns && property.discardedInRow === 0;
    if (!isSettled) property.runs.push(...runs);
    this.#warnOf(lastingGapTexts(property.runs));
    const inconclusiveReasons = isSettled ? [] : this.#whyInconclusive(property.runs);
    const counts = (run: TestRun<Plan>) =>
      !this.#lacksFaults([run]) && !run.isCutShort && run.outcome.verdict !== 'inconclusive';
    property.discardedInRow =
      inconclusiveReasons.length === 0 && runs.some(counts) ? 0 : property.discardedInRow + 1;
    if (property.discardedInRow === 0) return;
    if (property.discardedInRow < discardedMax) discard();
    property.isHopeless = true;
    throw inconclusiveError(
      location,
      inconclusiveReasons.length > 0
        ? inconclusiveReasons
        : [`${discardedMax} runs in a row had no fault with an effect, or ended at a crash`],
    );
  }

  #warnOf(gaps: readonly string[]): void {
    const { runner, warn } = this.#parts;
    for (const gap of gaps) warn(`"${runner.test.name}" ${gap}`);
  }

  async #tryOut(): Promise<void> {
    const run = await this.#parts.search.tryOut?.();
    if (run !== undefined && isHopeless(run))
      throw failureError(this.#parts.location, run, { seed: '1', notes: [] });
  }

  #lacksFaults(runs: readonly TestRun<Plan>[]): boolean {
    return (
      this.#parts.loaded.scenario.nemesis !== undefined &&
      !runs.some(({ hadFaults, isCutShort }) => hadFaults && !isCutShort)
    );
  }

  #whyInconclusive(runs: readonly TestRun<Plan>[]): string[] {
    const inconclusiveReasons = this.#parts.search.whyInconclusive(runs);
    return inconclusiveReasons.length === 0 && this.#lacksFaults(runs) ? idleReasons : inconclusiveReasons;
  }

  /**
   * Returns a run that has neither failed nor been refused.
   * @param passed an earlier run. If it fails now, a failure says nothing about the seed that has met it
   */
  async #try(testCase: TestCase<Plan>, passed: TestRun<Plan> | undefined): Promise<TestRun<Plan>> {
    const { search, runner, location } = this.#parts;
    const run = await search.run(testCase);
    if (run.hasFailed && passed !== undefined) {
      const { seed } = passed.testCase;
      const again = await runner.muted(() => search.run(caseOf(seed)));
      if (again.hasFailed)
        throw inconclusiveError(location, [
          `seed ${seed} passed at first, but now fails: ${again.outcome.violations[0]!.message}`,
          outsideState,
        ]);
    }
    if (run.hasFailed) throw await this.#shrink(run);
    if (isHopeless(run)) throw failureError(location, run, { seed: testCase.seed, notes: [] });
    return run;
  }

  async #replay(testCase: TestCase<Plan>): Promise<TestRun<Plan>> {
    const { search, saved, location } = this.#parts;
    const run = await search.run(testCase, 'full');
    if (!run.hasFailed) return run;
    throw failureError(location, run, {
      seed: testCase.seed,
      savedIn: saved.file,
      notes: ['this failure was saved earlier, and was the only run'],
    });
  }

  /** Runs the seed in `SKERRY_SEED`, and prints its events. */
  async #runInFocus(seed: string): Promise<void> {
    const { search, location } = this.#parts;
    const run = await search.run(caseOf(seed), 'full');
    print(printableLines([`seed ${seed}: ${run.outcome.verdict}`, ...traceLines(masked(run.outcome))]));
    if (run.hasFailed || run.outcome.verdict === 'inconclusive')
      throw failureError(location, run, { seed, notes: [] });
  }

  /** The first run may have filled a cache in a module, so only a difference between two further ones counts. */
  async #compare(first: TestRun<Plan>): Promise<void> {
    const { search, runner, warn } = this.#parts;
    const again = async () =>
      (await runner.muted(() => search.run(caseOf(first.testCase.seed)))).outcome.fingerprint;
    const second = await again();
    if (second !== first.outcome.fingerprint && second !== (await again()))
      warn(
        `two runs of one seed of "${runner.test.name}" differed, so a failure might not repeat; ${outsideState}`,
      );
  }

  /**
   * Saves a failure, shrinks it, and returns the error that reports it.
   * @param replacesSaved whether it takes the place of the latest saved failure
   */
  async #shrink(
    failed: TestRun<Plan>,
    onShrunk?: (testCase: TestCase<Plan>) => void,
    replacesSaved = false,
  ): Promise<Error> {
    const { search, saved, runner, location } = this.#parts;
    const save = ({ testCase, draws, outcome }: Pick<TestRun<Plan>, 'testCase' | 'draws' | 'outcome'>) =>
      saved.save(testCase, draws.generatedTexts, outcome.violations[0]!.message, replacesSaved);
    const { seed } = failed.testCase;
    // A run that hangs would take seconds each time.
    if (failed.outcome.isAborted) return failureError(location, failed, { seed, notes: [] });
    save(failed);
    let isLate = false;
    const isStopped = () => (isLate ||= runner.test.isLate());
    const smallest = await runner.muted(() => search.shrink(failed, { isStopped, onGain: save }));
    const shown = smallest.hasFailed ? smallest : failed;
    save(shown);
    onShrunk?.(shown.testCase);
    const notes = [
      ...(smallest.hasFailed ? [] : [`it did not fail when it was run again; ${outsideState}`]),
      ...(isLate ? ['shrinking has stopped early, because the test was about to time out'] : []),
      ...(saved.problem === undefined ? [] : [saved.problem]),
    ];
    return failureError(location, shown, {
      seed,
      notes,
      savedIn: saved.problem === undefined ? saved.file : undefined,
    });
  }
}

const outsideState =
  'look for state that outlives a run, such as a variable or a queue in a module, and load that module with m.load';
