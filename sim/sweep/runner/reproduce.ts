/** Repeats a known failure with the program as it is now, and finds out what has become of it. */

import type { FailureFate, FailureSighting } from '../../../reports/index.ts';
import {
  buildFinding,
  type Finding,
  type Nondeterminism,
  type Outcome,
  type Shrunk,
  type SweepReason,
} from '../../engine/index.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { methodOf } from '../../engine/search/method.ts';
import { asShrunk } from '../../engine/search/shrink/shrunk.ts';
import { hasTimings } from '../../engine/search/timings.ts';
import { CannotTell } from '../../platform/cannot-tell.ts';
import { version } from '../../platform/installation.ts';
import { sha256 } from '../../platform/program-hash.ts';
import {
  type Failure,
  hasSameProgram,
  isSameFailedRun,
  type KeptShrunk,
  lacksDisassembler,
  readFailure,
} from '../findings/failure-file.ts';
import { fateOf, isOtherFailure, likenessOf } from '../findings/fate.ts';
import { withEvidenceOf } from '../findings/plugin.ts';
import type { Loaded } from '../load/load.ts';
import {
  type AttemptOptions,
  asOwnRun,
  attempt,
  envChangesSince,
  type NamedRun,
  otherTimings,
  type ReplayAttempt,
  runOnce,
  type Timings,
  unlessInterrupted,
} from './attempts.ts';
import { type OrdinarySearch, type SearchExtent, searchScenario } from './ordinary-search.ts';
import type { JobRunner } from './worker-pool.ts';

export { envChangesSince, type NamedRun, runOnce };

/**
 * The scenario under which a new failure is saved. That of a failure file was changed when it was loaded.
 * @param failed the scenario of the run that has failed. Unless it is the original one, no file describes it.
 */
export function sourceOf({ loaded, failure }: NamedRun, failed = loaded): Loaded {
  if (failure === undefined) return failed;
  const source = { ...loaded, ...failure.scenario, scenario: failure.scenario.value };
  if (failed === loaded || failed.scenario === source.scenario) return source;
  const { scenario } = failed;
  return { ...source, scenario, hash: sha256(JSON.stringify(scenario)), set: undefined, owner: undefined };
}

/** For a failure file, returns its shrunk run, or its original run if only that may still have the failure. Other scenarios are returned unchanged. */
export async function failingRun(loaded: Loaded, { pool, signal }: AttemptOptions): Promise<Loaded> {
  const { original, file } = loaded;
  if (original === undefined || methodOf(loaded).isMinimal) return loaded;
  const subject = { loaded: original, failure: await readFailure(file) };
  // Ignore errors here: if the program cannot even start, the sweep that follows reports it.
  const run = (source: Loaded) =>
    attempt(subject, source, source.scenario.seeds[0]!, { pool, signal }).catch(() => undefined);
  if ((await run(loaded))?.outcome.verdict === 'failed') return loaded;
  const sighting = (await run(original))?.sighting;
  return sighting === 'same' || sighting === 'hidden' ? original : loaded;
}

/** Where a replay looks for a failure that its saved runs no longer show, and how many seeds of its scenario have ended. */
export type ReplayProgress = { readonly run: 'timing' } | { readonly run: 'search'; readonly seeds: number };

export interface ReproduceOptions {
  /**
   * Which shrunk run explains the failure. `stored`: the one in the failure file, if it still fails. `any`: that one, or else a
   * new one. `new`: always a new one.
   */
  readonly shrunk: 'none' | 'stored' | 'any' | 'new';
  /** Makes a new shrunk run. Returns undefined if that is not possible. */
  shrink(loaded: Loaded, outcome: Outcome): Promise<Shrunk | undefined>;
  /** With this, a failure that seems to be fixed is also looked for in the scenario in which it was found. */
  readonly search?: SearchExtent | undefined;
  onProgress?(progress: ReplayProgress): void;
  readonly signal: AbortSignal;
  readonly pool: JobRunner;
  readonly watchdogMs?: number | undefined;
}

/** The result of repeating a run with the current code. */
export interface Reproduction {
  /** The original run, unless the shrunk run of the failure file, another timing of it or another seed says more. */
  readonly outcome: Outcome;
  /** The scenario of `outcome`. */
  readonly loaded: Loaded;
  /** Explains `outcome`, whatever its verdict. */
  readonly finding: Finding;
  /** The shrunk run of the failure file, whatever its verdict. */
  readonly shrunkRun?: Outcome | undefined;
  /** A shrunk run that was made just now, so that no file contains it. After an interrupt, it may be too late for `finding`. */
  readonly newlyShrunk?: Shrunk | undefined;
  /** Present for a failure file, and for a regression test whose own run passes. */
  readonly fate?: FailureFate | undefined;
  /** Whether `outcome` has a different failure from the saved one, or is another seed of its scenario. */
  readonly isOther: boolean;
  /** Why nothing is proved, although `outcome` does not fail. */
  readonly inconclusiveReasons: readonly SweepReason[];
  /** Runs that differ from the recorded ones, or from their repeats, although nothing has changed. */
  readonly nondeterministic: readonly Nondeterminism[];
}

/**
 * Repeats a run. For a failure file it repeats the shrunk run, the original run and other timings of the shrunk one, because a change that
 * does not fix the bug can make any of them miss it.
 * @throws the reason of the signal, if that ends the first run
 * @throws CannotTell the saved failure may need pauses at locks, which this computer cannot make
 */
export async function reproduce(subject: NamedRun, options: ReproduceOptions): Promise<Reproduction> {
  const { loaded, failure } = subject;
  const search = await searchFor(subject, options);
  const { shrunk, original, timings, ordinary } = search;
  const found = ordinary?.failing;
  const telling = found ?? mostTelling(search);
  const isNewRun =
    failure !== undefined && !found && telling !== original && isOtherFailure(telling.sighting);
  const shown = isNewRun && telling !== shrunk ? await standingAlone(subject, telling, options) : telling;

  const showsStored =
    shown === shrunk
      ? !isNewRun
      : shown === original && shrunk?.sighting === 'same' && options.shrunk !== 'none';
  const stored = showsStored ? withOutcome(failure!.shrunk!, shrunk!.outcome) : undefined;
  const mayShrink = isNewRun
    ? !methodOf(shown.loaded).isMinimal
    : shown === found || (shown === original && (timings === undefined || shown.sighting !== 'none'));
  const newlyShrunk = mayShrink
    ? await unlessInterrupted(shrunkAnew(shown, stored, options), options)
    : undefined;
  const recorded = newlyShrunk?.outcome.record === undefined ? stored : newlyShrunk;

  const likenessIn = (run: ReplayAttempt | undefined) =>
    failure && run?.sighting === 'same' ? likenessOf(failure, run.outcome, newlyShrunk) : run?.sighting;
  const sightings = {
    shrunk: shrunk?.sighting,
    timing: timings?.sighting,
    original: likenessIn(original),
    search: likenessIn(found) ?? ordinary?.sighting,
  };
  const fate = (failure ?? timings) && {
    ...withReason(fateOf(sightings, timings?.cleared), search, shown),
    ...(ordinary && { seeds: ordinary.passed }),
  };
  return {
    outcome: shown.outcome,
    loaded: shown.loaded,
    finding: buildFinding(shown.loaded.scenario, shown.outcome, loaded.catalogue, recorded),
    shrunkRun: shrunk?.outcome,
    newlyShrunk,
    fate,
    isOther:
      fate !== undefined &&
      (shown === found || isOtherFailure(shown === original ? sightings.original : shown.sighting)),
    inconclusiveReasons: fate && shown.sighting === 'none' ? whyInconclusive(fate, search) : [],
    nondeterministic: [
      ...differences(subject, original?.outcome, shrunk?.outcome),
      ...[timings, ordinary].flatMap((each) => each?.unrepeatable ?? []),
    ],
  };
}

/** The runs that were needed to look for a failure. */
interface Search {
  readonly shrunk?: ReplayAttempt | undefined;
  readonly original?: ReplayAttempt | undefined;
  readonly timings?: Timings | undefined;
  readonly ordinary?: OrdinarySearch | undefined;
}

async function searchFor(subject: NamedRun, options: ReproduceOptions): Promise<Search> {
  const { loaded, seed, failure, hasSeed } = subject;
  const kept = failure?.shrunk;
  const small = kept && {
    ...loaded,
    scenario: withEvidenceOf(loaded.catalogue, kept.scenario, kept.violations[0]!),
  };
  const shrunk = kept && small && (await attempt(subject, small, kept.seed, options));
  const original = needsOriginal(subject, shrunk, options)
    ? await unlessInterrupted(attempt(subject, loaded, seed, options), options)
    : undefined;
  const shortest = shrunk ?? original;
  if (shortest === undefined) throw options.signal.reason;
  if (shortest.sighting !== 'same' && missesLockPauses(failure, shortest.outcome))
    throw new CannotTell(
      'cannot replay this failure here: it pauses threads at their locks, which needs objdump (install binutils)',
    );
  const isMissed =
    shortest.sighting === 'none' || (failure !== undefined && isOtherFailure(shortest.sighting));
  // A command that looks inside a failure must not be led away to another one.
  const staysWithOriginal = original?.sighting === 'same' && ['none', 'stored'].includes(options.shrunk);
  const triesTimings = isMissed && hasTimings(shortest.loaded.scenario) && !hasSeed && !staysWithOriginal;
  if (triesTimings) options.onProgress?.({ run: 'timing' });
  const timings = triesTimings ? await otherTimings(subject, shortest, options) : undefined;
  const seemsFixed =
    timings?.sighting === 'none' && [shrunk, original].every((run) => (run?.sighting ?? 'none') === 'none');
  // The one other timing of an experiment is a search of all its schedules.
  const extent = seemsFixed && !methodOf(shortest.loaded).isMinimal ? options.search : undefined;
  const onSeeds = (seeds: number) => options.onProgress?.({ run: 'search', seeds });
  const ordinary = extent && (await searchScenario(subject, extent, options, onSeeds));
  return { shrunk, original, timings, ordinary };
}

/** Whether the recorded runs of a failure could pause threads at their locks, whereas this repeat could not. */
export const missesLockPauses = (failure: Failure | undefined, repeat: Outcome): boolean =>
  failure !== undefined && !failure.lackedDisassembler && lacksDisassembler(repeat);

/** Why a run that does not fail proves nothing. */
const whyInconclusive = (fate: FailureFate, { timings, ordinary }: Search): readonly SweepReason[] => {
  if (fate.run === 'search' && fate.sighting === 'undecided') return ordinary!.inconclusiveReasons ?? [];
  return fate.sighting === 'none' && fate.timings === 0
    ? [{ type: 'one-timing' }]
    : (timings?.inconclusiveReasons ?? []);
};

/** Adds why a fate is undecided, unless the report of the run that is shown says so. */
function withReason(fate: FailureFate, search: Search, shown: ReplayAttempt): FailureFate {
  if (fate.sighting !== 'undecided') return fate;
  const [reason, isReported] =
    fate.run === 'timing' || fate.run === 'search'
      ? [
          search[fate.run === 'timing' ? 'timings' : 'ordinary']!.inconclusiveReasons?.[0],
          shown.sighting === 'none',
        ]
      : [search[fate.run]!.outcome.reasons[0], shown === search[fate.run]];
  return reason === undefined || (isReported && reason.type !== 'interrupted') ? fate : { ...fate, reason };
}

/** A timing with a different failure, in a form that can be shrunk and saved. The timings of an experiment already have that form. */
async function standingAlone(
  subject: NamedRun,
  timing: ReplayAttempt,
  options: ReproduceOptions,
): Promise<ReplayAttempt> {
  if (methodOf(timing.loaded).isMinimal) return timing;
  const [scenario, seed] = asOwnRun(timing);
  const loaded = { ...timing.loaded, scenario: { ...scenario, seeds: [seed] } };
  const repeated = timing.outcome.isAborted
    ? undefined
    : await unlessInterrupted(attempt(subject, loaded, seed, options), options);
  if (repeated === undefined) return { ...timing, loaded, outcome: { ...timing.outcome, seed } };
  return repeated.sighting === timing.sighting ? repeated : timing;
}

/** Whether the original run can add anything to the shrunk one. It may take a hundred times as long. */
function needsOriginal(
  { loaded, failure }: NamedRun,
  shrunk: ReplayAttempt | undefined,
  options: ReproduceOptions,
): boolean {
  if (shrunk === undefined) return true;
  // The script of an experiment stands alone, whereas its seed may be another part of the agenda by now.
  if (methodOf(shrunk.loaded).isMinimal) return false;
  // With the same program, a replay also shows whether both runs repeat.
  const isChanged = !hasSameProgram(failure, loaded);
  return !(isChanged && shrunk.sighting === 'same' && ['stored', 'any'].includes(options.shrunk));
}

/** The run to show: one that may have the saved failure, or else any that does not pass. */
function mostTelling({ shrunk, original, timings }: Search): ReplayAttempt {
  // A different failure is easier to read, and quicker to shrink, in the shrunk run.
  const attempts = isOtherFailure(shrunk?.sighting)
    ? [shrunk, timings?.failing, original]
    : [timings?.failing, original, shrunk];
  const order: readonly FailureSighting[] = ['same', 'faultless', 'hidden', 'different', 'undecided', 'none'];
  return attempts
    .filter((each) => each !== undefined)
    .sort((left, right) => order.indexOf(left.sighting) - order.indexOf(right.sighting))[0]!;
}

/** Undefined if no new shrunk form of a run is wanted, or possible. */
async function shrunkAnew(
  { loaded, outcome }: ReplayAttempt,
  stored: Shrunk | undefined,
  options: ReproduceOptions,
): Promise<Shrunk | undefined> {
  const script = methodOf(loaded).scriptFor(outcome);
  if (script !== undefined) {
    const run = await runOnce({ ...loaded, scenario: script }, script.seeds[0]!, options);
    return asShrunk(script, outcome, run, outcome.operations.invoked);
  }
  const isWanted = options.shrunk === 'new' || (options.shrunk === 'any' && stored === undefined);
  const isPossible = outcome.verdict === 'failed' && outcome.record !== undefined && !loaded.isRealTime;
  return isWanted && isPossible ? options.shrink(loaded, outcome) : undefined;
}

/** The stored shrunk run with its new outcome; undefined if it no longer fails. Keeps what it is known to need if the run is identical. */
function withOutcome(
  { draws, necessity, neededSettings, rareOrders, ...kept }: KeptShrunk,
  outcome: Outcome,
): Shrunk | undefined {
  const check = outcome.violations[0]?.check;
  if (check === undefined || outcome.record === undefined) return undefined;
  const { violations: _, events: __, fingerprint: ___, ...sizes } = kept;
  const learned = isSameFailedRun(kept, outcome)
    ? {
        necessity,
        ...(neededSettings && { neededSettings }),
        ...(draws && { draws }),
        ...(rareOrders && { rareOrders }),
      }
    : {};
  return { ...sizes, check, outcome, necessity: [], ...learned };
}

/** Even a minor version of Node may change what its modules do in a program. Protocols run the same on all versions. */
export const dependsOnOtherNode = ({ node }: Failure, { scenario }: Loaded): boolean =>
  node !== undefined && node !== process.versions.node && runsProcesses(scenario.machines);

function differences(
  { failure, loaded }: NamedRun,
  original: Outcome | undefined,
  shrunk?: Outcome,
): Nondeterminism[] {
  if (failure === undefined || !hasSameProgram(failure, loaded) || failure.version !== version()) return [];
  if (dependsOnOtherNode(failure, loaded) || envChangesSince(failure).length > 0) return [];
  const pairs = [
    [failure, original],
    [failure.shrunk, shrunk],
  ] as const;
  return pairs.flatMap(([before, now]): Nondeterminism[] =>
    before === undefined ||
    now === undefined ||
    before.fingerprint === now.fingerprint ||
    missesLockPauses(failure, now)
      ? []
      : [{ seed: now.seed, fingerprints: [before.fingerprint, now.fingerprint] }],
  );
}
