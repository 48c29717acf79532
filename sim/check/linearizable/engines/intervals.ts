/**
 * Values that are put into a container and taken out of it. If a value was put in several times, or takes of unknown
 * outcome may have removed some, it is not known which take removed what: then all possibilities are tried, up to a
 * limit.
 *
 * A put of unknown outcome took effect if its value was taken. Otherwise it may be ignored, since a value can be left
 * out together with its take.
 */
import { getOrCreate } from '../../collections.ts';
import { endOf, type Operation } from '../../history.ts';
import { canonical } from '../../plain.ts';
import { calledAt, named } from '../../wording.ts';
import { type EngineDecision, illegalBecause, type LinearizabilityEngine } from '../engine.ts';
import { smallest } from './smallest.ts';

/** The time that a value spent in the container. */
export interface ValueInterval {
  readonly value: unknown;
  readonly put: Operation;
  /** Undefined if no operation is known to have taken it out. */
  readonly take: Operation | undefined;
  /** The call of the value's put. Before that, the value was not in the container. */
  readonly call: number;
  /**
   * The value was certainly in the container from `begin` to `end`. There is no such time unless `begin` is less than
   * `end`.
   */
  readonly begin: number;
  readonly end: number;
  /** The return of the value's take, after which it was no longer in the container. Infinite if it was never taken. */
  readonly gone: number;
}

/**
 * Whether there is a linearization, if it is known which take removed what; undefined if the budget ran out.
 * @param empty takes that found nothing
 */
type Fits = (intervals: readonly ValueInterval[], empty: readonly Operation[]) => boolean | undefined;

/** The takes that may have removed several values. */
const openMax = 40;
/** The intervals to look at in all attempts to match them. More take longer than a general search. */
const matchingMax = 100_000;
/** Like `matchingMax`, for all attempts to explain a contradiction with fewer operations. */
const shrinkingMax = 2_000_000;

export function containerEngine(model: string, put: string, fits: Fits): LinearizabilityEngine {
  return {
    name: model,
    models: [model],
    judge(history, { initial }) {
      if ((initial as readonly unknown[]).length > 0) {
        return { verdict: 'undecided', reason: 'the collection is not empty at the start' };
      }
      const isPossible = possible(history, put, fits, matchingMax);
      if (isPossible === undefined) {
        return {
          verdict: 'undecided',
          reason: 'there are too many ways to match values with their removals',
        };
      }
      return isPossible ? { verdict: 'linearizable' } : contradiction(history, put, fits);
    },
  };
}

/** Values can be left out, with all operations on them, as long as the rest is impossible. */
function contradiction(history: readonly Operation[], put: string, fits: Fits): EngineDecision {
  const groups = Map.groupBy(history, (operation) => {
    const { f, type, value, output } = operation;
    if (f === put) return canonical(value);
    return type === 'ok' && !isEmpty(operation) ? canonical(output) : operation;
  });
  let work = shrinkingMax;
  const conflict = smallest([...groups.values()], (some) => {
    const operations = some.flat();
    work -= operations.length;
    return work > 0 && possible(operations, put, fits, matchingMax) === false;
  }).flat();
  const takes = conflict.filter(({ f, type }) => f !== put && type === 'ok');
  const last = takes.reduce((left, right) => (endOf(left) > endOf(right) ? left : right), takes[0]!);
  const why = `no order of the operations lets ${named(last)}, called at ${calledAt(last)}, return that`;
  return illegalBecause('no-order', why, conflict);
}

const isEmpty = ({ output }: Operation): boolean => output === null || output === undefined;

function possible(
  history: readonly Operation[],
  put: string,
  fits: Fits,
  budget: number,
): boolean | undefined {
  const byValue = new Map<string, { readonly puts: Operation[]; readonly takes: Operation[] }>();
  const empty: Operation[] = [];
  const unknownTakes: Operation[] = [];
  for (const operation of history) {
    const isPut = operation.f === put;
    if (!isPut && operation.type !== 'ok') unknownTakes.push(operation);
    else if (!isPut && isEmpty(operation)) empty.push(operation);
    else {
      const value = canonical(isPut ? operation.value : operation.output);
      const ofValue = getOrCreate(byValue, value, () => ({ puts: [], takes: [] }));
      ofValue[isPut ? 'puts' : 'takes'].push(operation);
    }
  }
  /** The take that belongs to each put. */
  const taken = new Map<Operation, Operation>();
  /** Takes that may have removed any of several values. */
  const open: { readonly take: Operation; readonly puts: readonly Operation[] }[] = [];
  for (const { puts, takes } of byValue.values()) {
    if (takes.length > puts.length) return false;
    const [only, ...others] = puts;
    for (const take of takes) {
      // The last one first: that is the best guess for a stack, and as good as any for others.
      if (others.length > 0) open.push({ take, puts: puts.toReversed() });
      else if (only!.call > endOf(take)) return false;
      else taken.set(only!, take);
    }
  }
  const puts = [...byValue.values()].flatMap((entry) => entry.puts);
  const attempt = (): boolean | undefined => {
    const intervals = puts
      .filter((operation) => operation.type === 'ok' || taken.has(operation))
      .map((operation) => intervalOf(operation, taken.get(operation)));
    return fits(intervals, empty);
  };
  if (open.length === 0 && unknownTakes.length === 0) return attempt();
  if (open.length + unknownTakes.length > openMax) return undefined;
  const certain = puts.filter(({ type }) => type === 'ok');
  const choices = [
    ...open,
    // A take of unknown outcome may also have removed nothing.
    ...unknownTakes.map((take) => ({ take, puts: [undefined, ...certain] })),
  ];
  let left = budget;
  const choose = (at: number): boolean => {
    const choice = choices[at];
    if (choice === undefined) {
      left -= puts.length;
      const isFitting = attempt();
      if (isFitting === undefined) left = 0;
      return isFitting === true;
    }
    for (const operation of choice.puts) {
      if (left <= 0) return false;
      if (operation === undefined) {
        if (choose(at + 1)) return true;
      } else if (!taken.has(operation) && operation.call <= endOf(choice.take)) {
        taken.set(operation, choice.take);
        if (choose(at + 1)) return true;
        taken.delete(operation);
      }
    }
    return false;
  };
  return choose(0) || (left > 0 ? false : undefined);
}

export const intervalOf = (put: Operation, take: Operation | undefined): ValueInterval => ({
  value: put.value,
  put,
  take,
  call: put.call,
  begin: endOf(put),
  end: take?.call ?? Number.POSITIVE_INFINITY,
  gone: take === undefined ? Number.POSITIVE_INFINITY : endOf(take),
});
