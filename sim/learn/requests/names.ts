/** Guesses from the names of routes and fields. They only decide what is tried; the service decides what works. */
import type { ServiceRoute } from '../routes/route.ts';

/** `from account id` for `fromAccountId`. */
export const wordsOf = (name: string): string =>
  name
    .replace(/([a-z\d])([A-Z])/g, '$1 $2')
    .toLowerCase()
    .replace(/[^a-z\d]+/g, ' ')
    .trim();

/** A cache for `nounOf`. Each field is compared with each column, and a large application has a thousand columns. */
const nouns = new Map<string, string>();

/** In the singular, in lower case and without separators: `lineitem` for `line_items`. */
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

const verbs = /\b(create|add|new|update|edit|delete|remove|get|find|all|list|by id|one|many|my)\b/g;

/** The words of a route's operation, or else of its path. */
export const routeWords = ({ path, operation }: ServiceRoute): string =>
  wordsOf(operation ?? path.replace(/\{.*?\}/g, ''));

/** What a path or the name of an operation is about: `post` for `/posts/{id}/edit`, `post.create` and `createPost`. */
export const subjectOf = (path: string): string =>
  path
    // In `post.like`, the router says more than the procedure.
    .replace(/\.[a-z]+$/, '')
    .split(/[/.]/)
    .map((part) => (part.startsWith('{') ? '' : nounOf(wordsOf(part).replace(verbs, ''))))
    .findLast(Boolean) ?? '';

export const routeSubject = ({ path, operation }: ServiceRoute): string => subjectOf(operation ?? path);

export const isWrite = ({ method, encoding }: ServiceRoute): boolean =>
  encoding?.kind === 'graphql' ? /^\s*mutation\b/.test(encoding.document) : method !== 'GET';

export const isRemoval = (route: ServiceRoute): boolean =>
  route.method === 'DELETE' || /\b(delete|remove|destroy|revoke)\b/.test(routeWords(route));

export const isLogout = (route: ServiceRoute): boolean => namesLogout(routeWords(route));

export const isPassword = (name: string): boolean => /password|^(pass|pwd?|passwd|passphrase)$/i.test(name);

/** Whether a URL or the name of a route suggests a logout: `/auth/sign-out`, `logoutAll`. "Sign off" usually means approval. */
export const namesLogout = (text: string): boolean =>
  /(?<![a-z])(log[-_ ]?(out|off)|sign[-_ ]?out)(all)?(?![a-z])/i.test(
    text.replace(/([a-z])([A-Z])/g, '$1 $2'),
  );

/** The first of `stem`, `stem-2`, `stem-3` … that is not taken. */
export function freeName(stem: string, taken: Iterable<string>): string {
  const names = new Set(taken);
  let name = stem;
  for (let number = 2; names.has(name); number += 1) name = `${stem}-${number}`;
  return name;
}

/** Whether a header belongs to a request, unlike credentials and those that browsers and proxies add by themselves. */
export const isOwnHeader = (name: string): boolean =>
  !/^(accept|access-control-|content-|sec-|if-(none|modified|unmodified|range)|proxy-|cf-|x-(forwarded|real|request|correlation|client-ip|http-method)|trace|sentry|upgrade)|^(host|connection|cookie|authorization|user-agent|origin|referr?er|cache-control|pragma|priority|dnt|te|expect|range|forwarded|keep-alive|baggage|transfer-encoding)$|api-key|(auth|access|[cx]srf)-token/i.test(
    name,
  );
