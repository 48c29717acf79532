/** From a history without a linearization to a few operations that have none on their own. */
import { endOf, type Operation } from '../history.ts';
import { illegal, type Model } from '../models/index.ts';
import { asOptional } from './earliest.ts';
import { type SearchBudget, type SearchResult, search } from './search.ts';

/**
 * Operations that have no linearization, even if every other operation of the history that changes the state may take
 * effect at any time after its call, or never. That is a weaker statement than the history, so the history has none
 * either.
 */
export interface IllegalCore {
  readonly operations: readonly Operation[];
  /** The number of other operations that change the state. */
  readonly others: number;
  /**
   * An operation in the core that leads to the same state whatever had returned before its call, so that those
   * operations could be left out.
   */
  readonly cut: Operation | undefined;
  /** Whether there is a linearization without any one of the operations. */
  readonly isMinimal: boolean;
  /** The search that failed to order the core. */
  readonly result: SearchResult;
}

/** A core of at most this size is not shrunk further. */
const smallSize = 3;

/**
 * Shrinks a history for which the search found no linearization. If more than three operations remain, it tries again
 * without the past of one that settles the state.
 * @throws RangeError if `result` is a linearization
 */
export function findCore(
  history: readonly Operation[],
  model: Model,
  result: SearchResult,
  budget: SearchBudget,
): IllegalCore {
  const last = result.frontier;
  if (last === undefined) throw new RangeError('a history with a linearization has no core');
  const known = knownAt(endOf(last), history, model);
  const core = shrink(known, result, [last], model, new Attempts(model, budget));
  return isSmall(core) ? core : smaller(core, coreAfterCut(known, last, model, budget));
}

/**
 * Verifies operations that an engine found to contradict each other, and shrinks them. If they have a linearization
 * with the help of others, the operations nearest in time join them, twice as many each time; if that fails too, it
 * tries without the past of an operation that settles the state. Undefined if the budget runs out before a contradiction is confirmed.
 */
export function coreAmong(
  history: readonly Operation[],
  conflict: readonly Operation[],
  model: Model,
  budget: SearchBudget,
): IllegalCore | undefined {
  const certain = conflict.filter(({ type }) => type === 'ok');
  const [last] = certain.toSorted((left, right) => endOf(right) - endOf(left));
  if (last === undefined) return undefined;
  const known = knownAt(endOf(last), history, model);
  const core = widened(known, certain, model, new Attempts(model, budget));
  if (core !== undefined && isSmall(core)) return core;
  const later = coreAfterCut(known, last, model, budget);
  return core === undefined ? later : smaller(core, later);
}

const isSmall = (core: IllegalCore): boolean => core.isMinimal && core.operations.length <= smallSize;

const smaller = (core: IllegalCore, other: IllegalCore | undefined): IllegalCore =>
  other !== undefined && other.operations.length < core.operations.length ? other : core;

/** The operations on a key, as far as a contradiction may need them. */
interface Known {
  /** Operations that took effect. */
  readonly certain: readonly Operation[];
  /** Operations that may have, with the outcome unknown. */
  readonly optional: readonly Operation[];
  /** The number of further optional operations, which cannot help to explain any answer. */
  readonly irrelevant: number;
}

function knownFrom(certain: readonly Operation[], others: readonly Operation[], model: Model): Known {
  const optional = others.filter((operation) => !model.isReadOnly(operation)).map(asOptional);
  const matters = model.mattering?.([...certain, ...optional]) ?? (() => true);
  const relevant = optional.filter(matters);
  return { certain, optional: relevant, irrelevant: optional.length - relevant.length };
}

/** What had been called by some time. What had not returned by then is optional. */
function knownAt(time: number, history: readonly Operation[], model: Model): Known {
  const called = history.filter(({ type, call }) => type !== 'fail' && call <= time);
  const hasReturned = (operation: Operation): boolean => endOf(operation) <= time;
  return knownFrom(
    called.filter(hasReturned),
    called.filter((operation) => !hasReturned(operation)),
    model,
  );
}

/** Searches that share a budget. Each gets at most half of what is left. */
class Attempts {
  readonly #model: Model;
  readonly #budget: SearchBudget;
  #steps: number;
  /** Whether the budget left an attempt undecided. */
  ranOut = false;

  constructor(model: Model, budget: SearchBudget) {
    this.#model = model;
    this.#budget = budget;
    this.#steps = Math.ceil(budget.steps / 2);
  }

  get isSpent(): boolean {
    return this.#steps <= 0;
  }

  /**
   * The failed search if the operations have no linearization; undefined if they have one, or if the budget ran out.
   */
  refute({ certain, optional }: Known): SearchResult | undefined {
    if (this.isSpent) {
      this.ranOut = true;
      return undefined;
    }
    const budget = { ...this.#budget, steps: Math.ceil(this.#steps / 2) };
    const history = [...certain, ...optional];
    const result = search(history, this.#model, budget);
    // To prepare a search also takes time.
    this.#steps -= result.steps + history.length;
    if (result.outcome === 'undecided') this.ranOut = true;
    return result.outcome === 'illegal' ? result : undefined;
  }
}

/**
 * Leaves out halves, quarters … and finally single operations, as long as the rest has no linearization. Operations
 * that may have changed the state become optional instead. `pinned` operations stay.
 */
function shrink(
  known: Known,
  failed: SearchResult,
  pinned: readonly Operation[],
  model: Model,
  attempts: Attempts,
): IllegalCore {
  let left = known;
  let result = failed;
  for (let size = Math.ceil(left.certain.length / 2); ; size = Math.ceil(size / 2)) {
    const before = left.certain.length;
    for (let at = 0; at < left.certain.length && !attempts.isSpent;) {
      const isOut = (operation: Operation, place: number): boolean =>
        place >= at && place < at + size && !pinned.includes(operation);
      const out = left.certain.filter(isOut);
      const writes = out.filter((operation) => !model.isReadOnly(operation)).map(asOptional);
      const rest: Known = {
        certain: left.certain.filter((operation, place) => !isOut(operation, place)),
        optional: [...left.optional, ...writes],
        irrelevant: left.irrelevant,
      };
      const refuted = out.length === 0 ? undefined : attempts.refute(rest);
      if (refuted === undefined) at += size;
      else [left, result] = [rest, refuted];
    }
    if (size <= 1 && left.certain.length === before) break;
  }
  return {
    operations: left.certain,
    others: left.optional.length + left.irrelevant,
    cut: undefined,
    isMinimal: !attempts.ranOut && !attempts.isSpent,
    result,
  };
}

const wideningsMax = 4;

/** The core of some operations and those nearest in time. */
function widened(
  { certain, optional, irrelevant }: Known,
  conflict: readonly Operation[],
  model: Model,
  attempts: Attempts,
): IllegalCore | undefined {
  const chosen = new Set(conflict);
  const begin = Math.min(...conflict.map(({ call }) => call));
  const distance = (operation: Operation): number =>
    chosen.has(operation) ? -1 : Math.max(0, begin - endOf(operation));
  const nearest = certain.toSorted(
    (left, right) => distance(left) - distance(right) || right.call - left.call,
  );
  for (let widening = 0; widening <= wideningsMax; widening++) {
    const size = chosen.size << widening;
    const known = knownFrom(nearest.slice(0, size), [...optional, ...nearest.slice(size)], model);
    const result = attempts.refute(known);
    if (result?.frontier !== undefined) {
      const all = { ...known, irrelevant: known.irrelevant + irrelevant };
      return shrink(all, result, [result.frontier], model, attempts);
    }
    if (size >= nearest.length) return undefined;
  }
  return undefined;
}

/**
 * A core among the operations after one that settles the state, such as an overwrite or a successful acquisition of a
 * lock. In a linearization, nothing after it depends on what came before it. So if the operations that were called after it returned cannot follow it, those that had returned before
 * it was called are not part of the contradiction.
 */
function coreAfterCut(
  known: Known,
  last: Operation,
  model: Model,
  budget: SearchBudget,
): IllegalCore | undefined {
  const attempts = new Attempts(model, budget);
  for (const cut of cutsBefore(last, known.certain, model)) {
    const later = known.certain.filter((operation) => operation === cut || operation.call > endOf(cut));
    const concurrent = known.certain.filter(
      (operation) => operation !== cut && operation.call <= endOf(cut) && endOf(operation) >= cut.call,
    );
    const after = knownFrom(later, [...known.optional, ...concurrent], model);
    const result = attempts.refute(after);
    if (result !== undefined) {
      const all = { ...after, irrelevant: after.irrelevant + known.irrelevant };
      return { ...shrink(all, result, [last, cut], model, attempts), cut };
    }
    if (attempts.isSpent) return undefined;
  }
  return undefined;
}

/** The last operation before another one that settles the state, the second to last, the fourth to last, and so on. */
function* cutsBefore(last: Operation, certain: readonly Operation[], model: Model): Generator<Operation> {
  const settles = (operation: Operation): boolean =>
    model.isOverwrite(operation) ||
    (model.settles?.(operation) === true && model.step(model.initial, operation) !== illegal);
  const cuts = certain
    .filter((operation) => endOf(operation) < last.call && settles(operation))
    .sort((left, right) => right.call - left.call);
  for (let distance = 1; distance <= cuts.length; distance *= 2) yield cuts[distance - 1]!;
}
