/** A sweep cannot pass while a route that writes is untested, unless its scenario only claims to test some. */
import type { Outcome } from '../../engine/run/outcome.ts';
import type { Scenario } from '../../engine/scenario/scenario.ts';
import type { SweepReason } from '../../engine/search/sweep-result.ts';
import type { RequestSettings } from '../http/requests/notation.ts';
import { raceCoveragesOf } from '../races/results.ts';
import type { TestedRoutes } from './tested-routes.ts';

export function claimsAllRoutes({ workload }: Scenario): boolean {
  const { routes = 'all' }: RequestSettings = workload.settings ?? {};
  return routes === 'all' || routes.includes('*');
}

export function untestedRoutes(
  scenario: Scenario,
  outcomes: readonly Outcome[],
  routes: TestedRoutes | undefined,
): SweepReason[] {
  // Without a whole part of the agenda, nothing tells which routes webhooks call.
  if (routes === undefined || !claimsAllRoutes(scenario) || raceCoveragesOf(outcomes).length === 0) return [];
  const untested = routes.rows.filter(({ isWrite, standing }) => isWrite && standing === 'untested');
  return untested.length === 0
    ? []
    : [{ type: 'untested-routes', routes: untested.map(({ title }) => title) }];
}
