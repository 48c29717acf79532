/** `--route`. */

import { near, quoted } from '../../sim/cli/arguments.ts';
import { lineOf, selects, titleOf } from '../../sim/http/requests/routes.ts';
import { UsageError } from '../../sim/platform/usage-error.ts';
import type { Loaded } from '../../sim/sweep/load/load.ts';
import { hasRoutes } from '../routes/table.ts';
import { limitedTo, requestsOf } from './limit.ts';

const canBeLimited = ({ scenario }: Loaded): boolean =>
  hasRoutes(scenario) && scenario.workload.settings?.run === undefined;

/**
 * Limits the scenarios of services to the given routes. Other scenarios, such as regression tests, stay as they are.
 * @throws UsageError a route selects nothing
 */
export function limited(scenarios: readonly Loaded[], routes: readonly string[]): Loaded[] {
  const requests = scenarios.filter(canBeLimited).flatMap(requestsOf);
  if (requests.length === 0)
    throw new UsageError(
      '--route needs a scenario that lists requests, has model: self, and expects to pass',
    );
  const unknown = routes.find((route) => !requests.some((request) => selects(route, request)));
  if (unknown !== undefined)
    throw new UsageError(
      `no request goes to ${quoted(unknown)}`,
      near(
        unknown,
        requests.flatMap((request) => [titleOf(lineOf(request)), request.name]),
      ) ??
        "Name a route, as in --route 'POST /orders/{id}', or a request. If the route is new, skerry init adds a request for it.",
    );

  const namesIn = (loaded: Loaded) =>
    requestsOf(loaded).flatMap((request) =>
      routes.some((route) => selects(route, request)) ? request.name : [],
    );
  return scenarios.map((loaded) => (canBeLimited(loaded) ? limitedTo(loaded, namesIn(loaded)) : loaded));
}
