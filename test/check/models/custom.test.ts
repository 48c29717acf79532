import { expect, test } from 'vitest';
import { defineModel, linearizable, type Model, type Operation } from '../../../sim/check/main.ts';

const add: Operation = { process: 0, f: 'add', value: 1, type: 'ok', call: 1, return: 2 };

const judge = (step: Model['step']) =>
  linearizable(
    [add, { ...add, value: 2, call: 3, return: 4 }],
    defineModel({
      name: 'sum',
      about: '',
      initial: [] as number[],
      vocabulary: { add: '' },
      step,
      isReadOnly: () => false,
      why: () => '',
    }),
  );

test('a model whose steps return new states judges a history', () => {
  expect(judge((state, { value }) => [...(state as number[]), value]).verdict).toBe('passed');
});

test.each<[string, Model['step'], RegExp]>([
  ['asynchronous', async () => [], /"sum".*async/],
  ['returning true', () => true, /"sum".*true.*illegal/],
  ['returning nothing', () => undefined, /"sum".*returned nothing/],
  ['returning a Set', () => new Set(), /"sum".*Set/],
  ['changing the state', (state) => (state as number[]).push(1), /extensible/],
])('a step is refused: %s', (_, step, problem) => expect(() => judge(step)).toThrow(problem));
