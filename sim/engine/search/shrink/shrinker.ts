/** Keeps the smallest failure so far, and tries the candidates that passes propose. */

import type { Violation } from '../../../check/index.ts';
import type { ChoicesOptions } from '../../kernel/choices.ts';
import { hashText } from '../../kernel/choices.ts';
import { focusedOn } from '../../run/judging/causes.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { classOf } from '../../scenario/catalogue/check-timing.ts';
import type { Scenario } from '../../scenario/index.ts';
import { systemKindOf } from '../../scenario/kind.ts';
import { systemOf } from '../../scenario/machines/system.ts';
import { progressCheck } from '../../scenario/progress-bound.ts';
import type { SearchPlugin } from '../method.ts';
import { type ShrinkBudget, Spending, shrinkBudgetDefault } from './budget.ts';
import type { Leeway } from './leeway.ts';
import { isSmaller, type ShrinkCandidate } from './order.ts';
import type { ReductionContext } from './reductions.ts';
import { type PassCount, sizeOf, type TrialErrors, withError } from './shrunk.ts';
import { withBound } from './stalls.ts';

/** Runs a scenario with a seed. `replay` replaces random choices. */
export type Trial = (
  scenario: Scenario,
  seed: string,
  record: 'lean' | 'full',
  replay?: ChoicesOptions['replay'],
) => Promise<Outcome>;

/** The number of runs so far, and the size of the smallest failure. */
export interface ShrinkProgress {
  readonly runs: number;
  /** How often the failure has become smaller. */
  readonly gains: number;
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
}

export interface ShrinkOptions {
  readonly catalogue: Catalogue;
  /** Real time. */
  readonly nowMs: () => number;
  readonly budget?: Partial<ShrinkBudget>;
  readonly onProgress?: (progress: ShrinkProgress) => void;
  /** Called whenever a smaller failure becomes the best one, with its run. */
  readonly onGain?: (scenario: Scenario, outcome: Outcome) => void;
  /** Ends the search as if the budget were spent. */
  readonly isStopped?: () => boolean;
  /** The numbers of runs to leave out, because they hung in an earlier search. */
  readonly abortedRuns?: readonly number[];
}

/** What kind of failure is being shrunk. That decides which passes are safe, and which are worth their runs. */
export interface FailureTraits {
  /** The check judges rates, so the load and the capacity of the system must stay as they are. */
  readonly needsLoad: boolean;
  /** The check requires something to happen in time, which a client that stops halfway might prevent. */
  readonly isLiveness: boolean;
  /** Every run needs a long wait for its verdict. */
  readonly isCostly: boolean;
  /** The servers are ordinary programs, so runs are slow. */
  readonly isClusterOfPrograms: boolean;
  readonly hasShortRuns: boolean;
  /** The operations are listed, so that they can be removed. */
  readonly hasScript: boolean;
  /** Faults may get other times and lengths; see `Leeway`. */
  readonly mayRetime: boolean;
}

function traitsOf(
  scenario: Scenario,
  violation: Violation,
  { mayRetime }: Leeway,
  catalogue: Catalogue,
): FailureTraits {
  const checkClass = classOf(violation.check, catalogue);
  const kind = systemKindOf(scenario);
  const plugins: readonly SearchPlugin[] = catalogue.plugins;
  return {
    needsLoad: checkClass === 'rate',
    isLiveness: checkClass === 'liveness',
    isCostly: plugins.some((plugin) => plugin.isSlowToShow?.(violation)),
    isClusterOfPrograms: kind.isClusterOfPrograms,
    hasShortRuns: kind.hasShortRuns,
    hasScript: scenario.workload.script !== undefined,
    mayRetime,
  };
}

/** One way to make a failure smaller. */
export interface Pass {
  readonly name: string;
  /** Default: to every failure. */
  applies?(traits: FailureTraits): boolean;
  run(shrinker: Shrinker): Promise<unknown>;
}

/** A candidate that has become the best one, and the seed with which it has failed. */
interface Gain {
  readonly candidate: ShrinkCandidate;
  readonly seed: string;
}

/** The part of the budget's `stallLimit` after which the search tries no more other seeds. */
const otherSeedsPart = 0.4;

export class Shrinker {
  readonly traits: FailureTraits;
  readonly options: ShrinkOptions;
  readonly spending: Spending;
  readonly leeway: Leeway;
  /** The seed of the smallest failure, and its violation. */
  seed: string;
  violation: Violation;
  context: ReductionContext;
  /** How many other seeds are tried if a candidate does not fail with the current one. */
  otherSeeds = 0;
  /** The part of the budget that may be spent at present. */
  part = 1;
  errors: TrialErrors | undefined;
  #best: ShrinkCandidate;
  /** The violation of the original run. */
  readonly #original: Violation;
  readonly #trial: Trial;
  /** By operation: the time from the last one to the end of the original run. */
  readonly #quietUs: ReadonlyMap<string, number>;
  /** Whether a candidate must pass without its faults, as the original run does. Undefined until the control run has told. */
  #needsFaults: boolean | undefined;
  /** The hashes of the candidates so far, each with its seed. Later rounds propose many of them again. */
  readonly #tried = new Set<number>();
  readonly #counts = new Map<string, { name: string; runs: number; gains: number }>();
  /** Set while `progress` is held to a shorter bound. The failures found meanwhile may be mere delays. */
  #haste: { readonly boundUs: number; readonly gains: Gain[] } | undefined;
  /** The count of the pass that is running. */
  #count = { name: '', runs: 0, gains: 0 };

  /** @param plan that of the failed run */
  constructor(
    plan: ShrinkCandidate,
    leeway: Leeway,
    { seed, violations: [violation] }: Outcome,
    trial: Trial,
    options: ShrinkOptions,
  ) {
    const { catalogue, budget, nowMs, isStopped } = options;
    this.traits = traitsOf(plan.scenario, violation!, leeway, catalogue);
    this.options = options;
    this.leeway = leeway;
    this.spending = new Spending({ ...shrinkBudgetDefault, ...budget }, nowMs, isStopped);
    this.seed = seed;
    this.violation = this.#original = violation!;
    this.context = { violatedUs: 0, system: systemOf(plan.scenario, catalogue), catalogue };
    this.#best = plan;
    this.#needsFaults = this.traits.isLiveness ? undefined : false;
    this.#trial = trial;
    this.#quietUs = quietUsOf(plan.scenario);
  }

  /** The smallest failure so far. */
  get best(): Scenario {
    return this.#best.scenario;
  }

  /** How many calls overlap in the smallest failure. */
  get overlappingCalls(): number {
    return this.#best.overlappingCalls;
  }

  get passes(): PassCount[] {
    return [...this.#counts.values()];
  }

  get isOver(): boolean {
    return this.spending.isSpent(this.part) || this.spending.isStalled(1);
  }

  /** Runs those of the passes that apply, once each. Resolves with whether the failure has become smaller. */
  async run(passes: readonly Pass[]): Promise<boolean> {
    const before = this.best;
    for (const pass of passes)
      if (pass.applies?.(this.traits) ?? true) await this.counted(pass.name, () => pass.run(this));
    return this.best !== before;
  }

  /** Counts the runs and the gains of a task under this name. */
  counted<T>(name: string, task: () => Promise<T>): Promise<T> {
    this.#count = this.#counts.get(name) ?? { name, runs: 0, gains: 0 };
    this.#counts.set(name, this.#count);
    return task();
  }

  /**
   * Runs a search in which `progress` has a shorter bound, and then keeps the last of its gains that also misses the real bound.
   * @returns whether that is the last of all
   */
  async hastily(boundUs: number, search: () => Promise<unknown>): Promise<boolean> {
    const before = [this.#best, this.seed, this.violation, this.context] as const;
    const gains: Gain[] = [];
    this.#haste = { boundUs, gains };
    await search();
    this.#haste = undefined;
    // Once a stall has turned into a delay, it hardly turns back. So bisection finds the last stall, and the last gain usually is one.
    let [kept, refuted] = [-1, gains.length];
    for (let at = refuted - 1; at > kept; at = (kept + refuted) >> 1) {
      const { candidate, seed } = gains[at]!;
      const outcome = await this.counted('real bound', () => this.attempt(candidate.scenario, seed));
      if (this.isSame(outcome)) {
        this.#accept(candidate, seed, outcome);
        kept = at;
      } else refuted = at;
    }
    if (kept < 0) [this.#best, this.seed, this.violation, this.context] = before;
    return kept >= 0 && kept === gains.length - 1;
  }

  /** Whether the smallest failure also happens with this seed, whatever the budget. If so, that seed is used from now on. */
  async failsWith(seed: string): Promise<boolean> {
    const outcome = await this.attempt(this.best, seed);
    if (this.isSame(outcome)) this.#note(seed, outcome);
    return this.isSame(outcome);
  }

  /**
   * The control run. A correct system also fails to make progress if it has too few servers, or too little time to start. If the
   * original failure is caused by faults and a smaller one is not, then the smaller one is another failure.
   */
  async runControl(): Promise<void> {
    this.#needsFaults = await this.#passesWithoutFaults(this.best, this.seed);
    if (this.#needsFaults || this.#haste === undefined) return;
    // A system that is merely slow misses the shorter bound without faults, but meets the real one.
    const haste = this.#haste;
    this.#haste = undefined;
    this.#needsFaults = await this.#passesWithoutFaults(this.best, this.seed);
    this.#haste = haste;
  }

  /** Whether a scenario that fails has the same cause as the original, as far as the control run can tell. */
  async passesControl(scenario: Scenario, seed: string): Promise<boolean> {
    if (this.#mayMissServer(scenario) && !(await this.#passesWithoutFaults(scenario, seed))) return false;
    if (this.#needsFaults === false || (await this.#passesWithoutFaults(scenario, seed))) return true;
    if (this.#needsFaults === undefined) await this.runControl();
    return !this.#needsFaults;
  }

  /** Whether a scenario is smaller, and shows the violation with some seed within the budget. If so, it becomes the best one. */
  async try(
    scenario: Scenario,
    { otherSeeds = this.otherSeeds, drawnSettings = this.#best.drawnSettings } = {},
  ): Promise<boolean> {
    const seeds = [this.seed];
    const count = this.spending.isStalled(otherSeedsPart) ? 0 : otherSeeds;
    for (let other = 1; seeds.length <= count; other += 1)
      if (String(other) !== this.seed) seeds.push(String(other));
    return this.tryWith(scenario, seeds, drawnSettings);
  }

  /** Like `try`, with these seeds. */
  async tryWith(
    scenario: Scenario,
    seeds: readonly string[],
    drawnSettings = this.#best.drawnSettings,
  ): Promise<boolean> {
    if (!isSmaller({ ...this.#best, scenario, drawnSettings }, this.#best) || this.isHurried(scenario))
      return false;
    for (const seed of seeds) {
      if (this.isOver) return false;
      const outcome = await this.attemptOnce(scenario, seed, drawnSettings);
      if (!this.isSame(outcome)) continue;
      if (!(await this.passesControl(scenario, seed))) return false;
      if (this.acceptIfSmaller(scenario, seed, outcome, drawnSettings)) return true;
    }
    return false;
  }

  /** Like `try`, with the present seed only, and whatever the budget. */
  async tryOnce(scenario: Scenario): Promise<boolean> {
    const outcome = await this.attempt(scenario, this.seed);
    return this.isSame(outcome) && this.acceptIfSmaller(scenario, this.seed, outcome);
  }

  /** Makes a scenario that has failed the best one, if it is smaller. Returns whether it is. */
  acceptIfSmaller(
    scenario: Scenario,
    seed: string,
    outcome: Outcome,
    drawnSettings = this.#best.drawnSettings,
  ): boolean {
    const candidate = { scenario, drawnSettings, overlappingCalls: outcome.operations.overlapping };
    if (!isSmaller(candidate, this.#best)) return false;
    this.#accept(candidate, seed, outcome);
    return true;
  }

  /** Like `try` with the present seed, for a scenario that may have one more fault, but has at most half as many operations. */
  async trade(scenario: Scenario): Promise<boolean> {
    if (this.isOver || this.isHurried(scenario)) return false;
    const outcome = await this.attemptOnce(scenario, this.seed);
    if (!this.isSame(outcome) || !(await this.passesControl(scenario, this.seed))) return false;
    this.#accept({ ...this.#best, scenario }, this.seed, outcome);
    return true;
  }

  #accept(candidate: ShrinkCandidate, seed: string, outcome: Outcome): void {
    this.#best = candidate;
    this.#count.gains += 1;
    this.#note(seed, outcome);
    if (this.#haste === undefined) this.options.onGain?.(candidate.scenario, outcome);
    else this.#haste.gains.push({ candidate: this.#best, seed });
    this.#reportProgress();
  }

  /**
   * Whether a run says anything about the check. If a client has got a lock that it did not get originally, the plan has no release
   * for it, and even a correct system may then stall.
   */
  isTelling(outcome: Outcome | undefined): boolean {
    const isExempt =
      this.traits.isLiveness && outcome?.unexpectedReplies !== undefined && outcome.verdict !== 'passed';
    return outcome !== undefined && !isExempt;
  }

  /** Whether a run has the violation of the original: the same check, and the same kind of evidence. */
  isSame(outcome: Outcome | undefined): outcome is Outcome {
    return this.isTelling(outcome) && isSameViolation(outcome!.violations[0], this.#original);
  }

  /** The run of the smallest failure, with its record. */
  async recorded(): Promise<Outcome> {
    return focusedOn(await this.#trial(this.#asRun(this.best), this.seed, 'full'), this.#original);
  }

  /** Like `attempt`, but undefined if this candidate has been tried with this seed before. */
  async attemptOnce(
    scenario: Scenario,
    seed: string,
    drawnSettings = this.#best.drawnSettings,
  ): Promise<Outcome | undefined> {
    const hash = hashText(JSON.stringify([this.#asRun(scenario), seed, drawnSettings]));
    if (this.#tried.has(hash)) return undefined;
    this.#tried.add(hash);
    return this.attempt(scenario, seed);
  }

  /** Runs a scenario. Undefined if it has hung before, or if it throws, which `errors` then tells. */
  async attempt(
    scenario: Scenario,
    seed: string,
    replay?: ChoicesOptions['replay'],
  ): Promise<Outcome | undefined> {
    const { spending, options } = this;
    if (this.traits.isClusterOfPrograms) spending.giveUpIfSlow();
    spending.runs += 1;
    this.#count.runs += 1;
    this.#reportProgress();
    if (options.abortedRuns?.includes(spending.runs)) return undefined;
    try {
      const outcome = await this.#trial(this.#asRun(scenario), seed, 'lean', replay);
      spending.add(outcome);
      return focusedOn(outcome, this.#original);
    } catch (error) {
      // The failure that was found must not get lost, so the search goes on, and the report shows the error.
      this.errors = withError(this.errors, error, this.#count.name);
      return undefined;
    }
  }

  #asRun(scenario: Scenario): Scenario {
    return this.#haste === undefined ? scenario : withBound(scenario, this.#haste.boundUs);
  }

  #reportProgress(): void {
    const { faults, operations, nodes } = sizeOf(this.best, { virtualUs: 0 });
    const gains = this.passes.reduce((sum, pass) => sum + pass.gains, 0);
    this.options.onProgress?.({ runs: this.spending.runs, gains, faults, operations, nodes });
  }

  #note(seed: string, { violations: [violation], virtualUs, operations }: Outcome): void {
    this.spending.noteProgress();
    this.#best = { ...this.#best, overlappingCalls: operations.overlapping };
    this.seed = seed;
    this.violation = violation!;
    this.context = { ...this.context, violatedUs: Math.min(virtualUs, violation!.atUs ?? virtualUs) };
  }

  /** Whether a program may throw merely because a server that it counts on is gone, where so far a fault has made that unreachable. */
  #mayMissServer(scenario: Scenario): boolean {
    const serversIn = (plan: Scenario) => sizeOf(plan, { virtualUs: 0 }).nodes;
    return (
      this.#original.evidence?.type === 'error' &&
      this.best.faults.length > 0 &&
      serversIn(scenario) < serversIn(this.best)
    );
  }

  async #passesWithoutFaults(scenario: Scenario, seed: string): Promise<boolean> {
    return scenario.faults.length > 0 && !this.isSame(await this.attempt({ ...scenario, faults: [] }, seed));
  }

  /**
   * Checks of the recovery phase may rely on the time that the system has after the last operation of a kind, such as a write. In a
   * cluster, `progress` waits by itself.
   */
  isHurried(scenario: Scenario): boolean {
    return (
      scenario.recoveryUs > 0 &&
      !(this.traits.hasShortRuns && this.#original.check === progressCheck) &&
      [...quietUsOf(scenario)].some(([f, quietUs]) => quietUs < this.#quietUs.get(f)!)
    );
  }
}

export const isSameViolation = (violation: Violation | undefined, original: Violation): boolean =>
  violation?.check === original.check &&
  kindOf(violation) === kindOf(original) &&
  (!original.keepsAnomaly || violation.cause?.anomaly === original.cause?.anomaly);

/**
 * The kind of a violation. Shrinking keeps it, because a violation of another kind would have another cause, even if
 * the check is the same.
 */
function kindOf({ evidence, about, cause, variant }: Violation): string {
  const isShownBy = [about.operations, about.hosts, about.ids].map((some) => (some?.length ?? 0) > 0);
  return JSON.stringify([
    cause?.name,
    cause?.severity,
    variant ?? isShownBy,
    evidence?.type === 'error' ? evidence : evidence?.type,
  ]);
}

/** By function: the time from the last scripted operation to the end. */
function quietUsOf({ durationUs, recoveryUs, workload: { script = [] } }: Scenario): Map<string, number> {
  const byTime = script.toSorted((left, right) => left.atUs - right.atUs);
  return new Map(byTime.map(({ f, atUs }) => [f, durationUs + recoveryUs - atUs]));
}
