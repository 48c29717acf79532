/** Finds routes in the style of Express, which Koa, Fastify and Hono share: `router.post('/shows/:id', handler)`. */
import type { AnyNode, CallExpression } from 'acorn';
import { type Code, callsIn, literalText, nameOf, type ParsedModule, propertyOf, rootOf } from './code.ts';
import { type BodyPath, bodyFields } from './fields.ts';

export interface DeclaredRoute {
  readonly method: string;
  /** The path, with its parameters in braces: `/api/shows/{id}`. */
  readonly path: string;
  /** The fields of the route's body. The empty path is among them if the route uses its body at all. */
  readonly body: readonly BodyPath[];
}

/** A variable that has routes, or all such variables of a module. */
interface Router {
  readonly module: ParsedModule;
  readonly name?: string | undefined;
}

interface Mount {
  readonly parent: Router;
  readonly child: Router;
  readonly prefix: string;
}

const methods = /^(get|post|put|patch|del(ete)?)$/i;
/** The names of HTTP clients. They have the same methods as routers, but send requests. */
const clients = /axios|^(got|ky|https?|superagent)$|client/i;

export function findRoutes(code: Code): DeclaredRoute[] {
  const calls = callsIn(code).filter(({ node }) => node.callee.type === 'MemberExpression');
  const mounts = calls.flatMap(({ module, node }) => mountsOf(code, module, node));
  return calls.flatMap(({ module, node }): DeclaredRoute[] => {
    const name = rootOf(node);
    const { method = '', path, handlers } = declaredBy(code, module, node);
    if (!methods.test(method) || path === undefined || !/^(\/[^*(]*)?$/.test(path)) return [];
    if (handlers.length === 0 || clients.test(name ?? '')) return [];
    const [prefix = ''] = prefixesOf(code, { module, name }, mounts);
    return [
      {
        method: method.toUpperCase().replace(/^DEL$/, 'DELETE'),
        path: routePath(prefix, path),
        body: bodyFields(
          code,
          handlers.map((handler) => ({ module, node: handler })),
        ),
      },
    ];
  });
}

/** What a call says if it declares a route. Its handlers include options and middleware. */
function declaredBy(code: Code, module: ParsedModule, { callee, arguments: values }: CallExpression) {
  const [first] = values;
  if (nameOf(callee) === 'route') {
    const option = (key: string) => code.textAt(module, propertyOf(first, key));
    return { method: option('method'), path: option('url') ?? option('path'), handlers: values };
  }
  const written = code.textAt(module, first);
  return {
    method: nameOf(callee),
    path: written ?? chainedPath(callee),
    handlers: values.slice(written === undefined ? 0 : 1),
  };
}

/** Joins the parts of a path, and puts its parameters in braces. */
export const routePath = (...parts: readonly string[]): string =>
  `/${parts.join('/').split('/').filter(Boolean).join('/')}`.replace(/:(\w+)\??/g, '{$1}');

/** The path in `router.route('/shows').get(list).post`. */
function chainedPath(node: AnyNode): string | undefined {
  if (node.type === 'MemberExpression') return chainedPath(node.object);
  if (node.type !== 'CallExpression') return undefined;
  return nameOf(node.callee) === 'route' ? literalText(node.arguments[0]) : chainedPath(node.callee);
}

/**
 * The routers that a call mounts, as in `app.use('/api', routes)`, `app.route('/api', routes)` and
 * `app.register(routes, { prefix: '/api' })`.
 */
function mountsOf(code: Code, module: ParsedModule, call: CallExpression): Mount[] {
  if (!/^(use|route|register)$/.test(nameOf(call.callee) ?? '')) return [];
  const prefix = code.textAt(module, call.arguments[0]) ?? prefixIn(code, module, call);
  const parent = { module, name: rootOf(call) };
  return call.arguments.flatMap((node): Mount[] => {
    const origin = code.originOf({ module, node });
    if (origin === undefined) return [{ parent, prefix, child: { module, name: rootOf(node) ?? '' } }];
    const exported = propertyOf(origin.definitions.get('default'), nameOf(node));
    if (exported?.type === 'Identifier' && !origin.imports.has(exported.name))
      return [{ parent, prefix, child: { module: origin, name: exported.name } }];
    // An index module may only pass a router on.
    const passed = code.modules.get(origin.imports.get(nameOf(node) ?? '') ?? '');
    return [origin, ...(passed ? [passed] : [])].map((childModule) => ({
      parent,
      prefix,
      child: { module: childModule },
    }));
  });
}

/** The option `prefix` among the arguments of a call. */
function prefixIn(code: Code, module: ParsedModule, call: AnyNode | undefined): string {
  const options = call !== undefined && 'arguments' in call ? call.arguments : [];
  const prefixes = options
    .map((node) => code.valueOf({ module, node }))
    .map((resolved) => code.textAt(resolved.module, propertyOf(resolved.node, 'prefix')));
  return prefixes.find(Boolean) ?? '';
}

/** Where the routes of a router begin, the longest way first. */
function prefixesOf(code: Code, { module, name }: Router, mounts: readonly Mount[]): string[] {
  const ownPrefix = prefixIn(code, module, module.definitions.get(name ?? ''));
  const of = (wanted: string | undefined) =>
    mounts.filter(({ child }) => child.module === module && child.name === wanted);
  const leading = of(name).length > 0 ? of(name) : of(undefined);
  const others = mounts.filter((mount) => !leading.includes(mount));
  const outer = leading.flatMap(({ parent, prefix }) =>
    prefixesOf(code, parent, others).map((start) => `${start}/${prefix}`),
  );
  return (outer.length > 0 ? outer : [''])
    .map((start) => `${start}/${ownPrefix}`)
    .sort((left, right) => right.length - left.length);
}
