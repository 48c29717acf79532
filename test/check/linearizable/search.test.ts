import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type History, illegal, type Model, type Operation, register } from '../../../sim/check/index.ts';
import { layOut } from '../../../sim/check/linearizable/layout.ts';
import { search } from '../../../sim/check/linearizable/search.ts';

const budget = { steps: 1e6, words: 1e6 };

/** Random calls and durations. There are few positions, so many are equal. */
const intervals = (count: number, longest: number) =>
  fc.array(fc.tuple(fc.nat(12), fc.integer({ min: 1, max: longest })), { minLength: 2, maxLength: count });

const operationsAt = (spans: readonly (readonly [number, number])[], f: string): Operation[] =>
  spans.map(([call, length], at) => ({
    process: at,
    f,
    value: at,
    type: 'ok',
    call,
    return: call + length,
  }));

describe('the bits of the window', () => {
  test('two operations share a bit only if the first returned before the second was called', async () => {
    let shared = 0;
    await fc.assert(
      fc.property(intervals(12, 6), (spans) => {
        const { call, returned, bit } = layOut(operationsAt(spans, 'write'), register);
        for (const [later, laterBit] of bit.entries()) {
          for (const [earlier, other] of bit.subarray(0, later).entries()) {
            if (other !== laterBit) continue;
            shared++;
            expect(returned[earlier]).toBeLessThan(call[later] ?? 0);
          }
        }
      }),
      { seed: 1, numRuns: 500 },
    );
    expect(shared).toBeGreaterThan(500);
  });
  test('two operations do not share a bit if the first returns when the second is called', () => {
    const bitsOf = (second: number): number[] => {
      const spans = [[0, 1] as const, [second, 1] as const];
      return [...layOut(operationsAt(spans, 'write'), register).bit];
    };
    expect(bitsOf(1)).toEqual([0, 1]);
    expect(bitsOf(2)).toEqual([0, 0]);
  });
});

describe('rule 1: no configuration is explored twice', () => {
  /**
   * All questions to a model whose state is the set of operations so far, so that every configuration has its own.
   * The history has no linearization, so the search explores all configurations.
   */
  const questionsAbout = (history: History): string[] => {
    const questions: string[] = [];
    const model: Model = {
      ...register,
      vocabulary: { add: '', end: '' },
      initial: 0,
      step(state, operation) {
        questions.push(`${operation.value} after ${(state as number).toString(2)}`);
        return operation.f === 'end' ? illegal : (state as number) | (1 << (operation.value as number));
      },
      isReadOnly: () => false,
      isOverwrite: () => false,
    };
    const end: Operation = { process: 99, f: 'end', value: 30, type: 'ok', call: 99, return: 100 };
    expect(search([...history, end], model, budget).outcome).toBe('illegal');
    return questions;
  };
  const repeated = (questions: readonly string[]): string[] =>
    questions.filter((question, at) => questions.indexOf(question) !== at);

  test('five concurrent operations', () => {
    const questions = questionsAbout(operationsAt(Array(5).fill([0, 1]), 'add'));
    expect(repeated(questions)).toEqual([]);
    // Each operation after each subset of the other four, and `end` after all of them.
    expect(questions.length).toBe(5 * 2 ** 4 + 1);
  });
  test('operations that reuse bits of earlier ones', async () => {
    await fc.assert(
      fc.property(intervals(8, 8), (spans) => {
        expect(repeated(questionsAbout(operationsAt(spans, 'add')))).toEqual([]);
      }),
      { seed: 2, numRuns: 200 },
    );
  });
});
