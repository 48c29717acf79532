/** Finds values in a response. The queries follow those of Hurl: `$.user.token`, `header Location`, `cookie sid`, `regex id=(\d+)`. */
import { partsOfCookie } from './cookies.ts';
import type { Received } from './exchange.ts';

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
