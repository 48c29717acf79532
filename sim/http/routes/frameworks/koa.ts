/** Koa with @koa/router or koa-router, also through koa-mount and koa-compose. */
import { capturedBy } from '../../../sandbox/modules/inspector.ts';
import { routesAt } from '../paths.ts';
import { type RouteReader, readEach, type Untyped } from '../reader.ts';
import type { ApplicationRoute } from '../route.ts';

export const koa: RouteReader = {
  name: 'Koa',
  read({ objectsWith, mentions }) {
    // Check for a name that is specific to Koa's router first, since Express's router also mentions the keys below.
    if (!mentions('allowedMethods')) return [];
    const routers = objectsWith('stack', 'methods', 'params');
    if (routers.length === 0) return [];
    // What `app.callback()` returns.
    const listeners = objectsWith('name').filter(({ name }) => name === 'handleRequest');
    const routes = readEach(listeners, (listener) => walk(capturedBy(listener).fn, '', []));
    if (routes.some(({ method }) => method !== 'ALL')) return routes;
    // The application calls its routers in some other way.
    return [...routes, ...readEach(routers, (router) => routesOf(router, ''))];
  },
};

function walk(middleware: Untyped, base: string, above: readonly unknown[]): ApplicationRoute[] {
  if (typeof middleware !== 'function' || above.includes(middleware)) return [];
  if (middleware.router) return routesOf(middleware.router, base);
  const captured = capturedBy(middleware);
  const path = [...above, middleware];
  if (captured.downstream) {
    const mount = base + captured.prefix;
    return [...routesAt('ALL', `${mount}/*`), ...walk(captured.downstream, mount, path)];
  }
  const inner = Object.values(captured).filter((value) => Array.isArray(value) || value?.router);
  return readEach(inner.flat(), (value) => walk(value, base, path));
}

const routesOf = ({ stack }: Untyped, base: string): ApplicationRoute[] =>
  stack.flatMap(({ methods, path, stack: handlers }: Untyped) =>
    typeof path === 'string' ? routesAt(methods, base + path, handlers.at(-1)) : [],
  );
