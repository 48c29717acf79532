/** Turns recorded requests into routes, without their credentials and personal data. */

import { unescape as decoded } from 'node:querystring';
import { isObject, propertiesOf } from '../../../check/plain.ts';
import { parametersIn, shapeOf } from '../../../web/routes/paths.ts';
import { type ServiceRoute, titleOf } from '../../../web/routes/route.ts';
import { usualHeader } from '../requests/names.ts';
import type { RecordedExchange } from './har.ts';
import { RecordedValues } from './origins.ts';
import { Vocabulary } from './vocabulary.ts';

export interface ServiceRecording {
  readonly exchanges: readonly RecordedExchange[];
  /** See `sourceText`. */
  readonly source: string;
}

const places = ['parameters', 'query', 'headers', 'body'] as const;
type Parts = Record<(typeof places)[number], unknown>;

/** Adds what the recording shows to the routes that were found in the program, and appends the routes that only the recording has. */
export function withRecording(
  found: readonly ServiceRoute[],
  { exchanges, source }: ServiceRecording,
): ServiceRoute[] {
  const vocabulary = new Vocabulary(source);
  const origins = new RecordedValues(vocabulary);
  const recorded = new Map<string, { route: ServiceRoute; samples: Parts[] }>();
  for (const exchange of ofService(exchanges, found, vocabulary)) {
    const request = requestOf(exchange, found, vocabulary);
    if (request === undefined) continue;
    const title = titleOf(request.route);
    const { route, samples } = recorded.get(title) ?? { route: request.route, samples: [] };
    // Skip a request with a different GraphQL document, since its variables and results differ too.
    if (JSON.stringify(route.encoding) !== JSON.stringify(request.route.encoding)) continue;
    const links = { ...origins.linksOf(title, request.parts), ...route.links };
    recorded.set(title, { route: { ...route, links }, samples: [...samples, request.parts] });
    origins.remember(title, exchange.response);
  }
  const routes = new Map(found.map((route) => [titleOf(route), route]));
  for (const [title, { route, samples }] of recorded) {
    const schemas = places.flatMap((place) => {
      const values = samples.map((parts) => parts[place]).filter(isObject);
      return values.flatMap(Object.keys).length === 0
        ? []
        : [[place, vocabulary.schemaOf(values, route[place])]];
    });
    if (route.operation !== undefined) routes.delete(`POST ${route.path}`);
    routes.set(title, { ...route, ...Object.fromEntries(schemas) });
  }
  return [...routes.values()];
}

/**
 * Keeps only the exchanges with the service, since a browser also talks to other sites. The service is taken to be the origin whose paths
 * best match the program.
 */
function ofService(
  exchanges: readonly RecordedExchange[],
  found: readonly ServiceRoute[],
  vocabulary: Vocabulary,
) {
  const scores = new Map<string, number>();
  const seen = new Set<string>();
  for (const { method, url } of exchanges) {
    const { origin, pathname, hostname } = new URL(url);
    const route = routeAt(method, pathname, found, vocabulary);
    const words = seen.has(origin + titleOf(route)) ? 0 : (route.path.match(/\/\w/g)?.length ?? 0);
    seen.add(origin + titleOf(route));
    const weight = found.includes(route) ? 100 : /^(localhost|127\.)/.test(hostname) ? 10 : 1;
    scores.set(origin, (scores.get(origin) ?? 0) + words * weight);
  }
  const [best] = [...scores].sort((left, right) => right[1] - left[1]);
  return exchanges.filter(({ url }) => new URL(url).origin === best?.[0]);
}

/** The most specific of the known routes, or else a new one in which every segment that the program does not name is a parameter. */
function routeAt(
  method: string,
  path: string,
  found: readonly ServiceRoute[],
  vocabulary: Vocabulary,
): ServiceRoute {
  const [known] = found
    .filter((route) => route.method === method && patternOf(route).test(path))
    .sort((left, right) => parametersIn(left.path).length - parametersIn(right.path).length);
  let count = 0;
  const general = path
    .split('/')
    .map((segment) => (vocabulary.hasSegment(segment) ? segment : `{id${++count === 1 ? '' : count}}`));
  return known ?? { method, path: general.join('/') };
}

const patternOf = ({ path }: ServiceRoute) =>
  new RegExp(
    `^${shapeOf(path)
      .replace(/[^\w{}]/g, '\\$&')
      .replaceAll('{}', '([^/]+)')}/?$`,
  );

function requestOf(
  { method, url, headers, body, response }: RecordedExchange,
  found: readonly ServiceRoute[],
  vocabulary: Vocabulary,
): { route: ServiceRoute; parts: Parts } | undefined {
  const { pathname, searchParams } = new URL(url);
  // Skip tRPC requests: its procedures are all known already, and its clients combine several calls in one request.
  if (found.some(({ encoding, path }) => encoding?.kind === 'trpc' && path === pathname.split(',')[0]))
    return undefined;
  const route = routeAt(method, pathname, found, vocabulary);
  const values = patternOf(route).exec(pathname)!.slice(1);
  const custom = Object.entries(headers).filter(
    ([name]) => vocabulary.hasHeader(name) && !usualHeader.test(name),
  );
  vocabulary.addNames([...parametersIn(route.path), ...custom.flatMap(([name]) => name.split('-'))]);
  const parts = {
    parameters: Object.fromEntries(
      parametersIn(route.path).map((name, index) => [name, decoded(values[index]!)]),
    ),
    query: Object.fromEntries(searchParams),
    headers: Object.fromEntries(custom),
    body,
  };
  const { query, variables } = propertiesOf(body);
  if (typeof query !== 'string' || !/^\s*(#|\{|(query|mutation|fragment)\b).*\}/s.test(query)) {
    if (route.operation !== undefined) return undefined;
    const type = headers['content-type'] ?? '';
    const kind = type.includes('multipart') ? 'multipart' : type.includes('urlencoded') && 'form';
    return { route: { ...route, ...(kind && { encoding: { kind } }) }, parts };
  }
  const { data, errors } = propertiesOf(response.body);
  const document = data && !errors ? documentOf(query, vocabulary) : '';
  const operation = /(?:^|\b(?:query|mutation)\b(?:\(.*?\))? ?)\{ ?(?:\w+ ?: ?)?([a-z]\w*)/i.exec(
    document,
  )?.[1];
  // If `documentOf` had to replace literals with placeholders, prefer the operation's document from GraphQL introspection.
  const isWorse = /"|\b1\b/.test(document) && found.some((other) => other.operation === operation);
  if (operation === undefined || isWorse) return undefined;
  return {
    route: { method, path: route.path, operation, encoding: { kind: 'graphql', document } },
    parts: { ...parts, body: variables },
  };
}

/** A GraphQL document without its name, comments and literals. It is empty if an alias or a key could be private. */
function documentOf(query: string, vocabulary: Vocabulary): string {
  const document = query
    .replace(
      /"""(?:\\"""|[\s\S])*?"""|"(?:[^"\\]|\\.)*"|#.*|-?\b\d[\d.eE+-]*/g,
      (token) => ({ '"': '"text"', '#': '' })[token[0]!] ?? '1',
    )
    .replace(/\s+/g, ' ')
    .trim()
    .replace(/(?<=(?:^|\} ?)(?:query|mutation)) \w+ ?/g, '');
  // Allow the words that cannot be private: the names of variables and fragments, and those that the server checked against its schema.
  vocabulary.addNames(document.match(/(?<=\$)\w+|\b\w+\b(?! ?:)|\w+(?= ?: ?\$)/g) ?? []);
  return document.match(/\w+/g)?.every((word) => vocabulary.hasName(word)) ? document : '';
}
