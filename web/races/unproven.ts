/** What the race finder must have shown before a sweep can pass. */

import { distinctBy } from '../../sim/check/collections.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { SweepFacts, SweepReason } from '../../sim/engine/search/sweep-result.ts';
import type { LostPremise } from './premise.ts';
import { lostPremise } from './premise.ts';
import {
  type HiddenExperiments,
  raceCoveragesOf,
  resultsOf,
  type UndecidedSuspect,
  unfinishedAmong,
} from './results.ts';
import type { WebScenario } from './scenario.ts';
import { isLimited } from './sweep.ts';
import { recoverySeed } from './without-model.ts';

export interface WebFacts extends SweepFacts {
  /** The routes that write, and that the scenario should request, but does not. */
  readonly untestedRoutes?: readonly string[];
}

/** Why a sweep of a web service is inconclusive. */
export type WebReason =
  /** With `model: self`: no write has changed a store, called a mock or changed a later response. */
  | { readonly type: 'web/never-worked'; readonly writes: readonly string[] }
  /** No write has had an effect, because they store values that are already there. `idleFields` lists the fields that each must vary. */
  | { readonly type: 'web/never-changed'; readonly idleFields: Readonly<Record<string, readonly string[]>> }
  /** The programs have routes that write, and that the scenario neither requests nor leaves out on purpose. */
  | { readonly type: 'web/untested-routes'; readonly routes: readonly string[] }
  /** A request has never succeeded, and the program does not serve its route. */
  | { readonly type: 'web/unknown-route'; readonly route: string; readonly failure: SweepReason }
  /** Work can end in states that neither pass nor fail by themselves, and that nobody has accepted. */
  | { readonly type: 'web/open-end-states'; readonly count: number }
  /** The work of these routes can be lost, and the scenario has no model by which that would fail. */
  | { readonly type: 'web/unjudged-loss'; readonly routes: readonly string[] }
  /** Queued work has never ended in these places, so some experiments were not compared. */
  | { readonly type: 'web/unfinished-work'; readonly places: readonly string[] }
  /** A limit on logins seems to have left a client without a valid session. */
  | { readonly type: 'web/locked-out'; readonly text: string }
  /** An accepted finding has kept experiments from being tried. */
  | { readonly type: 'web/hidden-by-finding'; readonly hidden: readonly HiddenExperiments[] }
  /** An experiment has gone wrong, and a fresh start could neither confirm nor refute that. */
  | ({ readonly type: 'web/undecided-suspect' } & UndecidedSuspect)
  /** With `model: self`: no two operations that change something have overlapped in any run. */
  | { readonly type: 'web/never-collided' }
  /** One at a time, the requests of a regression test no longer get what they got when it was saved. */
  | ({ readonly type: 'web/lost-premise' } & LostPremise)
  /** The premise of a regression test cannot be checked, since another check fails when its requests are sent one at a time. */
  | { readonly type: 'web/fails-in-turn' }
  /** A regression test does not say what its requests got one at a time, and now all of them succeed. */
  | { readonly type: 'web/no-premise'; readonly requests: number }
  /** The requests of a regression test use transactions, and an embedded engine runs only one at a time. */
  | { readonly type: 'web/kept-apart' };

/** Why a sweep is inconclusive although no experiment has failed: no write worked, none collided, or a regression test has lost its premise. */
export function unprovenByExperiments(scenario: WebScenario, outcomes: readonly Outcome[]): WebReason[] {
  return (scenario.regression === undefined ? neverCollided : unconfirmed)(scenario, outcomes);
}

/**
 * The reasons why a sweep has left something untested: work that never ends, locked-out clients, undecided end states or suspected bugs, routes without requests,
 * and experiments skipped because of a finding. If the sweep has not failed, that finding is one that the user has accepted.
 */
export function untestedIn(
  outcomes: readonly Outcome[],
  { untestedRoutes: routes = [], openFindings: count = 0 }: WebFacts,
): WebReason[] {
  const hidden = distinctBy(raceCoveragesOf(outcomes).flatMap((coverage) => coverage.hidden ?? []));
  const undecided = distinctBy(outcomes.flatMap((outcome) => resultsOf(outcome).undecidedSuspects ?? []));
  const [lockOut] = outcomes.flatMap((outcome) => resultsOf(outcome).lockOut ?? []);
  const places = unfinishedAmong(outcomes.flatMap((outcome) => resultsOf(outcome).notCompared ?? []));
  const losing = outcomes
    .flatMap((outcome) => (outcome.seed === recoverySeed && resultsOf(outcome).endStates) || [])
    .flatMap(({ route, states }) => (states.some(({ verdict }) => verdict === 'lost') ? route : []));
  return [
    ...(losing.length === 0 ? [] : [{ type: 'web/unjudged-loss' as const, routes: distinctBy(losing) }]),
    ...(places.length === 0 ? [] : [{ type: 'web/unfinished-work' as const, places }]),
    ...(lockOut === undefined ? [] : [{ type: 'web/locked-out' as const, text: lockOut }]),
    ...(count === 0 ? [] : [{ type: 'web/open-end-states' as const, count }]),
    ...(routes.length === 0 ? [] : [{ type: 'web/untested-routes' as const, routes }]),
    ...(hidden.length === 0 ? [] : [{ type: 'web/hidden-by-finding' as const, hidden }]),
    ...undecided.map((suspect) => ({ type: 'web/undecided-suspect' as const, ...suspect })),
  ];
}

/**
 * Reports a sweep in which no write worked, or no collision or fault was tried. A read-only service is exempt if its cache was tested, or
 * if the sweep is limited to some routes.
 */
function neverCollided(scenario: WebScenario, outcomes: readonly Outcome[]): WebReason[] {
  const coverages = raceCoveragesOf(outcomes);
  if (coverages.length === 0) return [];
  const { writes, idleFields, unreached } = coverages[0]!;
  const onlyReads = Object.keys(writes).length + unreached.length === 0;
  if (onlyReads && coverages.some(({ caches }) => Object.keys(caches).length > 0)) return [];
  if (onlyReads && isLimited(scenario)) return [];
  if (!Object.values(writes).includes(true))
    return Object.keys(idleFields).length > 0
      ? [{ type: 'web/never-changed', idleFields }]
      : [{ type: 'web/never-worked', writes: Object.keys(writes) }];
  return coverages.some(({ collisions, faults }) => collisions + faults > 0)
    ? []
    : [{ type: 'web/never-collided' }];
}

/** Why a regression test that passes does not show that its bug is fixed. */
function unconfirmed({ premise }: WebScenario, outcomes: readonly Outcome[]): WebReason[] {
  const seen = outcomes.flatMap((outcome) => resultsOf(outcome).oneAtATime ?? [])[0];
  if (seen === undefined) return [];
  if (premise?.length && seen.hasFailed) return [{ type: 'web/fails-in-turn' }];
  const lost = lostPremise(premise ?? [], seen);
  if (lost !== undefined) return [{ type: 'web/lost-premise', ...lost }];
  // If one request works and another is refused, they evidently still compete.
  if (premise === undefined && seen.isRace && seen.steps.every(({ succeeds }) => succeeds))
    return [{ type: 'web/no-premise', requests: seen.steps.length }];
  return seen.areKeptApart ? [{ type: 'web/kept-apart' }] : [];
}
