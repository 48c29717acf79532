/** Recognises the ids and tokens in a request that came from earlier responses, so that the request can be repeated with others. */
import { type Outgoing, parsed } from '../client/exchange.ts';
import type { Template } from '../requests/fill.ts';
import type { Bindings, Memory, Reference } from './memory.ts';

/** A value in a response that later requests may use. */
interface Known extends Reference {
  readonly text: string;
  /** The request and the path, in lower case. They tell the id of an order from that of a user. */
  readonly origin: string;
}

const isIdName = (name: string): boolean =>
  /(^|[^a-z])(id|uuid|number|slug)$|[a-z](Id|ID|Number)$/.test(name);

/** Such text is unlikely to be in a request by coincidence. */
const isDistinctive = (text: string): boolean =>
  text.length >= 6 && !/\s/.test(text) && /\d|[a-z][A-Z]/.test(text);

function knownIn(memory: Memory): Known[] {
  return [...memory.notes].flatMap(([from, { response, text: request }]) => {
    if (response === undefined) return [];
    const headers = ['location', 'etag'].map(
      (name) => [`header ${name}`, response.headers.get(name)] as const,
    );
    return [...leavesOf(response.body, '$'), ...headers].flatMap(([at, value]): Known[] => {
      if (typeof value !== 'string' && typeof value !== 'number') return [];
      const text = String(value);
      const isUsable = isIdName(at) || isDistinctive(text) || at.startsWith('header');
      return isUsable ? [{ from, at, text, origin: `${request.split(' ')[1]} ${at}`.toLowerCase() }] : [];
    });
  });
}

const leavesOf = (value: unknown, at: string): (readonly [string, unknown])[] =>
  typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([key, part]) => leavesOf(part, `${at}.${key}`))
    : [[at, value]];

/**
 * The request with variables in place of values from earlier responses.
 * @param recent the labels of the latest requests of this client
 */
export function withReferences(
  { method, url, headers, body }: Outgoing,
  memory: Memory,
  recent: readonly string[],
): { readonly request: Template; readonly bindings: Bindings } {
  const known = knownIn(memory);
  const bindings: Record<string, Reference> = {};
  /** @param kind what the value is the id of, if it may be a short one: `orders`, `userId` */
  const replaced = (text: string, kind?: string): string => {
    const same = known.filter((one) => one.text === text);
    const stem = kind
      ?.replace(/_?id$/i, '')
      .replace(/(ie)?s$|y$/, '')
      .toLowerCase();
    const isOwn = ({ from }: Known) => recent.includes(from);
    const fitting = same.filter(({ origin }) => stem !== undefined && origin.includes(stem));
    const source = isDistinctive(text)
      ? same[0]
      : (fitting.findLast(isOwn) ?? fitting[0] ?? (kind === undefined ? undefined : same.findLast(isOwn)));
    if (source === undefined) return text;
    const name = `ref${Object.keys(bindings).length + 1}`;
    bindings[name] = memory.referenceTo(source.from, source.at);
    return `{${name}}`;
  };
  const inJson = (value: unknown, key: string): unknown => {
    if (Array.isArray(value)) return value.map((part) => inJson(part, key.replace(/s$/, '')));
    if (typeof value === 'object' && value !== null) {
      return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, inJson(part, name)]));
    }
    const text = replaced(String(value), isIdName(key) ? key : undefined);
    return text === String(value) ? value : text;
  };
  const inUrl = (): string => {
    const { origin, pathname, search } = new URL(url);
    const whole = replaced(pathname);
    if (whole !== pathname) return whole + search;
    const path = pathname
      .split('/')
      .map((part, at, all) => (part === '' ? part : replaced(part, all[at - 1])));
    const query = search.replace(
      /([^?&=]+)=([^&]+)/g,
      (_, key, text) => `${key}=${replaced(text, isIdName(key) ? key : undefined)}`,
    );
    return origin + path.join('/') + query;
  };
  const json = body === undefined || !/json/.test(headers['content-type'] ?? '') ? undefined : parsed(body);
  const inHeader = ([name, value]: readonly [string, string]) => [
    name,
    name === 'content-type'
      ? value
      : value.replace(/\S+/g, (word) => replaced(word, name === 'if-match' ? 'etag' : undefined)),
  ];
  const request = {
    method,
    url: inUrl(),
    headers: Object.fromEntries(Object.entries(headers).map(inHeader)),
    ...(typeof json === 'object' && json !== null
      ? { json: inJson(json, '') }
      : body !== undefined && { body }),
  };
  return { request, bindings };
}
