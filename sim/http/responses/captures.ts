/** Finds values in a response. The queries follow those of Hurl: `$.user.token`, `header Location`, `cookie sid`, `regex id=(\d+)`. */
import { hashText } from '../../../protocols/hash.ts';
import { stablePartOf } from '../../check/index.ts';
import { partsOfCookie } from '../client/cookies.ts';
import type { Received } from '../client/exchange.ts';

/** A value, and a query that finds only this one. */
export interface Found {
  readonly at: string;
  readonly value: unknown;
}

/** Undefined if the response has no such part. Empty if it has an empty list in the place of a `*`. */
export function find(query: string, { headers, text, body }: Received): readonly Found[] | undefined {
  const [, kind = 'jsonpath', argument = query] = /^(header|cookie|regex|jsonpath) (.+)$/s.exec(query) ?? [];
  const single = (value: string | null | undefined) =>
    typeof value === 'string' ? [{ at: query, value }] : undefined;
  switch (kind) {
    case 'header':
      return single(headers.get(argument));
    case 'cookie': {
      const cookies = headers.getSetCookie().map((header) => partsOfCookie(header)[0]!);
      return single(cookies.find(([name]) => name === argument)?.[1]);
    }
    case 'regex': {
      const match = new RegExp(argument).exec(text);
      return single(match?.[1] ?? match?.[0]);
    }
    default:
      return inJson(body, argument.replace(/^"?\$?|"$/g, '').match(/[^.[\]'"]+/g) ?? [], '$');
  }
}

/** The query of a list, the index of an element, and the rest of a query. */
const inList = /^(\$.*)\.(\d+)((?:\.[^.]+)+)$/;

/** A hash of the element of a list in which a query ends, without its ids and times. Undefined if it ends in none. */
export function likenessAt(at: string, response: Received): number | undefined {
  const [, list, index] = inList.exec(at) ?? [];
  const [element] = (list !== undefined && find(`${list}.${index}`, response)) || [];
  return element && hashText(stablePartOf(element.value));
}

/** The value at a query that another run has found. A list may have another order here, so an element that is alike is preferred. */
export function findAgain(at: string, like: number | undefined, response: Received): unknown {
  const [, list, , rest] = inList.exec(at) ?? [];
  const isInPlace = like === undefined || likenessAt(at, response) === like;
  const others = (!isInPlace && find(`${list}.*${rest}`, response)) || [];
  return (others.find((one) => likenessAt(one.at, response) === like) ?? find(at, response)?.[0])?.value;
}

function inJson(
  value: unknown,
  [step, ...rest]: readonly string[],
  at: string,
): readonly Found[] | undefined {
  if (value === undefined || value === null) return undefined;
  if (step === undefined) return [{ at, value }];
  if (typeof value !== 'object') return undefined;
  const fields = Object.entries(value).filter(([name]) => step === '*' || name === step);
  if (step === '*' && fields.length === 0) return [];
  const found = fields.flatMap(([name, part]) => inJson(part, rest, `${at}.${name}`) ?? []);
  return found.length > 0 || fields.some(([, part]) => inJson(part, rest, at) !== undefined)
    ? found
    : undefined;
}
