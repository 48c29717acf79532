/** Serial orders, and what their runs have in common. */

import type { Observed } from '../observation.ts';
import { callsOf, hasSucceeded, outlineOf } from '../observation.ts';
import type { Omission } from '../results.ts';
import { sampledBetween } from '../survey/sampled-logs.ts';
import { idColumns, withVaryingIds } from './ids.ts';
import type { FieldPath } from './noise.ts';
import { generalized, leavesOf, Varying } from './noise.ts';
import type { ComparedResult, Declarations } from './result.ts';
import { resultLike } from './result.ts';

/** The indexes of the moves of a round, in the order in which they are sent. It may leave some out. */
export type Order = readonly number[];

/**
 * Lists the serial orders that could explain an observation, longest first. A request that succeeded before another began stays ahead of
 * it. Failed requests may be left out, since they may have had no effect.
 */
export function ordersOf(seen: Observed): Order[] {
  const calls = callsOf(seen);
  const mustPrecede = (early: number, late: number) =>
    calls[early]!.operation.type === 'ok' && calls[early]!.operation.return! < calls[late]!.operation.call;
  const extend = (order: Order, rest: Order): Order[] => [
    ...rest
      .filter((next) => !order.some((placed) => mustPrecede(next, placed)))
      .flatMap((next) =>
        extend(
          [...order, next],
          rest.filter((other) => other !== next),
        ),
      ),
    ...(rest.some((index) => hasSucceeded(calls[index]!)) ? [] : [order]),
  ];
  return extend([], [...calls.keys()]).sort((left, right) => right.length - left.length);
}

/** What the runs of one serial order have shown. */
export interface SerialRuns {
  readonly order: Order;
  readonly samples: readonly Observed[];
  readonly results: readonly ComparedResult[];
  readonly template: ComparedResult;
  readonly ids: ReadonlySet<string>;
  /** The fields that vary, and those that hold new ids. */
  readonly noise: readonly Omission[];
}

/** @param reversed a run of the opposite order, which tells ids from running totals */
export function serialRunsOf(
  order: Order,
  samples: readonly Observed[],
  declarations: Declarations,
  reversed?: Observed,
): SerialRuns {
  const results = samples.map((sample) => resultLike(samples[0]!, sample, declarations));
  // A table that only some runs have changed is an empty list in the others.
  const empty = Object.fromEntries(
    results.flatMap(({ data }) => Object.keys(data).map((group) => [group, []])),
  );
  const common = results
    .map((result): unknown => ({ ...result, data: { ...empty, ...result.data } }))
    .reduce(generalized) as ComparedResult;
  const inReverse = reversed && resultLike(samples[0]!, reversed, declarations);
  const ids = samples.length > 1 ? idColumns(samples[0]!, results[0]!, common, inReverse) : new Set<string>();
  const template = withVaryingIds(common, ids);
  const reasons = leavesOf(common).map(({ value }) => (value instanceof Varying ? 'varying' : 'id'));
  const noise = leavesOf(template).flatMap(({ field, value }, at): Omission[] =>
    value instanceof Varying ? [{ reason: reasons[at]!, path: readablePathOf(field, samples[0]!) }] : [],
  );
  return { order, samples, results, template, ids, noise };
}

/** Rewrites the path of a result field for display, so that it starts with the name of its request or table. */
function readablePathOf([part, index, ...rest]: FieldPath, { calls, probes }: Observed): FieldPath {
  if (part === 'data') return [index!, ...rest.slice(rest.length > 2 ? 2 : 1)];
  return [(part === 'answers' ? calls : probes)[Number(index)]?.operation.f ?? '', ...rest];
}

/**
 * Repeats a serial run with different random numbers, to reveal which values vary. If that changes what the requests do, as when traces are
 * sampled at random, tries again with the original numbers.
 * @returns the run, and the tables that get rows at random. Undefined if the repetition behaves differently either way
 */
export async function repeatRun(
  first: Observed,
  play: (flipsCoins: boolean) => Promise<Observed>,
  mayFlipCoins = true,
) {
  let byChance: string[] = [];
  for (const hasFlippedCoins of mayFlipCoins ? [true, false] : [false]) {
    const sample = await play(hasFlippedCoins);
    if (outlineOf(sample) === outlineOf(first)) return { sample, hasFlippedCoins, byChance };
    if (!sample.hasTossedCoins) break;
    byChance = sampledBetween(first, sample);
  }
  return undefined;
}
