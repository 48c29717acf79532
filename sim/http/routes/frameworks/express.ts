/** Express 4 and 5. */
import { capturedBy } from '../../../sandbox/modules/inspector.ts';
import { routesAt } from '../paths.ts';
import { type RouteReader, readEach, type Untyped } from '../reader.ts';
import type { ApplicationRoute } from '../route.ts';

export const express: RouteReader = {
  name: 'Express',
  read({ expressApplications }) {
    const mounted = new Set<unknown>();
    const roots = readEach(expressApplications(), routerOf);
    const walk = (router: Untyped, base: string, above: readonly unknown[]): ApplicationRoute[] =>
      readEach(router.stack, (layer: Untyped) => {
        if (layer.route) return routesOf(layer, base);
        // Sub-applications, and some routers, are wrapped in a function, so look at what it calls.
        const handlers = layer.handle.stack ? [layer.handle] : [layer.handle, ...calledBy(layer.handle)];
        const inner = readEach(handlers, routerOf).filter((other) => !above.includes(other));
        for (const other of inner) mounted.add(other);
        return patternsOf(layer).flatMap((mount) =>
          inner.length === 0
            ? routesAt('ALL', `${base}${mount}/*`)
            : inner.flatMap((other) => walk(other, base + mount, [...above, other])),
        );
      });
    return roots
      .map((root) => walk(root, '', [root]))
      .flatMap((routes, index) => (mounted.has(roots[index]) ? [] : routes));
  },
};

function routerOf(handler: Untyped): Untyped[] {
  if (typeof handler !== 'function') return [];
  const router = Object.hasOwn(handler, 'mountpath') ? (handler._router ?? handler.router) : handler;
  return Array.isArray(router.stack) ? [router] : [];
}

/** The captured variables that a middleware calls. Those that it only reads from, as in `app.get('env')`, are left out. */
const calledBy = (middleware: unknown) =>
  Object.entries(capturedBy(middleware))
    .filter(([name]) =>
      ['(', '.handle(', '.call(', '.apply('].some((call) => String(middleware).includes(name + call)),
    )
    .map(([, value]) => value);

function routesOf({ route }: Untyped, base: string): ApplicationRoute[] {
  const methods = Object.keys(route.methods).map((method) => method.replace('_', ''));
  return [route.path]
    .flat(Infinity)
    .flatMap((path) => (typeof path === 'string' ? path : decompiled(path, [])))
    .flatMap((path) => routesAt(methods, path === '/' ? base : base + path, route));
}

/** Express keeps a mount path only as a regular expression, which version 5 hides in a function. */
function patternsOf({ regexp, keys, matchers, slash }: Untyped): string[] {
  if (slash) return [''];
  if (regexp) return decompiled(regexp, keys);
  return matchers.flatMap((matcher: unknown) => {
    const values = Object.values(capturedBy(matcher));
    return decompiled(
      values.find((value) => value?.source),
      values.find((value) => value?.[0]?.type) ?? [],
    );
  });
}

function decompiled({ source }: RegExp, keys: readonly Untyped[]): string[] {
  let index = 0;
  return source
    .replace(/(\\\/\?|\(\?:\\\/\$\)\?)?\(\?=\\\/\|\$\)|\\\/\?\$/g, '')
    .replace(/\((\.\*|\[\\s\\S\]\+|\[\^\]\+)\)/g, '*')
    .replace(/\((?!\?)(?:[^()]|\([^()]*\))*\)/g, () => `:${keys[index++]?.name || `part${index}`}`)
    .replace(/\(\?:|[)^$?\\]/g, '')
    .split('|');
}
