/** Tells a second success that does no harm, such as that of a deletion, from one that hands something out twice. */

import { answerOf } from '../../../check/index.ts';
import type { Change } from '../../../engine/world/programs/changes.ts';
import { changedBy } from '../../../engine/world/programs/footprints.ts';
import { callsOf, hasSucceeded } from '../observation.ts';
import type { ComparisonEvidence } from './difference.ts';
import { isFields, leavesOf, mismatches, scalarsIn, Varying } from './noise.ts';
import { parsed } from './result.ts';

/**
 * Whether an extra success is harmless: an idempotent request succeeded where a serial run finds nothing left to do, and its client gained
 * nothing from it. A request counts as idempotent if its protocol says so, or if the same client sent it twice and it only removes data.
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
  }: ComparisonEvidence,
): boolean {
  const [call, other] = [seen.calls[index]!, sample!.calls[index]];
  if (other === undefined || call.setsCookie) return false;
  const { idempotence, operation } = call;
  // If the request called another program and we cannot see what that changed, we cannot call it harmless.
  const called = changedBy(call.footprint.filter(({ store }) => store === 'call'));
  if (called.some((machine) => !seen.changes.some(({ place }) => place === machine))) return false;
  if (hasSucceeded(other))
    return (
      idempotence !== undefined && mismatches(template.answers[index], result.answers[index]).length === 0
    );
  const twin = callsOf(seen).find(
    (rival) =>
      rival !== call && JSON.stringify(rival.operation.request) === JSON.stringify(operation.request),
  );
  const onlyRemoves = seen.changes.length > 0 && seen.changes.every(({ after }) => after === undefined);
  const kind = answerOf(other.operation);
  const isDone =
    (idempotence !== undefined && kind === 'missing') ||
    (idempotence === 'removes' && kind === 'conflict' && twin !== undefined) ||
    (onlyRemoves && twin !== undefined);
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
 * The stored values of the rows and keys identified by the id at the end of a URL. Values that a request took out of them, such as the head
 * of a list, are excluded.
 */
function valuesAt(url: string, changes: readonly Change[]): string[] {
  const id = url.split(/[/=]/).at(-1)!;
  const isNamed = ({ store, place, key, before }: Change) =>
    store === 'redis'
      ? place.endsWith(`:${id}`) && isFields(before) && !Array.isArray(before.value)
      : scalarsIn(key).includes(id);
  return scalarsIn(
    parsed(
      changes.filter(isNamed).map(({ before, after }) => after ?? before),
      false,
    ),
  );
}
