/** Recognises the answers that may differ from those of a serial run without any harm, as when two deletions of one thing both succeed. */
import { type Call, overlaps } from './calls.ts';
import type { SerialAnswer } from './comparison.ts';
import { changedBy, kindOfData } from './conflicts.ts';
import { scalarsIn } from './fields.ts';
import { hasTime, withoutVolatileParts } from './shapes.ts';

/** Whether a run has answers that `differsInStatusOnly` could apply to. */
export const mayHaveHarmlessRace = (calls: readonly Call[]): boolean =>
  calls.some((call) => call.idempotence !== undefined && calls.some((other) => overlaps(call, other)));

/** Is equal for operations that have taken the same path through their program, as far as their changes tell. */
export const pathOf = ({ operation, footprint }: Call): string =>
  JSON.stringify([operation.f, operation.answer?.label, changedBy(footprint).map(kindOfData)]);

/**
 * Whether an idempotent operation has succeeded where a serial run finds nothing left to do, and has given its client nothing by that.
 * If both have succeeded, their outputs remain to be compared. A replacement that a serial run refuses was conditional after all.
 */
export function differsInStatusOnly(call: Call, { answer }: SerialAnswer, all: readonly Call[]): boolean {
  const { idempotence, operation } = call;
  if (
    idempotence === undefined ||
    operation.answer?.kind !== 'success' ||
    answer?.label === operation.answer.label
  )
    return false;
  const rivals = all.filter((other) => overlaps(call, other));
  if (rivals.length === 0) return false;
  if (answer?.kind === 'success') return true;
  const hasTwin = rivals.some(
    (other) => JSON.stringify(other.operation.request) === JSON.stringify(operation.request),
  );
  const isDone =
    answer?.kind === 'missing' ||
    (answer?.kind === 'conflict' && idempotence === 'removes' && hasTwin) ||
    (answer?.kind === 'rejected' && idempotence === 'logs-out' && hasTwin);
  return isDone && !handsOutSomething(call, all);
}

/** Whether an output has a new token, or data of something that the request has not named, such as the head of a queue. */
function handsOutSomething({ operation }: Call, all: readonly Call[]): boolean {
  const named = new Set(Object.values(operation.request ?? {}).flatMap((text) => text.split(/[/?&=]/)));
  const earlier = all.filter(
    (other) => (other.operation.return ?? Number.POSITIVE_INFINITY) < operation.call,
  );
  const known = new Set(
    earlier.flatMap((other) => scalarsIn([other.operation.value, other.operation.output])),
  );
  const parts = scalarsIn(operation.output).filter((text) => !hasTime(text));
  if (parts.some((text) => withoutVolatileParts(text) !== text && !known.has(text) && !named.has(text)))
    return true;
  const sent = new Set(earlier.flatMap((other) => scalarsIn(other.operation.value)));
  const namesItsSubject = parts.some((text) => text.split(' ').some((word) => named.has(word)));
  return !namesItsSubject && parts.some((text) => /\d/.test(text) || sent.has(text));
}
