/**
 * FIFO queues whose values are each enqueued once, in time n log n.
 *
 * After Henzinger, Sezgin & Vafeiadis, *Aspect-Oriented Linearizability Proofs* (CONCUR 2013, theorem 1): a complete
 * history of such a queue is linearizable unless a value is dequeued that was never enqueued, or twice, or before it
 * was enqueued; or a was enqueued before b and yet b was dequeued before a; or a dequeue found the queue empty
 * although at every time between its call and its return some value was certainly inside.
 *
 * An enqueue of unknown outcome took effect if its value was dequeued, and may be ignored otherwise. A dequeue of
 * unknown outcome may have taken any one missing value, at any time after its call. If values that were never
 * dequeued violate a rule, each of them needs one such dequeue that was called before a later value was out; the
 * value with the earliest deadline gets the one with the earliest call. Together with dequeues that found the queue
 * empty, this may leave a history undecided.
 */

import { endOf, type Operation } from '../../history.ts';
import { show } from '../../plain.ts';
import { calledAt, named, returnedAt } from '../../wording.ts';
import { type EngineDecision, type Illegal, illegalBecause, type LinearizabilityEngine } from '../engine.ts';
import { containerEngine, intervalOf, type ValueInterval } from './intervals.ts';
import { ascending, firstAtLeast } from './order.ts';
import { ValueNumbers } from './values.ts';

const namedMax = 6;

export const queueEngine: LinearizabilityEngine = {
  name: 'queue',
  models: ['queue'],
  judge(history, model) {
    if ((model.initial as readonly unknown[]).length > 0) {
      return { verdict: 'undecided', reason: 'the queue is not empty at the start' };
    }
    const values = new ValueNumbers();
    /** By value. */
    const visits: { enqueue: Operation; dequeue?: Operation }[] = [];
    let repeated: Operation | undefined;
    for (const operation of history) {
      if (operation.f !== 'enqueue') continue;
      if (values.number(operation.value) < visits.length) repeated = operation;
      else visits.push({ enqueue: operation });
    }
    const empty: Operation[] = [];
    const unknownCalls: number[] = [];
    for (const operation of history) {
      const { f, type, output, call } = operation;
      if (f !== 'dequeue') continue;
      if (type !== 'ok') unknownCalls.push(call);
      else if (output === null || output === undefined) empty.push(operation);
      else {
        const visit = visits[values.find(output)];
        if (visit === undefined) {
          const why = `${named(operation)} took out a value that was never enqueued`;
          return illegalBecause('never-enqueued', why, [operation]);
        }
        if (visit.dequeue === undefined) visit.dequeue = operation;
        else if (repeated === undefined) return dequeuedTwice(visit.enqueue, visit.dequeue, operation);
      }
    }
    if (repeated !== undefined) {
      return { verdict: 'undecided', reason: `${show(repeated.value)} is enqueued more than once` };
    }
    const intervals: ValueInterval[] = [];
    for (const { enqueue, dequeue } of visits) {
      if (dequeue === undefined && enqueue.type !== 'ok') continue;
      if (dequeue !== undefined && endOf(dequeue) < enqueue.call) return dequeuedTooEarly(enqueue, dequeue);
      intervals.push(intervalOf(enqueue, dequeue));
    }
    return judgeIntervals(
      intervals,
      empty,
      unknownCalls.sort((left, right) => left - right),
    );
  },
};

/** Queues to which some values are added several times. */
export const repeatingQueueEngine: LinearizabilityEngine = {
  ...containerEngine(
    'queue',
    'enqueue',
    (all, empty) => judgeIntervals(all, empty, []).verdict === 'linearizable',
  ),
  name: 'repeating queue',
};

function dequeuedTwice(enqueue: Operation, left: Operation, right: Operation): Illegal {
  const why =
    `${named(left)}, which returned at ${returnedAt(left)}, and ${named(right)}, which returned at ` +
    `${returnedAt(right)}, took out the same value, which ` +
    'was enqueued only once';
  return illegalBecause('dequeued-twice', why, [enqueue, left, right]);
}

function dequeuedTooEarly(enqueue: Operation, dequeue: Operation): Illegal {
  const why =
    `${named(dequeue)} returned at ${returnedAt(dequeue)}, before ${named(enqueue)} was called at ` +
    `${calledAt(enqueue)}`;
  return illegalBecause('dequeued-before-enqueued', why, [enqueue, dequeue]);
}

function judgeIntervals(
  all: readonly ValueInterval[],
  empty: readonly Operation[],
  unknownCalls: readonly number[],
): EngineDecision {
  const taken = all.filter(({ take }) => take !== undefined);
  const left = all.filter(({ take }) => take === undefined);
  const certain = overtaken(taken) ?? emptyWhileFull(taken, empty);
  if (certain !== undefined) return certain;
  if (left.length === 0) return { verdict: 'linearizable' };
  const rest = overtaken(all) ?? emptyWhileFull(all, empty);
  if (rest === undefined) return { verdict: 'linearizable' };
  if (unknownCalls.length === 0) return rest;
  const skipped = tooFewDequeues(taken, left, unknownCalls);
  if (skipped !== undefined) return skipped;
  // The missing values have been matched with dequeues that may have taken them; but those need not suit the dequeues
  // that found nothing.
  if (empty.length === 0) return { verdict: 'linearizable' };
  return { verdict: 'undecided', reason: 'dequeues of unknown outcome may have emptied the queue' };
}

/** A value that was enqueued after another one, and was out before that can have been taken. */
function overtaken(intervals: readonly ValueInterval[]): Illegal | undefined {
  const byBegin = [...ascending(Float64Array.from(intervals, ({ begin }) => begin))].map(
    (at) => intervals[at]!,
  );
  let enqueued = 0;
  /** Among the values that were enqueued earlier, the one whose dequeue was called last. */
  let slowest: ValueInterval | undefined;
  for (const at of ascending(Float64Array.from(intervals, ({ call }) => call))) {
    const later = intervals[at]!;
    for (
      let next = byBegin[enqueued];
      next !== undefined && next.begin < later.call;
      next = byBegin[++enqueued]
    ) {
      if (slowest === undefined || next.end > slowest.end) slowest = next;
    }
    if (slowest === undefined || later.take === undefined || later.gone >= slowest.end) continue;
    const { put: enqueue, take: dequeue } = slowest;
    const fate =
      dequeue === undefined
        ? `${show(enqueue.value)} was never taken out`
        : `${named(dequeue)} was not called until ${calledAt(dequeue)}`;
    const why =
      `${enqueuedFirst(enqueue, later.put)}; but ${named(later.take)} returned at ` +
      `${returnedAt(later.take)}, and ${fate}`;
    const operations = [enqueue, later.put, dequeue, later.take].filter(
      (operation) => operation !== undefined,
    );
    return illegalBecause(dequeue === undefined ? 'skipped' : 'overtaken', why, operations);
  }
  return undefined;
}

const enqueuedFirst = (first: Operation, second: Operation): string =>
  `${named(first)} had returned at ${returnedAt(first)}, before ${named(second)} was called at ${calledAt(second)}`;

/** A dequeue that found nothing although some value was inside the whole time. */
function emptyWhileFull(
  intervals: readonly ValueInterval[],
  empty: readonly Operation[],
): Illegal | undefined {
  const inside = intervals
    .filter(({ begin, end }) => begin < end)
    .sort((left, right) => left.begin - right.begin);
  // Intervals that overlap in more than a point, joined.
  const periods: { readonly begin: number; end: number }[] = [];
  for (const { begin, end } of inside) {
    const last = periods.at(-1);
    if (last !== undefined && begin < last.end) last.end = Math.max(last.end, end);
    else periods.push({ begin, end });
  }
  const begins = Float64Array.from(periods, ({ begin }) => begin);
  for (const dequeue of empty) {
    const period = periods[firstAtLeast(begins, dequeue.call) - 1];
    if (period === undefined || period.end <= endOf(dequeue)) continue;
    const cover = coverOf(dequeue, inside);
    const values = cover.slice(0, namedMax).map(({ value }) => show(value));
    const why =
      `${named(dequeue)}, called at ${calledAt(dequeue)} and returned at ${returnedAt(dequeue)}, found ` +
      `the queue empty; but some value was inside the whole time: ` +
      `${values.join(', then ')}${cover.length > values.length ? ' and others' : ''}`;
    const operations = cover
      .flatMap((interval) => [interval.put, interval.take])
      .filter((operation) => operation !== undefined);
    return illegalBecause('empty-while-full', why, [dequeue, ...operations]);
  }
  return undefined;
}

/** A few intervals that cover the time of a dequeue: of those that began in time, always the one that ended last. */
function coverOf(dequeue: Operation, inside: readonly ValueInterval[]): ValueInterval[] {
  const cover: ValueInterval[] = [];
  let until = dequeue.call;
  let best: ValueInterval | undefined;
  for (const interval of inside) {
    if (best !== undefined && interval.begin >= until) {
      cover.push(best);
      until = best.end;
      best = undefined;
      if (until > endOf(dequeue)) return cover;
    }
    if (interval.end > until && (best === undefined || interval.end > best.end)) best = interval;
  }
  if (best !== undefined) cover.push(best);
  return cover;
}

/** More values are missing than dequeues of unknown outcome can have taken in time. */
function tooFewDequeues(
  taken: readonly ValueInterval[],
  left: readonly ValueInterval[],
  unknownCalls: readonly number[],
): Illegal | undefined {
  // The values that were taken, by call; and from each on, the one that was out first.
  const byCall = taken.toSorted((first, right) => first.call - right.call);
  const calls = Float64Array.from(byCall, ({ call }) => call);
  const soonest: ValueInterval[] = [];
  for (const [back, interval] of byCall.toReversed().entries()) {
    const at = byCall.length - 1 - back;
    const other = soonest[at + 1];
    soonest[at] = other === undefined || interval.gone < other.gone ? interval : other;
  }
  /** Missing values, each with the one that was enqueued later and out first. */
  const overtakes = left.flatMap((missing) => {
    let from = firstAtLeast(calls, missing.begin);
    while (calls[from] === missing.begin) from++;
    const later = soonest[from];
    return later === undefined ? [] : [{ missing, later }];
  });
  overtakes.sort((first, right) => first.later.gone - right.later.gone);
  for (const [place, { missing, later }] of overtakes.entries()) {
    const call = unknownCalls[place];
    if ((call !== undefined && call <= later.gone) || later.take === undefined) continue;
    const why =
      `${enqueuedFirst(missing.put, later.put)}; but ${named(later.take)} returned at ` +
      `${returnedAt(later.take)}, and no operation is known to have taken ` +
      `${show(missing.put.value)} out: too few dequeues of unknown outcome had been called by then ` +
      `for all values that are missing`;
    return illegalBecause('skipped', why, [missing.put, later.put, later.take]);
  }
  return undefined;
}
