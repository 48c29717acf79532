/** Compares the orders in which the messages of a failed run have arrived with those of passing runs. */
import type { Outcome } from '../../run/outcome.ts';
import type { ArrivalOrder, RareOrder } from '../../search/shrink/rare-order.ts';
import { type Arrival, arrivalsIn, type ComparedRecord } from './orders.ts';

/** How many messages have arrived, by their kind, and how many in each order, by `keyOf`. */
export type OrderCounts = ReadonlyMap<string, number>;

/** A recorded run whose record has been reduced to its counts. */
export interface CountedRun {
  readonly outcome: Pick<Outcome, 'verdict' | 'events' | 'isAborted'>;
  readonly orderCounts?: OrderCounts | undefined;
}

/**
 * An order is rare if a run with as many messages as the failed one would have it by chance at most this often.
 * Shrinking crowds messages around the restarts that it keeps, so those need stronger evidence.
 */
const chanceMax = { restart: 0.01, other: 0.1 };
/** Fewer passing runs are no evidence, and more add little. */
const passingRuns = { min: 3, max: 20 };
/** All runs together take no more events than this. */
const eventsMax = 100_000;
/** After this many failed runs for each passing one, and as many more, the scenario hardly ever passes. */
const failedPerPassingMax = 4;
/** Once passing runs have had an order this often, further runs will hardly change its rate. */
const alikeEnough = 5;
/** A counterexample shows few of the arrivals, so more are kept than it marks. */
const keptMax = 12;

const keyOf = (order: ArrivalOrder): string =>
  `${order.message}\n${order.type}\n${'field' in order ? order.field : 'by' in order ? order.by : ''}`;

export const orderCountsIn = (record: ComparedRecord): OrderCounts => countsOf(arrivalsIn(record));

function countsOf(arrivals: readonly Arrival[]): OrderCounts {
  const counts = new Map<string, number>();
  for (const { message, orders } of arrivals)
    for (const key of [message, ...orders.map(keyOf)]) counts.set(key, (counts.get(key) ?? 0) + 1);
  return counts;
}

/** The runs with which a failure may be compared. */
export interface ComparisonBudget {
  /** The seeds that a sweep has seen pass. They come first. */
  readonly passedSeeds: readonly string[];
  /** How many events the further seeds 1, 2, 3 … may have in all. */
  readonly furtherEvents: number;
  /** How many events a run is expected to have, until one has ended. */
  readonly runEvents: number;
}

/**
 * The arrivals of a failed run whose order is rare in passing runs, the rarest first. Empty without evidence.
 * @param count runs the scenario with a seed. If it gives undefined, the runs so far must do
 */
export async function rareOrdersIn(
  failed: ComparedRecord,
  count: (seed: string) => Promise<CountedRun | undefined>,
  budget: ComparisonBudget,
): Promise<RareOrder[]> {
  const comparison = new Comparison(arrivalsIn(failed));
  const known = [...budget.passedSeeds];
  let [runs, events, furtherEvents, lastNumber] = [0, 0, 0, 0];
  const furtherSeed = (): string => {
    lastNumber += 1;
    return budget.passedSeeds.includes(String(lastNumber)) ? furtherSeed() : String(lastNumber);
  };
  while (comparison.runs < passingRuns.max && comparison.isUndecided) {
    const runEvents = runs === 0 ? budget.runEvents : events / runs;
    const runsNeeded = Math.max(1, passingRuns.min - comparison.runs);
    const isAffordable =
      events + runsNeeded * runEvents <= eventsMax &&
      furtherEvents + (runsNeeded - known.length) * runEvents <= budget.furtherEvents;
    const hardlyPasses = runs - comparison.runs >= failedPerPassingMax * (comparison.runs + 1);
    if (!isAffordable || hardlyPasses) break;
    const isFurther = known.length === 0;
    const { outcome, orderCounts } = (await count(known.shift() ?? furtherSeed())) ?? {};
    if (outcome === undefined || outcome.isAborted) break;
    runs += 1;
    events += outcome.events;
    if (isFurther) furtherEvents += outcome.events;
    if (outcome.verdict === 'passed' && orderCounts !== undefined) comparison.add(orderCounts);
  }
  return comparison.runs < passingRuns.min ? [] : comparison.rarest.slice(0, keptMax);
}

/** The orders of a failed run, and how often the passing runs so far have had them. */
class Comparison {
  runs = 0;
  readonly #arrivals: readonly Arrival[];
  readonly #ofFailed: OrderCounts;
  readonly #ofPassed = new Map<string, number>();

  constructor(arrivals: readonly Arrival[]) {
    this.#arrivals = arrivals;
    this.#ofFailed = countsOf(arrivals);
  }

  add(counts: OrderCounts): void {
    this.runs += 1;
    for (const [key, count] of counts) this.#ofPassed.set(key, (this.#ofPassed.get(key) ?? 0) + count);
  }

  /** Whether any order is rare, or may yet turn out to be. */
  get isUndecided(): boolean {
    return this.#all.some((each) => this.#isRare(each) || each.passing.alike < alikeEnough);
  }

  /** The rarest order of each arrival that has a rare one. */
  get rarest(): RareOrder[] {
    const rare = this.#all
      .filter((each) => this.#isRare(each))
      .sort((left, right) => this.#chanceOf(left) - this.#chanceOf(right));
    return [...Map.groupBy(rare, ({ event }) => event).values()].map(([first]) => first!);
  }

  get #all(): RareOrder[] {
    const countOf = (key: string) => this.#ofPassed.get(key) ?? 0;
    return this.#arrivals.flatMap(({ message, host, event, orders }) =>
      orders.map((order) => {
        const passing = { runs: this.runs, messages: countOf(message), alike: countOf(keyOf(order)) };
        return { order, host, event, passing };
      }),
    );
  }

  #isRare(candidate: RareOrder): boolean {
    return this.#chanceOf(candidate) <= chanceMax[candidate.order.type === 'restart' ? 'restart' : 'other'];
  }

  /** The added 1 keeps an order from looking rare only because its kind of message is. */
  #chanceOf({ order, passing: { messages, alike } }: RareOrder): number {
    return (this.#ofFailed.get(order.message)! * (alike + 1)) / (messages + 1);
  }
}
