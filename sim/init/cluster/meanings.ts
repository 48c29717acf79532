/**
 * Derives the conditions with which a scenario recognises a cluster's responses, such as "not the leader" or "no such key", from sample
 * responses whose meaning is known.
 */
import { isMap } from '../../check/plain.ts';
import { endsAtEmptyData, formatJsonPath, select } from '../../engine/scenario/json-path.ts';
import { type Replica, replicaMeantBy } from '../../http/client/replicas.ts';
import type { Received, ResponseCondition } from '../../http/messages.ts';
import { words } from './words.ts';

type Response = Pick<Received, 'status' | 'headers' | 'text' | 'body'>;

/** All parts of a body with their paths, the outer ones first. */
const partsOf = (body: unknown) =>
  select(body, '$..*').map(({ steps, value }) => ({ steps, value, path: formatJsonPath(steps) }));

/** The longest run of plain words in a sentence. Names, keys and addresses differ from one response to the next. */
const constantPartOf = (sentence: string): string =>
  (sentence.replace(/\S*[\d:/]\S*[^\s:]\S*|\S*\d\S*/g, '\n').match(/[a-z][a-z _-]*[a-z]/gi) ?? []).reduce(
    (longest, part) => (part.length > longest.length ? part : longest),
    '',
  );

/** The sentences in a response: its strings, or else its text. */
const sentencesIn = ({ body, text }: Response): string[] =>
  isMap(body) ? partsOf(body).flatMap(({ value }) => (typeof value === 'string' ? value : [])) : [text];

/**
 * Builds a condition that tells a "not the leader" refusal from other failures, after which a write may still take effect. Undefined unless
 * the response is a redirect or mentions a leader.
 */
export function refusalIn(response: Response): ResponseCondition | undefined {
  const { status, body, headers } = response;
  if (status >= 300 && status < 400 && headers.has('location')) return { status };
  const sentence = sentencesIn(response)
    .flatMap((whole) => whole.split(/[.,;!] /).map(constantPartOf))
    .find((part) => words.leader.test(part));
  const field = partsOf(body)
    .find(({ steps }) => words.leader.test(String(steps.at(-1))))
    ?.steps.at(-1);
  if (sentence === undefined && field === undefined) return undefined;
  // A leader may name itself in its own errors, or in every response, so the name of the field is the last resort.
  const reason = partsOf(body).find(
    ({ steps, value }) => words.reason.test(String(steps.at(-1))) && typeof value === 'string',
  );
  const flags = flagsIn(body);
  const saysNo = status >= 300 || Object.keys(flags).length > 0;
  const text = sentence ?? (constantPartOf(String(reason?.value ?? '')) || (saysNo && `"${field}"`));
  // Require the fields that are empty here to be empty. The leader may use them to report an error after which the write still takes
  // effect.
  const blanks = partsOf(body).filter(
    ({ steps, value }) => sentence === undefined && value === '' && !words.leader.test(String(steps.at(-1))),
  );
  return text
    ? { status, ...flags, ...Object.fromEntries(blanks.map(({ path }) => [path, ''])), text }
    : undefined;
}

/** The fields that say no, such as `success: false`. */
const flagsIn = (body: unknown): ResponseCondition =>
  Object.fromEntries(
    partsOf(body).flatMap(({ path, value, steps }) =>
      value === false && steps.length <= 2 ? [[path, false]] : [],
    ),
  );

/** Where a refusal names one of these replicas, written as a capture. */
export function leaderIn(
  { body, headers }: Response,
  leaders: readonly Replica[],
  all: readonly Replica[],
): string | undefined {
  const places = [
    { path: 'header Location', value: headers.get('location') },
    ...partsOf(body).filter(({ steps, value }) =>
      words.leader.test(`${steps.at(-1)} ${typeof value === 'string' ? value : ''}`),
    ),
    ...(typeof body === 'string' ? [{ path: 'regex .+', value: body }] : []),
  ];
  return places.find(({ value }) => leaders.includes(replicaMeantBy(value, all)!))?.path;
}

/**
 * Builds a condition that tells a "no such key" response from a failure. Undefined if none is needed, as with a 404 or a plain null.
 * @param place where other responses have the value
 */
export function absenceIn(response: Response, place: string): ResponseCondition | undefined {
  const { status, body } = response;
  if (status === 404 || status === 410) return undefined;
  const flags = flagsIn(body);
  const [found] = place === '' ? [{ value: body }] : select(body, place);
  const isPlain = status < 300 && Object.keys(flags).length === 0 && !/"error":\s*"/.test(response.text);
  if (
    isPlain &&
    (found?.value === null ||
      (found === undefined && endsAtEmptyData(body, place)) ||
      place.includes('{key}') ||
      (place !== '' && found?.value === ''))
  )
    return undefined;
  const text = sentencesIn(response)
    .map(constantPartOf)
    .find((part) => part.includes(' ') || !isMap(body));
  if (text || Object.keys(flags).length > 0) return { status, ...flags, ...(text && { text }) };
  return {
    status,
    [place === '' ? '$' : `$.${place}`]: (found?.value as number | undefined) ?? null,
    ...(isMap(body) && { '$.error': null }),
  };
}
