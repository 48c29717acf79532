/**
 * A service may refuse a request with a successful status: `200 { "ok": false }`, or `202` while a duplicate is in progress. Such an
 * answer says something that no success does. This only marks the candidates. They are excused if a serial order without them explains
 * all else, which shows that they have had no effect.
 */

import { changedBy } from '../../../engine/world/programs/footprints.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasSucceeded, statusOf } from '../observation.ts';
import { leavesOf } from './noise.ts';
import { parsed } from './result.ts';

/** The flags and the words in an answer, with their fields. Numbers and ids are data, and a missing field says nothing. */
const statementsIn = ({ operation }: Call): string[] =>
  leavesOf(parsed(operation.output, false)).flatMap(({ field, value }) =>
    !field.includes('*') &&
    (typeof value === 'boolean' || (typeof value === 'string' && /^[\p{L} _.,:;!'-]{1,120}$/u.test(value)))
      ? JSON.stringify([field, value])
      : [],
  );

/** @param serial runs of the same requests one at a time. Returns `seen` itself if it has no candidate */
export function withSoftRefusals(seen: Observed, serial: readonly Observed[]): Observed {
  const isCandidate = (call: Call): boolean => {
    if (!hasSucceeded(call) || call.isRead || call.fault || call.wasRepeated) return false;
    const usual = serial
      .flatMap(callsOf)
      .filter((other) => other.operation.f === call.operation.f && hasSucceeded(other));
    // A request that only uses memory may have had an effect whenever it has succeeded.
    const effective = usual.filter(
      ({ footprint }) => footprint.length === 0 || changedBy(footprint).length > 0,
    );
    if (effective.length === 0) return false;
    if (usual.every((other) => statusOf(other) !== statusOf(call))) return true;
    const successes = effective.flatMap(statementsIn);
    if (statementsIn(call).every((statement) => successes.includes(statement))) return false;
    // An answer that also occurs one at a time, such as the one for a duplicate, must still have all of its parts.
    const alike = usual.filter((other) =>
      statementsIn(call).every((statement) => statementsIn(other).includes(statement)),
    );
    return alike.length === 0 || alike.some((other) => shapeOf(other) === shapeOf(call));
  };
  const candidates = callsOf(seen).filter(isCandidate);
  if (candidates.length === 0) return seen;
  return {
    ...seen,
    calls: seen.calls.map((call) =>
      call && candidates.includes(call) ? { ...call, isSoftRefusal: true } : call,
    ),
  };
}

const shapeOf = ({ operation }: Call): string =>
  JSON.stringify(
    leavesOf(parsed(operation.output, false)).map(({ field, value }) => [
      field,
      value === null || typeof value,
    ]),
  );
