/**
 * Searches for an order of overlapping operations that explains their answers. Trying an order means running the system, so the
 * search tries few: first the likeliest, then small changes to the best so far, and never one that begins like a refuted one.
 */

/** When an operation may have taken effect. It precedes another if its `end` is less than the `call` of the other. */
export interface Interval {
  readonly call: number;
  /** Infinite if its outcome is unknown. */
  readonly end: number;
  /** Whether an order may leave it out. */
  readonly isOptional: boolean;
  /** Whether the likeliest order does so. */
  readonly isUnlikely?: boolean | undefined;
  /** Its place in the likeliest order, as a time. Default: its end, or without one, its call. */
  readonly moment?: number;
}

/** Indexes of intervals. */
export type Order = readonly number[];

/** How well an order explains the answers. */
export interface Fit {
  /** The place in the order of the first wrong answer: its length if only the final state is wrong. Undefined if all are right. */
  readonly wrongAt: number | undefined;
  /** How much is wrong. It only guides the search. */
  readonly distance: number;
}

export interface OrderAttempt<F extends Fit> {
  readonly order: Order;
  readonly fit: F;
}

export type Search<F extends Fit> =
  | { readonly result: 'found'; readonly order: Order; readonly fit: F }
  /** `refuted`: no order fits. `too many`: there are more orders than may be tried. */
  | { readonly result: 'refuted' | 'too many'; readonly attempts: readonly OrderAttempt<F>[] };

/** @param attempt the answers up to a place in an order must not depend on what follows */
export async function findOrder<F extends Fit>(
  intervals: readonly Interval[],
  attempt: (order: Order) => Promise<F>,
  attemptsMax: number,
): Promise<Search<F>> {
  const orders = new Orders(intervals);
  const attempts: OrderAttempt<F>[] = [];
  for (
    let order: Order | undefined = likeliestOrder(intervals);
    order !== undefined;
    order = orders.next(attempts)
  ) {
    if (attempts.length >= attemptsMax) return { result: 'too many', attempts };
    const fit = await attempt(order);
    if (fit.wrongAt === undefined) return { result: 'found', order, fit };
    orders.refute(order, fit.wrongAt);
    attempts.push({ order, fit });
  }
  return { result: 'refuted', attempts };
}

function byMoment(intervals: readonly Interval[]): Order {
  return intervals
    .map(({ call, end, moment = Number.isFinite(end) ? end : call }, index) => ({ call, moment, index }))
    .sort((left, right) => left.moment - right.moment || left.call - right.call)
    .map(({ index }) => index);
}

export const likeliestOrder = (intervals: readonly Interval[]): Order =>
  byMoment(intervals).filter((index) => !intervals[index]!.isUnlikely);

/** A node in the tree of the orders that were tried. */
interface Prefix {
  readonly longer: Map<number, Prefix>;
  /** No order that begins like this fits. */
  isRefuted: boolean;
  /** The order that ends here does not fit. */
  wasTried: boolean;
}

const newPrefix = (): Prefix => ({ longer: new Map(), isRefuted: false, wasTried: false });

/** Changes to so many of the best attempts are tried before any other order. */
const startsMax = 8;

/** The orders that respect real time, and are not refuted yet. */
class Orders {
  readonly #intervals: readonly Interval[];
  readonly #all: Order;
  readonly #root = newPrefix();

  constructor(intervals: readonly Interval[]) {
    this.#intervals = intervals;
    this.#all = byMoment(intervals);
  }

  refute(order: Order, wrongAt: number): void {
    let prefix = this.#root;
    for (const index of order.slice(0, wrongAt + 1)) {
      if (!prefix.longer.has(index)) prefix.longer.set(index, newPrefix());
      prefix = prefix.longer.get(index)!;
    }
    prefix[wrongAt < order.length ? 'isRefuted' : 'wasTried'] = true;
  }

  next(attempts: readonly OrderAttempt<Fit>[]): Order | undefined {
    const least = Math.min(...attempts.map(({ fit }) => fit.distance));
    const best = attempts.filter(({ fit }) => fit.distance === least).slice(0, startsMax);
    for (const changesOf of [this.#toggles, this.#moves]) {
      for (const attempt of best) {
        for (const order of changesOf(attempt)) if (this.#isOpen(order) && this.#isLegal(order)) return order;
      }
    }
    return this.#firstOpen([], this.#all, this.#root);
  }

  /** The order without one of its optional operations, or with one more. */
  readonly #toggles = ({ order }: OrderAttempt<Fit>): Order[] =>
    this.#all
      .filter((index) => this.#intervals[index]!.isOptional)
      .map((index) => {
        if (order.includes(index)) return order.filter((other) => other !== index);
        return order.toSpliced(order.findLastIndex((other) => this.#precedes(other, index)) + 1, 0, index);
      });

  /** The order with one operation in another place, beginning with those just before the first wrong answer. */
  readonly #moves = ({ order, fit }: OrderAttempt<Fit>): Order[] =>
    order
      .slice(0, fit.wrongAt! + 1)
      .reverse()
      .flatMap((index) => {
        const rest = order.filter((other) => other !== index);
        const first = rest.findLastIndex((other) => this.#precedes(other, index)) + 1;
        const later = rest.findIndex((other) => this.#precedes(index, other));
        const places = (later < 0 ? rest.length : later) - first + 1;
        return Array.from({ length: places }, (_, offset) => rest.toSpliced(first + offset, 0, index));
      });

  /** Depth first. A prefix that was never tried always has a completion, so this only walks the tree. */
  #firstOpen(begun: Order, rest: Order, prefix: Prefix | undefined): Order | undefined {
    if (prefix?.isRefuted) return undefined;
    const required = rest.filter((index) => !this.#intervals[index]!.isOptional);
    for (const index of rest) {
      if (required.some((other) => this.#precedes(other, index))) continue;
      const after = rest.filter((other) => other !== index && !this.#precedes(other, index));
      const order = this.#firstOpen([...begun, index], after, prefix?.longer.get(index));
      if (order !== undefined) return order;
    }
    return required.length === 0 && !prefix?.wasTried ? begun : undefined;
  }

  #isOpen(order: Order): boolean {
    let prefix: Prefix | undefined = this.#root;
    for (const index of order) {
      prefix = prefix.longer.get(index);
      if (prefix === undefined) return true;
      if (prefix.isRefuted) return false;
    }
    return !prefix.wasTried;
  }

  #isLegal(order: Order): boolean {
    return order.every((index, at) => order.slice(at + 1).every((later) => !this.#precedes(later, index)));
  }

  #precedes(earlier: number, later: number): boolean {
    return this.#intervals[earlier]!.end < this.#intervals[later]!.call;
  }
}
