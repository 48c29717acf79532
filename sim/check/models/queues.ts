/**
 * Containers from which values are taken in a fixed order: first in, first out; last in, first out; smallest first.
 */
import { canonical, same, show } from '../plain.ts';
import { defineModel, illegal, isNothing, type Model } from './model.ts';

interface Discipline {
  readonly name: string;
  readonly about: string;
  /** The functions that add and remove a value. */
  readonly put: string;
  readonly take: string;
  /** Describes why a value cannot be added; undefined if it can. */
  problem?(value: unknown): string | undefined;
  /** Whether the order of additions does not matter. */
  readonly isSorted?: boolean;
  /** The contents after a value was added; the next one to be taken comes first. */
  add(contents: readonly unknown[], value: unknown): readonly unknown[];
}

function container({ name, about, put, take, problem, isSorted = false, add }: Discipline): Model {
  return defineModel({
    name,
    about,
    initial: [],
    vocabulary: {
      [put]: 'the value to add, which is not null; the answer is ignored',
      [take]: 'no value; returns the value that it removed, or null if there was none',
    },
    problem({ f, value }) {
      if (f !== put) return undefined;
      return isNothing(value) ? 'it needs a value other than null' : problem?.(value);
    },
    step(state, { f, value, output, type }) {
      const contents = state as readonly unknown[];
      if (f === put) return add(contents, value);
      if (type === 'ok' && !same(contents[0], output)) return illegal;
      return contents.length === 0 ? state : contents.slice(1);
    },
    isReadOnly: ({ f, output, type }) => f === take && type === 'ok' && isNothing(output),
    // A value that no client received is still inside, or was taken by an operation of unknown outcome: both may be
    // left out.
    mattering(history) {
      const taken = new Set<string>();
      for (const { f, type, output } of history) {
        if (f === take && type === 'ok') taken.add(canonical(output));
      }
      return ({ f, value }) => f === take || taken.has(canonical(value));
    },
    commute: (left, right) => isSorted && left.f === put && right.f === put,
    why(state, { output }) {
      const [next] = state as readonly unknown[];
      const expected = next === undefined ? `the ${name} was empty` : `${show(next)} was next`;
      return `${isNothing(output) ? 'found nothing' : `returned ${show(output)}`} although ${expected}`;
    },
  });
}

export const queue: Model = container({
  name: 'queue',
  about: 'A first-in-first-out queue; a dequeue from an empty queue returns null.',
  put: 'enqueue',
  take: 'dequeue',
  add: (contents, value) => [...contents, value],
});

export const stack: Model = container({
  name: 'stack',
  about: 'A last-in-first-out stack; a pop from an empty stack returns null.',
  put: 'push',
  take: 'pop',
  add: (contents, value) => [value, ...contents],
});

export const priorityQueue: Model = container({
  name: 'priority-queue',
  about: 'A collection of numbers from which the smallest is taken; taking from an empty one returns null.',
  put: 'insert',
  take: 'remove-min',
  isSorted: true,
  problem: (value) => (Number.isFinite(value) ? undefined : `it needs a number, not ${show(value)}`),
  add(contents, value) {
    const greater = contents.findIndex((other) => (other as number) > (value as number));
    return greater === -1 ? [...contents, value] : contents.toSpliced(greater, 0, value);
  },
});
