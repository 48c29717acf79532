/** Computes route coverage: which of the routes that the programs currently serve were tested, and why the others were not. */

import { distinctBy } from '../../sim/check/collections.ts';
import type { Outcome } from '../../sim/engine/run/outcome.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import type { Sweep, SweepReason } from '../../sim/engine/search/sweep-result.ts';
import { planRequests, type RequestTemplate, stepsOf } from '../../sim/http/requests/plan.ts';
import { isSelected, lineOf, namesRoute, routesFor, titleOf } from '../../sim/http/requests/routes.ts';
import { raceCoveragesOf } from '../races/results.ts';
import { hasAgenda } from '../races/sweep.ts';
import type { WebReason } from '../races/unproven.ts';
import type { RouteSettings } from './notation.ts';
import { programAt, programsOf } from './programs.ts';
import type { ListedRoutes, RouteRow, ServedRoute, TestedRoutes } from './tested-routes.ts';

/** Whether route coverage applies to a scenario: it must be a systematic search for races over HTTP that is expected to pass. */
export const hasRoutes = (scenario: Scenario): boolean =>
  hasAgenda(scenario) && scenario.workload.type === 'http' && scenario.expect.verdict === 'passed';

export function testedRoutes(
  { workload, machines }: Scenario,
  listed: ListedRoutes,
  outcomes: readonly Pick<Outcome, 'exercised' | 'methodResults'>[],
): TestedRoutes {
  const settings: RouteSettings = workload.settings ?? {};
  const plan = planRequests(settings);
  const programs = [...programsOf(plan, machines).keys()];
  const [coverage] = raceCoveragesOf(outcomes);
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
        isWrite: route.isWrite || requests.some(({ name }) => coverage?.writes[name] === true),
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
 * Attaches route coverage to the result of a sweep. If a request never succeeded and the program does not serve its route, the reason says so.
 */
export function withRoutes<Judged extends Pick<Sweep, 'reasons'>>(
  sweep: Judged,
  routes: TestedRoutes | undefined,
): Judged {
  if (routes === undefined) return sweep;
  const reasons = sweep.reasons.map((reason): SweepReason | WebReason => {
    if (reason.type !== 'never-succeeded') return reason;
    const gone = routes.rows.find(
      ({ standing, requests }) => standing === 'unknown' && requests.includes(reason.f),
    );
    return gone ? { type: 'web/unknown-route', route: gone.title, failure: reason } : reason;
  });
  return { ...sweep, reasons, methodResults: routes };
}
