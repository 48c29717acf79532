/** The plug-in's part in sweeps: which routes a service has and which were tested, and what its findings mean. */

import type { FindingsPlugin } from '../../sim/sweep/findings/plugin.ts';
import type { SweepPlugin } from '../../sim/sweep/runner/plugin.ts';
import { detailsWithSuccess, endStateKind } from '../end-states.ts';
import { leavesDamage } from '../races/judge/harm.ts';
import type { WebControls, WebHooks } from '../races/options.ts';
import { withPremiseOf, withSeenPremise } from '../races/premise.ts';
import { raceCoveragesOf, resultsOf } from '../races/results.ts';
import type { WebScenario } from '../races/scenario.ts';
import { symptomOf } from '../races/symptoms.ts';
import type { WebFacts } from '../races/unproven.ts';
import { withoutRouteLists } from '../routes/notation.ts';
import { hasRoutes, testedRoutes, withRoutes } from '../routes/table.ts';
import type { ListedRoutes, TestedRoutes } from '../routes/tested-routes.ts';
import { claimsAllRoutes, untestedRoutes } from '../routes/untested.ts';
import { webEvidenceOf } from '../violations.ts';
import { includesRouteOf } from './limit.ts';
import { staleEntries } from './stale.ts';

export const findingsPlugin: FindingsPlugin = {
  symptomOf,
  needsReview: ({ kind }) => kind === 'other end state',
  // Any response may get lost, so data that is right after a success is also right without one.
  widerDetailsOf: ({ kind, details = [] }) =>
    kind === endStateKind ? detailsWithSuccess(details) : undefined,
  wouldShow: includesRouteOf,
  isHarmless: (violation) => !leavesDamage(violation),
  restsOnLongRuns: (violation) => webEvidenceOf(violation)?.type === 'web/end-state',
  hidingReasons: ['web/unfinished-work', 'web/locked-out'],
  asRegression: (regression, violation) => withoutRouteLists(withPremiseOf(regression, violation)),
};

/** Asks the programs of the trial run for their routes. */
interface RouteListing {
  /** Whether to send a request to their `GET` routes as well, to see which of them write. */
  readonly triesReads: boolean;
}

export const sweepPlugin: SweepPlugin = {
  inspectionsFor({ scenario, hooks }): RouteListing[] {
    if (!hasRoutes(scenario) || (hooks as WebHooks | undefined)?.targeted) return [];
    // A read that takes its worker down must not cost the list of routes.
    return [...(claimsAllRoutes(scenario) ? [{ triesReads: true }] : []), { triesReads: false }];
  },
  async inspect(request) {
    const { routeListing } = await import('../routes/listing.ts');
    const found = {};
    return { inspection: routeListing(found, (request as RouteListing).triesReads), found };
  },
  foundIn: (results) => (results as TestedRoutes).listed,
  countsLines: hasRoutes,
  conclude({ subject, outcomes, findings, found, acceptedFindings }) {
    if (found === undefined && raceCoveragesOf(outcomes).length === 0) return undefined;
    const routes = found && testedRoutes(subject.scenario, found as ListedRoutes, outcomes);
    const facts: WebFacts = {
      stale: staleEntries(subject, outcomes, findings, acceptedFindings),
      untestedRoutes: untestedRoutes(subject.scenario, outcomes, routes),
    };
    return { facts, applyTo: (sweep) => withRoutes(sweep, routes) };
  },
  async completeRegression(regression: WebScenario, stillFails, run) {
    if (regression.premise === undefined) return regression;
    const settings: WebControls = { findsPremise: true, isAlone: true };
    const outcome = await run('sending its requests one at a time', settings);
    return withSeenPremise(regression, resultsOf(outcome).oneAtATime, stillFails);
  },
};
