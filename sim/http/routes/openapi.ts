/** The routes in an application's OpenAPI document, which may be invalid or out of date. */
import { parse } from 'yaml';
import { readTextSync } from '../../platform/text.ts';
import { unguarded } from '../../sandbox/guards/guards.ts';
import { guesses } from '../guesses.ts';
import { shapeOf } from './paths.ts';
import { bodyOf, type RouteReader, type RunningApplication, readEach, type Untyped } from './reader.ts';
import type { ApplicationRoute } from './route.ts';
import { defined, dereferenced, objectSchema } from './schemas.ts';

const documentsIn = (folder: string): string[] =>
  ['openapi', 'swagger'].flatMap((name) =>
    ['yaml', 'yml', 'json'].map((ending) => `${folder}/${name}.${ending}`),
  );

export const openApi: RouteReader = {
  name: 'its OpenAPI document',
  async read(application) {
    const { paths = {}, servers, basePath } = dereferenced((await documentOf(application)) ?? {});
    const routes = readEach(Object.entries<Untyped>(paths), ([path, item]) =>
      ['get', 'post', 'put', 'patch', 'delete'].flatMap((verb) =>
        item[verb] ? routeOf(path, verb, item) : [],
      ),
    );
    const stated = String(basePath ?? servers?.[0]?.url ?? '').replace(/^[^/]*(\/\/[^/]*)?|\/$/g, '');
    const base = await baseOf(routes, stated, application);
    return routes
      .map((route) => ({ ...route, path: base + route.path }))
      .filter((route) => !isMistaken(route, application.routes));
  },
};

/** Whether a documented route is wrong: the router has its path only for other methods, or the document forgot a parameter's braces. */
function isMistaken({ method, path }: ApplicationRoute, table: readonly ApplicationRoute[]): boolean {
  const alike = table.filter((route) => shapeOf(route.path) === shapeOf(path));
  return alike.length > 0
    ? !alike.some((route) => [method, 'ALL'].includes(route.method))
    : table.some((route) => route.path.replace(/[{}]/g, '') === path);
}

const isDocument = (value: Untyped) =>
  (value?.openapi ?? value?.swagger) && Object.keys(value.paths ?? {}).length > 0;

/** The document that the application serves, or else holds in memory, or else has in its folder. */
async function documentOf({ ask, routes, objectsWith }: RunningApplication): Promise<unknown> {
  const paths = routes.flatMap(({ method, path }) => {
    const base = path.replace(/\/\*?$/, '');
    if (!['GET', 'ALL'].includes(method) || !guesses.documentRoute.test(base) || base.includes('{'))
      return [];
    return path.endsWith('*') ? [base, `${base}/swagger-ui-init.js`] : [path];
  });
  for (const path of new Set([...paths, ...guesses.documentPath.values])) {
    const [served] = readEach([bodyOf(await ask('GET', path))], (body) => {
      if (typeof body !== 'string') return [body];
      const options = /options = (\{.*?\n\});/s.exec(body)?.[1];
      return options ? JSON.parse(options).swaggerDoc : /^(openapi|swagger):/m.test(body) && parse(body);
    });
    if (isDocument(served)) return served;
  }
  const size = ({ paths }: Untyped) => Object.keys(paths).length;
  // `objectsWith` may skip keys that no code mentions. For a document loaded from a file, code may only mention `openapi` or `swagger`.
  const [held] = [...objectsWith('openapi'), ...objectsWith('swagger'), ...objectsWith('paths', 'info')]
    .filter((value) => value.info !== undefined && isDocument(value))
    .sort((left, right) => size(right) - size(left));
  const files = ['.', ...guesses.documentFolder.values].flatMap(documentsIn);
  return held ?? unguarded(() => readEach(files, (file) => parse(readTextSync(file)))).find(isDocument);
}

/** Reads OpenAPI 3, and Swagger 2.0, in which bodies are parameters and most parameters are their own schema. */
function routeOf(path: string, verb: string, item: Untyped): ApplicationRoute {
  const parameters: Untyped[] = [...(item.parameters ?? []), ...(item[verb].parameters ?? [])];
  const schemaIn = (place: string) => {
    const fields = parameters
      .filter((parameter) => parameter.in === place)
      .map(
        ({ name, required = false, schema, in: _, ...rest }) =>
          [name, { ...rest, ...schema }, required] as const,
      );
    return fields.length === 0 ? undefined : objectSchema(fields);
  };
  const content = Object.entries<Untyped>(item[verb].requestBody?.content ?? {});
  const contentOf = (type: string) => content.find(([name]) => name.includes(type))?.[1];
  const json = (contentOf('json') ?? parameters.find((parameter) => parameter.in === 'body'))?.schema;
  const form = contentOf('urlencoded')?.schema ?? schemaIn('formData');
  const kind = json ? undefined : form ? 'form' : contentOf('multipart') && 'multipart';
  return {
    method: verb.toUpperCase(),
    path: path.replace(/\/:(\w+)/g, '/{$1}'),
    ...defined({ parameters: schemaIn('path'), query: schemaIn('query'), headers: schemaIn('header') }),
    ...(verb !== 'get' && defined({ body: json ?? form, encoding: kind && { kind } })),
  };
}

/**
 * Finds the base path of the documented routes: the prefix under which the router has most of them, or else the first prefix with which a
 * documented `GET` does not return 404.
 */
async function baseOf(
  documented: readonly ApplicationRoute[],
  stated: string,
  { routes, ask }: RunningApplication,
) {
  const votes = new Map([[stated, 0]]);
  const known = [...new Set(routes.map(({ path }) => shapeOf(path)))];
  const endings = new Set(documented.map(({ path }) => shapeOf(path)).filter((path) => /\w/.test(path)));
  for (const ending of endings)
    for (const path of known.filter((other) => other.endsWith(ending))) {
      const base = path.slice(0, -ending.length);
      if (!base.includes('{')) votes.set(base, (votes.get(base) ?? 0) + 1);
    }
  const [best, count] = [...votes].sort((left, right) => right[1] - left[1])[0]!;
  if (count > endings.size / 3) return best;
  const samples = documented
    .filter(({ method, path }) => method === 'GET' && /^[^{]{2,}$/.test(path))
    .slice(0, 3);
  for (const base of new Set([stated, best, '', ...guesses.apiPrefix.values]))
    for (const { path } of samples) if ((await ask('GET', base + path))?.status !== 404) return base;
  return stated;
}
