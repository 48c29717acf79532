/** Tells a second success that does no harm, such as that of a deletion, from one that hands something out twice. */

import { answerOf } from '../../../sim/check/answers.ts';
import { changedBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { callsOf, hasSucceeded } from '../observation.ts';
import { without } from '../recovery/effects.ts';
import type { ComparisonEvidence } from './difference.ts';
import { isFields, leavesOf, mismatches, scalarsIn, Varying } from './noise.ts';
import { namedValuesIn, parsed } from './result.ts';

/**
 * Whether an extra success is harmless: an idempotent request succeeded where a serial run finds nothing left to do, and its client gained
 * nothing from it. A request counts as idempotent if its protocol says so, or if the same user sent it twice and it only removes data.
 */
export function isHarmless(
  index: number,
  {
    seen,
    serial: {
      samples: [sample],
      template,
    },
    result,
    hasUsers,
  }: ComparisonEvidence,
): boolean {
  const [call, other] = [seen.calls[index]!, sample!.calls[index]];
  if (other === undefined || call.setsCookie) return false;
  const { idempotence, operation } = call;
  // If the request called another program and we cannot see what that changed, we cannot call it harmless.
  const called = changedBy(call.readWriteSet.filter(({ store }) => store === 'call'));
  if (called.some((machine) => !seen.changes.some(({ place }) => place === machine))) return false;
  if (hasSucceeded(other))
    return (
      idempotence !== undefined && mismatches(template.answers[index], result.answers[index]).length === 0
    );
  const twins = callsOf(seen).filter(
    (rival) =>
      rival !== call && JSON.stringify(rival.operation.request) === JSON.stringify(operation.request),
  );
  const onlyRemoves = seen.changes.length > 0 && seen.changes.every(({ after }) => after === undefined);
  const kind = answerOf(other.operation);
  const isDone =
    (idempotence !== undefined && kind === 'missing') ||
    (idempotence === 'removes' && kind === 'conflict' && twins.length > 0) ||
    (onlyRemoves && twins.some((twin) => !hasUsers || twin.operation.client === operation.client));
  // An answer may describe the thing that its request has named, but not hand out anything else, such as the head of a queue.
  const [given, named] = [scalarsIn(operation.output), scalarsIn(call.sent)];
  if (idempotence !== undefined && given.some((text) => named.includes(text))) return isDone;
  const described = idempotence === undefined ? [] : valuesAt(operation.request?.url ?? '', seen.changes);
  const stored = scalarsIn([
    seen.changes.map(({ before }) => before),
    seen.earlier.map(({ sent }) => sent),
  ]).filter((text) => !described.includes(text));
  // A field that varies between runs may be a newly issued token, unless it also varies in the refusal, as a request id does.
  const varyingIn = (answer: unknown) =>
    leavesOf(answer).flatMap(({ field, value }) => (value instanceof Varying ? field.join() : []));
  const usual = varyingIn(template.answers[index]);
  const hasToken =
    idempotence === undefined &&
    Object.values(template.answers)
      .flatMap(varyingIn)
      .some((field) => !usual.includes(field));
  return isDone && !hasToken && !given.some((text) => stored.includes(text));
}

/**
 * Whether a URL identifies the row or key of a change. Each column of a row's key needs a query parameter with its name, or a segment of
 * the path. Unless the query names a column, the path must end with one of them.
 */
function identifies(url: string, { store, place, key = {}, before }: Change): boolean {
  const [path = '', query] = url.split('?');
  const segments = path.split('/').filter(Boolean);
  const parameters = Object.fromEntries(new URLSearchParams(query));
  if (store === 'redis')
    return (
      place.endsWith(`:${parameters.id ?? segments.at(-1)}`) &&
      isFields(before) &&
      !Array.isArray(before.value)
    );
  const inQuery = namedValuesIn(parameters).map((parameter) => parameter.key);
  const columns = Object.entries(key);
  const inPath = columns
    .filter(
      ([name, value]) => !namedValuesIn({ [name]: value }).some((column) => inQuery.includes(column.key)),
    )
    .map(([, value]) => String(value));
  return (
    without(inPath, segments, String).length === 0 &&
    (inPath.length < columns.length || inPath.includes(segments.at(-1)!))
  );
}

/** The stored values of the rows and keys that a URL identifies, without those that a request took out of them, such as the head of a list. */
function valuesAt(url: string, changes: readonly Change[]): string[] {
  const identified = changes.filter((change) => identifies(url, change));
  return identified.flatMap(({ before, after }) => scalarsIn(parsed(after ?? before, false)));
}
