/**
 * Stacks, if it is known which operation removed which value. The time is n log n for a stack of limited depth.
 *
 * - A value whose push and pop overlap can be pushed and popped at once, whatever else is inside. It does not matter.
 * - At a moment at which no value is certainly inside, the stack may be empty: every interval can be moved to one side of
 *   it as a whole, as in priority-queue.ts. So the values on either side can be judged separately.
 * - In between, the stack is never empty. So one value remains at the bottom the whole time: it was called before the
 *   first of the others had to be inside, and was out after the last. If there is such a value, it may as well be the
 *   bottom, and then does not matter to the others. If there is none, there is no linearization.
 *
 * Cf. Lee & Mathur, *Efficient Decrease-and-Conquer Linearizability Monitoring* (arXiv 2410.04581).
 */
import { endOf } from '../../history.ts';
import { Covered } from './covered.ts';
import { containerEngine, type ValueInterval } from './intervals.ts';

const workMax = 50_000_000;

export const stackEngine = containerEngine('stack', 'push', (intervals, empty) => {
  if (intervals.some(({ call, gone }) => call > gone)) return false;
  const inside = intervals
    .filter(({ begin, end }) => begin < end)
    .sort((left, right) => left.begin - right.begin);
  if (empty.length > 0) {
    const covered = new Covered([
      ...inside.flatMap(({ begin, end }) => [begin, end]),
      ...empty.map(({ call }) => call),
    ]);
    for (const { begin, end } of inside) covered.cover(begin, end);
    if (!empty.every((operation) => covered.hasGap(operation.call, endOf(operation)))) return false;
  }
  let work = 0;
  const waiting = periodsOf(inside);
  for (let period = waiting.pop(); period !== undefined; period = waiting.pop()) {
    work += period.length;
    if (work > workMax) return undefined;
    const begin = period[0]!.begin;
    const end = period.reduce((latest, interval) => Math.max(latest, interval.end), begin);
    // If several can be the bottom, the others can follow on top of it.
    const others = period.filter(({ call, gone }) => call > begin || gone < end);
    if (others.length === period.length) return false;
    waiting.push(...periodsOf(others));
  }
  return true;
});

/** Splits intervals, sorted by their start, at the moments at which none of them is certainly inside. */
function periodsOf(intervals: readonly ValueInterval[]): ValueInterval[][] {
  const periods: ValueInterval[][] = [];
  let until = Number.NEGATIVE_INFINITY;
  for (const interval of intervals) {
    if (interval.begin < until) periods.at(-1)!.push(interval);
    else periods.push([interval]);
    until = Math.max(until, interval.end);
  }
  return periods;
}
