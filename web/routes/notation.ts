/** The keys that the plug-in adds to a workload of requests: which routes it tests, and how it looks at their state. */

import * as z from 'zod';

import { hintFor } from '../../sim/check/names/nearest.ts';
import type { Workload } from '../../sim/engine/scenario/catalogue/workload.ts';
import { nameOf, text } from '../../sim/engine/scenario/notation/values.ts';
import { needsSelfModel } from '../../sim/engine/scenario/notation/workload-model.ts';
import type { Issue } from '../../sim/engine/scenario/problem.ts';
import type { Scenario, WorkloadSpec } from '../../sim/engine/scenario/scenario.ts';
import { isComparedSerially } from '../../sim/engine/scenario/self-model.ts';
import { type RequestSettings, requestSteps } from '../../sim/http/requests/notation.ts';
import { planRequests, type RequestTemplate } from '../../sim/http/requests/plan.ts';
import { isRoutePattern, lineOf, selects, titleOf } from '../../sim/http/requests/routes.ts';

const namedLists = z.record(z.string(), z.array(z.string())).optional();

export const routeKeys = {
  observe: requestSteps
    .optional()
    .describe(
      'With `model: self`: extra requests that read the state after a collision, in addition to the reads in `requests`.',
    ),
  routes: z
    .union([nameOf('choice of routes', ['all', 'some']), z.array(text(1_000))])
    .optional()
    .describe(
      'With `model: self`: which routes the scenario tests. With `all`, it cannot pass while a route that writes is neither requested nor ' +
        'in `leftOut`. With `some`, reports only list such routes. A list of routes or request names also limits the collisions to ' +
        'those, as `--route` does. Default: `all`.',
    ),
  leftOut: namedLists.describe(
    'The routes that are untested on purpose, grouped by reason: `{ they are only for staff: [POST /reindex, /admin/*] }`. `skerry init` ' +
      'adds those that it could not learn.',
  ),
  unsent: namedLists.describe(
    'For each route, the fields and headers that its handler reads but no request sends. `skerry init` writes this list, and reports include it.',
  ),
};

/** The settings of a workload of requests, with the values of `routeKeys`. */
export interface RouteSettings extends RequestSettings {
  readonly leftOut?: Readonly<Record<string, readonly string[]>>;
  readonly unsent?: Readonly<Record<string, readonly string[]>>;
}

/** Adds `routeKeys` to the workload that sends requests, and returns any other one unchanged. */
export function withRouteKeys(workload: Workload): Workload {
  const { notation } = workload;
  if (notation === undefined || !('requests' in notation.keys)) return workload;
  const check: typeof notation.check = (spec, ...system) => {
    const settings: RouteSettings = spec.settings ?? {};
    const misplaced = (['observe', 'routes'] as const).find((key) => settings[key] !== undefined);
    if (misplaced !== undefined && !isComparedSerially(spec)) return [needsSelfModel(misplaced)];
    const issues = notation.check(spec, ...system);
    if (issues.length > 0) return issues;
    const steps = planRequests(settings).flows.flatMap((flow) => flow.steps);
    return routeIssues(settings, steps, spec);
  };
  return { ...workload, notation: { ...notation, keys: { ...notation.keys, ...routeKeys }, check } };
}

/** Entries of `routes` and `leftOut` that cannot name anything. */
function routeIssues(
  { routes, leftOut = {}, run }: RouteSettings,
  steps: readonly RequestTemplate[],
  { script }: WorkloadSpec,
): Issue[] {
  const malformed = Object.entries(leftOut).flatMap(([reason, patterns]) =>
    patterns.flatMap((pattern, at): Issue[] => {
      const path = ['workload', 'leftOut', reason, at];
      const hint = 'write a method and a path, such as POST /orders/{id}, or a pattern such as /admin/*';
      return isRoutePattern(pattern)
        ? []
        : [{ path, code: 'syntax', message: `"${pattern}" is not a route`, hint }];
    }),
  );
  if (!Array.isArray(routes) || script !== undefined) return malformed;
  const path = ['workload', 'routes'];
  if (run !== undefined)
    return [
      { path, code: 'conflict', message: 'the requests of a function cannot be limited to some routes' },
    ];
  const known = steps.flatMap((step) => [titleOf(lineOf(step)), step.name]);
  const unknown = routes.flatMap((entry, at): Issue[] => {
    if (steps.some((step) => selects(entry, step))) return [];
    const hint = hintFor(entry, known) ?? 'if the route is new, skerry init adds a request for it';
    return [{ path: [...path, at], code: 'no-effect', message: `no request goes to ${entry}`, hint }];
  });
  return [...malformed, ...unknown];
}

/** A regression test only repeats one failure, so it need not explain which routes and fields it leaves out. */
export function withoutRouteLists(regression: Scenario): Scenario {
  const { workload } = regression;
  if (workload.settings === undefined) return regression;
  const { leftOut: _, unsent: __, ...settings } = workload.settings;
  return { ...regression, workload: { ...workload, settings } };
}
