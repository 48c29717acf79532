/** Looks for evidence of where a shrunk failure has gone wrong, by comparing it with passing runs in a worker. */
import { comparisonEventsMax, rareOrdersIn } from '../../engine/explain/suspects/rare-orders.ts';
import type { Shrunk } from '../../engine/index.ts';
import type { Loaded } from '../load/load.ts';
import { type OneRunOptions, runUntil } from './one-run.ts';

/** Recording an event and comparing it takes about as long as this many events of shrinking. */
const eventCost = 6;

interface ComparisonOptions extends OneRunOptions {
  /** How many events shrinking has taken. The comparison costs no more than that. */
  readonly shrinkEvents: number;
  /** The length of the run that was shrunk, in events. */
  readonly runEvents: number;
  /** Asked before each run. */
  isStopped(): boolean;
  /** Also ends the run that is under way. */
  readonly signal: AbortSignal;
}

/** Adds `rareOrders` if there are any. Ordinary programs get none: their messages are only bytes, and their runs are too slow. */
export async function withRareOrders(
  loaded: Loaded,
  shrunk: Shrunk,
  { shrinkEvents, runEvents, isStopped, signal, pool }: ComparisonOptions,
): Promise<Shrunk> {
  const { record, processes } = shrunk.outcome;
  const eventsMax = Math.min(comparisonEventsMax, shrinkEvents / eventCost);
  if (record === undefined || processes !== undefined || shrunk.ranOutOfTime || runEvents > eventsMax)
    return shrunk;
  // An error in another seed must not lose this failure.
  const count = async (seed: string) =>
    isStopped() ? undefined : runUntil(signal, loaded, { seed, countsOrders: true }, { pool }, false);
  const rareOrders = await rareOrdersIn(record, count, eventsMax);
  return rareOrders.length === 0 ? shrunk : { ...shrunk, rareOrders };
}
