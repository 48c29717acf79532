/** Sequential objects that clients ask at random. */
import type { Random } from '../../random.ts';

export interface SequentialObject {
  /** The next request. It may depend on the state, but does not change it. */
  ask(random: Random): { readonly f: string; readonly value?: unknown; readonly process?: number };
  /** Changes the state, and returns the correct answer; undefined for none. */
  answer(f: string, value: unknown, process: number): unknown;
  /** A plausible answer, which may be wrong. */
  lie(f: string, value: unknown, random: Random): unknown;
}

const oneOf = <T>(random: Random, list: readonly T[]): T => list[random(list.length)]!;

/**
 * @param fresh the next value to write
 * @param guess a value that a read may wrongly return, or a cas may expect
 */
function register(
  random: Random,
  functions: readonly string[],
  fresh: () => unknown,
  guess: () => unknown,
  initial: unknown,
): SequentialObject {
  let stored = initial;
  return {
    ask() {
      const f = oneOf(random, functions);
      if (f === 'cas') return { f, value: [random(2) === 0 ? stored : guess(), fresh()] };
      return f === 'put' || f === 'write' ? { f, value: fresh() } : { f };
    },
    answer(f, value) {
      if (f === 'get' || f === 'read') return stored;
      if (f !== 'cas') {
        stored = f === 'delete' ? null : value;
        return undefined;
      }
      const [from, to] = value as unknown[];
      if (from !== stored) return false;
      stored = to;
      return true;
    },
    lie: (f) => (f === 'cas' ? random(2) === 0 : f === 'get' || f === 'read' ? guess() : undefined),
  };
}

/** A register to which 1, 2, 3 … are written. One write in `repeatOneIn` (0 for none) repeats an earlier value. */
export function numberedRegister(
  random: Random,
  functions: readonly string[],
  repeatOneIn = 0,
): SequentialObject {
  let written = 0;
  const fresh = (): number =>
    repeatOneIn > 0 && random(repeatOneIn) === 0 ? 1 + random(written + 1) : ++written;
  const recent = (): unknown => Math.max(0, written + 1 - random(5)) || null;
  return register(random, functions, fresh, recent, null);
}

/** A register to which a few values are written repeatedly. */
export function repeatingRegister(
  random: Random,
  functions: readonly string[],
  values: number,
  initial: unknown = null,
): SequentialObject {
  const known: unknown[] = [initial];
  const fresh = (): unknown => {
    known.push(1 + random(values));
    return known.at(-1);
  };
  return register(random, functions, fresh, () => oneOf(random, known), initial);
}

export function queueObject(random: Random, takeOneIn = 2): SequentialObject {
  const waiting: unknown[] = [];
  let last = 0;
  return {
    ask: () => (random(takeOneIn) === 0 ? { f: 'dequeue' } : { f: 'enqueue', value: ++last }),
    answer(f, value) {
      if (f === 'dequeue') return waiting.shift() ?? null;
      waiting.push(value);
      return undefined;
    },
    lie: (f) => (f === 'dequeue' ? random(last + 2) || null : undefined),
  };
}

const functionsOf = {
  queue: ['enqueue', 'dequeue'],
  stack: ['push', 'pop'],
  'priority-queue': ['insert', 'remove-min'],
} as const;

/**
 * A stack, a queue, or a queue from which the smallest number is taken.
 * @param repeatOneIn one in this many values is an earlier one; 0 for none
 */
export function container(random: Random, kind: keyof typeof functionsOf, repeatOneIn = 0): SequentialObject {
  const [put, take] = functionsOf[kind];
  const inside: number[] = [];
  const given: number[] = [];
  const fresh = (): number => {
    const repeated = repeatOneIn > 0 && given.length > 0 && random(repeatOneIn) === 0;
    // Priorities do not rise with time.
    const value = repeated
      ? oneOf(random, given)
      : kind !== 'priority-queue'
        ? given.length + 1
        : (given.length * 7919) % 100_003;
    given.push(value);
    return value;
  };
  return {
    ask: () => (random(2) === 0 ? { f: take } : { f: put, value: fresh() }),
    answer(f, value) {
      if (f === take) return inside.shift() ?? null;
      if (kind === 'stack') inside.unshift(value as number);
      else inside.push(value as number);
      if (kind === 'priority-queue') inside.sort((a, b) => a - b);
      return undefined;
    },
    lie: (f) =>
      f === take ? (random(4) === 0 ? null : (given[random(given.length + 1)] ?? null)) : undefined,
  };
}

export interface SetShape {
  readonly functions: readonly string[];
  /** The elements are 1, 2, … up to this one. */
  readonly elements: number;
  /** Whether `add` and `remove` answer if they changed anything. */
  readonly isAnswered: boolean;
}

export function setObject(random: Random, { functions, elements, isAnswered }: SetShape): SequentialObject {
  const inside = new Set<unknown>();
  const hasAnswer = (f: string): boolean => f === 'contains' || isAnswered;
  return {
    ask() {
      const f = oneOf(random, functions);
      return f === 'read' ? { f } : { f, value: 1 + random(elements) };
    },
    answer(f, value) {
      const isThere = inside.has(value);
      if (f === 'read') return [...inside];
      if (f === 'add') inside.add(value);
      if (f === 'remove') inside.delete(value);
      return hasAnswer(f) ? isThere !== (f === 'add') : undefined;
    },
    lie: (f) =>
      f === 'read' ? [...inside].filter(() => random(3) > 0) : hasAnswer(f) ? random(2) === 0 : undefined,
  };
}

/** A list, or a set that is read as a whole, which gets the elements 1, 2, 3 … */
export function growingObject(random: Random, adding: 'append' | 'add', readOneIn = 2): SequentialObject {
  const list: number[] = [];
  let last = 0;
  return {
    ask: () => (random(readOneIn) === 0 ? { f: 'read' } : { f: adding, value: ++last }),
    answer(f, value) {
      if (f === 'read') return [...list];
      list.push(value as number);
      return undefined;
    },
    lie(f) {
      if (f !== 'read') return undefined;
      return random(4) === 0 ? list.toReversed() : list.slice(0, random(list.length + 1));
    },
  };
}

/** Mostly, a free lock is acquired and a held one released. */
export function mutexObject(random: Random, isHeldInitially = false): SequentialObject {
  let isHeld = isHeldInitially;
  return {
    ask: () => ({ f: random(5) > 0 === isHeld ? 'release' : 'acquire' }),
    answer(f) {
      if (f === 'release') {
        isHeld = false;
        return undefined;
      }
      if (isHeld) return false;
      isHeld = true;
      return true;
    },
    lie: (f) => (f === 'release' ? undefined : random(2) === 0),
  };
}

export function counterObject(random: Random, amount: number, initial = 0): SequentialObject {
  let sum = initial;
  return {
    ask: () => (random(2) === 0 ? { f: 'read' } : { f: 'add', value: amount }),
    answer(f, value) {
      if (f === 'read') return sum;
      sum += value as number;
      return undefined;
    },
    lie: (f) => (f === 'read' ? sum + (random(5) - 2) * amount : undefined),
  };
}

export function idGenerator(random: Random): SequentialObject {
  let last = 0;
  return {
    ask: () => ({ f: 'generate' }),
    answer: () => ++last,
    lie: () => 1 + random(last),
  };
}
