/** The observed results of an experiment, as plain data. */

import { answerOf, isThrottled } from '../../sim/check/answers.ts';
import type { Operation } from '../../sim/check/history.ts';
import type { Interruption } from '../../sim/engine/scenario/interruption.ts';
import { changedBy, isSql, type ReadWriteSet } from '../../sim/engine/world/programs/read-write-sets.ts';
import type { Change } from '../../sim/engine/world/programs/store.ts';
import { type Route, routeText } from '../../sim/http/evidence.ts';
import type { OperationTraits } from '../../sim/http/serial-support.ts';

/** The result of one request in an experiment. */
export interface Call extends OperationTraits {
  readonly operation: Operation;
  readonly readWriteSet: ReadWriteSet;
  /** Whether the request is not meant to change anything. */
  readonly isRead: boolean;
  /** Whether the request could not be sent, because an earlier response lacks what it refers to. */
  readonly isUnsent?: boolean;
  /** Whether the program has answered without waiting for anything, so nothing can have got in between. */
  readonly isInstant?: boolean;
  /**
   * Whether the response has a success status but its body seems to be a refusal. The comparison sets this to test whether the request had
   * no effect.
   */
  readonly isSoftRefusal?: boolean;
  /** The entries of the system's `ignore`, which leave tables, keys and files out of comparisons. */
  readonly ignore?: readonly string[];
  /** The machine that has answered it. */
  readonly servedBy?: string | undefined;
  /** The fault that has hit it. */
  readonly fault?: Interruption | undefined;
}

/** All that an experiment has shown. */
export interface Observed {
  /** The result of each request under test, or undefined for a request that a serial run skipped. */
  readonly calls: readonly (Call | undefined)[];
  readonly probes: readonly Call[];
  readonly changes: readonly Change[];
  /** The accesses of workers and webhooks. */
  readonly background: ReadWriteSet;
  /** The calls that have led to the state. */
  readonly earlier: readonly Call[];
  /** When it has begun and ended, in virtual microseconds. */
  readonly periodUs: readonly [from: number, to: number];
  /** Names that may be swapped without counting as a difference, such as the UUIDs of a burst. */
  readonly interchangeable?: readonly string[];
  /** Whether its requests have called `Math.random`. */
  readonly hasTossedCoins?: boolean;
  /** Whether a program still owes an answer to one of its requests. Another check reports that. */
  readonly hasHung?: boolean;
  /** The places that were still changing when the wait for queued work was given up. Absent if that work has ended. */
  readonly unfinished?: readonly string[];
}

export const callsOf = ({ calls }: Observed): Call[] => calls.flatMap((call) => call ?? []);

export const requestAccessesIn = (seen: Observed): ReadWriteSet =>
  callsOf(seen).flatMap(({ readWriteSet }) => readWriteSet);

/** Counts the attempts to write to a table, key or file, by the requests under test and the reads that follow them. */
export const writesTo = (place: string, seen: Observed): number =>
  [...callsOf(seen), ...seen.probes]
    .flatMap(({ readWriteSet }) => readWriteSet)
    .filter(({ writes }) => writes.includes(place)).length;

/** Whether a request succeeded. If the workload does not classify its responses, an output of `false` means that a condition failed. */
export const hasSucceeded = ({
  operation,
  isSoftRefusal,
}: Pick<Call, 'operation' | 'isSoftRefusal'>): boolean =>
  !isSoftRefusal &&
  answerOf(operation) === 'success' &&
  (operation.answer !== undefined || operation.output !== false);

/** Whether the service has said that it cannot take a request now, as HTTP does with 429 and 503. */
export const isTurnedAway = ({ operation }: Call): boolean =>
  isThrottled(operation) || operation.answer?.kind === 'unavailable';

/** Whether it was turned away, has failed on the server, or has got no answer. */
export const isUnserved = (call: Call): boolean => isTurnedAway(call) || call.operation.type === 'info';

export const durationUsOf = ({ operation }: Call): number =>
  (operation.returnUs ?? operation.callUs!) - operation.callUs!;

export const statusOf = ({ operation }: Call): string => operation.answer?.label ?? answerOf(operation);
export const routeOf = ({ route, operation }: Call): Route => route ?? { name: `"${operation.f}"` };
export const routeTextOf = (call: Call): string => routeText(routeOf(call));

/** Each route once, in alphabetical order. */
export function sortedRoutes(routes: readonly Route[]): Route[] {
  const byText = new Map(routes.map((route) => [routeText(route), route]));
  return [...byText.keys()].sort().map((text) => byText.get(text)!);
}

/** Whether `ignore` covers a whole table, key or file, with an entry such as `db/audit` or `cache/metrics:*`. */
export const isIgnored = (place: string, ignore: readonly string[]): boolean =>
  ignore.some(
    (entry) =>
      entry.includes('/') && (entry.endsWith('*') ? place.startsWith(entry.slice(0, -1)) : place === entry),
  );

/** The accesses of a call, apart from those that only write to places which are left out of comparisons. */
export const comparedAccessesOf = ({ readWriteSet, ignore = [] }: Call): ReadWriteSet =>
  readWriteSet.filter(
    ({ writes }) => writes.length === 0 || !writes.every((place) => isIgnored(place, ignore)),
  );

/**
 * Summarises a call as its status and what it changed, without values. Names of keys and files may be random, so only the kind of store is
 * included for them.
 */
export function behaviourOf(call: Call): string {
  const places = comparedAccessesOf(call).flatMap((access) =>
    changedBy([access]).map((place) => (isSql(access) ? `${access.syntax?.command} ${place}` : access.store)),
  );
  return JSON.stringify([statusOf(call), [...new Set(places)].sort()]);
}

/**
 * Summarises the behaviour of all requests in a run. If two runs of the same order have different summaries, they began in different
 * states; the difference is never just noise.
 */
export const outlineOf = (observation: Observed): string =>
  JSON.stringify([callsOf(observation).map(behaviourOf), observation.probes.map(statusOf)]);

/** Whether a fault has hit a request, or it had to be sent again. */
export const hasFault = (seen: Observed): boolean =>
  callsOf(seen).some(({ fault, wasRepeated }) => fault ?? wasRepeated);

/** How many requests of an experiment were rejected, as they would be with an expired session. */
export const rejectionCountOf = (seen: Observed): number =>
  [...seen.earlier, ...callsOf(seen), ...seen.probes].filter(
    ({ operation }) => answerOf(operation) === 'rejected',
  ).length;
