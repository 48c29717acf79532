import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { endOf, type Operation } from '../../../sim/check/history.ts';
import { casRegister, kv, linearizable, type Model, register } from '../../../sim/check/index.ts';
import { search } from '../../../sim/check/linearizable/search.ts';
import { hasLinearization, randomHistory, type Shape } from '../brute-force.ts';
import { casesOf } from '../random.ts';
import { timeline } from '../timeline.ts';
import { violationsOf } from '../violations.ts';

const verdictOf = (model: Model, picture: string): string => linearizable(timeline(picture), model).verdict;

describe('the search agrees with brute force', () => {
  const shapes: readonly [Model, readonly string[], wrongOneIn: number][] = [
    [register, ['read', 'write'], 1],
    [casRegister, ['read', 'write', 'cas'], 1],
    [kv, ['get', 'put', 'delete', 'cas'], 1],
    [casRegister, ['read', 'cas'], 2],
  ];
  const count = casesOf(6000);
  test.each(shapes)('on random small histories: %#', { timeout: 60_000 }, (model, functions, wrongOneIn) => {
    let broken = 0;
    let withUnknown = 0;
    for (let seed = 0; seed < count; seed++) {
      const shape: Shape = {
        operations: 3 + (seed % 5),
        processes: 2 + (seed % 4),
        values: 3,
        functions,
        unknownOneIn: [0, 3, 5, 2][seed % 4]!,
        wrongOneIn: wrongOneIn + (seed % 3),
      };
      const history = randomHistory(seed, shape);
      if (history.some((operation) => operation.type === 'info')) withUnknown++;
      const expected = hasLinearization(history) ? 'linearizable' : 'illegal';
      if (expected === 'illegal') broken++;
      const { outcome, order } = search(history, model, { steps: 1e6, words: 1e6 });
      if (outcome !== expected) {
        expect.fail(`seed ${seed}: ${outcome}, but it is ${expected}: ${JSON.stringify(history)}`);
      }
      if (outcome === 'linearizable') expectLinearization(order, history);
    }
    expect(broken / count).toBeGreaterThan(0.3);
    expect(broken / count).toBeLessThan(0.7);
    expect(withUnknown / count).toBeGreaterThan(0.3);
  });

  /** It contains every certain operation once, respects real time, and is legal as a sequence. */
  function expectLinearization(order: readonly Operation[], history: readonly Operation[]): void {
    expect(new Set(order).size).toBe(order.length);
    for (const operation of history) if (operation.type === 'ok') expect(order).toContain(operation);
    order.forEach((operation, at) => {
      expect(order.slice(at + 1).some((later) => endOf(later) < operation.call)).toBe(false);
    });
    const sequence = order.map((operation, at) => ({ ...operation, call: at, return: at + 0.5 }));
    const certain = sequence.map(
      (operation): Operation =>
        operation.type === 'ok' ? operation : { ...operation, type: 'ok', output: undefined },
    );
    expect(hasLinearization(certain)).toBe(true);
  }
});

describe('a register', () => {
  test('a read returns the last write', () => {
    expect(verdictOf(register, 'c1: [write 1] [write 2] [read -> 2]')).toBe('passed');
    expect(verdictOf(register, 'c1: [write 1] [write 2] [read -> 1]')).toBe('failed');
  });
  test('the initial value is null, unless the model says otherwise', () => {
    expect(verdictOf(register, 'c1: [read -> null] [write 1]')).toBe('passed');
    expect(verdictOf(register, 'c1: [read -> 1] [write 1]')).toBe('failed');
    expect(linearizable(timeline('c1: [read -> 0]'), { ...register, initial: 0 }).verdict).toBe('passed');
  });
  test('a read during a write may return the old value or the new one', () => {
    const during = (value: number) => `
      c1: [write 1] [write 2          ]
      c2:              [read -> ${value}]`;
    expect(verdictOf(register, during(1))).toBe('passed');
    expect(verdictOf(register, during(2))).toBe('passed');
    expect(verdictOf(register, during(3))).toBe('failed');
  });
  test('after a read of the new value, no later read returns the old one', () => {
    expect(
      verdictOf(
        register,
        `
        c1: [write 1] [write 2                       ]
        c2:            [read -> 2] [read -> 1]`,
      ),
    ).toBe('failed');
  });
  test('an operation that returns at the same time as another is called is concurrent with it', () => {
    /** The second operation is called when the first one returns. */
    const touching = (history: readonly Operation[]): Operation[] =>
      history.map((operation, at) =>
        at === 1 ? { ...operation, call: history[0]?.return ?? 0 } : operation,
      );
    for (const picture of ['c1: [write 1] [read -> null]', 'c1: [write 1] [write 2] [read -> 1]']) {
      expect(verdictOf(register, picture)).toBe('failed');
      expect(linearizable(touching(timeline(picture)), register).verdict).toBe('passed');
    }
  });
  test('a write of unknown outcome takes effect at any time after its call, or never', () => {
    expect(verdictOf(register, 'c1: [write 1 ?]\nc2:              [read -> null] [read -> 1]')).toBe(
      'passed',
    );
    expect(verdictOf(register, 'c1: [write 1 ?]\nc2:              [read -> null] [read -> null]')).toBe(
      'passed',
    );
    expect(verdictOf(register, 'c1: [write 1 ?]\nc2:              [read -> 1] [read -> null]')).toBe(
      'failed',
    );
    expect(verdictOf(register, 'c1:                [write 1 ?]\nc2: [read -> 1]')).toBe('failed');
  });
  test('a write that failed never takes effect', () => {
    expect(verdictOf(register, 'c1: [write 1 !] [read -> null]')).toBe('passed');
    expect(verdictOf(register, 'c1: [write 1 !] [read -> 1]')).toBe('failed');
  });
  test('each unknown write can take effect only once', () => {
    const reads = (writes: string) => `
      c1: ${writes}
      c2:                              [read -> 1] [write 2] [read -> 1] [write 3] [read -> 1]`;
    expect(verdictOf(register, reads('[write 1 ?]'))).toBe('failed');
    expect(verdictOf(register, reads('[write 1 ?]\n      c3: [write 1 ?]'))).toBe('failed');
    expect(verdictOf(register, reads('[write 1 ?]\n      c3: [write 1 ?]\n      c4: [write 1 ?]'))).toBe(
      'passed',
    );
  });
  test('lists and objects are compared deeply', () => {
    expect(verdictOf(register, 'c1: [write [1,{"a":2,"b":3}]] [read -> [1,{"b":3,"a":2}]]')).toBe('passed');
    expect(verdictOf(register, 'c1: [write [1,{"a":2,"b":3}]] [read -> [1,{"b":2,"a":2}]]')).toBe('failed');
    expect(verdictOf(register, 'c1: [write "[1]"] [read -> [1]]')).toBe('failed');
  });
});

describe('a register with compare-and-set', () => {
  test('cas succeeds exactly if the expected value is stored', () => {
    expect(verdictOf(casRegister, 'c1: [write 1] [cas 1 2 -> true] [read -> 2]')).toBe('passed');
    expect(verdictOf(casRegister, 'c1: [write 1] [cas 3 2 -> true]')).toBe('failed');
    expect(verdictOf(casRegister, 'c1: [write 1] [cas 3 2 -> false] [read -> 1]')).toBe('passed');
    expect(verdictOf(casRegister, 'c1: [write 1] [cas 1 2 -> false]')).toBe('failed');
  });
  test('of two cas that expect the same value, only one succeeds', () => {
    const both = (second: boolean) => `
      c1: [write 1] [cas 1 2 -> true]
      c2:            [cas 1 3 -> ${second}]`;
    expect(verdictOf(casRegister, both(false))).toBe('passed');
    expect(verdictOf(casRegister, both(true))).toBe('failed');
  });
  test('a cas of unknown outcome takes effect only if the expected value is stored', () => {
    const unknown = (value: number) => `
      c1: [write 1] [cas 1 2 ?]
      c2:                           [read -> ${value}]`;
    expect(verdictOf(casRegister, unknown(1))).toBe('passed');
    expect(verdictOf(casRegister, unknown(2))).toBe('passed');
    expect(verdictOf(casRegister, 'c1: [write 1] [cas 3 2 ?]\nc2:                     [read -> 2]')).toBe(
      'failed',
    );
  });
});

describe('a key-value store', () => {
  test('keys are independent', () => {
    expect(verdictOf(kv, 'c1: [put x 1] [get y -> null] [get x -> 1]')).toBe('passed');
    expect(verdictOf(kv, 'c1: [put x 1] [get y -> 1]')).toBe('failed');
  });
  test('keys that are missing or deleted read as null', () => {
    expect(
      verdictOf(kv, 'c1: [put x 1] [delete x] [get x -> null] [cas x null 2 -> true] [get x -> 2]'),
    ).toBe('passed');
    expect(verdictOf(kv, 'c1: [put x 1] [delete x] [get x -> 1]')).toBe('failed');
    expect(verdictOf(kv, 'c1: [put x 1] [delete x ?]\nc2:                         [get x -> null]')).toBe(
      'passed',
    );
  });
  test('there is one violation for each failed key', () => {
    const verdict = linearizable(timeline('c1: [get x -> 1] [get y -> 2] [get z -> null]'), kv);
    expect(violationsOf(verdict).map(({ about }) => about.key)).toEqual(['x', 'y']);
  });
});

describe('the verdict does not depend on', () => {
  const shape: Shape = {
    operations: 12,
    processes: 4,
    values: 3,
    functions: ['read', 'write', 'cas'],
    unknownOneIn: 6,
    wrongOneIn: 12,
  };
  const verdict = (history: readonly Operation[]): string => linearizable(history, casRegister).verdict;
  const renamed = (value: unknown): unknown =>
    Array.isArray(value) ? value.map(renamed) : typeof value === 'number' ? `value ${value}` : value;
  const changes: readonly [string, (operation: Operation) => Operation][] = [
    [
      'the names of values',
      (operation) => ({ ...operation, value: renamed(operation.value), output: renamed(operation.output) }),
    ],
    [
      'the names of processes',
      (operation) => ({ ...operation, process: 1000 - operation.process, client: `c${operation.process}` }),
    ],
    ['the unit and the origin of time', (operation) => shifted(operation, (position) => position * 10 - 77)],
    ['the key, if there is only one', (operation) => ({ ...operation, key: 'x' })],
  ];
  const shifted = (operation: Operation, move: (position: number) => number): Operation => ({
    ...operation,
    call: move(operation.call),
    return: operation.return === null ? null : move(operation.return),
  });
  test.each(changes)('%s', async (_, change) => {
    const seen = new Set<string>();
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const history = randomHistory(seed, shape);
        seen.add(verdict(history));
        expect(verdict(history.map(change))).toBe(verdict(history));
      }),
      { seed: 1, numRuns: 300 },
    );
    expect(seen).toEqual(new Set(['passed', 'failed']));
  });
  test('the order in which operations are listed', async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const history = randomHistory(seed, shape);
        expect(verdict(history.toReversed())).toBe(verdict(history));
      }),
      { seed: 2, numRuns: 300 },
    );
  });
  test('whether operations take longer, if it passed', async () => {
    await fc.assert(
      fc.property(fc.integer(), (seed) => {
        const history = randomHistory(seed, { ...shape, wrongOneIn: 0 });
        const longer = history.map((operation, at) =>
          at % 2 ? { ...operation, call: operation.call - 3 } : shifted(operation, (position) => position),
        );
        expect(verdict(longer)).toBe('passed');
      }),
      { seed: 3, numRuns: 300 },
    );
  });
});
