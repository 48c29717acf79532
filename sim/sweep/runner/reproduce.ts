/** Repeats a known failure with the program as it is now, and finds out what has become of it. */

import { dirname } from 'node:path';
import type { Replay } from '../../../reports/index.ts';
import { isWarning } from '../../check/verdict.ts';
import {
  buildFinding,
  type Finding,
  type Nondeterminism,
  type Outcome,
  type Shrunk,
  type SweepReason,
} from '../../engine/index.ts';
import { focusedOn } from '../../engine/run/judging/causes.ts';
import { runsProcesses } from '../../engine/scenario/machines/spec.ts';
import { methodOf } from '../../engine/search/method.ts';
import { asShrunk } from '../../engine/search/shrink/shrunk.ts';
import { hasOnlyWarnings, isUnjudged } from '../../engine/search/sweep.ts';
import { hasTimings } from '../../engine/search/timings.ts';
import { version } from '../../platform/installation.ts';
import { changedEnvFiles } from '../../programs/secrets/secrets.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import { withPremiseOf } from '../../web/races/premise.ts';
import { timingsIn } from '../../web/races/results.ts';
import { type Failure, type KeptShrunk, readFailure } from '../findings/failure-file.ts';
import { showsOtherBug } from '../findings/identity.ts';
import type { Loaded } from '../load/load.ts';
import { blamed } from './blame.ts';
import { runFully } from './one-run.ts';
import { sweep } from './sweep.ts';
import type { JobRunner } from './worker-pool.ts';

/** A run that a command names. */
export interface NamedRun {
  /** The scenario of the original run. */
  readonly loaded: Loaded;
  readonly seed: string;
  /** The arguments that name the run, quoted for a shell. */
  readonly words: string;
  /** What the failure file has recorded, if one was named. */
  readonly failure?: Failure;
  /** Whether the command has asked for this very seed. */
  readonly hasSeed?: boolean;
}

/** For a failure file, returns its shrunk run, or its original run if only that still fails. Other scenarios are returned unchanged. */
export async function failingRun(loaded: Loaded, pool?: JobRunner): Promise<Loaded> {
  // Ignore errors here: if the program cannot even start, the sweep that follows reports it.
  const run = (source: Loaded) =>
    runFully(source, source.scenario.seeds[0]!, { pool }).catch(() => undefined);
  const { original, file } = loaded;
  if (original === undefined || methodOf(loaded).isMinimal || (await run(loaded))?.verdict === 'failed')
    return loaded;
  const outcome = await run(original);
  return outcome?.verdict === 'failed' && !showsOtherBug(outcome, await readFailure(file))
    ? original
    : loaded;
}

export interface ReproduceOptions {
  /**
   * Which shrunk run explains the failure. `stored`: the one in the failure file, if it still fails. `any`: that one, or else a
   * new one. `new`: always a new one.
   */
  readonly shrunk: 'none' | 'stored' | 'any' | 'new';
  /** Makes a new shrunk run. Returns undefined if that is not possible. */
  shrink(loaded: Loaded, outcome: Outcome): Promise<Shrunk | undefined>;
  readonly signal: AbortSignal;
  readonly pool: JobRunner;
  readonly watchdogMs?: number | undefined;
}

/** The result of repeating a run with the current code. */
export interface Reproduction {
  /** The original run; or the shrunk run of the failure file, if only that one does not pass. */
  readonly outcome: Outcome;
  /** The scenario of `outcome`. */
  readonly loaded: Loaded;
  /** Explains `outcome`, whatever its verdict. */
  readonly finding: Finding;
  /** Whether `finding.shrunk` was made just now, so that no file contains it. */
  readonly isNewlyShrunk: boolean;
  /** For a failure file: the check that was violated then, and the verdicts of its runs now. */
  readonly recorded?: Replay['recorded'];
  /** The search through the other timings of the shrunk run, if it was needed. */
  readonly timings?: Replay['timings'];
  /** Why the search through the timings is inconclusive. */
  readonly doubts?: readonly SweepReason[];
  /** Runs that differ from the recorded ones although nothing has changed. */
  readonly nondeterministic: readonly Nondeterminism[];
}

/**
 * Repeats a run. For a failure file it repeats both the original and the shrunk run, because a change that does not fix
 * the bug can make either of them miss it. If both pass, it tries the other timings of the shrunk run.
 */
export async function reproduce(subject: NamedRun, options: ReproduceOptions): Promise<Reproduction> {
  const { loaded, seed, failure } = subject;
  const { signal } = options;
  const { catalogue } = loaded;

  const kept = failure?.shrunk;
  const small = kept && { ...loaded, scenario: withPremiseOf(kept.scenario, kept.violations[0]!) };
  const again = kept && small && focusedOn(await runOnce(small, kept.seed, options), kept.violations[0]);
  // The script of an experiment stands alone, whereas its seed may be another part of the agenda by now.
  const standsAlone = again !== undefined && methodOf({ scenario: kept!.scenario, catalogue }).isMinimal;
  const original = standsAlone
    ? again
    : focusedOn(await runOnce(loaded, seed, options), failure?.violations[0]);
  const stored = kept && again && withOutcome(kept, again);
  const check = failure?.violations[0]?.check;
  // Warnings count as failures if the recorded failure was one. Otherwise they may be what remains after a fix.
  const warnings = isWarning(failure?.violations[0] ?? {}) ? 'fail' : loaded.scenario.warnings;
  const verdictOf = (outcome: Outcome, { scenario }: Loaded = small ?? loaded) => {
    // The few operations of a test may show too little after a fix. Its other timings, which have probes, decide then.
    const isLeftToTimings =
      hasTimings(scenario) &&
      !subject.hasSeed &&
      !isUnjudged(outcome) &&
      outcome.reasons[0]?.type !== 'set-up';
    const isTolerated =
      outcome.verdict === 'failed'
        ? hasOnlyWarnings({ ...loaded.scenario, warnings }, outcome)
        : isLeftToTimings;
    return isTolerated ? 'passed' : outcome.verdict;
  };
  const hasOtherBug = kept !== undefined && !standsAlone && showsOtherBug(original, failure!);
  const verdict = hasOtherBug ? 'passed' : verdictOf(original, loaded);
  const facts = {
    ...(check !== undefined && {
      recorded: {
        check,
        original: verdict,
        ...(again && { shrunk: verdictOf(again) }),
        ...(hasOtherBug && { hasOtherBug }),
      },
    }),
    nondeterministic: differences(subject, standsAlone ? undefined : original, again),
  };
  if ((verdict !== 'failed' || standsAlone) && small && again && verdictOf(again) !== 'passed') {
    const finding = buildFinding(small.scenario, again, catalogue, stored);
    return { ...facts, outcome: again, loaded: small, finding, isNewlyShrunk: false };
  }
  const test = small ?? loaded;
  if (verdict === 'passed' && hasTimings(test.scenario) && !subject.hasSeed) {
    const { pool, watchdogMs } = options;
    const search = {
      pool,
      watchdogMs,
      signal,
      seeds: [kept?.seed ?? seed],
      triesTimings: true,
      runsOnce: true,
    };
    const { outcomes, reasons } = await sweep({ ...test, scenario: { ...test.scenario, warnings } }, search);
    const failing = outcomes.find((outcome) => verdictOf(outcome) === 'failed');
    const [source, outcome] = failing
      ? [test, await runOnce(test, failing.seed, options)]
      : hasOtherBug || standsAlone
        ? [test, again!]
        : [loaded, original];
    const doubts = signal.aborted
      ? [{ type: 'interrupted' } as const]
      : [...missingEnvFiles(failure), ...reasons];
    const timings = {
      tried: timingsIn(outcomes),
      verdict: failing ? 'failed' : doubts.length > 0 ? 'inconclusive' : 'passed',
    } as const;
    return {
      ...facts,
      timings,
      doubts,
      outcome,
      loaded: source,
      finding: buildFinding(source.scenario, outcome, catalogue),
      isNewlyShrunk: false,
    };
  }
  const isWanted = options.shrunk === 'new' || (options.shrunk === 'any' && stored === undefined);
  const isPossible = original.verdict === 'failed' && original.record !== undefined && !loaded.isRealTime;
  const script = methodOf(loaded).scriptFor(original);
  const fresh = script
    ? asShrunk(
        script,
        original,
        await runOnce({ ...loaded, scenario: script }, script.seeds[0]!, options),
        original.operations.invoked,
      )
    : isWanted && isPossible
      ? await options.shrink(loaded, original)
      : undefined;
  const shrunk = fresh ?? (options.shrunk === 'none' ? undefined : stored);
  const finding = buildFinding(loaded.scenario, original, catalogue, shrunk);
  return { ...facts, outcome: original, loaded, finding, isNewlyShrunk: fresh !== undefined };
}

/** `runFully`, with the errors of a user's module as usage errors. */
export const runOnce: typeof runFully = (loaded, seed, options) =>
  runFully(loaded, seed, options).catch((error) => {
    throw blamed(error, loaded);
  });

/** The stored shrunk run with its new outcome; undefined if it no longer fails. Keeps what it is known to need if the run is identical. */
function withOutcome(
  { draws, necessity, neededSettings, ...kept }: KeptShrunk,
  outcome: Outcome,
): Shrunk | undefined {
  const check = outcome.violations[0]?.check;
  if (check === undefined || outcome.record === undefined) return undefined;
  const { violations: _, events: __, fingerprint, ...sizes } = kept;
  const learned =
    fingerprint === outcome.fingerprint
      ? { necessity, ...(neededSettings && { neededSettings }), ...(draws && { draws }) }
      : {};
  return { ...sizes, check, outcome, necessity: [], ...learned };
}

/** Even a minor version of Node may change what its modules do in a program. Protocols run the same on all versions. */
export const dependsOnOtherNode = ({ node }: Failure, { scenario }: Loaded): boolean =>
  node !== undefined && node !== process.versions.node && runsProcesses(scenario.machines);

export const envChangesSince = ({ envFiles = {}, scenario }: Failure) =>
  changedEnvFiles(envFiles, dirname(scenario.file));

/** Without its settings, a program may never get as far as the bug. */
const missingEnvFiles = (failure: Failure | undefined): SweepReason[] =>
  (failure ? envChangesSince(failure) : []).flatMap(({ path, isMissing }) =>
    isMissing ? { type: 'missing-env-file', file: near(path) } : [],
  );

function differences(
  { failure, loaded }: NamedRun,
  original: Outcome | undefined,
  shrunk?: Outcome,
): Nondeterminism[] {
  if (failure?.program.hash !== loaded.programHash || failure.version !== version()) return [];
  if (dependsOnOtherNode(failure, loaded) || envChangesSince(failure).length > 0) return [];
  const pairs = [
    [failure, original],
    [failure.shrunk, shrunk],
  ] as const;
  return pairs.flatMap(([before, now]): Nondeterminism[] =>
    before === undefined || now === undefined || before.fingerprint === now.fingerprint
      ? []
      : [{ seed: now.seed, fingerprints: [before.fingerprint, now.fingerprint] }],
  );
}
