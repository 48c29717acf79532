/** Asks the programs of a trial run for their routes. */

import type { Host } from '../../protocols/host.ts';
import type { TrialInspection } from '../../sim/engine/run/drivers/trial.ts';
import type { Scenario } from '../../sim/engine/scenario/scenario.ts';
import { deliver } from '../../sim/http/client/exchange.ts';
import { fill } from '../../sim/http/requests/fill.ts';
import type { RequestSettings } from '../../sim/http/requests/notation.ts';
import { planRequests, type RequestPlan } from '../../sim/http/requests/plan.ts';
import { titleOf } from '../../sim/http/requests/routes.ts';
import { RouteFinder } from '../../sim/http/routes/finder.ts';
import { type ApplicationRoute, isWrite } from '../../sim/http/routes/route.ts';
import { defined } from '../../sim/http/routes/schemas.ts';
import { User } from '../../sim/http/workload/user.ts';
import { programsOf } from './programs.ts';
import { testedRoutes } from './table.ts';
import type { ListedRoutes, RouteRow, ServedRoute } from './tested-routes.ts';
import { findWritingReads, type Get } from './writing-reads.ts';

/** The timeout of each request that is sent while listing routes. A program may never respond to an unknown path. */
const timeoutMs = 2_000;

/** How long a request is watched after its response, for the writes that it has not waited for. */
const settleUs = 200_000;

/**
 * @param routes receives the routes as they are found, so that a run which ends early loses nothing
 * @param triesReads whether to call the `GET` routes that the scenario does not test, to see if they write data
 */
export function routeListing(
  routes: Record<string, readonly ServedRoute[]>,
  triesReads: boolean,
): TrialInspection {
  const finder = new RouteFinder();
  return {
    inspector: finder,
    readsAccesses: triesReads,
    async inspect(clients, host) {
      const { scenario, world } = clients.run;
      const { machines, workload } = scenario;
      const settings: RequestSettings = workload.settings ?? {};
      const plan = planRequests(settings);
      const sender = senderOf(new User(clients.context as never, host, userOptions(plan)), settings, host);
      for (const [program, origin] of programsOf(plan, machines)) {
        await finder.list(
          world.serverMachines.find(({ entry }) => entry === program)!.id,
          (method, path, json) => sender(method, origin + path, json),
          (found) => {
            routes[program] = found.map(served);
          },
        );
      }
      for (const [program, origin] of triesReads ? programsOf(plan, machines) : []) {
        const listed = routes[program] ?? [];
        const { untested, requested } = readsOf(scenario, routes, program);
        if (untested.length === 0) continue;
        const get: Get = async (path) => {
          const { log, endings } = world.programs.accesses;
          const [from, earlier] = [log.length, [...endings.values()]];
          await sender('GET', origin + path, undefined);
          await clients.sleep(settleUs);
          if ([...endings.values()].some((ending) => !earlier.includes(ending))) return undefined;
          return log.slice(from).filter(({ task }) => task.name === `GET ${path}`);
        };
        // Include the routes that the scenario requests: they help to recognise writes that middleware makes for every request.
        await findWritingReads([...untested, ...requested], get, (writing) => {
          routes[program] = listed.map((route) =>
            writing.includes(route) && untested.includes(route) ? { ...route, isWrite: true } : route,
          );
        });
      }
    },
  };
}

/** The `GET` routes of a program that the scenario leaves untested, and those that it requests. */
function readsOf(scenario: Scenario, listed: ListedRoutes, program: string) {
  const rows = testedRoutes(scenario, listed, []).rows.filter((row) => (row.program ?? program) === program);
  const thatAre = (standing: RouteRow['standing']) =>
    (listed[program] ?? []).filter(
      (route) =>
        route.method === 'GET' &&
        rows.some((row) => row.title === titleOf(route) && row.standing === standing),
    );
  return { untested: thatAre('untested'), requested: thatAre('requested') };
}

function served(route: ApplicationRoute): ServedRoute {
  const { method, path, operation, sameAs } = route;
  return { method, path, isWrite: isWrite(route), ...defined({ operation, sameAs }) };
}

const userOptions = (plan: RequestPlan) => ({ plan, recordsResponses: false, hasModel: false });

/** Sends requests as the first client does after its login, since the documentation of an API may require one. */
function senderOf(user: User, { headers: written = {} }: RequestSettings, { id }: Host<never>) {
  const headers = Object.fromEntries(Object.entries(written).map(([name, value]) => [name, String(value)]));
  const usual = fill({ method: 'GET', url: '', headers }, user.variables.knownValues(id), '').headers;
  return (method: string, url: string, json: unknown) =>
    deliver(
      { ...user.sender(), timeoutMs },
      json === undefined
        ? { method, url, headers: usual }
        : {
            method,
            url,
            headers: { ...usual, 'content-type': 'application/json' },
            body: JSON.stringify(json),
          },
    ).then(({ response }) => response);
}
