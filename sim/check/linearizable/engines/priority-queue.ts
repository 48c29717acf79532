/**
 * Priority queues, in time n log n if it is known which operation removed which value.
 *
 * A value can be removed only at a moment at which no smaller one is certainly inside, and nothing can be found at a
 * moment at which no value is. That is also sufficient. Take a linearization without the greatest value, and such a
 * moment for that value. Every other interval can be moved to one side of this moment as a whole: to the side on which it
 * lies in any case, or to either if it does not have to cover the moment. Since the rest remains a correct sequence
 * if whole intervals are left out, each side is one, and the greatest value can be removed in between. It can be put in
 * at any time before, because it never comes before another value. The same goes for finding nothing. So values can
 * be added one by one, from small to great; cf. Lee & Mathur, *Efficient Decrease-and-Conquer Linearizability
 * Monitoring* (arXiv 2410.04581).
 */
import { endOf } from '../../history.ts';
import { Covered } from './covered.ts';
import { containerEngine } from './intervals.ts';

export const priorityQueueEngine = containerEngine('priority-queue', 'insert', (intervals, empty) => {
  const covered = new Covered([
    ...intervals.flatMap(({ call, begin, end }) => [begin, end, Math.max(call, end)]),
    ...empty.map(({ call }) => call),
  ]);
  const rising = intervals.toSorted((left, right) => (left.value as number) - (right.value as number));
  for (let from = 0, to = 0; from < rising.length; from = to) {
    // Equal values do not keep each other inside.
    while (to < rising.length && rising[to]!.value === rising[from]!.value) to++;
    for (const { call, end, gone } of rising.slice(from, to)) {
      if (end !== Number.POSITIVE_INFINITY && !covered.hasGap(Math.max(call, end), gone)) return false;
    }
    for (const { begin, end } of rising.slice(from, to)) covered.cover(begin, end);
  }
  return empty.every((operation) => covered.hasGap(operation.call, endOf(operation)));
});
