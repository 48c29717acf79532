/** What the race finder reports about a seed, as plain data. It travels in `Outcome.methodResults`. */

import type { MethodResults, Outcome } from '../../sim/engine/run/outcome.ts';
import type { Interruption } from '../../sim/engine/scenario/interruption.ts';
import type { EndStateTable } from '../end-states.ts';
import type { PremiseStep } from './premise-notation.ts';

/** What the experiments of `model: self` add to an outcome. */
export interface RaceResults extends MethodResults {
  /** What was left out of the comparison with serial orders. */
  readonly notCompared?: readonly Omission[];
  /** For each reason in `notCompared`: how often a comparison has needed it. */
  readonly exempt?: Readonly<Partial<Record<Omission['reason'], number>>>;
  readonly undecidedSuspects?: readonly UndecidedSuspect[];
  /** Why a client seems to have taken part in the experiments without a valid session. */
  readonly lockOut?: string;
  /** A table of end states for each request whose work, including background jobs, was tracked until the system was idle. */
  readonly endStates?: readonly EndStateTable[];
  /** What was tried, if the seed ran one part of the agenda (the full list of planned experiments). */
  readonly raceCoverage?: RaceCoverage;
  /** How far the seed has come, if it is the preview or was cut short. */
  readonly progress?: SearchProgress;
  /** For a regression test that shows no bug: what its requests get one at a time. */
  readonly oneAtATime?: OneAtATime;
}

/** The seed for a quick first search of a large service, which runs before the full search; see `preview.ts`. */
export const previewSeed = 'preview';

export interface SearchProgress {
  /** The writes whose turn has not come yet. */
  readonly unsent: readonly string[];
  /** The writes that could not be sent, because they need a request that has only failed so far. */
  readonly blocked: readonly string[];
  /** The requests and pairs that have had some experiments, such as `book × cancel`. */
  readonly tried: readonly string[];
  /** The requests and pairs whose experiments are planned but have not begun. Empty until the plan is known. */
  readonly untried: readonly string[];
  /** The requests whose search for end states is planned. `tried` and `untried` leave those searches out. Absent until the plan is known. */
  readonly dueEndStates?: readonly string[];
  /** The bugs that experiments have shown, and that were still waiting for a fresh start to confirm them. */
  readonly unconfirmed: readonly string[];
}

/** A suspected bug whose replay from a fresh start was inconclusive. */
export interface UndecidedSuspect extends Pick<Outcome, 'reasons'> {
  readonly name: string;
}

/** The results of sending a script's final requests one at a time instead of concurrently. */
export interface OneAtATime {
  /** Each request's response and changes. Empty if the script tests a start-up, or if another check ended the run. */
  readonly steps: readonly (PremiseStep & {
    readonly f: string;
    readonly gets: string;
    readonly changes: readonly string[];
    /** The places in `changes` that have got several new rows or calls. */
    readonly addsAgain: readonly string[];
    /** Whether the request is refused even when sent first, with a different response from the one in the test's recorded `premise`. */
    readonly isAlwaysRefused?: boolean;
  })[];
  /** Whether the script sends several requests together. */
  readonly isRace: boolean;
  /** Whether another check fails even when the requests are sent one at a time. */
  readonly hasFailed?: true;
  readonly worksInBackground?: true;
  /** Set if the requests use transactions, which the engine of their database cannot overlap. */
  readonly areKeptApart?: true;
}

/** What one part of the agenda (the full list of planned experiments) has tried, plus some facts about the whole agenda. */
export interface RaceCoverage extends CoverageShare {
  /** The number of this part, starting at 1. */
  readonly part: number;
  readonly parts: number;
  /** The number of pairs of requests that conflict, in all parts. */
  readonly pairs: number;
  /** For each write that has succeeded: whether it has changed a store, called a mock or changed a later response. */
  readonly writes: Readonly<Record<string, boolean>>;
  /** For each write that only stores what is there already: the fields of its body that would have to vary. */
  readonly idleFields: Readonly<Record<string, readonly string[]>>;
  /** The writes for which no state was found in which they succeed. */
  readonly unreached: readonly string[];
  /** What this part has not tried, or not to the end, because of one of its findings. */
  readonly hidden?: readonly HiddenExperiments[];
  /** The entries of `ignore` that have matched nothing, neither in this part nor in the survey. */
  readonly unusedIgnores?: readonly string[];
  /** The requests that this part could not undo, so that each experiment with them began with a fresh start. */
  readonly restarted: readonly string[];
}

/** The coverage fields to which each item on the agenda contributes. The contributions are merged for the report. */
export interface CoverageShare {
  /** The pairs that this part has collided, such as `['book', 'cancel']`. */
  readonly collided: readonly (readonly string[])[];
  /** The number of its experiments without a fault. No two have the same state, requests and schedule. */
  readonly collisions: number;
  /** The number of its experiments with a fault. */
  readonly faults: number;
  /** Where those faults have hit, by the name of the request. */
  readonly injected: Readonly<Record<string, readonly Interruption[]>>;
  /** The entries of the programs whose replicas this part has compared after a write. */
  readonly compared: readonly string[];
  /**
   * The reads that this part has found to use a cache, and has tried for stampedes. If it has not seen the entry expire, `lastedUs` says
   * for how long it has waited.
   */
  readonly caches: Readonly<Record<string, { readonly lastedUs?: number }>>;
  /** For each request that this part has sent many times at once: how many. */
  readonly bursts: Readonly<Record<string, number>>;
  /** The requests that this part has sent while a worker was in the middle of a job. */
  readonly metWorkers: readonly string[];
  /** The writes that were found to use up a limited resource, such as stock, so that they can be raced for the last unit. */
  readonly limited: readonly string[];
  /** The writes that this part has repeated without reaching a limit, and how often. */
  readonly unlimited: Readonly<Record<string, number>>;
  /** For each program whose replicas this part has started together: in how many ways. 0 if its start writes nothing. */
  readonly startUps: Readonly<Record<string, number>>;
}

export interface HiddenExperiments {
  /** `book × cancel`, or the name of a single request. */
  readonly of: string;
  /** The name of the finding's cause. */
  readonly by: string;
  /** Whether no search can get past the finding, because the requests also run into it one at a time. */
  readonly isBlocked: boolean;
}

/** The rows of the table in `judge/exemptions.ts`. */
export type ExemptionName =
  | 'ignored'
  | 'stale'
  | 'varying'
  | 'id'
  | 'replica'
  | 'order'
  | 'ambient'
  | 'sampled'
  | 'overload'
  | 'error'
  | 'soft-refusal'
  | 'refusal'
  | 'retry'
  | 'overlap'
  | 'mid-job'
  | 'second-success'
  | 'hung'
  | 'throttled'
  | 'rejected'
  | 'expired'
  | 'dead'
  | 'routine'
  | 'arrival'
  | 'capped'
  | 'gauge'
  | 'window'
  | 'idle-notes'
  | 'touched'
  | 'empty-file'
  | 'unread'
  | 'healed'
  | 'library'
  | 'attempts'
  | 'expiring'
  | 'copies'
  | 'lagging'
  | 'histories';

/**
 * Something that the tests of recovery from faults did not cover. `texts` means the contents of files, which end states never show
 * (`recovery/lens.ts`). The other values stand for missing runs:
 * - `unbroken`: the work fails or never ends even without a fault, so no fault was injected.
 * - `unpaired`: a second request for the same work is refused.
 * - `loop-steps`: the work repeats a step, and faults were injected into only some of the repetitions.
 * - `second-faults`: a second fault was injected into only some of the steps of recovery.
 * - `over-budget`: the seed `recovery` has used up its runs for a request.
 * - `missed`: a step did not recur in the run that was meant to inject a fault into it.
 * - `other-state`: a regression test reached an end state that only a full search can judge.
 */
export type RecoveryOmission =
  | 'texts'
  | ('unbroken' | 'unpaired' | 'loop-steps' | 'second-faults' | 'over-budget' | 'missed' | 'other-state');

/** Something that was not tested or compared, so a passing result does not cover it. */
export interface Omission {
  /**
   * A row of the table in `judge/exemptions.ts`, a `RecoveryOmission`, or one of these gaps:
   * - `unrelated`: a read has not gone to each replica after a write that does not seem to concern it.
   * - `unrecorded`: operations do not contain this part. The path is its name.
   * - `abandoned`: another check has ended one of a pair, so its other schedules were not tried.
   * - `too-many`: two requests have more interleavings than were tried.
   * - `order-dependent`: a burst with distinct values has too many orders to try, and this part of its result depends on the order.
   * - `odd-answer`: a request in a random run got a response that was never seen one at a time, and it was not investigated.
   * - `worker-steps`: a job has more steps than were tried, its worker could not be kept from taking it, or the request needs another one after it.
   * - `unfinished`: queued work has kept changing this place, so the runs were not compared.
   * - `unconfirmed`: an experiment went wrong during the search, but not from a fresh start.
   */
  readonly reason:
    | ExemptionName
    | RecoveryOmission
    | 'unrelated'
    | 'unrecorded'
    | 'abandoned'
    | 'too-many'
    | 'order-dependent'
    | 'odd-answer'
    | 'worker-steps'
    | 'unfinished'
    | 'unconfirmed';
  /** The name of a request or table, followed by its fields. `*` is any element of a list. */
  readonly path: readonly string[];
}

/** The places in which queued work has never ended. */
export const unfinishedAmong = (omissions: readonly Omission[]): string[] => [
  ...new Set(omissions.flatMap(({ reason, path }) => (reason === 'unfinished' ? path : []))),
];

/** What the race finder has reported about a seed. */
export const resultsOf = ({ methodResults = {} }: Pick<Outcome, 'methodResults'>): RaceResults =>
  methodResults as RaceResults;

/** The outcome with further results of the race finder. */
export const withResults = (outcome: Outcome, results: RaceResults): Outcome => ({
  ...outcome,
  methodResults: { ...outcome.methodResults, ...results },
});

/** What the race finder has tried in each part of its agenda. */
export const raceCoveragesOf = (outcomes: readonly Pick<Outcome, 'methodResults'>[]): RaceCoverage[] =>
  outcomes.flatMap((outcome) => resultsOf(outcome).raceCoverage ?? []);
