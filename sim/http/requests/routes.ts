/** Which route a request goes to, and the patterns with which people name routes: `POST /orders/{id}`, `/admin/*`. */
import type { RequestSettings } from './notation.ts';
import type { RequestTemplate } from './plan.ts';

export interface RouteName {
  readonly method: string;
  /** With its parameters in braces: `/shows/{id}`. */
  readonly path: string;
  /** Tells apart the operations that share a path, as those of GraphQL do. */
  readonly operation?: string;
}

/** The parts of a request that determine its route. The path may contain variables. */
export interface RequestLine extends Omit<RouteName, 'operation'> {
  /** Its query and its body, one of which names its operation. */
  readonly content?: string;
}

/** `POST /shows/{id}`, or `POST /graphql (addShow)`. No two routes of an application have the same title. */
export const titleOf = ({ method, path, operation }: RouteName): string =>
  `${method} ${path}${operation === undefined ? '' : ` (${operation})`}`;

export function lineOf({
  method,
  url,
  body,
  json,
}: Pick<RequestTemplate, 'method' | 'url' | 'body' | 'json'>): RequestLine {
  const [path = '', query] = url.replace(/^https?:\/\/[^/?]*/, '').split('?');
  return { method, path: path || '/', content: [query, body ?? JSON.stringify(json)].join(' ') };
}

/** Stands for a parameter or a variable in a path that is matched. */
const hole = '\uE000';
const withHoles = (path: string): string =>
  path.replace(/\{+[^{}]*\}+|(?<=\/):\w+/g, hole).replace(/\/$/, '');

/** @param forHole what may take the place of a parameter, as a regular expression */
function fits(pattern: string, path: string, forHole: string): boolean {
  // A large application compares hundreds of paths with hundreds of patterns, and most already differ in their first word.
  const [beginning] = /^(\/[\w-]+)*/.exec(pattern)!;
  if (!path.toLowerCase().startsWith(beginning.toLowerCase())) return false;
  const source = withHoles(pattern)
    .replace(/[.+?^$()|[\]\\{}]/g, '\\$&')
    .replace(/\/\*$/, '(/*)?')
    .replaceAll('*', '.*')
    .replaceAll(hole, forHole);
  return new RegExp(`^${source}$`, 'i').test(withHoles(path));
}

/** Whether a request calls an operation. */
export const mentions = ({ content = '' }: RequestLine, operation: string | undefined): boolean =>
  operation === undefined || content.split(/\\.|\W/).includes(operation);

/** The routes that serve a request: those with the most specific path. There are several if it calls several operations. */
export function routesFor<Route extends RouteName>(request: RequestLine, routes: readonly Route[]): Route[] {
  const fitting = routes.filter(
    ({ method, path, operation }) =>
      method === request.method && fits(path, request.path, '[^/]+') && mentions(request, operation),
  );
  const precisionOf = ({ path }: RouteName) => withHoles(path).replaceAll(hole, '').length;
  return fitting.filter((route) => fitting.every((other) => precisionOf(other) <= precisionOf(route)));
}

/** A method, a path and an operation in parentheses. Only the path is needed. */
const patternSyntax = /^(?:([A-Z]+) +)?([/*]\S*)(?: \((\w+)\))?$/;

export const isRoutePattern = (text: string): boolean => patternSyntax.test(text);

/** Whether a pattern matches a route. A parameter in the pattern only matches a parameter, so `/users/{id}` does not match `/users/me`. */
export function namesRoute(pattern: string, route: RouteName): boolean {
  const [, method = route.method, path, operation = route.operation] = patternSyntax.exec(pattern) ?? [];
  return (
    path !== undefined &&
    method === route.method &&
    operation === route.operation &&
    fits(path, route.path, hole)
  );
}

/** Whether an entry of `routes` selects a request: as its name, as the name of its flow, or as a pattern. */
export function selects(entry: string, request: RequestTemplate): boolean {
  const line = lineOf(request);
  const [, method = line.method, path, operation] = patternSyntax.exec(entry) ?? [];
  if (entry === request.name || entry === request.path[2]) return true;
  return (
    path !== undefined &&
    method === line.method &&
    fits(path, line.path, '[^/]+') &&
    mentions(line, operation)
  );
}

/** Whether a request is to be tested for races. All requests are, unless the `routes` setting lists particular ones. */
export const isSelected = (request: RequestTemplate, { routes }: RequestSettings): boolean =>
  !Array.isArray(routes) || routes.some((entry) => selects(entry, request));
