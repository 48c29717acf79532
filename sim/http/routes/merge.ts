import { parametersIn, shapeOf } from './paths.ts';
import type { FoundRoute } from './reader.ts';
import { type ApplicationRoute, titleOf } from './route.ts';

const methods = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];
const staticFile = /\.(html?|css|m?js|map|ico|png|svg|txt|xml|ya?ml|webmanifest)$/;

/** Merges duplicate routes and drops those that cannot be tried. Each keeps its first path, and the schemas with the most fields. */
export function mergeRoutes(routes: readonly ApplicationRoute[]): ApplicationRoute[] {
  const pathsOf = (some: readonly ApplicationRoute[]) => new Set(some.map(({ path }) => shapeOf(path)));
  const withMethods = pathsOf(routes.filter(({ method }) => methods.includes(method)));
  const withOperations = pathsOf(routes.filter(({ operation }) => operation !== undefined));
  const procedures = routes.filter(({ encoding }) => encoding?.kind === 'trpc');
  const dispatchers = new Set(procedures.map(({ path }) => path.replace(/[^/]+$/, '{}')));
  const merged = new Map<string, ApplicationRoute>();
  for (const route of routes) {
    const path = shapeOf(route.path);
    if (path.includes('*') || dispatchers.has(path)) continue;
    if (route.operation === undefined && withOperations.has(path)) continue;
    // If a path has handlers for specific methods, its handler for all methods is middleware.
    const isForAll = route.method === 'ALL' && !withMethods.has(path);
    for (const method of methods.filter((name) => isForAll || name === route.method)) {
      if (method === 'GET' && route.encoding === undefined && staticFile.test(path)) continue;
      const key = titleOf({ ...route, method, path });
      merged.set(key, combined(merged.get(key) ?? { ...route, method }, route));
    }
  }
  return [...merged.values()];
}

/**
 * Sets `sameAs` on routes that share an earlier route's handler. Their paths must also end alike, since one function may serve both `/like`
 * and `/unlike`.
 */
export function withDuplicatesMarked(found: readonly FoundRoute[]): ApplicationRoute[] {
  // Keep the last entry for each route, since a router may list a route's middleware before its handler.
  const routes = [...new Map(found.map((route) => [titleOf(route), route])).values()];
  const kindOf = ({ method, path }: ApplicationRoute) =>
    [method, parametersIn(path).length, /[^/{}]*(\/\{\})*$/.exec(shapeOf(path))![0]].join();
  return found.map(({ handler: _, ...route }) => {
    const { handler } = routes.find((other) => titleOf(other) === titleOf(route))!;
    const first = routes.find((other) => other.handler === handler && kindOf(other) === kindOf(route))!;
    return handler === undefined || shapeOf(first.path) === shapeOf(route.path)
      ? route
      : { ...route, sameAs: titleOf(first) };
  });
}

function combined(first: ApplicationRoute, second: ApplicationRoute): ApplicationRoute {
  const result = { ...second, ...first };
  const size = (schema: ApplicationRoute['body']) => Object.keys(schema?.properties ?? {}).length;
  for (const part of ['body', 'query', 'headers'] as const)
    if (size(second[part]) > size(first[part])) result[part] = second[part]!;
  if (first.parameters === undefined && second.parameters !== undefined) {
    const schemas = parametersIn(second.path).map((name) => second.parameters!.properties?.[name] ?? {});
    const required = parametersIn(first.path);
    const properties = Object.fromEntries(required.map((name, index) => [name, schemas[index]!]));
    result.parameters = { type: 'object', properties, required };
  }
  return result;
}
