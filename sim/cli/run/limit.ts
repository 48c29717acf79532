/** `--route` and `--changed`. */
import { counted } from '../../../reports/index.ts';
import { UsageError } from '../../platform/usage-error.ts';
import { near as nearPath } from '../../sandbox/modules/module-error.ts';
import type { Loaded } from '../../sweep/load/load.ts';
import { affectedSince, limitedTo, requestsOf } from '../../sweep/runner/limit.ts';
import { lineOf, selects, titleOf } from '../../web/http/requests/routes.ts';
import { hasRoutes } from '../../web/routes/table.ts';
import { near, quoted } from '../arguments.ts';
import type { Terminal } from '../terminal/terminal.ts';

const canBeLimited = ({ scenario }: Loaded): boolean =>
  hasRoutes(scenario) && scenario.workload.settings?.run === undefined;

/**
 * Limits the scenarios of services to the routes that either option selects. Other scenarios, such as regression tests, stay as they are.
 * @throws UsageError an option selects nothing, or git cannot tell what has changed
 */
export async function limited(
  scenarios: readonly Loaded[],
  { routes, revision }: { readonly routes: readonly string[]; readonly revision: string | undefined },
  terminal: Terminal,
): Promise<Loaded[]> {
  const requests = scenarios.filter(canBeLimited).flatMap(requestsOf);
  if (requests.length === 0 && routes.length > 0)
    throw new UsageError(
      '--route needs a scenario that lists requests, has model: self, and expects to pass',
    );
  if (requests.length === 0)
    terminal.say(
      '--changed only limits scenarios that list requests and have model: self, so everything runs',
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

  const limit = async (loaded: Loaded): Promise<Loaded> => {
    const all = requestsOf(loaded);
    const named = all.flatMap((request) =>
      routes.some((route) => selects(route, request)) ? request.name : [],
    );
    const only = (names: readonly string[]) =>
      limitedTo(
        loaded,
        all.flatMap(({ name }) => (names.includes(name) ? name : [])),
      );
    if (revision === undefined) return only(named);
    const affected = await affectedSince(loaded, revision);
    if ('requests' in affected) {
      const count = all.filter(({ name }) => affected.requests.includes(name)).length;
      terminal.say(
        `the changes since ${revision} can affect ${count} of ${counted(all.length, 'request')} in ${loaded.file}`,
      );
      return only([...named, ...affected.requests]);
    }
    const { file, line, isUnreadable } = affected.everything;
    const cause = isUnreadable
      ? `the code in ${nearPath(file)} could not be analysed, so the changes`
      : `the change in ${nearPath(file)}${line === undefined ? '' : `:${line}`}`;
    terminal.say(`${cause} can affect every request in ${loaded.file}`);
    // Random runs are still left out, since they may come across any old bug.
    return (loaded.scenario.workload.settings?.routes ?? 'all') === 'all' ? limitedTo(loaded, ['*']) : loaded;
  };
  const results: Loaded[] = [];
  for (const loaded of scenarios) results.push(canBeLimited(loaded) ? await limit(loaded) : loaded);
  return results;
}
