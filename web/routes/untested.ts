/** A sweep cannot pass while a route that writes is untested, unless its scenario only claims to test some. */
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import type { RequestSettings } from '../../sim/http/requests/notation.ts';
import { raceCoveragesOf } from '../races/results.ts';
import type { TestedRoutes } from './tested-routes.ts';

export function claimsAllRoutes({ workload }: Scenario): boolean {
  const { routes = 'all' }: RequestSettings = workload.settings ?? {};
  return routes === 'all' || routes.includes('*');
}

/** The titles of the untested routes that write, for `SweepFacts.untestedRoutes`. */
export function untestedRoutes(
  scenario: Scenario,
  outcomes: readonly Outcome[],
  routes: TestedRoutes | undefined,
): string[] {
  // Until the race finder has reported some coverage, we cannot tell which routes are called by webhooks, so report none.
  if (routes === undefined || !claimsAllRoutes(scenario) || raceCoveragesOf(outcomes).length === 0) return [];
  return routes.rows.flatMap(({ title, isWrite, standing }) =>
    isWrite && standing === 'untested' ? title : [],
  );
}
