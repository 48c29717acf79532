/** Finds values in a response. The queries follow those of Hurl: `$.user.token`, `header Location`, `cookie sid`, `regex id=(\d+)`. */

import { hashText } from '../../../protocols/building-blocks/hash.ts';
import { maxBy } from '../../check/collections.ts';
import { unlessFailed } from '../../check/plain.ts';
import {
  endsAtEmptyData,
  formatJsonPath,
  isSingular,
  jsonPathProblem,
  select,
  stepsOf,
} from '../../engine/scenario/json-path.ts';
import type { ProblemDetails } from '../../engine/scenario/problem.ts';
import { nameAndValueOf } from '../client/cookies.ts';
import type { Received } from '../messages.ts';

type Searched = Pick<Received, 'headers' | 'text' | 'body'>;

/** A value, and a query that finds only this value. */
export interface Found {
  readonly at: string;
  readonly value: unknown;
}

/** The maximum number of list elements captured for later requests. Each is compared with all others, so a long list would take minutes. */
export const capturedMax = 50;

function partsOf(query: string): { readonly kind: string; readonly argument: string } {
  const [, kind = 'jsonpath', argument = query] = /^(header|cookie|regex|jsonpath) (.+)$/s.exec(query) ?? [];
  return { kind, argument: kind === 'jsonpath' ? argument.replace(/^"(.*)"$/, '$1') : argument };
}

/** Validates a capture query. Returns the problem, or undefined if the query is valid. */
export function captureProblem(query: string): ProblemDetails | undefined {
  const { kind, argument } = partsOf(query);
  if (kind === 'regex') {
    if (unlessFailed(() => new RegExp(argument))) return undefined;
    return { code: 'syntax', message: 'this is not a valid regular expression' };
  }
  const isPath = kind === 'jsonpath' && (argument.startsWith('$') || !/\s/.test(argument));
  if (isPath) return jsonPathProblem(argument);
  const hint = 'write $.user.token, header Location, cookie session or regex value="(.*?)"';
  return /\s/.test(argument)
    ? { code: 'syntax', message: 'this does not refer to any part of a response', hint }
    : undefined;
}

/** Undefined if the response has no such part. Empty if the query is for a list that has no elements now. */
export function find(query: string, { headers, text, body }: Searched): readonly Found[] | undefined {
  const { kind, argument } = partsOf(query);
  const single = (value: string | null | undefined) =>
    typeof value === 'string' ? [{ at: query, value }] : undefined;
  switch (kind) {
    case 'header':
      return single(headers.get(argument));
    case 'cookie': {
      const cookies = headers.getSetCookie().map(nameAndValueOf);
      return single(cookies.find(([name]) => name === argument)?.[1]);
    }
    case 'regex': {
      const match = new RegExp(argument).exec(text);
      return single(match?.[1] ?? match?.[0]);
    }
    default: {
      const matches = select(body, argument).filter(({ value }) => value !== null);
      if (matches.length === 0 && (isSingular(argument) || !endsAtEmptyData(body, argument)))
        return undefined;
      return matches.map(({ steps, value }) => ({ at: formatJsonPath(steps), value }));
    }
  }
}

/** The list in which a query ends, and the steps from one of its elements to the value. Undefined if it ends in no list. */
function listOf(at: string) {
  const steps = at.startsWith('$') ? (stepsOf(at) ?? []) : [];
  const index = steps.slice(0, -1).findLastIndex((step) => typeof step === 'number');
  return index < 0
    ? undefined
    : { list: steps.slice(0, index), element: steps[index]!, rest: steps.slice(index + 1) };
}

/** The maximum number of fields in the fingerprint of a list element; see `likenessAt`. */
const likenessFieldsMax = 12;

/**
 * Fingerprints the list element that a query points into, with a three-digit hex hash for each of its other fields. This lets `findAgain`
 * recognise the element in another run. Undefined if the query does not point into a list.
 */
export function likenessAt(at: string, { body }: Searched): string | undefined {
  const place = listOf(at);
  const [element] = place === undefined ? [] : select(body, formatJsonPath([...place.list, place.element]));
  if (element === undefined) return undefined;
  return Object.entries(element.value ?? {})
    .filter(([name]) => name !== place!.rest[0])
    .slice(0, likenessFieldsMax)
    .map(([, value]) => ((hashText(JSON.stringify(value)) >>> 0) % 4096).toString(16).padStart(3, '0'))
    .join('');
}

/**
 * Repeats a capture from another run. A list may be in a different order this time, so this picks the element that best matches the
 * fingerprint `like`.
 */
export function findAgain(at: string, like: unknown, response: Searched): unknown {
  const [inPlace] = find(at, response) ?? [];
  const place = listOf(at);
  if (place === undefined || typeof like !== 'string' || likenessAt(at, response) === like)
    return inPlace?.value;
  const wanted = like.match(/.../g) ?? [];
  const scoreOf = (found: Found) => {
    const fields = likenessAt(found.at, response)?.match(/.../g) ?? [];
    return wanted.filter((hash, index) => fields[index] === hash).length;
  };
  const candidates = find(formatJsonPath([...place.list, '*', ...place.rest]), response) ?? [];
  const best = maxBy(candidates, scoreOf);
  const scoreToBeat = inPlace === undefined ? wanted.length / 2 : scoreOf(inPlace);
  return best !== undefined && scoreOf(best) > scoreToBeat ? best.value : inPlace?.value;
}
