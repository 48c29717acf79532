/** Finds routes in the style of Express, which Koa, Fastify and Hono share: `router.post('/shows/:id', handler)`. */
import type { AnyNode, CallExpression } from 'acorn';
import { full } from 'acorn-walk';
import { type Code, type Located, type Module, nameOf, rootOf, textOf } from './code.ts';

export interface Route {
  readonly method: string;
  /** With its parameters in braces: `/api/shows/{id}`. */
  readonly path: string;
  /** Its arguments after the path: options, middleware and the handler. */
  readonly handlers: readonly Located[];
}

/** A variable that has routes, or all such variables of a module. */
interface Router {
  readonly module: Module;
  readonly name?: string | undefined;
}

interface Mount {
  readonly parent: Router;
  readonly child: Router;
  readonly prefix: string;
}

const methods = /^(get|post|put|patch|del(ete)?)$/;
/** These have the same methods, but send requests. */
const clients = /axios|^(got|ky|https?|superagent)$|client/i;

export function findRoutes(code: Code): Route[] {
  const calls: { readonly module: Module; readonly node: CallExpression }[] = [];
  for (const module of code.modules.values()) {
    full(module.tree, (node) => {
      if (node.type === 'CallExpression' && node.callee.type === 'MemberExpression')
        calls.push({ module, node });
    });
  }
  const mounts = calls.flatMap(({ module, node }) => mountsOf(code, module, node));
  const routes = calls.flatMap(({ module, node }): Route[] => {
    const [method = '', name] = [nameOf(node.callee), rootOf(node)];
    const own = textOf(node.arguments[0]);
    const path = own ?? chainedPath(node.callee);
    const handlers = node.arguments.slice(own === undefined ? 0 : 1).map((one) => ({ module, node: one }));
    if (!methods.test(method) || path === undefined || !/^(\/[^*(]*)?$/.test(path)) return [];
    if (handlers.length === 0 || clients.test(name ?? '')) return [];
    const [prefix = ''] = prefixesOf({ module, name }, mounts);
    return [
      {
        method: method.replace(/^del$/, 'delete').toUpperCase(),
        path: normalized(`${prefix}/${path}`),
        handlers,
      },
    ];
  });
  return [...new Map(routes.map((route) => [`${route.method} ${route.path}`, route])).values()];
}

const normalized = (path: string): string =>
  `/${path.split('/').filter(Boolean).join('/')}`.replace(/:(\w+)\??/g, '{$1}');

/** The path in `router.route('/shows').get(list).post`. */
function chainedPath(node: AnyNode): string | undefined {
  if (node.type === 'MemberExpression') return chainedPath(node.object);
  if (node.type !== 'CallExpression') return undefined;
  return nameOf(node.callee) === 'route' ? textOf(node.arguments[0]) : chainedPath(node.callee);
}

/** Of `app.use('/api', routes)`, `app.route('/api', routes)` and `app.register(routes, { prefix: '/api' })`. */
function mountsOf(code: Code, module: Module, call: CallExpression): Mount[] {
  if (!/^(use|route|register)$/.test(nameOf(call.callee) ?? '')) return [];
  const prefix = textOf(call.arguments[0]) ?? prefixIn(call);
  const parent = { module, name: rootOf(call) };
  return call.arguments.flatMap((node): Mount[] => {
    const origin = code.originOf({ module, node });
    if (origin === undefined) return [{ parent, prefix, child: { module, name: rootOf(node) ?? '' } }];
    // An index module may only pass a router on.
    const passed = code.modules.get(origin.imports.get(nameOf(node) ?? '') ?? '');
    return [origin, ...(passed ? [passed] : [])].map((own) => ({ parent, prefix, child: { module: own } }));
  });
}

/** The option `prefix` among the arguments of a call. */
function prefixIn(call: AnyNode | undefined): string {
  const options = call !== undefined && 'arguments' in call ? call.arguments : [];
  const properties = options.flatMap((one) => (one.type === 'ObjectExpression' ? one.properties : []));
  const found = properties.find((one) => one.type === 'Property' && nameOf(one.key) === 'prefix');
  return (found?.type === 'Property' && textOf(found.value)) || '';
}

/** Where the routes of a router begin, the longest way first. */
function prefixesOf({ module, name }: Router, mounts: readonly Mount[]): string[] {
  const own = prefixIn(module.definitions.get(name ?? ''));
  const of = (wanted: string | undefined) =>
    mounts.filter(({ child }) => child.module === module && child.name === wanted);
  const leading = of(name).length > 0 ? of(name) : of(undefined);
  const others = mounts.filter((mount) => !leading.includes(mount));
  const outer = leading.flatMap(({ parent, prefix }) =>
    prefixesOf(parent, others).map((start) => `${start}/${prefix}`),
  );
  return (outer.length > 0 ? outer : [''])
    .map((start) => `${start}/${own}`)
    .sort((one, other) => other.length - one.length);
}
