/** Examines a failed run, and saves it as a failure file and a page. */

import type { ReportedFinding } from '../../../reports/index.ts';
import type {
  Cause,
  Finding,
  NotShrunkReason,
  Outcome,
  ShrinkBudget,
  ShrinkProgress,
  Shrunk,
} from '../../engine/index.ts';
import { buildFinding, withoutRecord } from '../../engine/index.ts';
import { focusedOn, isTolerated } from '../../engine/run/judging/causes.ts';
import { methodOf } from '../../engine/search/method.ts';
import { shrinkBudgetDefault } from '../../engine/search/shrink/budget.ts';
import { asShrunk } from '../../engine/search/shrink/shrunk.ts';
import { isLongStall } from '../../engine/search/shrink/stalls.ts';
import { amended, violationEntries } from '../../engine/verdict/results.ts';
import { shellArguments, shellWord } from '../../platform/shell.ts';
import { writeWithFolder } from '../../sandbox/modules/whole-file.ts';
import { type Failure, ownFailurePath, saveFailure } from '../findings/failure-file.ts';
import { identify, isUnexpected, untoleratedIn } from '../findings/identity.ts';
import { restsOnLongRuns } from '../findings/plugin.ts';
import { sourcesOf } from '../findings/sources.ts';
import type { Examiner, TriageOptions } from '../findings/triage.ts';
import type { Loaded } from '../load/load.ts';
import type { Deadline } from './deadline.ts';
import { runFully, runUntil } from './one-run.ts';
import { FailurePreview, type PreviewListener } from './preview.ts';
import { withReplies } from './recorded-replies.ts';
import { shrinkFailure } from './shrink.ts';
import type { JobRunner } from './worker-pool.ts';

export interface ExamineOptions extends Pick<TriageOptions, 'acceptedFindings' | 'isThorough'> {
  readonly pool: JobRunner;
  readonly watchdogMs?: number | undefined;
  readonly signal?: AbortSignal;
  readonly shrink: Shrinking;
  /** Shrinking stops at this deadline. After that, failures are only recorded and saved. */
  readonly deadline?: Deadline | undefined;
  /** For a scenario that only its test can run: how to repeat the failure, and what the test reports. */
  describeTest?(finding: Finding): NonNullable<Failure['test']>;
  readonly listener?: ExamineListener;
}

/** Which failures are shrunk. */
export interface Shrinking {
  readonly what: 'nothing' | 'unexpected' | 'all';
  readonly budget: Partial<ShrinkBudget>;
}

export interface ExamineListener extends PreviewListener {
  /** A failed run is repeated with everything recorded. No deadline stops that, and it may take much longer than the run itself. */
  recording?(loaded: Loaded, seed: string): { stop(): void };
  shrinking?(
    loaded: Loaded,
    seed: string,
    outcome: Outcome,
  ): { show(progress: ShrinkProgress): void; stop(): void };
  notShrunk?(loaded: Loaded, seed: string, reason: NotShrunkReason): void;
  notRepeated?(seed: string, error: Error): void;
  notSaved?(seed: string, error: unknown): void;
}

interface Examination extends ExamineOptions {
  /** Undefined unless the sweeps were interrupted or have used up their time. The signal then says when further runs must stop. */
  finalDeadline(): AbortSignal | undefined;
  readonly preview: FailurePreview;
  /** By the outcome of a finding: the smallest failure so far, if shrinking was interrupted before it could record that. */
  readonly unrecorded: Map<Outcome, Shrunk>;
}

/** The least time that the findings of a stopped sweep get, all together. */
const graceMs = 5_000;

/** @param preview may already have shown a failure while the sweep was running */
export function examinerOf(
  loaded: Loaded,
  given: ExamineOptions,
  preview = new FailurePreview(loaded, given.listener),
): Examiner {
  const { signal, deadline } = given;
  let ending: AbortSignal | undefined;
  const finalDeadline = () => {
    if (signal?.aborted) ending ??= AbortSignal.timeout(graceMs);
    else if (deadline?.endOfSweeps.aborted)
      ending ??= AbortSignal.timeout(Math.max(graceMs, deadline.leftMs));
    return ending;
  };
  const options = { ...given, finalDeadline, preview, unrecorded: new Map() };
  /** The finding that was examined last, until it has been saved for its report. */
  let previous: Finding | undefined;
  return {
    isWorthShrinking: (outcome) => isWorthShrinking(loaded, outcome, options.shrink),
    async examine(outcome, shrinks, knownCauses = [], passedSeeds = []) {
      // Saving is tried again for the report, which then tells what is wrong.
      if (previous !== undefined) await preview.update(previous).catch(() => {});
      previous = await examine(loaded, outcome, shrinks ? { knownCauses, passedSeeds } : undefined, options);
      return previous;
    },
    save(finding) {
      if (finding.outcome === previous?.outcome) previous = undefined;
      return save(loaded, finding, options);
    },
    commandFor: (seed) => seedCommand(loaded, seed),
    mayGoOn: () => !signal?.aborted && deadline?.leftMs !== 0,
  };
}

/** How far a failure is shrunk, and what it is then compared with. */
interface Goal {
  readonly knownCauses: readonly Cause[];
  readonly passedSeeds: readonly string[];
}

/** @param goal undefined if the failure is not shrunk */
function examine(
  loaded: Loaded,
  outcome: Outcome,
  goal: Goal | undefined,
  options: Examination,
): Promise<Finding> {
  return repeat(loaded, outcome, goal, options).catch((error: Error) => {
    options.listener?.notRepeated?.(outcome.seed, error);
    return { outcome };
  });
}

/** Repeats a failed run with everything recorded, unless it is recorded already. */
async function repeat(
  loaded: Loaded,
  outcome: Outcome,
  goal: Goal | undefined,
  options: Examination,
): Promise<Finding> {
  const script = methodOf(loaded).scriptFor(outcome);
  if (outcome.isAborted || (options.signal?.aborted && script === undefined)) return { outcome };
  if (script !== undefined) {
    const run = await runScript({ ...loaded, scenario: script }, outcome, options);
    if (run === undefined) return { outcome };
    const shrunk = asShrunk(script, outcome, run, outcome.operations.invoked);
    return shrunk
      ? buildFinding(loaded.scenario, outcome, loaded.catalogue, shrunk)
      : { outcome, repeatedAs: run.fingerprint };
  }
  const recorded = outcome.record === undefined ? await record(loaded, outcome.seed, options) : outcome;
  // The recorded run was interrupted, or aborted, presumably because the record did not fit in memory.
  if (recorded === undefined || recorded.isAborted) return { outcome };
  if (recorded.fingerprint !== outcome.fingerprint) {
    return { outcome: withoutRecord(outcome), repeatedAs: recorded.fingerprint };
  }
  const focused = focusedOn(recorded, outcome.violations[0]);
  const shrunk = goal && (await shrunkFailure(loaded, focused, goal, options));
  if (shrunk?.outcome.record !== undefined)
    return buildFinding(loaded.scenario, focused, loaded.catalogue, shrunk);
  const finding =
    options.preview.of(focused)?.finding ?? buildFinding(loaded.scenario, focused, loaded.catalogue);
  if (shrunk !== undefined) options.unrecorded.set(finding.outcome, shrunk);
  return finding;
}

async function record(loaded: Loaded, seed: string, options: Examination): Promise<Outcome | undefined> {
  const line = options.listener?.recording?.(loaded, seed);
  const job = { type: 'run', seed, settings: { record: 'full' } } as const;
  return (await runUntil(options.signal, loaded, job, options).finally(() => line?.stop()))?.outcome;
}

/**
 * A plug-in's search method reports a bug with a short list of operations, a *script*, that reproduces it. This records a run of that
 * script. The run is not judged again if time is short, or if judging it would take several long runs.
 */
async function runScript(
  loaded: Loaded,
  { violations: [found] }: Outcome,
  options: Examination,
): Promise<Outcome | undefined> {
  const [seed, ending] = [loaded.scenario.seeds[0]!, options.finalDeadline()];
  if (!restsOnLongRuns(loaded.catalogue, found) && ending === undefined)
    return runFully(loaded, seed, options);
  const result = await runUntil(
    ending,
    loaded,
    { type: 'run', seed, settings: { record: 'full', isAlone: true } },
    options,
  );
  return result && amended(result.outcome, violationEntries([found!]), loaded.scenario);
}

export function isWorthShrinking(loaded: Loaded, outcome: Outcome, { what }: Shrinking): boolean {
  if (loaded.isRealTime) return false;
  if (what !== 'unexpected') return what === 'all';
  // A tolerated lost lease is not shrunk: most sweeps of a lock have one, and its message already explains it.
  const [first] = outcome.violations;
  if (first?.cause?.kind === 'lost lease' && isTolerated(loaded.scenario, first)) return false;
  // A regression was shrunk when it was found.
  return loaded.scenario.regression === undefined && isUnexpected(loaded.scenario, outcome);
}

/** The share of the remaining time that shrinking gets. The rest is for the runs that confirm its result. */
const searchPart = 0.7;

/** Whatever its budget is, shrinking performs runs that take as long as about this many recorded ones. */
const fixedRuns = 4;

/** Whether a recorded run is reported as it is, because shrinking would take minutes before it has tried anything. */
function isTooSlowToShrink(
  loaded: Loaded,
  outcome: Outcome,
  { shrink: { what, budget }, acceptedFindings, isThorough }: ExamineOptions,
): boolean {
  const limitMs = Math.max(budget.wallMs ?? 0, shrinkBudgetDefault.wallMs);
  if (what !== 'unexpected' || fixedRuns * outcome.wallMs <= limitMs) return false;
  // The runs that shrink a stall leave out most of its wait.
  if (isLongStall(loaded.scenario, outcome)) return false;
  // An accepted finding may name the faults that its bug needs. Only shrinking finds those, so it decides what is accepted.
  return !isThorough && identify(loaded, { outcome }, acceptedFindings).accepted?.faults === undefined;
}

async function shrunkFailure(
  loaded: Loaded,
  recorded: Outcome,
  { knownCauses, passedSeeds }: Goal,
  options: Examination,
) {
  const { pool, signal, shrink, listener, deadline, preview, acceptedFindings } = options;
  if (signal?.aborted) return undefined;
  const [{ seed, violations }, { budget }] = [recorded, shrink];
  const leftMs = deadline?.leftMs ?? Number.POSITIVE_INFINITY;
  if (leftMs === 0 || isTooSlowToShrink(loaded, recorded, options)) {
    listener?.notShrunk?.(loaded, seed, leftMs === 0 ? 'no-time' : 'too-slow');
    return undefined;
  }
  const inTime = deadline && {
    budget: { ...budget, wallMs: Math.min(budget.wallMs ?? leftMs, leftMs * searchPart) },
    signal: deadline.end,
  };
  const isNew =
    knownCauses.length === 0 &&
    isUnexpected(loaded.scenario, recorded) &&
    untoleratedIn(loaded, recorded, acceptedFindings)[0] === violations[0];
  const endPreview = isNew ? preview.whileShrinking(recorded) : undefined;
  const line = listener?.shrinking?.(loaded, seed, recorded);
  const result = await shrinkFailure(loaded, seed, {
    focus: violations[0],
    budget,
    onProgress: (progress) => line?.show(progress),
    interruption: signal,
    knownCauses,
    passedSeeds,
    pool,
    ...inTime,
  }).finally(() => {
    line?.stop();
    return endPreview?.();
  });
  if (result.shrunk === undefined && !signal?.aborted) listener?.notShrunk?.(loaded, seed, result.reason);
  return result.shrunk;
}

/** Writes the failure file and its page. Regression tests and runs that cannot be repeated get no failure file. */
async function save(loaded: Loaded, finding: Finding, options: Examination): ReturnType<Examiner['save']> {
  const { describeTest, listener, shrink, pool, watchdogMs } = options;
  const { seed, verdict } = finding.outcome;
  // Without this option, `replay` would shrink the run and show something other than this report.
  const staysWhole = shrink.what === 'nothing' || isTooSlowToShrink(loaded, finding.outcome, options);
  const asShown = staysWhole && !loaded.isRealTime && finding.shrunk === undefined ? ' --no-shrink' : '';
  const unsaved = { replay: seedCommand(loaded, seed) + asShown, ...sourcesOf(finding, loaded.plugins) };
  const isRepeatable = verdict === 'failed' && finding.repeatedAs === undefined;
  if (loaded.scenario.regression !== undefined || !isRepeatable) return unsaved;
  const unrecorded = options.unrecorded.get(finding.outcome);
  const smallest = unrecorded ? { ...finding, shrunk: unrecorded } : finding;
  const file = options.preview.of(finding.outcome)?.file ?? (await ownFailurePath(loaded, smallest));
  try {
    let saved: Pick<ReportedFinding, 'replay' | 'file'> = unsaved;
    if (!loaded.isRealTime) {
      const test = describeTest?.(finding);
      const isRecorded = test === undefined && !options.signal?.aborted;
      const services = isRecorded
        ? await withReplies(loaded, finding, { pool, watchdogMs }, options.finalDeadline())
        : loaded.services;
      await saveFailure({ ...loaded, services }, smallest, { test, file });
      saved = { ...unsaved, replay: test?.command ?? `skerry replay ${shellWord(file)}${asShown}`, file };
      if (unrecorded !== undefined) listener?.savedSmaller?.(unrecorded, saved.replay);
    }
    // After an interrupt, nobody wants to wait for a page.
    if (finding.run === undefined || options.signal?.aborted) return saved;
    const page = file.replace(/json$/, 'html');
    // Imported on first use, so that tests that pass need not load the code for pages.
    const { findingPage } = await import('../pages/page.ts');
    await writeWithFolder(page, await findingPage(loaded, { ...finding, ...saved }));
    return { ...saved, page };
  } catch (error) {
    // An unwritable folder must not lose the result.
    listener?.notSaved?.(seed, error);
    return unsaved;
  }
}

/** The command that runs one seed of a scenario file. */
export function seedCommand({ file, isRealTime, set }: Loaded, seed: string): string {
  return `skerry ${isRealTime ? 'run' : 'replay'} ${shellArguments([file, '--seed', seed], set)}`;
}
