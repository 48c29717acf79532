/** Compares the orders in which the messages of a failed run have arrived with those of passing runs. */
import type { Outcome, RunRecord } from '../../run/outcome.ts';
import type { ArrivalOrder, RareOrder } from '../../search/shrink/rare-order.ts';
import { type Arrival, arrivalsIn } from './orders.ts';

/** How many messages have arrived, by their kind, and how many in each order, by `keyOf`. */
export type OrderCounts = ReadonlyMap<string, number>;

/** A recorded run whose record has been reduced to its counts. */
export interface CountedRun {
  readonly outcome: Pick<Outcome, 'verdict' | 'events' | 'isAborted'>;
  readonly orderCounts?: OrderCounts | undefined;
}

/** An order is rare if a run with as many messages as the failed one would have it by chance at most this often. */
const chanceMax = 0.1;
/** Fewer passing runs are no evidence, and more add little. */
const passingRuns = { min: 3, max: 20 };
/** All runs together take no more events than this. */
export const comparisonEventsMax = 100_000;
/** After this many failed runs for each passing one, and as many more, the scenario hardly ever passes. */
const failedPerPassingMax = 4;
/** Once passing runs have had an order this often, further runs will hardly change its rate. */
const alikeEnough = 5;
/** A counterexample shows few of the arrivals, so more are kept than it marks. */
const keptMax = 12;

const keyOf = (order: ArrivalOrder): string =>
  `${order.message}\n${order.type}\n${'field' in order ? order.field : 'by' in order ? order.by : ''}`;

export const orderCountsIn = (record: Pick<RunRecord, 'trace' | 'states'>): OrderCounts =>
  countsOf(arrivalsIn(record));

function countsOf(arrivals: readonly Arrival[]): OrderCounts {
  const counts = new Map<string, number>();
  for (const { message, orders } of arrivals)
    for (const key of [message, ...orders.map(keyOf)]) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}

/**
 * The arrivals of a failed run whose order is rare in passing runs, the rarest first. Empty without evidence.
 * @param count runs the scenario with the seeds 1, 2, 3 and so on. If it gives undefined, the runs so far must do
 * @param eventsMax no further run begins if it would probably take all of them together beyond this
 */
export async function rareOrdersIn(
  failed: Pick<RunRecord, 'trace' | 'states'>,
  count: (seed: string) => Promise<CountedRun | undefined>,
  eventsMax: number,
): Promise<RareOrder[]> {
  const arrivals = arrivalsIn(failed);
  const ofFailed = countsOf(arrivals);
  const passed: OrderCounts[] = [];
  const totalOf = (key: string) => passed.reduce((sum, counts) => sum + (counts.get(key) ?? 0), 0);
  const candidates = () =>
    arrivals.flatMap(({ message, host, event, orders }) =>
      orders.map((order) => {
        const passing = { runs: passed.length, messages: totalOf(message), alike: totalOf(keyOf(order)) };
        // The added 1 keeps an order from looking rare only because its kind of message is.
        const chance = (ofFailed.get(message)! * (passing.alike + 1)) / (passing.messages + 1);
        return { rare: { order, host, event, passing }, chance };
      }),
    );
  const isUndecided = () =>
    candidates().some(({ rare, chance }) => chance <= chanceMax || rare.passing.alike < alikeEnough);

  let [runs, events] = [0, 0];
  while (passed.length < passingRuns.max && isUndecided()) {
    const hardlyPasses = runs - passed.length >= failedPerPassingMax * (passed.length + 1);
    const runsNeeded = Math.max(1, passingRuns.min - passed.length);
    if (hardlyPasses || events + (runsNeeded * events) / Math.max(1, runs) > eventsMax) break;
    runs += 1;
    const { outcome, orderCounts } = (await count(String(runs))) ?? {};
    if (outcome === undefined || outcome.isAborted) break;
    events += outcome.events;
    if (outcome.verdict === 'passed' && orderCounts !== undefined) passed.push(orderCounts);
  }
  if (passed.length < passingRuns.min) return [];
  const rarestFirst = candidates()
    .filter(({ chance }) => chance <= chanceMax)
    .sort((left, right) => left.chance - right.chance)
    .map(({ rare }) => rare);
  return rarestFirst
    .filter(({ event }, at) => rarestFirst.findIndex((other) => other.event === event) === at)
    .slice(0, keptMax);
}
