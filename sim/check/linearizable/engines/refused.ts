/** Refused cas that have no place in any order, because the value that they expected was stored the whole time. */

import { none } from './chains.ts';
import { Kind, type RegisterHistory } from './register-history.ts';
import type { UnplacedCas } from './unplaced.ts';

/** A refused cas, and the operations that show that its value was stored. */
export interface RefusedCas {
  readonly operation: number;
  /** Found or wrote the value before the cas was called; `none` if the value was there from the start. */
  readonly before: number;
  /** Found the value after the cas returned; `none` if no other write can have come in between. */
  readonly after: number;
}

/** Each unplaced cas takes time linear in the history, so only this many are examined. */
const unplacedMax = 32;

/** The first unplaced cas whose value, written once, was certainly stored from its call to its return. */
export function refusalOf(
  register: RegisterHistory,
  unplaced: readonly UnplacedCas[],
): RefusedCas | undefined {
  for (const { operation } of unplaced.slice(0, unplacedMax)) {
    const refusal = storedThroughout(register, operation);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/**
 * The value was stored before the call if an operation that found or wrote it had returned by then. It was stored
 * until the return if an operation that found it was called after that; or if every other write was called after
 * that, or returned before an operation that found the value was called, so that it came earlier.
 */
function storedThroughout(
  { count, kind, from, to, call, returned, initial }: RegisterHistory,
  refused: number,
): RefusedCas | undefined {
  const value = from[refused]!;
  let writers = value === initial ? 1 : 0;
  let [firstReturned, lastCalled] = [none, none];
  for (let operation = 0; operation < count; operation++) {
    const isWriter = to[operation] === value;
    if (isWriter) writers++;
    else if (from[operation] !== value || kind[operation] === Kind.refused) continue;
    // A cas of unknown outcome may not have found its value.
    if (!isWriter && !Number.isFinite(returned[operation])) continue;
    if (firstReturned === none || returned[operation]! < returned[firstReturned]!) firstReturned = operation;
    if (lastCalled === none || call[operation]! > call[lastCalled]!) lastCalled = operation;
  }
  if (writers !== 1) return undefined;
  const wasThere = firstReturned !== none && returned[firstReturned]! < call[refused]!;
  if (!wasThere && value !== initial) return undefined;
  const before = wasThere ? firstReturned : none;
  if (lastCalled !== none && call[lastCalled]! > returned[refused]!) {
    return { operation: refused, before, after: lastCalled };
  }
  for (let operation = 0; operation < count; operation++) {
    if (to[operation] === none || to[operation] === value || call[operation]! > returned[refused]!) continue;
    if (lastCalled === none || returned[operation]! >= call[lastCalled]!) return undefined;
  }
  return { operation: refused, before, after: none };
}
