/**
 * Searches the scenario of a saved failure as `skerry run` does. Half a fix often closes the one way that the shrunk script takes to a
 * bug, whatever its timing, and leaves the others open.
 */

import type { FailureSighting } from '../../../reports/index.ts';
import { judgeSweep, type Nondeterminism, type Outcome, type SweepReason } from '../../engine/index.ts';
import { gainsFromBranches } from '../../engine/search/branches.ts';
import { gainsFromEffort } from '../../engine/search/effort.ts';
import { methodOf } from '../../engine/search/method.ts';
import { seedsOf } from '../../engine/search/seeds.ts';
import { mayHideViolation } from '../../engine/verdict/reason.ts';
import type { AcceptedFindings } from '../findings/accepted-findings.ts';
import { looksTolerated } from '../findings/identity.ts';
import { findingsPluginsOf } from '../findings/plugin.ts';
import { type Loaded, loadScenario } from '../load/load.ts';
import {
  type AttemptOptions,
  attempt,
  type NamedRun,
  type ReplayAttempt,
  sightingIn,
  unlessInterrupted,
} from './attempts.ts';
import { sweep } from './sweep.ts';

export interface SearchExtent {
  /** How many seeds run at least. */
  readonly seeds: number;
  /** In events; see `effortDefault`. */
  readonly effort: number;
  /** The findings that it accepts do not count, unless they look like the saved one. */
  readonly acceptedFindings?: AcceptedFindings | undefined;
}

export interface OrdinarySearch {
  /** `undecided` if it has `inconclusiveReasons`. */
  readonly sighting: FailureSighting;
  /** How many seeds have passed. */
  readonly passed: number;
  /** Why it may have missed the failure, although no seed has failed. */
  readonly inconclusiveReasons?: readonly SweepReason[];
  /** The first seed that has failed. */
  readonly failing?: ReplayAttempt;
  /** A seed that behaved differently when it was repeated. */
  readonly unrepeatable?: Nondeterminism;
}

/**
 * Undefined if it is not known in which scenario the failure was found.
 * @param onSeeds is told how many seeds have ended, from 0
 */
export async function searchScenario(
  subject: NamedRun,
  extent: SearchExtent,
  options: AttemptOptions,
  onSeeds: (count: number) => void,
): Promise<OrdinarySearch | undefined> {
  const loaded = await originOf(subject);
  if (loaded === undefined || loaded.scenario.regression !== undefined) return undefined;
  let count = 0;
  onSeeds(count);
  const searching = searchSeeds(subject, expectingPass(loaded), extent, options, () => onSeeds(++count));
  const search = await unlessInterrupted(searching, options);
  return search ?? { sighting: 'undecided', passed: 0, inconclusiveReasons: [{ type: 'interrupted' }] };
}

/** The scenario that a failure file has recorded, or the one that a regression test extends. */
async function originOf({ loaded, failure }: NamedRun): Promise<Loaded | undefined> {
  if (failure !== undefined) return { ...loaded, scenario: failure.scenario.value };
  const base = loaded.scenarioFiles.slice(1).find((file) => /\.(ya?ml|json)$/.test(file));
  const loading = base === undefined ? undefined : await loadScenario(loaded.plugins, base);
  return loading?.ok ? loading.loaded : undefined;
}

const expectingPass = (loaded: Loaded): Loaded =>
  loaded.scenario.expect.verdict === 'passed'
    ? loaded
    : { ...loaded, scenario: { ...loaded.scenario, expect: { verdict: 'passed' } } };

async function searchSeeds(
  subject: NamedRun,
  loaded: Loaded,
  { seeds: count, effort, acceptedFindings }: SearchExtent,
  options: AttemptOptions,
  onOutcome: () => void,
): Promise<OrdinarySearch> {
  const { scenario } = loaded;
  const { pool, watchdogMs, signal } = options;
  const seeds = seedsOf({ kind: 'range', from: 1, to: count }, scenario);
  const isTolerated = (outcome: Outcome) =>
    sightingIn(subject, loaded, outcome) !== 'same' && looksTolerated(loaded, outcome, acceptedFindings);
  const { outcomes, nondeterministic } = await sweep(loaded, {
    pool,
    watchdogMs,
    signal,
    seeds,
    // The agenda of a search method knows no effort, and may take many minutes.
    whole: methodOf(loaded).chooser === undefined ? { seeds } : undefined,
    effort: gainsFromEffort(scenario) ? effort : undefined,
    branches: gainsFromBranches(scenario),
    untilFailure: true,
    isTolerated,
    onOutcome,
  });
  signal.throwIfAborted();
  const passed = outcomes.filter(({ verdict }) => verdict === 'passed').length;
  const failed = outcomes.find((outcome) => outcome.verdict === 'failed' && !isTolerated(outcome));
  if (failed === undefined) {
    const [unrepeatable] = nondeterministic;
    if (unrepeatable !== undefined) {
      const inconclusiveReasons = [{ type: 'unrepeatable-seed', seed: unrepeatable.seed } as const];
      return { sighting: 'undecided', passed, inconclusiveReasons, unrepeatable };
    }
    const inconclusiveReasons = whySeedsAreInconclusive(loaded, outcomes);
    return { sighting: inconclusiveReasons.length > 0 ? 'undecided' : 'none', passed, inconclusiveReasons };
  }
  const failing = await attempt(subject, loaded, failed.seed, options);
  if (failing.outcome.verdict === 'failed') return { sighting: failing.sighting, passed, failing };
  const fingerprints = [failed.fingerprint, failing.outcome.fingerprint] as const;
  return { sighting: 'unrepeatable', passed, unrepeatable: { seed: failed.seed, fingerprints } };
}

/** The reasons which say that the system has not done its work, or was not watched to the end, rather than that a sweep was short. */
const hidingReasons: readonly SweepReason['type'][] = [
  'no-seeds',
  'aborted-seeds',
  'nothing-happened',
  'never-succeeded',
  'never-read',
  'never-reached',
  'lone-server',
  'undelivered',
  'idle-nemesis',
  'early-faults',
];

/** Those reasons for which a sweep with these outcomes is inconclusive that may also hide a failure. */
function whySeedsAreInconclusive(loaded: Loaded, outcomes: readonly Outcome[]): SweepReason[] {
  const { reasons } = judgeSweep(loaded, outcomes, { areTolerated: true });
  const isNoneJudged = outcomes.every(({ verdict }) => verdict === 'inconclusive');
  return reasons.filter((reason) =>
    reason.type === 'inconclusive-seeds'
      ? isNoneJudged || reason.first.reasons.some((ofRun) => mayHideViolation(ofRun))
      : hidingReasons.includes(reason.type) ||
        findingsPluginsOf(loaded.catalogue).some((plugin) => plugin.hidingReasons.includes(reason.type)),
  );
}
