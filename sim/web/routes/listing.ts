/** Asks the programs of a trial run for their routes. */
import type { Host } from '../../../protocols/host.ts';
import type { TrialInspection } from '../../engine/run/drivers/trial.ts';
import { send } from '../http/client/exchange.ts';
import { fill } from '../http/requests/fill.ts';
import type { RequestSettings } from '../http/requests/notation.ts';
import { planRequests, type RequestPlan } from '../http/requests/plan.ts';
import { User } from '../http/workload/user.ts';
import { RouteFinder } from './finder.ts';
import { programsOf } from './programs.ts';
import { isWrite, type ServiceRoute } from './route.ts';
import type { ListedRoutes, ServedRoute } from './tested-routes.ts';

/** How long a program gets for each question. It may not answer at all to a path that it does not know. */
const timeoutMs = 2_000;

/** @param onListed is called whenever more routes of a program are known, so that a run which ends early loses none */
export function routeListing(onListed: (routes: ListedRoutes) => void): TrialInspection {
  const finder = new RouteFinder();
  return {
    inspector: finder,
    async inspect(clients, host) {
      const { machines, workload } = clients.run.scenario;
      const settings: RequestSettings = workload.settings ?? {};
      const plan = planRequests(settings);
      const sender = senderOf(new User(clients.context as never, host, userOptions(plan)), settings, host);
      for (const [program, origin] of programsOf(plan, machines)) {
        await finder.list(
          clients.run.world.serverMachines.find(({ entry }) => entry === program)!.id,
          (method, path, json) => sender(method, origin + path, json),
          (routes) => onListed({ [program]: routes.map(served) }),
        );
      }
    },
  };
}

function served(route: ServiceRoute): ServedRoute {
  const { method, path, operation, sameAs } = route;
  return {
    method,
    path,
    isWrite: isWrite(route),
    ...(operation !== undefined && { operation }),
    ...(sameAs && { sameAs }),
  };
}

const userOptions = (plan: RequestPlan) => ({ plan, recordsResponses: false, hasModel: false });

/** Sends requests as the first client does after its login, since the documentation of an API may require one. */
function senderOf(user: User, { headers: written = {} }: RequestSettings, { id }: Host<never>) {
  const headers = Object.fromEntries(Object.entries(written).map(([name, value]) => [name, String(value)]));
  const usual = fill({ method: 'GET', url: '', headers }, user.variables.knownValues(id), '').headers;
  return (method: string, url: string, json: unknown) =>
    send(
      { ...user.sender(), timeoutMs },
      json === undefined
        ? { method, url, headers: usual }
        : {
            method,
            url,
            headers: { ...usual, 'content-type': 'application/json' },
            body: JSON.stringify(json),
          },
    ).catch(() => undefined);
}
