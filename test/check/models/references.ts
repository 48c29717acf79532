/** References for all models, each as short as possible. */
import type { Random } from '../random.ts';
import type { Reference } from './reference.ts';

const values = 3;
const oneOf = (random: Random, fs: readonly string[]): string => fs[random(fs.length)]!;
const valueOrNull = (random: Random): number | null => random(values + 1) || null;

type Cell = number | null;

function cell(name: string, fs: readonly string[], wrongOneIn: number): Reference<Cell> {
  return {
    name,
    initial: null,
    answers(stored, { f, value }) {
      if (f === 'read' || f === 'get') return [[stored, stored]];
      if (f === 'write' || f === 'put') return [[undefined, value as Cell]];
      if (f === 'delete') return [[undefined, null]];
      const [from, to] = value as [Cell, Cell];
      return stored === from ? [[true, to]] : [[false, stored]];
    },
    ask(random) {
      const f = oneOf(random, fs);
      if (f === 'cas') return { f, value: [valueOrNull(random), 1 + random(values)] };
      return f === 'write' || f === 'put' ? { f, value: 1 + random(values) } : { f };
    },
    lie: (random, { f }) => (f === 'cas' ? random(2) === 0 : valueOrNull(random)),
    violation: [{ f: fs[0]!, output: 99 }],
    isOpaque: true,
    wrongOneIn,
  };
}

const appendKv: Reference<string> = {
  name: 'append-kv',
  initial: '',
  answers(text, { f, value }) {
    if (f === 'get') return [[text, text]];
    return [[undefined, f === 'put' ? `${value}` : text + value]];
  },
  ask(random) {
    const f = oneOf(random, ['get', 'get', 'put', 'append']);
    return f === 'get' ? { f } : { f, value: oneOf(random, ['a', 'b', 'ab', '']) };
  },
  lie: (random) => oneOf(random, ['', 'a', 'b', 'ab', 'ba', 'aab']),
  violation: [{ f: 'get', output: 'never written' }],
  wrongOneIn: 3,
};

type Two = readonly [x: Cell, y: Cell];

const multiRegister: Reference<Two> = {
  name: 'multi-register',
  initial: [null, null],
  answers([x, y], { f, value }) {
    if (f === 'txn') {
      const now = { x, y };
      const answer = (value as ['r' | 'w', 'x' | 'y', Cell][]).map(([what, key, written]) => {
        if (what === 'w') now[key] = written;
        return [what, key, now[key]];
      });
      return [[answer, [now.x, now.y]]];
    }
    if (f === 'read') {
      const pairs = { x: ['x', x], y: ['y', y] };
      return [[(value as ('x' | 'y')[]).map((key) => pairs[key]), [x, y]]];
    }
    const written = Object.fromEntries(value as [string, Cell][]);
    return [[undefined, ['x' in written ? written.x! : x, 'y' in written ? written.y! : y]]];
  },
  ask(random) {
    const keys = [['x'], ['y'], ['x', 'y'], ['y', 'x']][random(4)]!;
    if (random(3) === 0) {
      const steps = keys.map((key) => (random(2) === 0 ? ['r', key, null] : ['w', key, valueOrNull(random)]));
      return { f: 'txn', value: steps };
    }
    if (random(2) === 0) return { f: 'read', value: keys };
    return { f: 'write', value: keys.map((key) => [key, valueOrNull(random)]) };
  },
  lie: (random, { f, value }) =>
    f === 'txn'
      ? (value as unknown[][]).map(([what, key, written]) => [
          what,
          key,
          what === 'w' ? written : valueOrNull(random),
        ])
      : (value as string[]).map((key) => [key, valueOrNull(random)]),
  violation: [{ f: 'read', value: ['x'], output: [['x', 99]] }],
  wrongOneIn: 3,
};

const counter: Reference<number> = {
  name: 'counter',
  initial: 0,
  answers(sum, { f, value }) {
    if (f === 'read') return [[sum, sum]];
    const amount = value === undefined ? 1 : (value as number);
    return [[undefined, f === 'decrement' ? sum - amount : sum + amount]];
  },
  ask(random) {
    const f = oneOf(random, ['read', 'read', 'add', 'increment', 'decrement']);
    if (f === 'read' || (f !== 'add' && random(2) === 0)) return { f };
    return { f, value: random(5) - 2 };
  },
  lie: (random) => random(5) - 1,
  violation: [{ f: 'read', output: 1_000_000 }],
  wrongOneIn: 2,
};

function set(name: string, fs: readonly string[], wrongOneIn: number): Reference<readonly number[]> {
  return {
    name,
    initial: [],
    answers(elements, { f, value }) {
      const element = value as number;
      const others = elements.filter((other) => other !== element);
      const isThere = others.length < elements.length;
      if (f === 'read') return [[elements, elements]];
      if (f === 'contains') return [[isThere, elements]];
      const after = f === 'add' ? [...others, element] : others;
      // Two answers are allowed: whether the set changed, or the element itself, which reveals nothing.
      return [
        [f === 'add' ? !isThere : isThere, after],
        [element, after],
      ];
    },
    ask(random) {
      const f = oneOf(random, fs);
      return f === 'read' ? { f } : { f, value: 1 + random(values) };
    },
    lie: (random, { f }) =>
      f === 'read' ? [1, 2, 3].filter(() => random(2) === 0) : f === 'contains' ? random(2) === 0 : true,
    isSame: (answer, output) =>
      JSON.stringify(Array.isArray(answer) ? answer.toSorted() : answer) ===
      JSON.stringify(Array.isArray(output) ? output.toSorted() : output),
    violation: [{ f: 'read', output: [99] }],
    isOpaque: true,
    wrongOneIn,
  };
}

/** @param enter inserts a value; the first value leaves first */
function line(
  name: string,
  put: string,
  take: string,
  enter: (line: readonly number[], value: number) => readonly number[],
): Reference<readonly number[]> {
  return {
    name,
    initial: [],
    answers(waiting, { f, value }) {
      if (f === put) return [[undefined, enter(waiting, value as number)]];
      const [first, ...others] = waiting;
      return [[first ?? null, others]];
    },
    ask: (random) => (random(2) === 0 ? { f: put, value: 1 + random(values) } : { f: take }),
    lie: valueOrNull,
    violation: [{ f: take, output: 99 }],
    isOpaque: name !== 'priority-queue',
    wrongOneIn: 2,
  };
}

const appendList: Reference<readonly number[]> = {
  name: 'append-list',
  initial: [],
  answers: (list, { f, value }) =>
    f === 'read' ? [[list, list]] : [[undefined, [...list, value as number]]],
  ask: (random) => (random(2) === 0 ? { f: 'read' } : { f: 'append', value: 1 + random(values) }),
  lie: (random) => Array.from({ length: random(3) }, () => 1 + random(values)),
  violation: [{ f: 'read', output: [99] }],
  isOpaque: true,
  wrongOneIn: 2,
};

const twice: Reference['violation'] = [
  { f: 'acquire', output: true },
  { f: 'acquire', output: true },
];

const mutex: Reference<boolean> = {
  name: 'mutex',
  initial: false,
  answers(isHeld, { f }) {
    if (f === 'acquire') return isHeld ? [[false, true]] : [[true, true]];
    return isHeld ? [[undefined, false]] : [];
  },
  ask: (random) => ({ f: oneOf(random, ['acquire', 'release']) }),
  lie: (random) => random(2) === 0,
  violation: twice,
  wrongOneIn: 1,
};

/** The state lists the holder once for each acquisition. */
const reentrantMutex: Reference<readonly number[]> = {
  name: 'reentrant-mutex',
  initial: [],
  answers(holders, { f, process }) {
    const isFree = holders.every((holder) => holder === process);
    if (f === 'acquire') return isFree ? [[true, [...holders, process]]] : [[false, holders]];
    return isFree && holders.length > 0 ? [[undefined, holders.slice(1)]] : [];
  },
  ask: (random) => ({ f: oneOf(random, ['acquire', 'release']) }),
  lie: (random) => random(2) === 0,
  violation: [{ f: 'release' }],
  wrongOneIn: 2,
};

const readWriteLock: Reference<{ readonly readers: number; readonly isWritten: boolean }> = {
  name: 'read-write-lock',
  initial: { readers: 0, isWritten: false },
  answers(state, { f }) {
    const { readers, isWritten } = state;
    if (f === 'acquire-read')
      return isWritten ? [[false, state]] : [[true, { readers: readers + 1, isWritten }]];
    if (f === 'acquire-write')
      return isWritten || readers > 0 ? [[false, state]] : [[true, { readers, isWritten: true }]];
    if (f === 'release-read') return readers > 0 ? [[undefined, { readers: readers - 1, isWritten }]] : [];
    return isWritten ? [[undefined, { readers, isWritten: false }]] : [];
  },
  ask: (random) => ({
    f: oneOf(random, ['acquire-read', 'acquire-read', 'acquire-write', 'release-read', 'release-write']),
  }),
  lie: (random) => random(2) === 0,
  violation: [
    { f: 'acquire-write', output: true },
    { f: 'acquire-read', output: true },
  ],
  wrongOneIn: 2,
};

/** Tokens are tenths, so that between two whole tokens there is room for those of unknown acquisitions. */
const fencingLock: Reference<{ readonly isHeld: boolean; readonly tenths: number }> = {
  name: 'fencing-lock',
  initial: { isHeld: false, tenths: 0 },
  answers({ isHeld, tenths }, { f }) {
    if (f === 'release') return isHeld ? [[undefined, { isHeld: false, tenths }]] : [];
    if (isHeld) return [[false, { isHeld, tenths }]];
    return above(tenths).map((next) => [next / 10, { isHeld: true, tenths: next }]);
  },
  ask: (random) => ({ f: oneOf(random, ['acquire', 'acquire', 'release']) }),
  lie: (random) => (random(4) === 0 ? false : 1 + random(2)),
  violation: [
    { f: 'acquire', output: 1000 },
    { f: 'acquire', output: 1001 },
  ],
  operationsMax: 6,
  wrongOneIn: 2,
};

const above = (tenths: number): number[] => Array.from({ length: 25 }, (_, at) => tenths + 1 + at);

const semaphore: Reference<number> = {
  name: 'semaphore',
  initial: 1,
  answers(left, { f }) {
    if (f === 'acquire') return left > 0 ? [[true, left - 1]] : [[false, left]];
    return left < 1 ? [[undefined, left + 1]] : [];
  },
  ask: (random) => ({ f: oneOf(random, ['acquire', 'release']) }),
  lie: (random) => random(2) === 0,
  violation: twice,
  wrongOneIn: 1,
};

const uniqueIds: Reference<readonly number[]> = {
  name: 'unique-ids',
  initial: [],
  answers(issued) {
    const left = Array.from({ length: 70 }, (_, at) => at).filter((id) => !issued.includes(id));
    return left.slice(0, 8).map((id) => [id, [...issued, id].toSorted((first, right) => first - right)]);
  },
  ask: () => ({ f: 'generate' }),
  lie: (random) => random(5),
  violation: [
    { f: 'generate', output: 1000 },
    { f: 'generate', output: 1000 },
  ],
  isOpaque: true,
  operationsMax: 6,
  wrongOneIn: 3,
};

/** Ids are tenths, as for `fencingLock`. */
const risingIds: Reference<number> = {
  name: 'rising-ids',
  initial: 0,
  answers: (tenths) => above(tenths).map((next) => [next / 10, next]),
  ask: () => ({ f: 'generate' }),
  lie: (random) => (1 + random(20)) / 10,
  violation: [
    { f: 'generate', output: 1000 },
    { f: 'generate', output: 999 },
  ],
  operationsMax: 6,
  wrongOneIn: 3,
};

export const references: readonly Reference[] = [
  cell('register', ['read', 'write'], 2),
  cell('cas-register', ['read', 'write', 'cas'], 2),
  cell('kv', ['get', 'put', 'delete', 'cas'], 2),
  appendKv,
  multiRegister,
  counter,
  set('set', ['read', 'contains', 'add', 'add', 'remove'], 3),
  set('grow-only-set', ['read', 'add'], 3),
  line('queue', 'enqueue', 'dequeue', (waiting, value) => [...waiting, value]),
  line('stack', 'push', 'pop', (waiting, value) => [value, ...waiting]),
  line('priority-queue', 'insert', 'remove-min', (waiting, value) => [...waiting, value].toSorted()),
  appendList,
  mutex,
  reentrantMutex,
  readWriteLock,
  fencingLock,
  semaphore,
  uniqueIds,
  risingIds,
];
