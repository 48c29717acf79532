/** The requests that may write or read a key, made from the routes of a node, its code, and the examples in its README. */
import { distinctBy } from '../../check/collections.ts';
import { isMap } from '../../check/plain.ts';
import type { RouteName } from '../../http/requests/routes.ts';
import { routesFor } from '../../http/requests/routes.ts';
import type { ExampleRequest } from './readme.ts';
import { isForClients, words } from './words.ts';

/** A request with the placeholders of a scenario. */
export interface RequestGuess extends RouteName {
  readonly query?: string;
  readonly body?: string;
  readonly json?: unknown;
  readonly headers?: Readonly<Record<string, string>>;
}

/** What is known about the interface of a cluster. */
export interface Clues {
  /** The routes found in the nodes' routers. Empty if they use no router that skerry recognises. */
  readonly routes: readonly RouteName[];
  /** The code of its programs. */
  readonly source: string;
  readonly examples: readonly ExampleRequest[];
}

/** The placeholders for guessed requests. Values are sent as strings, which most stores accept and some require. */
const [key, value] = ['{key}', '{value as string}'];
const routesMax = 48;

/** Extracts URL paths from source code, both alone and under each prefix of a router in Go or Rust. Paths that suggest a key-value store come first. */
function pathsIn(source: string): string[] {
  const paths = [
    // Flask writes a parameter as `<name>` or `<type:name>`.
    ...source
      .replace(/(?<=\/)<(?:\w+:)?(\w+)>/g, '{$1}')
      .matchAll(/["'`](?:[A-Z]+ )?(\/[a-z{:][\w/{}:.*+-]*?)\/?(?:\?[^"'`]*)?["'`]|\^\\(\/[a-z]\w*)/g),
  ]
    .map(([, quoted, inPattern]) =>
      (quoted ?? inPattern!).replace(/(?<=\/)[:*]\w+/g, '{}').replace(/[^/]*:(?![^{]*\}).*/, ''),
    )
    .filter((path) => !/\.\w+$/.test(path));
  const prefixes = [
    ...source.matchAll(/\.(?:Group|PathPrefix|Route|Mount|nest|scope)\("(\/[\w/-]+?)\/?"/g),
  ].map(([, prefix]) => prefix!);
  const isLikely = (path: string) => Number(words.storePath.test(path));
  return distinctBy(['', ...prefixes].flatMap((prefix) => [...paths, ''].map((path) => prefix + path))).sort(
    (left, right) => isLikely(right) - isLikely(left),
  );
}

/** The routes that clients may call, with the placeholders in their paths. Those that the README shows come first. */
function clientRoutes({ routes, source, examples }: Clues): RouteName[] {
  const shown = examples.map(({ method, url }) => ({ method, path: new URL(url).pathname }));
  const documented = shown.flatMap((example) =>
    routes.length > 0
      ? routesFor(example, routes)
      : [{ ...example, path: example.path.replace(/[^/]+$/, '{key}') }, example],
  );
  // Without a router, any path in the code may be a route, or the beginning of one.
  const guessed = pathsIn(source)
    .flatMap((path) => (path.includes('{') ? path : [`${path}/{key}`, path || '/']))
    .flatMap((path) => ['PUT', 'POST', 'GET'].map((method) => ({ method, path })));
  // JSON-RPC is usually mounted as middleware, which no router lists.
  const ofRpc = words.jsonRpc.test(source)
    ? guessed.filter(({ method, path }) => method === 'POST' && !path.includes('{'))
    : [];
  const all = [...documented, ...(routes.length > 0 ? [...routes, ...ofRpc] : guessed)]
    .filter(({ method, path }) => !/^(DELETE|HEAD|OPTIONS)$/.test(method) && isForClients(path))
    .map(({ method, path }) => {
      const placeholders = [key, '{value}'];
      return { method, path: path.replace(/\{[^}]*\}|\*$/g, () => placeholders.shift() ?? 'x') };
    });
  return distinctBy(all);
}

/** Whether the README shows a request for this route. */
export const isDocumented = (route: RouteName, { examples }: Pick<Clues, 'examples'>): boolean =>
  examples.some(({ method, url }) => routesFor({ method, path: new URL(url).pathname }, [route]).length > 0);

const isNamed = (path: string, name: RegExp): boolean => path.split(/[/_-]/).some((part) => name.test(part));

/** Returns up to three short string literals from the source that match `word`, such as `'SET'`. */
const literalsLike = (source: string, word: RegExp): string[] =>
  distinctBy(
    [...source.matchAll(/["'`](\w{3,6})["'`]/g)].flatMap(([, text]) => (word.test(text!) ? text! : [])),
  ).slice(0, 3);

/** The bodies in which a field names the operation. */
function commandBodies(
  source: string,
  verbs: readonly string[],
  fields: Readonly<Record<string, string>>,
): unknown[] {
  const args = Object.values(fields);
  const names = distinctBy(
    [...source.matchAll(/(?:\.|[{,] *)([a-z]{2,9})\b/g)].flatMap(([, name]) =>
      words.operation.test(name!) ? name! : [],
    ),
  ).slice(0, 4);
  return verbs.flatMap((verb) => {
    const flat = names.map((name) => ({ [name]: verb, ...fields }));
    const bodies = [
      ...flat,
      ...(names.includes('command')
        ? [
            ...flat.map((command) => ({ command })),
            { command: [verb, ...args].join(' ') },
            { command: verb, args },
          ]
        : []),
    ];
    const calls = [
      [verb, fields],
      [verb, args],
      ...(source.includes('execute') ? bodies.map((body) => ['execute', body]) : []),
    ];
    return words.jsonRpc.test(source)
      ? [...bodies, ...calls.map(([method, params]) => ({ jsonrpc: '2.0', id: 1, method, params }))]
      : bodies;
  });
}

/** Guesses request bodies from the fields that the code destructures, as in `const { value, timestamp } = request.body`. */
function destructuredBodies(source: string, verb: string | undefined, isWrite: boolean): unknown[] {
  const placeholderOf = (name: string) => {
    if (words.key.test(name)) return key;
    if (words.value.test(name)) return isWrite ? value : undefined;
    if (words.operation.test(name)) return verb;
    if (words.expiry.test(name)) return undefined;
    // Any other field may be a timestamp, version or request id, so give it a value that changes with each request and grows with each
    // write.
    return isWrite ? '{value}' : '{uuid}';
  };
  return [...source.matchAll(/\{([\w\s,]+)\}[^=\n]{0,40}=[\w\s.(]{0,60}body\b/g)]
    .map(([, list]) => list!.match(/\w+/g) ?? [])
    .filter((names) => names.some((name) => (isWrite ? words.value : words.key).test(name)))
    .map((names) =>
      Object.fromEntries(names.flatMap((name) => (placeholderOf(name) ? [[name, placeholderOf(name)]] : []))),
    );
}

/** The body of an example, with placeholders for its key and its value. */
function generalised(body: unknown): unknown {
  if (!isMap(body)) return body;
  const hasKey = 'key' in body;
  const fields = Object.entries(body)
    .filter(([name]) => !words.expiry.test(name))
    .map(([name, part]) => {
      if (isMap(part) && 'key' in part) return [name, generalised(part)];
      if (name === 'keys' && Array.isArray(part)) return [name, [key]];
      if (hasKey ? name === 'key' : words.key.test(name) && !('jsonrpc' in body)) return [name, key];
      return [name, words.value.test(name) ? value : generalised(part)];
    });
  return Object.fromEntries(fields);
}

const has = (candidate: RequestGuess, placeholder: string): boolean =>
  JSON.stringify(candidate).includes(placeholder);

const exampleBodies = ({ examples }: Clues, route: RouteName): unknown[] =>
  examples.flatMap(({ method, url, body }) =>
    isMap(body) && routesFor({ method, path: new URL(url).pathname }, [route]).length > 0
      ? [generalised(body)]
      : [],
  );

/** The same request for a store whose keys and values are bytes. */
const inBase64 = (guess: RequestGuess): RequestGuess =>
  JSON.parse(JSON.stringify(guess).replace(/\{(key|value)( as string)?\}/g, '{$1 as base64}'));

/** Whether the README shows a key that is some text in Base64. */
const showsBase64 = ({ examples }: Clues): boolean =>
  examples.some(({ body }) => {
    const shown = isMap(body) && typeof body.key === 'string' ? body.key : '';
    const text = Buffer.from(shown, 'base64').toString('latin1');
    return /^[\w:/-]+$/.test(text) && btoa(text) === shown;
  });

/** For each route that may write: the requests to try, the plainest first. */
export function putCandidates(clues: Clues): RequestGuess[][] {
  const { source } = clues;
  const verbs = literalsLike(source, words.write);
  const routes = clientRoutes(clues).filter(
    ({ method, path }) =>
      (method !== 'GET' || isNamed(path, words.write)) &&
      !isNamed(path, /^get$/i) &&
      !words.membership.test(path.split('/').at(-1)!),
  );
  return routes.slice(0, routesMax).map((route) => {
    const fields: Readonly<Record<string, string>> = route.path.includes(key) ? { value } : { key, value };
    const query = Object.keys(fields)
      .map((name) => `${name}={${name}}`)
      .join('&');
    const bodies = [
      fields,
      ...exampleBodies(clues, route),
      ...destructuredBodies(source, verbs[0], true),
      ...('key' in fields ? [...commandBodies(source, verbs, fields), { [key]: value }] : []),
      { ...fields, value: '{value}' },
    ];
    const all: RequestGuess[] = [
      route,
      ...(route.method === 'GET'
        ? []
        : [...bodies.map((json) => ({ ...route, json })), { ...route, body: '{value}' }]),
      { ...route, query },
      ...literalsLike(source, words.value).map((name) => ({
        ...route,
        query: query.replace('value=', `${name}=`),
      })),
    ];
    const plain = distinctBy(all).filter((candidate) => has(candidate, key) && has(candidate, '{value'));
    const encoded = plain.slice(0, 1).map(inBase64);
    // Try Base64 first if the README uses it. A lenient decoder would also accept plain keys, but confuse them with each other.
    if (showsBase64(clues)) return [...encoded, ...plain];
    return /base64/.test(source) ? [...plain, ...encoded] : plain;
  });
}

/** The requests that may read what a put has written, the likeliest first. Those that return all keys come last. */
export function getCandidates(clues: Clues, put: RequestGuess): RequestGuess[] {
  const { source } = clues;
  const verbs = literalsLike(source, words.read);
  const likeness = ({ path }: RouteName) =>
    Number(path === put.path) +
    Number(path.split('/')[1] === put.path.split('/')[1] || isNamed(path, words.read));
  const routes = clientRoutes(clues)
    .filter(({ path }) => !path.includes('{value}') && !isNamed(path, words.write))
    .sort((left, right) => likeness(right) - likeness(left));
  const gets = routes.filter(({ method }) => method === 'GET').slice(0, routesMax);
  const posts = routes.filter(({ method }) => method === 'POST');
  const commands = commandBodies(source, verbs, { key });
  const keyed: RequestGuess[] = [
    ...posts
      .filter(({ path }) => path === put.path && !path.includes(key))
      .flatMap((route) =>
        [
          ...exampleBodies(clues, route).filter((json) => !JSON.stringify(json).includes(value)),
          ...commands,
        ].map((json) => ({ ...route, json })),
      ),
    ...gets.map((route) => (route.path.includes(key) ? route : { ...route, query: `key=${key}` })),
    ...posts
      .filter(({ path }) => isNamed(path, words.read))
      .flatMap((route) =>
        [{ key }, ...exampleBodies(clues, route), ...destructuredBodies(source, verbs[0], false)].map(
          (json) => ({ ...route, json }),
        ),
      ),
  ];
  return distinctBy(has(put, '{key as base64}') ? keyed.map(inBase64) : keyed);
}
