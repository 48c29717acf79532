/** Koa with @koa/router or koa-router, also through koa-mount and koa-compose. */
import { capturedBy } from '../heap.ts';
import { routesAt } from '../paths.ts';
import { type RouteReader, readEach, type Untyped } from '../reader.ts';
import type { ServiceRoute } from '../route.ts';

export const koa: RouteReader = {
  name: 'Koa',
  read({ objectsWith }) {
    const mounted = new Set<unknown>();
    const walk = (middleware: Untyped, base: string, depth: number): ServiceRoute[] => {
      if (depth > 0) mounted.add(middleware);
      if (Array.isArray(middleware))
        return readEach(
          middleware.filter((item) => typeof item === 'function'),
          (item) => walk(item, base, depth + 1),
        );
      if (typeof middleware !== 'function' || depth > 6) return [];
      if (middleware.router) return routesOf(middleware.router, base);
      const captured = capturedBy(middleware);
      if (captured.downstream) {
        const mount = base + (captured.prefix ?? capturedBy(captured.match).prefix);
        return [...routesAt('ALL', `${mount}/*`), ...walk(captured.downstream, mount, depth)];
      }
      const inner = Object.values(captured).filter((value) => Array.isArray(value) || value?.router);
      return readEach(inner, (value) => walk(value, base, depth + 1));
    };
    const stacks = objectsWith('subdomainOffset', 'middleware').map(({ middleware }) => middleware);
    const routes = stacks
      .map((stack) => walk(stack, '', 0))
      .flatMap((found, index) => (mounted.has(stacks[index]) ? [] : found));
    if (stacks.length === 0 || routes.some(({ method }) => method !== 'ALL')) return routes;
    // The application calls its routers in some other way.
    return [
      ...routes,
      ...readEach(objectsWith('stack', 'methods', 'params'), (router) => routesOf(router, '')),
    ];
  },
};

const routesOf = ({ stack }: Untyped, base: string): ServiceRoute[] =>
  stack.flatMap(({ methods, path }: Untyped) =>
    typeof path === 'string' ? routesAt(methods, base + path) : [],
  );
