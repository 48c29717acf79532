/** What a sweep must know about the way in which a scenario is searched. `search/method.ts` chooses the way. */
import type { Outcome } from './outcome.ts';

export interface SearchMethod {
  /** Whether a seed does a share of the work that no other seed makes up for. It takes too long to be run twice. */
  isShare(seed: string): boolean;
  /** Whether the scenario is already as small as it gets. It is then not shrunk, and one seed tries all of its other timings. */
  readonly isMinimal: boolean;
  /** Absent if a sweep simply runs the seeds that it was asked for. */
  readonly plan?: SweepPlan;
}

/** Chooses the seeds of a sweep from the outcomes so far. */
export interface SweepPlan {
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
