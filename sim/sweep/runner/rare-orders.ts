/** Looks for evidence of where a shrunk failure has gone wrong, by comparing it with passing runs in a worker. */
import { type ComparisonBudget, rareOrdersIn } from '../../engine/explain/suspects/rare-orders.ts';
import type { Shrunk } from '../../engine/index.ts';
import type { Loaded } from '../load/load.ts';
import { type OneRunOptions, runUntil } from './one-run.ts';

/** Recording an event and comparing it takes about as long as this many events of shrinking. */
const eventCost = 6;

interface ComparisonOptions extends Pick<OneRunOptions, 'pool'>, Omit<ComparisonBudget, 'furtherEvents'> {
  /** How many events shrinking has taken. Seeds that are not known to pass cost no more than that. */
  readonly shrinkEvents: number;
  /** Asked before each run. */
  isStopped(): boolean;
  /** Also ends the run that is under way. */
  readonly signal: AbortSignal;
}

/** Adds `rareOrders` if there are any. Ordinary programs get none: their messages are only bytes, and their runs are too slow. */
export async function withRareOrders(
  loaded: Loaded,
  shrunk: Shrunk,
  { shrinkEvents, isStopped, signal, pool, ...budget }: ComparisonOptions,
): Promise<Shrunk> {
  const { record, processes } = shrunk.outcome;
  if (record === undefined || processes !== undefined || shrunk.ranOutOfTime || isStopped()) return shrunk;
  // An error in another seed must not lose this failure.
  const count = async (seed: string) =>
    isStopped()
      ? undefined
      : runUntil(signal, loaded, { type: 'orders', seed }, { pool }).catch(() => undefined);
  const rareOrders = await rareOrdersIn(record, count, {
    ...budget,
    furtherEvents: shrinkEvents / eventCost,
  });
  return rareOrders.length === 0 ? shrunk : { ...shrunk, rareOrders };
}
