/**
 * Reduces a failed run to a small one that violates the same check: with fewer faults, operations, clients and servers, less
 * time, a simpler environment and rounder numbers. The run is first written as a script (`toScript`), so that removing an entry
 * does not change the random choices of the others.
 */

import type { Violation } from '../../../check/index.ts';
import type { ChoicesOptions, Tape } from '../../kernel/choices.ts';
import { focusedOn } from '../../run/judging/causes.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { ChosenSetting } from '../../run/settings/chosen.ts';
import type { Catalogue } from '../../scenario/catalogue/catalogue.ts';
import { hasShortRuns, isClusterOfPrograms } from '../../scenario/cluster.ts';
import type { Scenario, ScriptedOperation } from '../../scenario/index.ts';
import { systemOf } from '../../scenario/machines/system.ts';
import { asRegression } from '../../scenario/regression.ts';
import { checksIn } from '../../scenario/standby-checks.ts';
import type { TimedFault } from '../../world/spec.ts';
import type { SearchPlugin } from '../method.ts';
import { methodOf } from '../method.ts';
import { parseSeed } from '../seed.ts';
import { mayHideViolation } from '../sweep.ts';
import { retimed } from '../timings.ts';
import { type ShrinkBudget, Spending, shrinkBudgetDefault } from './budget.ts';
import { minimal } from './minimal.ts';
import { type NeededSetting, unusualSettings } from './needed-settings.ts';
import {
  beginsLater,
  cheap,
  endsEarlier,
  large,
  milderReadBack,
  ofFaults,
  type Reduction,
  type ReductionContext,
  small,
} from './reductions.ts';
import { toScript } from './script.ts';
import { withSingleFaults } from './single-faults.ts';
import { witnessScripts } from './witnesses.ts';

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
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
}

export interface Shrunk {
  /** The smallest failure. It pins its seed and expects to pass, so it fails as long as the bug exists. */
  readonly scenario: Scenario;
  /**
   * The seed of the smallest failure. It may differ from the original one, because another seed may allow a smaller
   * scenario.
   */
  readonly seed: string;
  /** The run of the smallest failure, with its record. */
  readonly outcome: Outcome;
  /** The check that is violated, before and after. */
  readonly check: string;
  readonly before: Size;
  readonly after: Size;
  readonly runs: number;
  readonly wallMs: number;
  /** Whether the budget ended the search. */
  readonly isCutShort: boolean;
  /** Whether real time ended the search, or a part of it. The result may then differ on another machine. */
  readonly ranOutOfTime: boolean;
  /** For each remaining fault, whether the check passes without it. */
  readonly necessity: readonly Necessity[];
  /** The settings without which the check passes; for a protocol, also with several other timings. Absent if none was found. */
  readonly neededSettings?: readonly NeededSetting[];
  /**
   * The random choices that matter: the check is also violated if all others are 0. Absent if the budget did not
   * suffice to find them.
   */
  readonly draws?: Tape;
}

export interface Necessity {
  readonly line: TimedFault;
  /** Whether the check passes without it; for a protocol, also with several other timings. False if that was not established. */
  readonly isNeeded: boolean;
}

interface Size {
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
  readonly clients: number;
  readonly virtualUs: number;
}

export interface ShrinkOptions {
  readonly catalogue: Catalogue;
  /** Real time. */
  readonly nowMs: () => number;
  readonly budget?: Partial<ShrinkBudget>;
  readonly onProgress?: (progress: ShrinkProgress) => void;
  /** Ends the search as if the budget were spent. */
  readonly isStopped?: () => boolean;
  /** The numbers of runs to leave out, because they hung in an earlier search. */
  readonly abortedRuns?: readonly number[];
}

/**
 * @param outcome a failed run of the scenario, with its record
 * @returns undefined if the run has not failed, or if its script does not violate the same check
 */
export async function shrink(
  scenario: Scenario,
  outcome: Outcome,
  trial: Trial,
  options: ShrinkOptions,
): Promise<Shrunk | undefined> {
  const check = outcome.violations[0]?.check;
  if (check === undefined) return undefined;
  const method = methodOf({ scenario, catalogue: options.catalogue });
  const made = method.scriptFor(outcome);
  const small =
    made ??
    (method.isMinimal
      ? {
          ...asRegression(scenario, check, options.catalogue),
          checks: checksIn(scenario, [outcome]),
          seeds: [outcome.seed],
        }
      : undefined);
  if (small !== undefined) {
    const operations = made && outcome.operations.invoked;
    return asShrunk(small, outcome, await trial(small, small.seeds[0]!, 'full'), operations);
  }
  const { checks } = options.catalogue;
  const { script } = scenario.workload;
  const search = (scriptsOperations: boolean) =>
    new Search(scenario, outcome, { check, scriptsOperations }, trial, options).run();
  const { needsLoad, kind } = checks.get(check) ?? {};
  const isScriptable = outcome.record?.script !== undefined && script === undefined;
  const needsAllOperations = needsLoad || (scenario.workload.type === 'lock' && kind === 'eventually');
  // A workload may do things between its operations that no script repeats. Its faults can still be shrunk.
  const withOperations = isScriptable && !needsAllOperations ? await search(true) : undefined;
  return withOperations ?? search(false);
}

/**
 * A script that has nothing to remove, as the result of shrinking. Undefined if it has not failed.
 * @param recorded its run
 * @param operationsBefore how many the original run had, if it was not a run of this script
 */
export function asShrunk(
  script: Scenario,
  original: Outcome,
  recorded: Outcome,
  operationsBefore?: number,
): Shrunk | undefined {
  const outcome = focusedOn(recorded, original.violations[0]);
  if (outcome.verdict !== 'failed' || outcome.record === undefined) return undefined;
  const after = sizeOf(script, outcome);
  const before = {
    ...after,
    operations: operationsBefore ?? after.operations,
  };
  const effort = { runs: 1, wallMs: outcome.wallMs, isCutShort: false, ranOutOfTime: false };
  return {
    scenario: script,
    seed: outcome.seed,
    outcome,
    check: outcome.violations[0]!.check,
    before,
    after,
    necessity: [],
    ...effort,
  };
}

/** More seeds are tried if only the operations in evidence are left, since such a run is short. */
const witnessSeeds = 30;
/** How many faults are removed one by one at the end. */
const necessityMax = 40;
/** With how many other timings a protocol must pass without a fault that is called necessary, and the additional budget for that. */
const necessityTimings = 6;
const timingsPart = 0.5;
/** With more lost and late packets than this, the budget would not suffice to tell which of them matter. */
const mishapsMax = 400;
/** The additional part of the budget for finding the random choices that matter. */
const drawsPart = 0.1;

/** The part of its patience after which the search tries no more other seeds. */
const otherSeedsPart = 0.4;

class Search {
  readonly #outcome: Outcome;
  readonly #before: Size;
  readonly #check: string;
  readonly #kind: string;

  /** Whether the check judges rates. */
  readonly #needsLoad: boolean;
  /** Whether the check belongs to the recovery phase. */
  readonly #isLiveness: boolean;
  /** Whether a candidate must pass without its faults, as the original run does. */
  #needsFaults = false;
  readonly #trial: Trial;
  readonly #options: ShrinkOptions;
  readonly #spending: Spending;
  /** The settings that the seed has chosen. */
  readonly #settings: readonly ChosenSetting[];
  /** Builds the scripted scenario with some of those settings. */
  readonly #scripted: (settings: readonly ChosenSetting[]) => Scenario;
  /** The smallest failure so far. */
  #best: Scenario;
  #seed: string;
  #violation: Violation | undefined;
  #context: ReductionContext;
  /** By function of the workload: the time from its last operation to the end of the run. */
  readonly #quietUs: ReadonlyMap<string, number>;
  /** How many other seeds are tried if a candidate does not fail with the current one. */
  #otherSeeds = 0;
  /** The part of the budget that may be spent at present. */
  #part = 1;

  constructor(
    scenario: Scenario,
    outcome: Outcome,
    { check, scriptsOperations }: { readonly check: string; readonly scriptsOperations: boolean },
    trial: Trial,
    options: ShrinkOptions,
  ) {
    const { checks } = options.catalogue;
    const { kind, needsLoad = false } = checks.get(check) ?? {};
    this.#needsLoad = needsLoad;
    this.#isLiveness = kind === 'eventually' || kind === 'finally';
    this.#outcome = outcome;
    this.#check = check;
    const violation = outcome.violations[0]!;
    this.#kind = kindOf(violation);
    this.#trial = async (...run) => focusedOn(await trial(...run), violation);
    this.#options = options;
    this.#spending = new Spending(
      { ...shrinkBudgetDefault, ...options.budget },
      options.nowMs,
      options.isStopped,
    );
    this.#settings = outcome.record?.settings ?? [];
    this.#before = sizeOf(toScript(scenario, outcome, scriptsOperations), outcome);
    this.#scripted = (settings) => {
      const whole = toScript(scenario, outcome, scriptsOperations, settings);
      return asRegression(whole, check, options.catalogue);
    };
    this.#best = this.#scripted(this.#settings);
    this.#quietUs = quietUsOf(this.#best);
    this.#seed = outcome.seed;
    this.#context = { violatedUs: 0, system: systemOf(scenario, options.catalogue) };
  }

  async run(): Promise<Shrunk | undefined> {
    // The first run does not depend on the budget: it shows whether the script is the same run.
    const first = await this.#attempt(this.#best, this.#seed);
    if (!this.#isSame(first)) return undefined;
    this.#accept(this.#best, this.#seed, first);
    // Without random faults, the strategies in the seed hardly matter any more.
    const { base } = parseSeed(this.#seed);
    const plain = base === this.#seed ? undefined : await this.#attempt(this.#best, base);
    if (this.#isSame(plain)) this.#accept(this.#best, base, plain);
    if (this.#isLiveness || this.#needsLoad)
      this.#needsFaults = await this.#passesWithoutFaults(this.#best, this.#seed);
    // The original seed comes first, because its run is the one that was seen.
    this.#part = 0.25;
    await minimal(this.#settings, (settings) => this.#breaks(this.#scripted(settings)));
    await this.#removeEntries();
    this.#part = 1;
    // A failure needs several coincidences. In a shorter run, another seed may provide them.
    for (const otherSeeds of this.#isCostly || isClusterOfPrograms(this.#best) ? [2] : [6, 12]) {
      this.#otherSeeds = otherSeeds;
      let size = -1;
      while (size !== complexityOf(this.#best) && !this.#isOver) {
        size = complexityOf(this.#best);
        for (const reduction of this.#needsLoad || this.#isCostly ? [] : large) await this.#reduce(reduction);
        await this.#removeEntries();
        await this.#singleOutPackets();
        for (const reduction of this.#needsLoad ? ofFaults : this.#isCostly ? cheap : small)
          await this.#reduce(reduction);
      }
    }
    const isCutShort = this.#spending.isSpent(1);
    await this.#softenReadBack();
    await this.#cutOff();
    const areRunsCheap = hasShortRuns(this.#best) && !isClusterOfPrograms(this.#best);
    const necessity = await (areRunsCheap ? this.#necessityWithTimings() : this.#necessity());
    const neededSettings = await this.#neededSettings(areRunsCheap ? necessityTimings : 0);
    const outcome = await this.#trial(this.#best, this.#seed, 'full');

    // The counterexample of a cluster of programs shows late and lost messages in any case.
    const skipsDraws = isCutShort || this.#isCostly || isClusterOfPrograms(this.#best);
    const draws = skipsDraws ? undefined : await this.#decisiveDraws(outcome);
    const { runs, wallMs, ranOutOfTime } = this.#spending;
    return {
      scenario: { ...this.#best, seeds: [this.#seed] },
      seed: this.#seed,
      outcome,
      check: this.#check,
      before: this.#before,
      after: sizeOf(this.#best, outcome),
      necessity,
      ...(neededSettings.length > 0 && { neededSettings }),
      ...(draws !== undefined && { draws }),
      runs,
      wallMs,
      isCutShort,
      ranOutOfTime,
    };
  }

  /** Removes faults, which makes the run shorter, then whole clients, then single operations. */
  async #removeEntries(): Promise<void> {
    await this.#softenReadBack();
    if (!this.#needsLoad && !this.#isCostly) await this.#reduce(endsEarlier);
    // Runs of programs are so slow that these guesses, which remove much at once, must come first.
    if (isClusterOfPrograms(this.#best) && !this.#needsLoad && !this.#isCostly) {
      await this.#keepWitnesses();
      await this.#reduce(beginsLater);
    }
    await minimal(this.#best.faults, (faults) => this.#breaks({ ...this.#best, faults }));
    if (this.#needsLoad) return;
    if (!this.#isCostly) await this.#reduce(endsEarlier);
    if (this.#best.workload.script === undefined) return;
    await this.#keepWitnesses();
    const left = () => this.#best.workload.script ?? [];
    const clients = [...new Set(left().map(({ client }) => client))];
    await minimal(clients, (kept) =>
      this.#breaks(this.#withScript(left().filter(({ client }) => kept.includes(client)))),
    );
    await minimal(left(), (operations) => this.#breaks(this.#withScript(operations)));
  }

  /** Tries the script with only the operations that the violation points to. */
  async #keepWitnesses(): Promise<void> {
    const isCheap = !this.#isCostly && !isClusterOfPrograms(this.#best);
    const otherSeeds = this.#otherSeeds > 0 && isCheap ? witnessSeeds : 0;
    for (const witnesses of witnessScripts(this.#best.workload.script ?? [], this.#violation))
      if (await this.#breaks(this.#withScript(witnesses), otherSeeds)) break;
  }

  #withScript(script: readonly ScriptedOperation[]): Scenario {
    return { ...this.#best, workload: { ...this.#best.workload, script } };
  }

  /**
   * Makes the final read-back as mild as possible. These few runs ignore the budget, so a restart of all servers that
   * remains is really needed.
   */
  async #softenReadBack(): Promise<void> {
    for (const scenario of milderReadBack(this.#best)) {
      const outcome = await this.#attempt(scenario, this.#seed);
      if (this.#isSame(outcome)) return this.#accept(scenario, this.#seed, outcome);
    }
  }

  /** The budget of a cluster of programs may end just as a violation has moved forward. This run ignores it. */
  async #cutOff(): Promise<void> {
    if (!isClusterOfPrograms(this.#best) || this.#isLiveness || this.#needsLoad) return;
    const [shorter] = endsEarlier(this.#best, this.#context);
    if (shorter === undefined || this.#context.violatedUs > shorter.durationUs) return;
    const outcome = await this.#attempt(shorter, this.#seed);
    if (this.#isSame(outcome)) this.#accept(shorter, this.#seed, outcome);
  }

  /** Replaces what the links do at random by the few single faults that the failure needs. */
  async #singleOutPackets(): Promise<void> {
    const { loss, reorder } = this.#best.network;
    if (loss[0] + reorder.odds[0] === 0 || !hasShortRuns(this.#best) || this.#needsLoad || this.#isOver)
      return;
    const { record } = await this.#trial(this.#best, this.#seed, 'full');
    if (record?.mishaps === undefined || record.mishaps.length > mishapsMax) return;
    if (await this.#breaks(withSingleFaults(this.#best, record), 0))
      await minimal(this.#best.faults, (faults) => this.#breaks({ ...this.#best, faults }, 0));
  }

  /** Applies a reduction until none of its candidates fails. */
  async #reduce(reduction: Reduction): Promise<void> {
    let isBetter = true;
    while (isBetter && !this.#isOver) {
      isBetter = false;
      for (const candidate of reduction(this.#best, this.#context)) {
        if (this.#isOver) return;
        if (!(await this.#breaks(candidate))) continue;
        isBetter = true;
        break;
      }
    }
  }

  /** Runs without each remaining fault. These few runs do not depend on the budget. */
  async #necessity(): Promise<Necessity[]> {
    let needed: TimedFault[] = [];
    // Repeats until nothing changes: some faults may have been needed only because of one that the last pass has
    // removed.
    for (let count = -1; count !== this.#best.faults.length; ) {
      count = this.#best.faults.length;
      needed = [];
      for (const line of this.#best.faults) {
        if (needed.length === necessityMax || this.#options.isStopped?.()) break;
        if (!this.#best.faults.includes(line)) continue;
        const scenario = { ...this.#best, faults: this.#best.faults.filter((other) => other !== line) };
        const outcome = await this.#attempt(scenario, this.#seed);
        if (!this.#isSame(outcome)) needed.push(line);
        else {
          this.#accept(scenario, this.#seed, outcome);
          await this.#cutOff();
        }
      }
    }
    return this.#best.faults.map((line) => ({ line, isNeeded: needed.includes(line) }));
  }

  /** A fault may seem necessary only because it shifts later events. Then the failure comes back without it at some other timing. */
  async #necessityWithTimings(isOver = this.#spending.extend(timingsPart)): Promise<Necessity[]> {
    const confirmed: Necessity[] = [];
    for (const { line, isNeeded } of await this.#necessity()) {
      const faults = this.#best.faults.filter((other) => other !== line);
      const without = { ...this.#best, faults, seeds: [this.#seed] };
      let passes = 0;
      for (; isNeeded && passes < necessityTimings && !isOver(); passes += 1) {
        const [scenario, seed] = this.#withTiming(without, passes + 1);
        const outcome = await this.#attempt(scenario, seed);
        if (!this.#isSame(outcome)) continue;
        if (this.#needsFaults && !(await this.#passesWithoutFaults(scenario, seed))) break;
        this.#accept(scenario, seed, outcome);
        return this.#necessityWithTimings(isOver);
      }
      confirmed.push({ line, isNeeded: passes === necessityTimings });
    }
    return confirmed;
  }

  /** @param number counts the other timings from 1 */
  #withTiming(scenario: Scenario, number: number): [scenario: Scenario, seed: string] {
    // Shifted operations might leave a correct system too little time to recover.
    if (this.#isLiveness) return [scenario, String(number)];
    const [shifted, { base }] = retimed(scenario, parseSeed(`${number}+timing`), this.#options.catalogue);
    return [shifted, base];
  }

  /** Runs without each unusual setting, with the same timing and with so many others. These few runs do not depend on the budget. */
  async #neededSettings(timings: number): Promise<NeededSetting[]> {
    const needed: NeededSetting[] = [];
    const best = { ...this.#best, seeds: [this.#seed] };
    for (const [setting, without] of unusualSettings(best, this.#context.system.options)) {
      let passes = 0;
      for (; passes <= timings && !this.#options.isStopped?.(); passes += 1) {
        const [scenario, seed] = passes === 0 ? [without, this.#seed] : this.#withTiming(without, passes);
        const outcome = await this.#attempt(scenario, seed);
        // A run that has ended early for another reason says nothing about the check.
        if (outcome === undefined || outcome.violations.length > 0 || mayHideViolation(outcome)) break;
      }
      if (passes > timings) needed.push(setting);
    }
    return needed;
  }

  /** Finds the random choices that matter: first by label, then one by one, while all others are 0. */
  async #decisiveDraws(outcome: Outcome): Promise<Tape | undefined> {
    const all: Draw[] = [...(outcome.record?.tape ?? [])].flatMap(([label, values]) =>
      [...values].flatMap(([ordinal, value]) => (value === 0 ? [] : [{ label, ordinal, value }])),
    );
    const isOver = this.#spending.extend(drawsPart);
    let kept: readonly Draw[] = all;
    const breaks = async (draws: readonly Draw[]): Promise<boolean> => {
      if (isOver()) return false;
      const replay = { tape: tapeOf(draws), fallback: 'zero' } as const;
      const isSame = this.#isSame(await this.#attempt(this.#best, this.#seed, replay));
      if (isSame) kept = draws;
      return isSame;
    };
    const labels = [...new Set(all.map(({ label }) => label))];
    await minimal(labels, (some) => breaks(all.filter(({ label }) => some.includes(label))));
    await minimal(kept, breaks);
    return isOver() ? undefined : tapeOf(kept);
  }

  /** Whether the scenario violates the same check with some seed. If so, it becomes the best one. */
  async #breaks(scenario: Scenario, otherSeeds = this.#otherSeeds): Promise<boolean> {
    // Checks of the recovery phase may rely on the time that the system has after the last operation of a kind, such as a write.
    const isHurried = [...quietUsOf(scenario)].some(([f, quietUs]) => quietUs < this.#quietUs.get(f)!);
    if (scenario.recoveryUs > 0 && isHurried) return false;
    const seeds = [this.#seed];
    const count = this.#spending.isStalled(otherSeedsPart) ? 0 : otherSeeds;
    for (let other = 1; seeds.length <= count; other += 1) {
      if (String(other) !== this.#seed) seeds.push(String(other));
    }
    for (const seed of seeds) {
      if (this.#isOver) return false;
      const outcome = await this.#attempt(scenario, seed);
      if (!this.#isSame(outcome)) continue;
      if (this.#needsFaults && !(await this.#passesWithoutFaults(scenario, seed))) return false;
      this.#accept(scenario, seed, outcome);
      return true;
    }
    return false;
  }

  /**
   * The control run. A correct system also fails to make progress if it has too few servers, or too little time to start. If
   * the original failure is caused by faults and a smaller one is not, then the smaller one is another failure.
   */
  async #passesWithoutFaults(scenario: Scenario, seed: string): Promise<boolean> {
    return (
      scenario.faults.length > 0 && !this.#isSame(await this.#attempt({ ...scenario, faults: [] }, seed))
    );
  }

  #isSame(outcome: Outcome | undefined): outcome is Outcome {
    const violation = outcome?.violations[0];
    return violation?.check === this.#check && kindOf(violation) === this.#kind;
  }

  #accept(scenario: Scenario, seed: string, { violations: [violation], virtualUs }: Outcome): void {
    this.#spending.gain();
    this.#best = scenario;
    this.#seed = seed;
    this.#violation = violation;
    this.#context = { ...this.#context, violatedUs: Math.min(virtualUs, violation?.atUs ?? virtualUs) };
  }

  async #attempt(
    scenario: Scenario,
    seed: string,
    replay?: ChoicesOptions['replay'],
  ): Promise<Outcome | undefined> {
    this.#spending.runs += 1;
    const { faults, nodes, workload } = this.#best;
    this.#options.onProgress?.({
      runs: this.#spending.runs,
      faults: faults.length,
      operations: workload.script?.length ?? 0,
      nodes: sum(nodes),
    });
    if (this.#options.abortedRuns?.includes(this.#spending.runs)) return undefined;
    try {
      const outcome = await this.#trial(scenario, seed, 'lean', replay);
      this.#spending.add(outcome);
      return outcome;
    } catch {
      // A reduction may produce an invalid scenario, for instance with too few servers for the protocol.
      return undefined;
    }
  }

  /** Whether every attempt needs a long wait for its verdict. */
  get #isCostly(): boolean {
    const plugins: readonly SearchPlugin[] = this.#options.catalogue.plugins;
    return plugins.some((plugin) => plugin.isSlowToShow?.(this.#outcome.violations[0]!));
  }

  get #isOver(): boolean {
    return this.#spending.isSpent(this.#part) || this.#spending.isStalled(1);
  }
}

interface Draw {
  readonly label: string;
  /** From 0. */
  readonly ordinal: number;
  readonly value: number;
}

function tapeOf(draws: readonly Draw[]): Tape {
  const tape = new Map<string, Map<number, number>>();
  for (const { label, ordinal, value } of draws) {
    const values = tape.get(label) ?? new Map<number, number>();
    tape.set(label, values.set(ordinal, value));
  }
  return tape;
}

const sum = (counts: Readonly<Record<string, number>>): number =>
  Object.values(counts).reduce((total, count) => total + count, 0);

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

/** A number that changes whenever the scenario becomes smaller or simpler. */
const complexityOf = (scenario: Scenario): number => JSON.stringify(scenario).length;

const sizeOf = ({ faults, nodes, workload }: Scenario, { virtualUs }: Outcome): Size => ({
  faults: faults.length,
  operations: workload.script?.length ?? 0,
  nodes: sum(nodes),
  clients: workload.clients,
  virtualUs,
});
