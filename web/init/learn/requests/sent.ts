/** Extracts the values that a scenario step sends in its headers, query and body, whether the step was learnt or written by hand. */

import { propertiesOf } from '../../../../sim/check/plain.ts';
import { bodyText, parsed } from '../../../../sim/http/messages.ts';
import { fill } from '../../../../sim/http/requests/fill.ts';
import type { FullStep } from '../../../../sim/http/requests/notation.ts';
import { planRequests } from '../../../../sim/http/requests/plan.ts';
import type { ApplicationRoute } from '../../../../sim/http/routes/route.ts';
import type { RequestPlace } from './reads.ts';

type Sent = readonly [path: RequestPlace, value: unknown];

/** The values that a step sends at or below a path such as `['body', 'items']`. A list index in the path matches every element. */
export function valuesSent(route: ApplicationRoute, step: FullStep, place: RequestPlace): unknown[] {
  const plain = (path: RequestPlace) =>
    path.map((key) => (path[0] === 'headers' ? key.toLowerCase() : key.replace(/^\d+$/, '0')));
  // For GraphQL, match only the field's name, since the author of a document is free to name and nest its variables.
  const isAt = (path: RequestPlace) =>
    route.encoding?.kind === 'graphql' && place[0] === 'body'
      ? path[0] === 'body' && path.includes(place.at(-1)!)
      : plain(place).every((key, at) => key === plain(path)[at]);
  return sentBy(route, step).flatMap(([path, value]) => (isAt(path) ? [value] : []));
}

function sentBy({ method, encoding }: ApplicationRoute, step: FullStep): Sent[] {
  const template = planRequests({ observe: [step] }).observe[0]!;
  const request = fill(template, Object.fromEntries(template.variables.map((name) => [name, 1])), '');
  const query = new URLSearchParams(/\?.*/.exec(request.url)?.[0]);
  const input = encoding?.kind === 'trpc' && method === 'GET' ? query.get('input') : bodyText(request);
  const body = parsed(input ?? '');
  const wrapper =
    encoding?.kind === 'trpc' && encoding.isWrapped ? 'json' : encoding?.kind === 'graphql' && 'variables';
  return [
    ...partsOf(['headers'], template.headers),
    ...pairsIn('query', query),
    ...(typeof body === 'string'
      ? pairsIn('body', new URLSearchParams(body))
      : partsOf(['body'], wrapper ? propertiesOf(body)[wrapper] : body)),
  ];
}

/** Forms and queries write nested fields as `user[name]`. */
const pairsIn = (part: string, pairs: URLSearchParams): Sent[] =>
  [...pairs].map(([name, value]) => [
    [
      part,
      ...name
        .replaceAll('[]', '[0]')
        .split(/[[\]]+/)
        .filter(Boolean),
    ],
    value,
  ]);

function partsOf(path: RequestPlace, value: unknown): Sent[] {
  const fields = typeof value === 'object' ? Object.entries(value ?? {}) : [];
  return fields.length === 0
    ? [[path, value]]
    : fields.flatMap(([key, part]) => partsOf([...path, key], part));
}
