/** The *shape* of an answer is its status, the names and types of its fields, and its flags. Other values are no part of it. */

import { answerOf } from '../../../sim/check/answers.ts';
import { distinctBy } from '../../../sim/check/collections.ts';
import type { Operation } from '../../../sim/check/history.ts';
import { isFields } from '../judge/noise.ts';
import { parsed } from '../judge/result.ts';
import { callsOf, type Observed } from '../observation.ts';

/** A field with a digit in its name is mostly an entry of a map from ids. */
const isId = (name: string): boolean => /\d/.test(name);

function traitsOf(data: unknown, path: string): string[] {
  if (Array.isArray(data)) return [`${path} list`, ...data.flatMap((part) => traitsOf(part, `${path}.*`))];
  if (!isFields(data)) return [`${path} ${data === null || typeof data === 'boolean' ? data : typeof data}`];
  const names = Object.keys(data).sort();
  return [
    `${path} {${names.filter((name) => !isId(name))}}`,
    ...names.flatMap((name) => traitsOf(data[name], `${path}.${isId(name) ? '*' : name}`)),
  ];
}

/** The shape of an answer, as a list of strings. Each begins with the request's name, so that those of all requests can share one set. */
export function shapeOf(operation: Operation): string[] {
  const root = `${operation.f} ${operation.answer?.label ?? answerOf(operation)} $`;
  return distinctBy(traitsOf(parsed(operation.output, false), root));
}

export const shapesIn = (seen: Observed): string[] =>
  [...callsOf(seen), ...seen.probes].flatMap(({ operation }) => shapeOf(operation));
