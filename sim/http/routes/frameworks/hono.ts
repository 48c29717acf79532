import { routesAt } from '../paths.ts';
import type { RouteReader, Untyped } from '../reader.ts';

export const hono: RouteReader = {
  name: 'Hono',
  read({ objectsWith }) {
    const tables = [...new Set<Untyped[]>(objectsWith('_basePath', 'routes').map(({ routes }) => routes))];
    return (
      tables
        .filter((table) => !tables.some((other) => includes(other, table) && !includes(table, other)))
        .flat()
        // A handler for all methods that takes `next` is middleware.
        .flatMap(({ method, path, handler }) =>
          routesAt(
            method,
            method === 'ALL' && unwrapped(handler).length > 1 ? `${path}/*` : path,
            unwrapped(handler),
          ),
        )
    );
  },
};

const unwrapped = (handler: Untyped): Untyped =>
  handler.__COMPOSED_HANDLER ? unwrapped(handler.__COMPOSED_HANDLER) : handler;

/** Whether `inner` is mounted in `outer`. Mounting an application copies its routes, with a prefix. */
const includes = (outer: readonly Untyped[], inner: readonly Untyped[]) =>
  inner.every(({ handler, path }) =>
    outer.some(
      (route) => unwrapped(route.handler) === unwrapped(handler) && route.path.length >= path.length,
    ),
  );
