/** The runs with which a known failure is looked for, and what each of them shows of it. */

import { dirname } from 'node:path';
import type { FailureSighting } from '../../../reports/index.ts';
import { isWarning } from '../../check/verdict.ts';
import {
  judgeSweep,
  type Nondeterminism,
  type Outcome,
  type Scenario,
  type SweepReason,
  type Violation,
} from '../../engine/index.ts';
import { focusedOn } from '../../engine/run/judging/causes.ts';
import { restartsAll } from '../../engine/scenario/catalogue/stall.ts';
import { methodOf } from '../../engine/search/method.ts';
import { parseSeed } from '../../engine/search/seed.ts';
import { hasOnlyWarnings, isUnjudged } from '../../engine/search/sweep.ts';
import { asPlayed, faultless, hasTimings, timing, timingsIn } from '../../engine/search/timings.ts';
import { changedEnvFiles } from '../../programs/secrets/secrets.ts';
import { near } from '../../sandbox/modules/module-error.ts';
import type { Failure } from '../findings/failure-file.ts';
import { isOtherFailure, sightingInFailed } from '../findings/fate.ts';
import { isSettled } from '../findings/identity.ts';
import type { Loaded } from '../load/load.ts';
import { blamed } from './blame.ts';
import { type FullRunOptions, type OneRunOptions, recordingJob, runUntil } from './one-run.ts';
import { sweep } from './sweep.ts';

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

type Sought = Pick<NamedRun, 'loaded' | 'failure' | 'hasSeed'>;

export interface AttemptOptions extends OneRunOptions {
  readonly signal: AbortSignal;
}

export interface ReplayAttempt {
  readonly loaded: Loaded;
  readonly outcome: Outcome;
  readonly sighting: FailureSighting;
}

/**
 * Like `runFully`, but the errors of a user's module are usage errors.
 * @throws the reason of the signal, if that comes first
 */
export async function runOnce(
  loaded: Loaded,
  seed: string,
  options: FullRunOptions & Partial<AttemptOptions> = {},
): Promise<Outcome> {
  const { signal } = options;
  const result = await runUntil(signal, loaded, recordingJob(seed, options), options).catch((error) => {
    throw blamed(error, loaded);
  });
  if (result === undefined) throw signal!.reason;
  return result.outcome;
}

/** Undefined if the signal has ended one of the runs that the work needs. */
export const unlessInterrupted = <Value>(work: Promise<Value>, { signal }: AttemptOptions) =>
  work.catch((error) => {
    if (!signal.aborted || error !== signal.reason) throw error;
    return undefined;
  });

export async function attempt(
  subject: Sought,
  loaded: Loaded,
  seed: string,
  options: AttemptOptions,
): Promise<ReplayAttempt> {
  const outcome = await runOnce(loaded, seed, options);
  const sighting = sightingIn(subject, loaded, outcome);
  return { loaded, outcome: focusedOn(outcome, savedViolationOf(subject)), sighting };
}

/** Undefined for a mere seed of a scenario. */
function savedViolationOf({
  failure,
  loaded: { scenario },
}: Sought): Pick<Violation, 'check' | 'cause'> | undefined {
  if (failure !== undefined) return (failure.shrunk ?? failure).violations[0];
  return scenario.regression === undefined ? undefined : { check: scenario.regression };
}

/** Warnings count as failures if the saved failure was one. Otherwise they may be what remains after a fix. */
const asJudged = ({ failure }: Sought, scenario: Scenario): Scenario =>
  isWarning(failure?.violations[0] ?? {}) ? { ...scenario, warnings: 'fail' } : scenario;

/** What a run shows of the saved failure, going by its symptoms alone. */
export function sightingIn(
  subject: Sought,
  { scenario, catalogue }: Loaded,
  outcome: Outcome,
): FailureSighting {
  if (outcome.verdict === 'passed') return 'none';
  if (outcome.verdict === 'inconclusive') {
    // The few operations of a test may show too little after a fix. Its other timings, which have probes, decide then.
    const isLeftToTimings =
      hasTimings(scenario) &&
      !subject.hasSeed &&
      !isUnjudged(outcome) &&
      outcome.reasons[0]?.type !== 'set-up';
    return isLeftToTimings ? 'none' : 'undecided';
  }
  if (hasOnlyWarnings(asJudged(subject, scenario), outcome)) return 'none';
  const saved = savedViolationOf(subject);
  return saved === undefined ? 'same' : sightingInFailed(catalogue, outcome, saved);
}

/** The result of trying a run with other timings, until one shows the saved failure. */
export interface Timings {
  readonly sighting: FailureSighting;
  /** How many of them have neither shown nor hidden it. */
  readonly cleared: number;
  /** The timing with the saved failure, or else the first with another one. */
  readonly failing?: ReplayAttempt;
  /** Why the search is undecided. */
  readonly inconclusiveReasons: readonly SweepReason[];
  /** A timing that did not fail again when it was repeated. */
  readonly unrepeatable?: Nondeterminism;
}

export async function otherTimings(
  subject: Sought,
  shortest: ReplayAttempt,
  options: AttemptOptions,
): Promise<Timings> {
  const timings = await unlessInterrupted(searchTimings(subject, shortest, options), options);
  return timings ?? { sighting: 'undecided', cleared: 0, inconclusiveReasons: [{ type: 'interrupted' }] };
}

async function searchTimings(
  subject: Sought,
  { loaded, outcome: { seed }, sighting: known }: ReplayAttempt,
  options: AttemptOptions,
): Promise<Timings> {
  const { pool, watchdogMs, signal } = options;
  const searched = { ...loaded, scenario: asJudged(subject, loaded.scenario) };
  const sightingOf = (outcome: Outcome) => sightingIn(subject, loaded, outcome);
  const { outcomes } = await sweep(searched, {
    pool,
    watchdogMs,
    signal,
    seeds: [seed],
    triesTimings: true,
    runsOnce: true,
    // The search goes on after a different failure, unless that is a hang, which would take long each time.
    isTolerated: (outcome) => sightingOf(outcome) !== 'same' && !outcome.isAborted,
  });
  signal.throwIfAborted();
  const showing = (...wanted: FailureSighting[]) =>
    outcomes.filter((outcome) => wanted.includes(sightingOf(outcome)));
  const [same] = showing('same');
  // The sweep begins with the saved timing, whose failure is no news.
  const others = showing('different', 'hidden').filter((other) => other.seed !== seed || known === 'none');
  const cleared = timingsIn(showing('none', 'different'));
  const failed = same ?? others[0];
  const failing = failed && (await attempt(subject, loaded, failed.seed, options));
  if (failing?.sighting === 'undecided')
    return {
      sighting: 'undecided',
      cleared,
      inconclusiveReasons: judgeSweep(searched, [failing.outcome]).reasons,
    };
  if (failing !== undefined && failing.sighting !== sightingOf(failed!)) {
    const fingerprints = [failed!.fingerprint, failing.outcome.fingerprint] as const;
    return {
      sighting: 'unrepeatable',
      cleared,
      inconclusiveReasons: [],
      unrepeatable: { seed: failed!.seed, fingerprints },
    };
  }
  if (failing?.sighting === 'same') {
    const sighting = (await failsWithoutFaults(subject, failing, options)) ? 'faultless' : 'same';
    return { sighting, cleared, failing: { ...failing, sighting }, inconclusiveReasons: [] };
  }

  const rest = outcomes.filter((outcome) => !isOtherFailure(sightingOf(outcome)));
  const inconclusiveReasons = [
    ...missingEnvFiles(subject.failure),
    ...(rest.length > 0 ? judgeSweep(searched, rest).reasons : []),
  ];
  if (failing === undefined)
    return { sighting: inconclusiveReasons.length > 0 ? 'undecided' : 'none', cleared, inconclusiveReasons };
  const isHidden = others.some(({ isAborted }) => isAborted) || timingsIn(showing('hidden')) > cleared;
  const sighting = isHidden ? 'hidden' : inconclusiveReasons.length > 0 ? 'undecided' : 'different';
  return { sighting, cleared, failing, inconclusiveReasons };
}

/** Another timing as a scenario and a seed of its own, which no longer depend on the run that they were derived from. */
export function asOwnRun({ loaded, outcome }: Omit<ReplayAttempt, 'sighting'>): [Scenario, string] {
  const [shifted, { base, text, strategy }] = asPlayed(
    loaded.scenario,
    parseSeed(outcome.seed),
    loaded.catalogue,
    outcome.readyUs,
  );
  return [shifted, strategy === timing || strategy === faultless ? base : text];
}

/** Whether another timing also fails without faults, although the saved failure needs a certain kind. It may then have met another bug. */
async function failsWithoutFaults(
  subject: Sought,
  timing: ReplayAttempt,
  options: AttemptOptions,
): Promise<boolean> {
  const [kept, { loaded }] = [subject.failure?.shrunk, timing];
  if (!kept?.violations[0]?.cause?.faults?.length || !isSettled(kept) || methodOf(loaded).isMinimal)
    return false;
  const [shifted, seed] = asOwnRun(timing);
  const scenario: Scenario = {
    ...shifted,
    faults: [],
    ...(restartsAll(shifted.readBack ?? 'none') && { readBack: 'reads' }),
  };
  return (await attempt(subject, { ...loaded, scenario }, seed, options)).sighting === 'same';
}

export const envChangesSince = ({ envFiles = {}, scenario }: Failure) =>
  changedEnvFiles(envFiles, dirname(scenario.file));

/** Without its settings, a program may never get as far as the bug. */
const missingEnvFiles = (failure: Failure | undefined): SweepReason[] =>
  (failure ? envChangesSince(failure) : []).flatMap(({ path, isMissing }) =>
    isMissing ? { type: 'missing-env-file', file: near(path) } : [],
  );
