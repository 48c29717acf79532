/** Takes scenarios through the loop over seeds, for `skerry run` and for tests: chooses their seeds, shares a budget, and tells of the progress. */

import { counted, type Result } from '../../../reports/index.ts';
import { reportPluginsOf } from '../../../reports/plugin.ts';
import { judgeSweep, type Outcome, type SeedRequest, type Violation } from '../../engine/index.ts';
import { focusedOn } from '../../engine/run/judging/causes.ts';
import type { Problem } from '../../engine/scenario/problem.ts';
import { dueSeeds, endsSweep, finishedAmong, rulesOfEffort } from '../../engine/search/batches.ts';
import { gainsFromBranches } from '../../engine/search/branches.ts';
import { methodOf } from '../../engine/search/method.ts';
import { seedsForEvidence, seedsOf, seedsToFailure } from '../../engine/search/seeds.ts';
import { partOfEffort } from '../../engine/search/single-fault-phase.ts';
import { hasTimings, timingSeeds } from '../../engine/search/timings.ts';
import { shellArguments } from '../../platform/shell.ts';
import { errorAsData } from '../../sandbox/threads/job.ts';
import { filesOf } from '../findings/failure-file.ts';
import { isUnexpected, looksTolerated, untoleratedIn } from '../findings/identity.ts';
import type { TriageOptions } from '../findings/triage.ts';
import { expectsFailure, type Loaded } from '../load/load.ts';
import { abortedOutcome } from './aborted.ts';
import { Allocation } from './allocation.ts';
import { type ExamineListener, type ExamineOptions, examinerOf, isWorthShrinking } from './examine.ts';
import { asExplored, explore } from './explore.ts';
import { conclude, type Searched } from './loop.ts';
import { runFully } from './one-run.ts';
import { callingThread } from './perform.ts';
import { conclusionOf, sweepPluginsOf } from './plugin.ts';
import { type CallOff, FailurePreview } from './preview.ts';
import { RunnerError } from './runner-error.ts';
import { savedSeedsOf } from './saved-seeds.ts';
import { type SweepOptions, type SweepResult, sweep } from './sweep.ts';
import { tryWorkload } from './trial.ts';

/** A scenario with its seeds. */
export interface Target {
  readonly loaded: Loaded;
  readonly seeds: readonly string[];
  /** The user has not chosen the seeds, so more may run until one fails, if the scenario expects that. */
  readonly hasDefaultSeeds?: boolean;
  /** The work that further seeds may do; see `WantedSeeds.effort`. */
  readonly effort?: number | undefined;
  /** Whether the failures that earlier commands have saved are tried before the seeds. */
  readonly triesSavedFailures?: boolean;
  /** Whether the user has named one particular run. */
  readonly isOneRun?: boolean;
  /** How the seeds were asked for, so that the reports of several commands can be merged. */
  readonly asked?: SeedRequest;
}

/** What all scenarios of a command or test have in common. */
export interface RunnerOrders
  extends TriageOptions,
    ExamineOptions,
    Pick<
      SweepOptions,
      'jobs' | 'bail' | 'budgetMs' | 'checkDeterminism' | 'runsOnce' | 'coverage' | 'around'
    > {
  /** Instead of seeds, run every run with up to this many changes; see `explore`. */
  readonly changesMax?: number | undefined;
  /** Record the first run if none fails, for reporters that show one. */
  readonly isRecorded?: boolean;
  /** Count the lines that the sweep of an application executes, for its page. */
  readonly countsLines?: boolean;
  readonly listener?: ScenarioListener;
}

/** Is told what happens, and cannot change it. */
export interface ScenarioListener extends ExamineListener {
  /** Before any seed, something in a scenario has turned out to be probably a mistake. */
  readonly warned?: (problem: Problem) => void;
  /** A sweep of one scenario starts, or of several in turns. */
  sweeping?(sweep: SweepStart): SweepListener;
  /** A run has failed unexpectedly, by a violation that is neither accepted nor a warning. It is examined when its sweep is over. */
  failed?(loaded: Loaded, seed: string, violation: Violation): void;
  /** The seed of a saved failure has passed, and the sweep goes on. */
  savedSeedPassed?(loaded: Loaded, seed: string): void;
}

interface SweepStart {
  readonly scenario: string;
  /** The number of the sweep, from 1, and of all sweeps. */
  readonly position: readonly [index: number, count: number];
  readonly seeds: number;
  /** If further seeds follow: the part of their effort that a run uses up. */
  readonly effortPartOf?: ((outcome: Outcome) => number) | undefined;
  readonly isFailureExpected: boolean;
  readonly limitMs?: number;
}

interface SweepListener {
  note(outcome: Outcome): void;
  /** Announces that this many runs follow. */
  expect(runs: number): void;
  /** Says what is being tried within a seed. */
  show?(activity: string): void;
  stop(): void;
}

/**
 * Yields the result of each scenario, in order. After an interrupt, scenarios that have not started are left out.
 * @throws ModuleError before any seed runs, if the set-up or a capture of a workload does not work
 */
export async function* runScenarios(
  targets: readonly Target[],
  orders: RunnerOrders,
): AsyncGenerator<{ readonly loaded: Loaded; readonly result: Result }> {
  const { changesMax, deadline } = orders;
  const countsLines =
    orders.coverage || (orders.countsLines && targets.some(({ loaded }) => countsLinesOf(loaded)));
  const found = new Map<Loaded, object | undefined>();
  for (const { loaded } of targets)
    if (!orders.signal?.aborted)
      found.set(loaded, await tryWorkload(loaded, orders, endOfSweeps(orders), orders.listener?.warned));
  const budgetMs = deadline === undefined ? orders.budgetMs : Math.max(1, deadline.leftMs);
  const timed = { ...orders, budgetMs };
  const takesTurns = budgetMs !== undefined && targets.length > 1 && !countsLines && changesMax === undefined;
  for await (const swept of takesTurns ? await inTurns(targets, timed, budgetMs) : inOrder(targets, timed)) {
    const target = targets.find(({ loaded }) => loaded === swept.loaded)!;
    const toConclude = (each: Swept) => asSearched(each, orders, found.get(swept.loaded));
    const searchAll = async () => {
      const rest = { ...timed, bail: false, ...(deadline && { budgetMs: Math.max(1, deadline.leftMs) }) };
      return toConclude(await sweepScenario(target, rest, undefined));
    };
    const { searched, judged, findings, nondeterministic } = await conclude(
      toConclude(swept),
      orders,
      searchAll,
    );
    const { figures } = searched;
    const result = {
      sweep: judged,
      scenario: swept.loaded.scenario,
      plugins: reportPluginsOf(swept.loaded.catalogue),
      ...figures,
      findings,
      nondeterministic,
    };
    yield { loaded: swept.loaded, result: await withRecordedRun(swept.loaded, result, orders) };
  }
}

const countsLinesOf = ({ scenario, catalogue }: Loaded): boolean =>
  sweepPluginsOf(catalogue).some((plugin) => plugin.countsLines(scenario));

const endOfSweeps = ({ signal, deadline }: RunnerOrders): AbortSignal =>
  AbortSignal.any([signal ?? [], deadline?.endOfSweeps ?? []].flat());

/** A sweep whose failures were not examined yet. */
interface Swept extends Pick<Result, 'seedsAsked' | 'wallMs' | 'origin' | 'stopped'> {
  readonly loaded: Loaded;
  readonly sweep: SweepResult;
  readonly preview: FailurePreview;
}

async function* inOrder(targets: readonly Target[], orders: RunnerOrders): AsyncGenerator<Swept> {
  const { budgetMs, signal, listener } = orders;
  const startMs = performance.now();
  for (const [index, target] of targets.entries()) {
    if (signal?.aborted) return;
    // Time that one scenario does not use is left for the others.
    const shareMs =
      budgetMs && Math.max(1, (budgetMs - (performance.now() - startMs)) / (targets.length - index));
    const effort = orders.changesMax === undefined ? target.effort : undefined;
    const progress = listener?.sweeping?.({
      scenario: target.loaded.name,
      position: [index + 1, targets.length],
      seeds: target.seeds.length,
      effortPartOf: effort ? (outcome) => partOfEffort(target.loaded.scenario, effort, outcome) : undefined,
      isFailureExpected: target.loaded.scenario.expect.verdict === 'failed',
      ...(shareMs !== undefined && { limitMs: shareMs }),
    });
    yield await sweepScenario(target, { ...orders, budgetMs: shareMs }, progress).finally(() =>
      progress?.stop(),
    );
  }
}

/** A turn of one scenario, if the budget is shared. */
const turnMsMin = 1_000;
const turnMsMax = 60_000;
const turnsPerScenario = 10;

/** With `bail`, the first failure ends all sweeps, and those that it has cut short are left out. */
async function inTurns(targets: readonly Target[], orders: RunnerOrders, budgetMs: number): Promise<Swept[]> {
  const { pool, around, listener } = orders;
  const turnMs = Math.min(turnMsMax, Math.max(turnMsMin, budgetMs / targets.length / turnsPerScenario));
  const allocation = new Allocation(around?.(pool) ?? pool, turnMs);
  const progress = listener?.sweeping?.({
    scenario: counted(targets.length, 'scenario'),
    position: [1, 1],
    seeds: targets.reduce((sum, { seeds }) => sum + seeds.length, 0),
    isFailureExpected: false,
    limitMs: budgetMs,
  });
  const failure = new AbortController();
  const signal = AbortSignal.any([failure.signal, orders.signal ?? failure.signal]);
  const shared = { ...orders, signal, findsCode: true, around: () => allocation };
  const swept = await Promise.all(
    targets.map(async (target) => {
      const result = await sweepScenario(target, shared, progress);
      const hasFailed =
        !result.sweep.expected &&
        result.sweep.outcomes.some(
          (outcome) => !looksTolerated(target.loaded, outcome, orders.acceptedFindings),
        );
      if (failure.signal.aborted && !hasFailed) return [];
      // If some findings are accepted, only shrinking can tell whether the failure is new.
      if (orders.bail && hasFailed && !orders.acceptedFindings?.entries.length) failure.abort();
      const wallMs = allocation.spentMs(target.loaded);
      // A seed that has only waited for its turn was not running for all that time.
      const { abandoned, ...sweep } = result.sweep;
      return [{ ...result, wallMs, ...(abandoned && abandoned.wallMs > wallMs && { sweep }) }];
    }),
  );
  progress?.stop();
  return swept.flat();
}

async function sweepScenario(
  { loaded, seeds, asked, hasDefaultSeeds, effort, isOneRun, triesSavedFailures }: Target,
  orders: RunnerOrders,
  progress: SweepListener | undefined,
): Promise<Swept> {
  const { name, file, scenario, hash, programHash, modules } = loaded;
  const { budgetMs, changesMax, signal, listener, deadline } = orders;
  const startMs = performance.now();
  const isTolerated = (outcome: Outcome) => looksTolerated(loaded, outcome, orders.acceptedFindings);
  const mayAccept = orders.isThorough === true || Boolean(orders.acceptedFindings?.entries.length);
  const preview = new FailurePreview(loaded, listener);
  let endPreview: CallOff | undefined;
  let parts = 0;
  let [done, estimate] = [0, 0];
  const options = {
    ...orders,
    // Once an expected failure has been found, further seeds would only prove it again, unless they measure something.
    untilFailure:
      scenario.expect.verdict === 'failed' &&
      orders.bail !== false &&
      !orders.coverage &&
      !orders.checkDeterminism,
    isTolerated,
    ...(orders.countsLines && !orders.coverage && countsLinesOf(loaded) && { coverage: 'lines' as const }),
    whole:
      asked === undefined
        ? isOneRun
          ? undefined
          : { seeds }
        : asked.seeds.kind === 'one'
          ? undefined
          : { seeds: seedsOf(asked.seeds, scenario), shard: asked.shard },
    // An accepted finding must end neither a part, nor the experiments with its requests.
    stopsAtDamage: scenario.expect.verdict === 'failed' || (orders.bail === true && !mayAccept),
    isExhaustive: scenario.expect.verdict === 'passed' && mayAccept,
    onActivity: progress?.show,
    onSavedSeedPassed: (seed: string) => listener?.savedSeedPassed?.(loaded, seed),
    triesTimings: asked === undefined ? hasDefaultSeeds || seeds.length > 1 : asked.seeds.kind !== 'one',
    signal: endOfSweeps(orders),
    isPart: asked?.shard !== undefined,
    onEstimate(total: number) {
      estimate = total;
    },
    onOutcome(outcome: Outcome) {
      done += 1;
      progress?.note(
        outcome.verdict === 'failed' && isTolerated(outcome) ? { ...outcome, verdict: 'passed' } : outcome,
      );
      if (methodOf(loaded).chooser?.revealsSize(outcome) && parts++ === 0)
        progress?.expect(dueSeeds(loaded, { seeds, whole: options.whole }, [outcome]).length - done);
      const hasScript = methodOf(loaded).scriptFor(outcome) !== undefined;
      if (outcome.verdict === 'failed' && !hasScript && isWorthShrinking(loaded, outcome, orders.shrink))
        deadline?.reserveFor(loaded);
    },
    onFailure(outcome: Outcome) {
      const violations = isUnexpected(scenario, outcome)
        ? untoleratedIn(loaded, outcome, orders.acceptedFindings)
        : [];
      for (const violation of violations) listener?.failed?.(loaded, outcome.seed, violation);
      if (violations.length > 0 && !orders.bail)
        endPreview ??= preview.whileSweeping(focusedOn(outcome, violations[0]), orders);
    },
  };
  // A shard does not know the near misses of the others, so it would follow other ones than the whole sweep does.
  const branches =
    gainsFromBranches(scenario) && !loaded.isRealTime && (!options.isPart || budgetMs !== undefined);
  const maySearch = hasDefaultSeeds && expectsFailure(loaded) && !options.isPart;
  const reserve = maySearch ? seedsToFailure(scenario).filter((seed) => !seeds.includes(seed)) : [];
  const forEvidence = options.isPart || loaded.isRealTime ? [] : seedsForEvidence(scenario, seeds);
  const savedSeeds = triesSavedFailures ? await savedSeedsOf(loaded) : [];
  const sweeping =
    changesMax === undefined
      ? sweep(loaded, { ...options, seeds, savedSeeds, reserve, forEvidence, effort, branches })
      : explore(loaded, changesMax, options, (runs) => progress?.expect(runs));
  const result = await sweeping.catch((error): SweepResult => {
    // The caller can do more with its own error than with a report of it.
    if (orders.pool === callingThread) throw error;
    if (error instanceof RunnerError) throw error;
    // The other scenarios must still run, and the report must mention this one.
    const abort = {
      cause: 'error',
      error: errorAsData(error),
      event: 0,
      machine: -1,
      isInProgram: false,
    } as const;
    const outcomes = [abortedOutcome(seeds[0] ?? '1', abort, loaded)];
    return { scenario: name, file, outcomes, ...judgeSweep(loaded, outcomes), nondeterministic: [] };
  });
  await endPreview?.();
  const { outcomes, explored: { next } = {} } = result;
  // A regression test has only passed after all of its timings.
  const needsTimings =
    options.triesTimings && hasTimings(scenario) && outcomes[0] !== undefined && result.verdict !== 'failed';
  const due = needsTimings
    ? [...seeds, ...timingSeeds(loaded, outcomes)]
    : dueSeeds(loaded, { seeds, whole: options.whole, effort }, outcomes);
  const tried = new Set(outcomes.map(({ seed }) => seed));
  const seedsAsked =
    changesMax === undefined
      ? Math.max(estimate, outcomes.length + due.filter((seed) => !tried.has(seed)).length)
      : outcomes.length + (next === undefined ? 0 : next.runs - next.done);
  const stopping = estimate > outcomes.length ? rulesOfEffort(options) : options;
  const hasBailed = finishedAmong(outcomes).some((outcome) => endsSweep(scenario, stopping, outcome));
  // If one share of a search method's work cannot run, the others are not tried.
  const hasGivenUp =
    result.verdict === 'inconclusive' &&
    outcomes.some(({ seed, verdict }) => verdict === 'inconclusive' && methodOf(loaded).isShare(seed));
  const stopped = hasBailed || hasGivenUp ? 'bail' : signal?.aborted ? 'interrupt' : 'budget';
  return {
    loaded,
    sweep: result,
    preview,
    seedsAsked,
    ...(finishedAmong(outcomes).length < seedsAsked && { stopped }),
    wallMs: performance.now() - startMs,
    ...(asked &&
      changesMax === undefined && {
        origin: {
          hash,
          program: { hash: programHash, modules, ...filesOf(loaded) },
          ...(isOverridden(loaded) && { overrides: shellArguments([], loaded.set) }),
          asked: [asked],
        },
      }),
  };
}

const isOverridden = ({ set = [] }: Loaded): boolean => set.length > 0;

function asSearched(
  { loaded, sweep, preview, ...figures }: Swept,
  orders: RunnerOrders,
  found: object | undefined,
) {
  const { outcomes, nondeterministic } = sweep;
  return {
    figures,
    parts: [{ subject: loaded, outcomes, examiner: examinerOf(loaded, orders, preview) }],
    nondeterministic,
    hasBailed: figures.stopped === 'bail' && sweep.verdict === 'failed',
    judge(standing, findings): SweepResult {
      const acceptedFindings = isOverridden(loaded) ? undefined : orders.acceptedFindings;
      const conclusion = conclusionOf({ subject: loaded, outcomes, findings, found, acceptedFindings });
      const facts = {
        isPart: figures.origin?.asked[0]?.shard !== undefined,
        ...standing,
        isInterrupted:
          figures.stopped === 'interrupt' || (figures.stopped === 'budget' && hasTimings(loaded.scenario)),
        ...conclusion?.facts,
      };
      // Judging a long sweep takes time, and nothing has changed its verdict.
      if (!facts.areTolerated && !facts.isInterrupted && conclusion === undefined) return sweep;
      const searched = sweep.explored ? { ...loaded, scenario: asExplored(loaded.scenario) } : loaded;
      const judged = { ...sweep, ...judgeSweep(searched, outcomes, facts) };
      return conclusion?.applyTo(judged) ?? judged;
    },
  } satisfies Searched & { figures: unknown };
}

/** Records the first run if a reporter needs one, and no finding has any. */
async function withRecordedRun(loaded: Loaded, result: Result, orders: RunnerOrders): Promise<Result> {
  const { sweep, findings, stopped } = result;
  if (!orders.isRecorded || findings.length > 0 || orders.signal?.aborted) return result;
  const first = sweep.outcomes.find(({ methodResults }) => methodResults?.progress === undefined);
  if (first === undefined || (stopped === 'budget' && methodOf(loaded).isShare(first.seed))) return result;
  const outcomes = [
    await runFully(loaded, first.seed, orders),
    ...sweep.outcomes.filter((other) => other !== first),
  ];
  return { ...result, sweep: { ...sweep, outcomes } };
}
