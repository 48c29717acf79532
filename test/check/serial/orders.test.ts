/** The search for an order, against trying every one. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { findOrder, type Interval, type Order } from '../../../sim/check/serial/orders.ts';

/** An operation on a register that maps its value to another. Answers are the value before. */
interface Step extends Interval {
  readonly factor: number;
  readonly answer: number | undefined;
}

const steps = fc.array(
  fc
    .record({
      call: fc.nat(8),
      lasts: fc.option(fc.nat(5), { freq: 4 }),
      isOptional: fc.boolean(),
      factor: fc.nat(2),
      answer: fc.option(fc.nat(2), { nil: undefined, freq: 2 }),
    })
    .map(({ lasts, ...step }): Step => ({ ...step, end: step.call + (lasts ?? Number.POSITIVE_INFINITY) })),
  { maxLength: 5 },
);

function wrongAt(all: readonly Step[], order: Order, final: number): number | undefined {
  let value = 0;
  for (const [place, index] of order.entries()) {
    const { factor, answer = value } = all[index]!;
    if (answer !== value) return place;
    value = (value * factor + 1) % 3;
  }
  return value === final ? undefined : order.length;
}

const isLegal = (all: readonly Step[], order: Order): boolean =>
  all.every(({ isOptional }, index) => isOptional || order.includes(index)) &&
  order.every((earlier, at) => order.slice(at + 1).every((later) => all[later]!.end >= all[earlier]!.call));

const arrangements = (items: Order): Order[] => [
  [],
  ...items.flatMap((first) =>
    arrangements(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
  ),
];

test('an order is found if and only if one exists, and no attempt is illegal or already refuted', async () => {
  const results = new Set<string>();
  const property = fc.asyncProperty(steps, fc.nat(2), async (all, final) => {
    const refuted: string[] = [];
    const attempt = async (order: Order) => {
      const [at, text] = [wrongAt(all, order, final), `${order.join('')}.`];
      expect(isLegal(all, order) && !refuted.some((prefix) => text.startsWith(prefix))).toBe(true);
      refuted.push(text.slice(0, (at ?? 0) + 1));
      return { wrongAt: at, distance: order.length - (at ?? 0) };
    };
    const { result } = await findOrder(all, attempt, 1000);
    const exists = arrangements([...all.keys()]).some(
      (order) => isLegal(all, order) && wrongAt(all, order, final) === undefined,
    );
    expect(result).toBe(exists ? 'found' : 'refuted');
    results.add(result);
  });
  await fc.assert(property, { numRuns: 600, seed: 1 });
  expect(results.size).toBe(2);
});

test('the search gives up at its limit', async () => {
  const together = Array.from({ length: 5 }, () => ({ call: 0, end: 1, isOptional: false }));
  const search = await findOrder(together, async () => ({ wrongAt: 5, distance: 1 }), 7);
  expect(search).toMatchObject({ result: 'too many', attempts: { length: 7 } });
});
