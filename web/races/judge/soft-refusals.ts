/**
 * Detects refusals that have a successful status, such as `200 { "ok": false }`, or `202` while a duplicate is in progress. This file only
 * marks candidates: responses that contain something no real success does. A candidate is accepted later if a serial order without it
 * explains everything else, which shows that it had no effect.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { changedBy, kindOfData } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, comparedAccessesOf, hasSucceeded, statusOf } from '../observation.ts';
import { leavesOf } from './noise.ts';
import { parsed } from './result.ts';

const fieldsOf = ({ operation }: Call): Map<string, unknown> =>
  new Map(
    leavesOf(parsed(operation.output, false)).flatMap(({ field, value }) =>
      field.includes('*') ? [] : [[field.join(), value]],
    ),
  );

/**
 * Whether a value could signal a refusal: a boolean, zero or plain words. Other numbers and strings are data, such as a balance or an id.
 */
const isSignal = (value: unknown): boolean =>
  typeof value === 'boolean' ||
  value === 0 ||
  (typeof value === 'string' && /^[\p{L} _.,:;!'-]+$/u.test(value));

/**
 * What an answer says that no success does: a further field, a null in the place of a value, or another flag or word in a field on which
 * all successes agree. A field that is merely missing says nothing.
 */
function noveltiesIn(call: Call, successes: readonly Call[]): [field: string, value: unknown][] {
  return [...fieldsOf(call)].filter(([field, value]) => {
    const usual = successes.map((success) => fieldsOf(success).get(field));
    if (value === undefined || usual.includes(value)) return false;
    if (value === null) return field !== '';
    return usual.every((other) => other === undefined) || (isSignal(value) && new Set(usual).size === 1);
  });
}

const changedKindsOf = (call: Call): string[] =>
  distinctBy(changedBy(comparedAccessesOf(call)).map(kindOfData));

/** @param usual the successful calls of the same request one at a time */
function mayBeRefusal(call: Call, usual: readonly Call[]): boolean {
  const most = Math.max(...usual.map((other) => changedKindsOf(other).length));
  const effective = usual.filter((other) => changedKindsOf(other).length === most);
  // A request that changed as many kinds of data as a success was not refused. This test is skipped if the data is only kept in memory.
  const isInMemory = usual.every(({ readWriteSet }) => readWriteSet.length === 0);
  if (usual.length === 0 || (!isInMemory && changedKindsOf(call).length >= most)) return false;
  if (usual.every((other) => statusOf(other) !== statusOf(call))) return true;
  // `idle` are the serial calls that had less effect, such as a duplicate that is told the original's result. If there are any, a null in
  // the response is not a sign of a refusal.
  const idle = usual.filter((other) => !effective.includes(other) && statusOf(other) === statusOf(call));
  const novelties = noveltiesIn(call, effective).filter(([, value]) => value !== null || idle.length === 0);
  const alike = idle.filter((other) =>
    novelties.every(([field, value]) => fieldsOf(other).get(field) === value),
  );
  return (
    novelties.length > 0 &&
    (alike.length === 0 || alike.some((other) => fieldTypesOf(other) === fieldTypesOf(call)))
  );
}

/**
 * Marks the calls that may be refusals despite a successful status. Returns `seen` itself if there are none.
 * @param serial runs of the same requests one at a time
 */
export function withSoftRefusals(seen: Observed, serial: readonly Observed[]): Observed {
  const successes = serial.flatMap(callsOf).filter(hasSucceeded);
  const isCandidate = (call: Call) =>
    hasSucceeded(call) &&
    !(call.isRead || call.fault || call.wasRepeated) &&
    mayBeRefusal(
      call,
      successes.filter(({ operation }) => operation.f === call.operation.f),
    );
  const candidates = callsOf(seen).filter(isCandidate);
  if (candidates.length === 0) return seen;
  return {
    ...seen,
    calls: seen.calls.map((call) =>
      call && candidates.includes(call) ? { ...call, isSoftRefusal: true } : call,
    ),
  };
}

const fieldTypesOf = ({ operation }: Call): string =>
  JSON.stringify(
    leavesOf(parsed(operation.output, false)).map(({ field, value }) => [
      field,
      value === null || typeof value,
    ]),
  );
