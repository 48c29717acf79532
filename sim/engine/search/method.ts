/** A search method decides what the seeds of a scenario stand for. The engine's own is random runs, and a plug-in can bring another. */

import type { Violation } from '../../check/verdict.ts';
import type { Pump } from '../kernel/loop.ts';
import type { Run } from '../run/build.ts';
import type { RunControls, RunHooks } from '../run/options.ts';
import type { Outcome } from '../run/outcome.ts';
import type { MethodSurvey } from '../run/profile/profile.ts';
import type { Seed } from '../run/strategy.ts';
import type { Catalogue } from '../scenario/catalogue/catalogue.ts';
import type { ScenarioPlugin } from '../scenario/catalogue/plugin.ts';
import type { Scenario, ScriptedOperation } from '../scenario/scenario.ts';
import type { SweepFacts, SweepReason } from './sweep-result.ts';

/** What a plug-in can add to the search. */
export interface SearchPlugin extends ScenarioPlugin {
  /** Its method for a scenario, or undefined if it leaves that scenario to random runs. */
  methodOf?(scenario: Scenario): SearchMethod | undefined;
  /** What a sweep should have tested, but has not. Unlike `SearchMethod.unproven`, no setting of `atLeast` waives it. */
  untested?(outcomes: readonly Outcome[], facts: SweepFacts): SweepReason[];
  /** Whether a regression test needs this operation of its script to succeed, although it neither overlaps nor is interrupted. */
  mustSucceed?(operation: ScriptedOperation): boolean;
  /** Whether each run with this violation takes long to reach its verdict, so that shrinking should only try the cheap reductions. */
  isSlowToShow?(violation: Violation): boolean;
}

/** How one scenario is searched. Whatever else it has to report travels in `Outcome.methodResults`. */
export interface SearchMethod {
  /** Runs a seed, which may take any number of worlds. */
  run(request: SeedRun): Promise<Outcome>;
  /** Whether a seed does a share of the work that no other seed makes up for. It takes too long to be run twice. */
  isShare(seed: string): boolean;
  /** Whether the scenario is already as small as it gets. It is then not shrunk, and one seed tries all of its other timings. */
  readonly isMinimal: boolean;
  /** A short scenario that shows the first violation of an outcome, if the method has made one. It takes the place of shrinking. */
  scriptFor(outcome: Outcome): Scenario | undefined;
  /** Why the outcomes of a sweep do not earn a pass, although they meet the engine's own conditions. */
  unproven(outcomes: readonly Outcome[]): SweepReason[];
  /** Whether a sweep has stopped at a point where its outcomes allow no pass, however much they have shown. */
  isUnfinished?(outcomes: readonly Outcome[]): boolean;
  /** For a method without a `chooser`: the seeds that a whole sweep runs before those that it was asked for. The first shard gets them. */
  readonly ownSeeds?: readonly string[];
  /** For a method that must get to know a system before it can search it. */
  readonly surveying?: Surveying;
  /** Absent if a sweep simply runs the seeds that it was asked for. */
  readonly chooser?: SeedChooser;
}

/** How a method fills in the part `survey` of a profile. */
interface Surveying {
  /** The result must be plain data, and must depend on nothing but the scenario and its programs. */
  take(means: Pick<SeedRun, 'catalogue' | 'pump' | 'options'>): Promise<MethodSurvey>;
  /** Whether the survey should be taken before this seed runs. */
  isNeededBy(seed: string, options: NeedOptions): boolean;
}

/** The options of a run that decide what it needs to know about the system. */
export type NeedOptions = RunControls & Pick<RunHooks, 'driver'>;

/** A seed that a method is asked to run. */
export interface SeedRun {
  readonly seed: Seed;
  readonly catalogue: Catalogue;
  readonly pump: Pump;
  readonly options: RunControls & Omit<RunHooks, 'observer'>;
  /** The method's survey, from the profile. For a run that was given none, it is taken now. */
  survey(): Promise<MethodSurvey>;
  /** Runs the seed as random runs would, in a single world. `watch` gets its parts before the first event. */
  runWorld(watch?: (run: Run) => void): Promise<Outcome>;
}

/** Chooses the seeds of a sweep from the outcomes so far. */
export interface SeedChooser {
  /** Whether an outcome shows how many seeds the whole sweep has. */
  revealsSize(outcome: Outcome): boolean;
  /** Those that must run for the sweep to be complete. */
  due(asked: AskedSeeds, outcomes: readonly Outcome[]): string[];
  /** @param outcomes the caller appends those of each batch before it asks for the next one */
  batches(asked: AskedSeeds, outcomes: readonly Outcome[], rules: StoppingRules): Iterable<SeedBatch>;
}

/** The seeds of all shards, and this one. Shards count from 1. */
export interface AskedSeeds {
  readonly seeds: readonly string[];
  readonly shard?: { readonly index: number; readonly count: number } | undefined;
}

export interface StoppingRules {
  /** Whether an ordinary sweep would end at an outcome. */
  stopsAt(outcome: Outcome): boolean;
  /** Whether the sweep is meant to end at a failure. */
  readonly mayBail: boolean;
  /** Whether any failure will do, however mild it is. */
  readonly takesAnyFailure: boolean;
}

/** Seeds that may run at the same time. */
export interface SeedBatch {
  readonly seeds: readonly string[];
  /** Whether an outcome of this batch ends the sweep. */
  isLast(outcome: Outcome): boolean;
}

/** Each seed is one run, and any seed is as good as another. */
const randomRuns: SearchMethod = {
  run: ({ runWorld }) => runWorld(),
  isShare: () => false,
  isMinimal: false,
  scriptFor: () => undefined,
  unproven: () => [],
};

/** A scenario, and the plug-ins that may bring its method. */
export interface Searchable {
  readonly scenario: Scenario;
  readonly catalogue: Pick<Catalogue, 'checks' | 'protocols' | 'workloads' | 'builtInProtocols'> & {
    readonly plugins: readonly SearchPlugin[];
  };
}

/** The method of the first plug-in that has one for the scenario, or else random runs. */
export const methodOf = ({ scenario, catalogue }: Searchable): SearchMethod =>
  catalogue.plugins.flatMap((plugin) => plugin.methodOf?.(scenario) ?? [])[0] ?? randomRuns;
