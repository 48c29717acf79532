/** Which routes of a service work, and why the others are left out. */

import type { FullStep } from '../../../sim/http/requests/notation.ts';
import { planRequests } from '../../../sim/http/requests/plan.ts';
import { lineOf, routesFor, titleOf } from '../../../sim/http/requests/routes.ts';
import { type ApplicationRoute, isWrite } from '../../../sim/http/routes/route.ts';
import { isReadEverywhere } from './behaviours.ts';
import type { Obstacle, ServiceKnowledge } from './knowledge.ts';
import { isLogout } from './requests/names.ts';
import { valuesSent } from './requests/sent.ts';
import { isRequestTo, neededRequests } from './scenario/workload.ts';

/** Each completes the sentence "These routes were left out because …". */
const reasons: Readonly<Record<Obstacle['kind'] | 'removed', string>> = {
  refused: 'access was denied',
  invalid: 'no accepted input was found',
  missing: 'they need something that no working request creates',
  error: 'the service failed',
  unsupported: 'they need something that is not simulated',
  upload: 'they take a file',
  'locks-out': 'they would lock the clients out',
  unrepeatable: 'they failed in a second run',
  'no-data': 'they work, but show no stored data',
  duplicate: 'their handlers are tested under another path',
  time: 'the time ran out',
  removed: 'your scenario removes their requests, or those that they need',
};

export interface RouteCoverage {
  readonly working: readonly ApplicationRoute[];
  /** The largest group comes first. Within a group, the routes that write come first, and those with the shortest paths, on which others tend to depend. */
  readonly leftOut: readonly {
    readonly kind: keyof typeof reasons;
    readonly reason: string;
    readonly routes: readonly ApplicationRoute[];
  }[];
  /** By the title of a route: the fields that its handler has read, and that no request sends. Routes that write come first. */
  readonly unsent: readonly (readonly [route: string, fields: readonly string[]])[];
}

const rankOf = (route: ApplicationRoute): number =>
  route.path.split('/').length + (route.method === 'POST' && isWrite(route) ? 0 : isWrite(route) ? 100 : 200);

/**
 * @param written the user's own requests, whose routes are never left out
 * @param sent all steps of the finished scenario. Default: whatever was learnt
 */
export function coverageOf(
  knowledge: ServiceKnowledge,
  written: readonly FullStep[],
  sent?: readonly FullStep[],
): RouteCoverage {
  const { routes, requests, obstacles, signIn } = knowledge;
  const entrances = [...(signIn?.setup ?? []), ...(signIn?.login ?? [])].map(({ route }) => titleOf(route));
  const working = routes.filter(
    (route) => requests.has(titleOf(route)) || entrances.includes(titleOf(route)),
  );
  const isWritten = (route: ApplicationRoute) => written.some((step) => isRequestTo(route, step));
  const included = [...entrances, ...neededRequests(knowledge).requests.map(({ route }) => titleOf(route))];
  const lines = planRequests({ observe: sent ?? [] }).observe.map(lineOf);
  const requested = new Set(lines.flatMap((line) => routesFor(line, routes)));
  const isRemoved = (route: ApplicationRoute) =>
    sent !== undefined &&
    included.includes(titleOf(route)) &&
    !entrances.includes(titleOf(route)) &&
    !requested.has(route);
  const kindOf = (route: ApplicationRoute): keyof typeof reasons => {
    if (isRemoved(route)) return 'removed';
    if (working.includes(route)) return 'no-data';
    const first = routes.find((other) => titleOf(other) === route.sameAs);
    const inherited = first && (working.includes(first) ? 'duplicate' : kindOf(first));
    return obstacles.get(titleOf(route))?.kind ?? inherited ?? 'time';
  };
  const others = routes
    .filter((route) => isRemoved(route) || (!included.includes(titleOf(route)) && !isWritten(route)))
    .sort((left, right) => rankOf(left) - rankOf(right));
  const leftOut = Object.entries(reasons).map(([kind, reason]) => ({
    kind: kind as keyof typeof reasons,
    reason,
    routes: others.filter((route) => kindOf(route) === kind),
  }));
  return {
    working,
    unsent: unsentIn(knowledge, written),
    leftOut: leftOut
      .filter((group) => group.routes.length > 0)
      .sort((left, right) => right.routes.length - left.routes.length),
  };
}

function unsentIn(knowledge: ServiceKnowledge, written: readonly FullStep[]): RouteCoverage['unsent'] {
  const { requests } = neededRequests(knowledge);
  return knowledge.routes
    .toSorted((left, right) => Number(isWrite(right)) - Number(isWrite(left)))
    .flatMap((route) => {
      const some = requests.filter((request) => titleOf(request.route) === titleOf(route));
      const ofOwner = written.filter((step) => isRequestTo(route, step));
      const isSent = (path: readonly string[]) =>
        [
          ...ofOwner,
          ...some.flatMap(({ fields, step }) =>
            fields.some((field) => path.every((key, at) => field.path[at] === key)) ? step : [],
          ),
        ].some((step) => valuesSent(route, step, path).length > 0);
      const names = some
        .flatMap(({ missed }) => missed)
        .filter((path) => !isSent(path) && !isReadEverywhere(knowledge, path))
        .map(([part, ...keys]) => `${{ query: '?', headers: 'header ' }[part!] ?? ''}${keys.join('.')}`);
      return names.length === 0 ? [] : [[titleOf(route), [...new Set(names)]] as const];
    });
}

/**
 * Whether the scenario changes data. Signing up does not count if the service has other writes. If clients cannot sign in, at least as
 * many writes must work as are denied.
 */
export function testsWrite({ requests, signIn }: ServiceKnowledge, { leftOut }: RouteCoverage): boolean {
  const denied = leftOut.find(({ kind }) => kind === 'refused')?.routes.filter(isWrite) ?? [];
  const writes = [...requests.values()].filter(({ route }) => isWrite(route));
  if (signIn?.account === 'missing' && denied.length > writes.length) return false;
  const hasOthers = leftOut.some(({ routes }) => routes.some((route) => isWrite(route) && !route.sameAs));
  const entrances = hasOthers ? (signIn?.login ?? []).map(({ route }) => titleOf(route)) : [];
  return writes.some(
    ({ id, route, read, changed, logsOut }) =>
      !logsOut && !entrances.includes(id) && (changed.length > 0 || (read.length === 0 && !isLogout(route))),
  );
}
