/** Measures a sweep against the routes that its programs have today. */
import { distinctBy } from '../../check/collections.ts';
import type { Outcome, Scenario, Sweep, SweepReason } from '../../engine/index.ts';
import type { RequestSettings } from '../http/requests/notation.ts';
import { planRequests, type RequestTemplate, stepsOf } from '../http/requests/plan.ts';
import { isSelected, lineOf, namesRoute, routesFor, titleOf } from '../http/requests/routes.ts';
import { hasAgenda } from '../races/sweep.ts';
import { programAt, programsOf } from './programs.ts';
import type { ListedRoutes, RouteRow, ServedRoute, TestedRoutes } from './tested-routes.ts';

/** Whether a pass of the scenario says something about a whole service. */
export const hasRoutes = (scenario: Scenario): boolean =>
  hasAgenda(scenario) && scenario.workload.type === 'http' && scenario.expect.verdict === 'passed';

export function testedRoutes(
  { workload, machines }: Scenario,
  listed: ListedRoutes,
  outcomes: readonly Pick<Outcome, 'exercised'>[],
): TestedRoutes {
  const settings: RequestSettings = workload.settings ?? {};
  const plan = planRequests(settings);
  const programs = [...programsOf(plan, machines).keys()];
  const rows = programs.flatMap((program) => {
    const served = listed[program] ?? [];
    const goesHere = ({ url }: RequestTemplate) => programAt(url, machines) === program;
    const [steps, setUp] = [stepsOf(plan).filter(goesHere), [...plan.setup, ...plan.login].filter(goesHere)];
    const others = otherRoutes(steps, served);
    const routesOf = new Map(steps.map((step) => [step, routesFor(lineOf(step), served)]));
    for (const [step, routes] of routesOf)
      if (routes.length === 0) routes.push(...routesFor(lineOf(step), others));
    const prepared = setUp.flatMap((step) => routesFor(lineOf(step), served));
    const received = outcomes.flatMap(({ exercised }) => exercised?.received ?? []);
    const called = distinctBy(received).flatMap((line) =>
      line.entry === program ? routesFor(line, served) : [],
    );
    const requestsTo = (route: ServedRoute) => steps.filter((step) => routesOf.get(step)!.includes(route));
    const isTested = (route: ServedRoute) => requestsTo(route).length > 0 || called.includes(route);
    const handlerOf = (route: ServedRoute) => route.sameAs ?? titleOf(route);

    return [...served, ...others].map((route): RouteRow => {
      const requests = requestsTo(route);
      const [reason] =
        Object.entries(settings.leftOut ?? {}).find(([, patterns]) =>
          patterns.some((pattern) => namesRoute(pattern, route)),
        ) ?? [];
      const standings: Record<RouteRow['standing'], boolean> = {
        skipped: requests.length > 0 && !requests.some((step) => isSelected(step, settings)),
        unknown: others.includes(route) && served.length > 0,
        requested: requests.length > 0,
        'set-up': prepared.includes(route),
        called: called.includes(route),
        'left-out': reason !== undefined,
        duplicate: served.some((other) => handlerOf(other) === handlerOf(route) && isTested(other)),
        untested: true,
      };
      const standing = Object.entries(standings).find(([, applies]) => applies)![0] as RouteRow['standing'];
      return {
        title: titleOf(route),
        ...(programs.length > 1 && { program }),
        isWrite: route.isWrite,
        standing,
        requests: requests.map(({ name }) => name),
        ...(standing === 'left-out' && { reason: reason! }),
      };
    });
  });
  return { listed, unlisted: programs.filter((program) => !listed[program]?.length), rows };
}

/** The routes that requests go to, although the program has not listed them. */
function otherRoutes(steps: readonly RequestTemplate[], served: readonly ServedRoute[]): ServedRoute[] {
  const others: ServedRoute[] = [];
  for (const step of steps) {
    const { method, path } = lineOf(step);
    if (routesFor(lineOf(step), [...served, ...others]).length === 0)
      others.push({ method, path, isWrite: !step.isRead });
  }
  return others;
}

/**
 * Adds the routes to a sweep. A route that writes and is untested makes a pass inconclusive, unless the scenario only claims to test some.
 * @param isPart whether other machines run the rest of the seeds
 */
export function withRoutes<Judged extends Pick<Sweep, 'outcomes' | 'verdict' | 'expected' | 'reasons'>>(
  sweep: Judged,
  scenario: Scenario,
  listed: ListedRoutes,
  isPart = false,
): Judged & Pick<Sweep, 'routes'> {
  const routes = testedRoutes(scenario, listed, sweep.outcomes);
  const { routes: claim = 'all' }: RequestSettings = scenario.workload.settings ?? {};
  const claimsAll = claim === 'all' || claim.includes('*');
  // Without a whole part of the agenda, nothing tells which routes webhooks call.
  const isKnown =
    sweep.outcomes.some(({ methodResults }) => methodResults?.raceCoverage !== undefined) && !isPart;
  const untested = routes.rows.flatMap(({ title, isWrite, standing }) =>
    isWrite && standing === 'untested' && claimsAll && isKnown ? title : [],
  );
  const reasons = sweep.reasons.map((reason): SweepReason => {
    const gone = routes.rows.find(
      ({ standing, requests }) =>
        standing === 'unknown' && reason.type === 'never-succeeded' && requests.includes(reason.f),
    );
    return gone && reason.type === 'never-succeeded' ? { ...reason, unknownRoute: gone.title } : reason;
  });
  if (untested.length === 0 || sweep.verdict === 'failed') return { ...sweep, reasons, routes };
  return {
    ...sweep,
    verdict: 'inconclusive',
    expected: false,
    reasons: [{ type: 'untested-routes', routes: untested }, ...reasons],
    routes,
  };
}
