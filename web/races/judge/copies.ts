/**
 * A burst is one request sent many times at once. The copies are interchangeable, so it only needs one serial order for each possible
 * number of successes, instead of one for each permutation.
 */

import { distinctBy } from '../../../sim/check/collections.ts';
import { changedBy } from '../../../sim/engine/world/programs/read-write-sets.ts';
import type { ListedRequest } from '../../../sim/http/serial-support.ts';
import type { ClientMove, Round } from '../experiment.ts';
import { duplicateOf, Moves, valuesOf, withValues } from '../moves.ts';
import type { Call, Observed } from '../observation.ts';
import { callsOf, hasSucceeded, statusOf } from '../observation.ts';
import { type FieldPath, leavesOf, mapLeaves, mismatches, scalarsIn, Varying } from './noise.ts';
import type { ComparedResult } from './result.ts';
import type { Order, SerialRuns } from './serial-runs.ts';
import { timeOf } from './times.ts';

/** A burst is doubled until a pool runs out of connections, up to this size. Postgres allows 100 by default. */
export const sizeMax = 96;
/** The index at which the copies start in the sequence of generated UUIDs. It is high enough not to clash with earlier requests. */
const firstPosition = 1_000;

/**
 * Builds a burst of `size` copies of a request. Each gets its own `{uuid}`, or the service would treat them as retries.
 * @param number tells several bursts in one script apart
 */
export function burstOf(
  move: ClientMove,
  size: number,
  requests: readonly ListedRequest[],
  number = 0,
): Round {
  const uuid = requests.find(({ name }) => name === move.f)?.variables.find(({ name }) => name === 'uuid');
  return Array.from({ length: size }, (_, at) => {
    const position = number * sizeMax + at;
    const copy = duplicateOf(move, `-${number === 0 ? '' : `${number}-`}${at + 1}`);
    return uuid?.source === 'fresh'
      ? withValues(copy, { uuid: uuid.valueAt(firstPosition + position) })
      : copy;
  });
}

/**
 * Like `burstOf`, but each copy also has its own `{value}`, and its own value from each range, list of addresses or `{key}`. So no copy can
 * make up for another that was lost. It has fewer copies than `size` if those lists are shorter.
 */
export function distinctBurstOf(
  move: ClientMove,
  size: number,
  requests: readonly ListedRequest[],
  stateLength: number,
): Round {
  const moves = new Moves(requests, 1);
  const pools = moves
    .poolsOf(move)
    .filter(({ isAddress, isListed, values }) => values.length > 1 && (isAddress || !isListed));
  const value = moves.requestOf(move)?.variables.find(({ name }) => name === 'value');
  const available = pools.length > 0 ? Math.max(...pools.map(({ values }) => values.length)) : size;
  return burstOf(move, Math.min(size, available), requests).map((copy, at) =>
    withValues(
      moves.shifted(copy, pools, at),
      value?.source === 'fresh' ? { value: value.valueAt(stateLength + 1 + at) } : {},
    ),
  );
}

/** Whether the copies of a burst differ in more than their UUIDs. */
export function areDistinct(round: Round, requests: readonly ListedRequest[]): boolean {
  const variables = requests.find(({ name }) => name === round[0]!.f)?.variables ?? [];
  return variables.some(
    ({ name, source }) =>
      name !== 'uuid' &&
      source !== 'capture' &&
      distinctBy(round, (move) => [valuesOf(move)[name]]).length > 1,
  );
}

/** The UUIDs that tell the copies of a burst apart. */
export const uuidsOf = (round: Round): string[] =>
  round.flatMap((move) => [valuesOf(move).uuid].filter((uuid) => typeof uuid === 'string'));

const isUnanswered = ({ operation }: Call): boolean =>
  operation.type === 'info' && operation.answer?.label === undefined;

/** Whether a failed request changed the same tables, keys or files as a successful one, and so did more than just log the attempt. */
export function hasFailureWithFullEffect(seen: Observed): boolean {
  const [done, failed] = [true, false].map((isSuccess) =>
    callsOf(seen).flatMap((call) =>
      hasSucceeded(call) === isSuccess ? changedBy(call.readWriteSet).sort().join() : [],
    ),
  );
  return failed!.some((places) => places !== '' && done!.includes(places));
}

/** The indexes of some calls, in the order of their responses. */
const indexesOf = (seen: Observed, isChosen: (call: Call) => boolean): number[] =>
  [...callsOf(seen).entries()]
    .filter(([, call]) => isChosen(call))
    .sort(([, left], [, right]) => left.operation.return! - right.operation.return!)
    .map(([index]) => index);

/** All requests, the accepted ones first. */
export const completeOrderOf = (seen: Observed): Order => [
  ...indexesOf(seen, hasSucceeded),
  ...indexesOf(seen, (call) => !hasSucceeded(call)),
];

/**
 * Returns serial orders that omit requests rejected because of overload. They cover both possibilities for ordinary refusals, which may
 * have side effects, and for unanswered requests, which may have been carried out.
 * @param complete a run of `completeOrderOf`
 */
export function partialOrdersOf(seen: Observed, complete: Observed): Order[] {
  const usual = callsOf(complete).map(statusOf);
  const accepted = indexesOf(seen, hasSucceeded);
  const refused = indexesOf(seen, (call) => !hasSucceeded(call) && usual.includes(statusOf(call)));
  const unanswered = indexesOf(seen, (call) => isUnanswered(call) && !usual.includes(statusOf(call)));
  const orders = [accepted, ...unanswered.map((_, at) => [...accepted, ...unanswered.slice(0, at + 1)])];
  return distinctBy(orders.flatMap((order) => [[...order, ...refused], order])).filter(
    ({ length }) => length < seen.calls.length,
  );
}

/**
 * Matches each position in a serial order to the copy that got the same response in the burst, and returns the samples as if the copies had
 * been sent in that order. This is needed because responses may arrive in a different order from the one in which requests took effect.
 */
export function realigned(
  { order, samples, results, template }: SerialRuns,
  seen: Observed,
  { answers }: ComparedResult,
): { order: Order; samples: Observed[] } {
  // Answers that only differ in a time that varies, such as a date that each copy extends, are paired in the order of that time.
  const byTimeIn = (all: ComparedResult['answers']) => {
    const timeAt = (index: number) =>
      leavesOf(all[index]).reduce((sum, { value }) => sum + (timeOf(value) || 0), 0);
    return order.toSorted((left, right) => timeAt(left) - timeAt(right));
  };
  const [places, free] = [byTimeIn(results[0]!.answers), new Set(byTimeIn(answers))];
  const owners = new Map<number, number>();
  const isAlike = (place: number, index: number) =>
    statusOf(samples[0]!.calls[place]!) === statusOf(seen.calls[index]!);
  const isEqual = (place: number, index: number) =>
    isAlike(place, index) && mismatches(template.answers[place], answers[index]).length === 0;
  for (const fits of [isEqual, isAlike, () => true])
    for (const place of places.filter((open) => !owners.has(open))) {
      const index = [...free].find((other) => fits(place, other));
      if (index !== undefined && free.delete(index)) owners.set(place, index);
    }
  const moved = order.map((place) => owners.get(place)!);
  return {
    order: moved,
    samples: samples.map((sample) => ({
      ...sample,
      calls: sample.calls.map((_, index) => sample.calls[order[moved.indexOf(index)]!]),
    })),
  };
}

/**
 * Treats a field as noise for all copies if it varies for any of them. In a serial run, only some copies happen to see a countdown tick or
 * a cold cache, but in a burst any of them might.
 * @param model the runs that show which fields vary
 */
export function withCommonNoise(runs: SerialRuns, model = runs): SerialRuns {
  const columnOf = (field: FieldPath) => (field[0] === 'answers' ? field.toSpliced(1, 1) : field).join();
  const columns = new Set(
    leavesOf(model.template).flatMap(({ field, value }) => (value instanceof Varying ? columnOf(field) : [])),
  );
  const template = mapLeaves(runs.template, (leaf, field) =>
    columns.has(columnOf(field)) && scalarsIn(leaf).length > 0 ? new Varying(leaf) : leaf,
  );
  return { ...runs, template: template as ComparedResult };
}
