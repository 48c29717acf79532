/** What the names of routes, fields and headers suggest. They only decide what is tried; the service decides what works. */

import { guesses, wordsOf } from '../../../../sim/http/guesses.ts';
import type { ApplicationRoute } from '../../../../sim/http/routes/route.ts';
import { asText } from '../../../../sim/http/template.ts';
import type { RouteFeature } from '../knowledge.ts';

/** A cache for `nounOf`. Each field is compared with each column, and a large application has a thousand columns. */
const nouns = new Map<string, string>();

/** Normalises a name to its singular, in lower case and without separators: `line_items` becomes `lineitem`. */
export function nounOf(name: string): string {
  const noun =
    nouns.get(name) ??
    wordsOf(name)
      .replaceAll(' ', '')
      .replace(/ies$/, 'y')
      .replace(/(ss|x|ch|sh)es$/, '$1')
      .replace(/(?<!s)s$/, '');
  nouns.set(name, noun);
  return noun;
}

/** What a field is the id of: `show` for `showId`, and nothing for `id`. */
export const stemOf = (name: string): string => nounOf(guesses.id.removedFrom(name));

/** The words of a route's operation, or else of its path. */
export const routeWords = ({ path, operation }: ApplicationRoute): string =>
  wordsOf(operation ?? path.replace(/\{.*?\}/g, ''));

/** What a path or the name of an operation is about: `post` for `/posts/{id}/edit`, `post.create` and `createPost`. */
export const subjectOf = (path: string): string =>
  path
    // Drop the procedure from a name such as `post.like`, since the router's name (`post`) is the subject.
    .replace(/\.[a-z]+$/, '')
    .split(/[/.]/)
    .map((part) => (part.startsWith('{') ? '' : nounOf(guesses.verb.removedFrom(part))))
    .findLast(Boolean) ?? '';

export const routeSubject = ({ path, operation }: ApplicationRoute): string => subjectOf(operation ?? path);

export const isRemoval = (route: ApplicationRoute): boolean =>
  route.method === 'DELETE' || guesses.removal.test(routeWords(route));

export const isLogout = (route: ApplicationRoute): boolean => guesses.logout.test(routeWords(route));

/** Whether a field, header or cookie may hold what a client presents to prove who it is. */
export const isCredential = (name: string): boolean =>
  guesses.credential.test(name) && !guesses.notCredential.test(name);

/** The first of `stem`, `stem-2`, `stem-3` … that is not taken. */
export function freeName(stem: string, taken: Iterable<string>): string {
  const names = new Set(taken);
  let name = stem;
  for (let number = 2; names.has(name); number += 1) name = `${stem}-${number}`;
  return name;
}

/** The headers that browsers and proxies add by themselves, and the standard ones for credentials. */
export const usualHeader =
  /^(accept|access-control-|content-|sec-|if-(none|modified|unmodified|range)|proxy-|cf-|x-(forwarded|real|request|correlation|client-ip|http-method)|trace|sentry|upgrade)|^(host|connection|cookie|authorization|user-agent|origin|referr?er|cache-control|pragma|priority|dnt|te|expect|range|forwarded|keep-alive|baggage|transfer-encoding)$/i;

/** Names a route's feature after its field (`coupon`), or its field and value (`status paid`). An email's domain is omitted. */
export const featureName = ({ path, value }: RouteFeature): string =>
  value === undefined ? path.at(-1)! : `${path.at(-1)} ${asText(value).split('@')[0]}`;
