import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { type EventHandle, EventQueue } from '../../../sim/engine/kernel/event-queue.ts';

type Step =
  | { readonly do: 'push'; readonly timeUs: number; readonly tie: number }
  | { readonly do: 'pop' }
  /** Cancels by any earlier handle, which may no longer be valid. */
  | { readonly do: 'cancel'; readonly which: number };

interface Pending {
  readonly timeUs: number;
  readonly tie: number;
  readonly number: number;
}

const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 4,
    arbitrary: fc.record({
      do: fc.constant('push' as const),
      // Few different times and ties, so that many events are equal.
      timeUs: fc.oneof(fc.nat(8), fc.nat(2 ** 40)),
      tie: fc.oneof(fc.nat(2), fc.constant(2 ** 32 - 1)),
    }),
  },
  { weight: 3, arbitrary: fc.record({ do: fc.constant('pop' as const) }) },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('cancel' as const), which: fc.nat() }) },
);

/** The same queue as a sorted array. */
class SortedArray {
  pending: Pending[] = [];
  #pushed = 0;

  push(timeUs: number, tie: number): number {
    this.pending.push({ timeUs, tie, number: this.#pushed });
    this.pending.sort(
      (left, right) => left.timeUs - right.timeUs || left.tie - right.tie || left.number - right.number,
    );
    this.#pushed += 1;
    return this.#pushed - 1;
  }

  cancel(number: number): boolean {
    const before = this.pending.length;
    this.pending = this.pending.filter((event) => event.number !== number);
    return this.pending.length < before;
  }
}

test('events are ordered by (time, tie, insertion), whichever are cancelled', async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 1, maxLength: 300, size: 'max' }), (steps) => {
      const queue = new EventQueue(2);
      const reference = new SortedArray();
      const handles: EventHandle[] = [];
      for (const next of steps) {
        if (next.do === 'push') {
          const number = reference.push(next.timeUs, next.tie);
          handles.push(queue.push(next.timeUs, next.tie, number % 256, number, number - 1, { number }));
        } else if (next.do === 'cancel' && handles.length > 0) {
          const number = next.which % handles.length;
          assert.equal(queue.cancel(handles[number]!), reference.cancel(number));
        } else if (next.do === 'pop') checkPop(queue, reference);
        // With `expect`, these comparisons would take most of the time.
        assert.equal(queue.size, reference.pending.length);
        assert.equal(queue.nextUs, reference.pending[0]?.timeUs ?? Number.POSITIVE_INFINITY);
      }
      while (reference.pending.length > 0) checkPop(queue, reference);
      expect(queue.pop()).toBe(false);
      expect(new Set(handles).size).toBe(handles.length);
    }),
    { numRuns: 500, seed: 1 },
  );
});

function checkPop(queue: EventQueue, reference: SortedArray): void {
  const first = reference.pending.shift();
  assert.equal(queue.pop(), first !== undefined);
  if (first === undefined) return;
  const { timeUs, number } = first;
  const { kind, subject, cause, payload } = queue;
  assert.deepEqual(
    { timeUs: queue.timeUs, kind, subject, cause, payload },
    {
      timeUs,
      kind: number % 256,
      subject: number,
      cause: number - 1,
      payload: { number },
    },
  );
}

test('a handle does not refer to a later event that reuses the slot', () => {
  const queue = new EventQueue();
  const first = queue.push(1, 0, 0, 0, 0, 'first');
  queue.pop();
  const second = queue.push(2, 0, 0, 0, 0, 'second');
  expect(queue.cancel(first)).toBe(false);
  expect(queue.size).toBe(1);
  expect(queue.cancel(second)).toBe(true);
  expect(queue.cancel(second)).toBe(false);
  expect(queue.pop()).toBe(false);
});

test('0 and unknown handles refer to no event', () => {
  const queue = new EventQueue();
  queue.push(1, 0, 0, 0, 0, undefined);
  for (const handle of [0, 1, 2 ** 24 + 1, 2 ** 50]) expect(queue.cancel(handle)).toBe(false);
  expect(queue.size).toBe(1);
});

test('100,000 pending events keep their order', () => {
  const queue = new EventQueue(1);
  for (let i = 0; i < 100_000; i += 1) queue.push(Math.imul(i, 0x9e3779b1) >>> 8, i % 3, 0, i, 0, undefined);
  let lastUs = -1;
  let count = 0;
  while (queue.pop()) {
    assert.ok(queue.timeUs >= lastUs);
    lastUs = queue.timeUs;
    count += 1;
  }
  expect(count).toBe(100_000);
});

test('the payload of a popped or cancelled event can be garbage-collected', () => {
  const queue = new EventQueue();
  const handle = queue.push(1, 0, 0, 0, 0, { big: true });
  queue.cancel(handle);
  queue.push(2, 0, 0, 0, 0, undefined);
  queue.pop();
  expect(queue.payload).toBeUndefined();
});

test('events that are brought forward keep their order, and can still be cancelled', () => {
  const queue = new EventQueue();
  const handles = [500, 100, 900, 300, 200].map((timeUs, tie) => queue.push(timeUs, tie, 0, 1, 0, timeUs));
  queue.push(50, 0, 0, 2, 0, 'other');
  expect(queue.bringForward((_, subject) => subject === 1, 600, 10)).toBe(5);
  queue.cancel(handles[4]!);
  const popped = [];
  while (queue.pop()) popped.push(`${queue.payload} at ${queue.timeUs}`);
  expect(popped).toEqual(['100 at 10', '300 at 10', '500 at 10', 'other at 50', '900 at 300']);
});
