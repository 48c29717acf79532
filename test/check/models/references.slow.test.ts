import { describe, expect, test } from 'vitest';
import {
  illegal,
  linearizable,
  type Model,
  modelNamed,
  models,
  type Operation,
} from '../../../sim/check/index.ts';
import { search } from '../../../sim/check/linearizable/search.ts';
import { same } from '../../../sim/check/plain.ts';
import { repetitions } from '../../release.ts';
import { casesOf } from '../random.ts';
import { after, historyFrom, isRunOf, type Shape } from './reference.ts';
import { references } from './references.ts';

const count = casesOf(800, 40);
const budget = { steps: 1e6, words: 1e6 };
const all = references.map((reference) => [reference.name, reference] as const);
const isCertain = ({ type }: Operation): boolean => type === 'ok';

test('every model has a reference', () => {
  expect(references.map(({ name }) => name).sort()).toEqual([...models.keys()].sort());
});

describe('models agree with their references on small histories', () => {
  test.each(all)('%s', (name, reference) => {
    const model = modelNamed(name);
    let [judged, broken, withUnknown] = [0, 0, 0];
    for (let seed = 0; seed < count; seed++) {
      const history = historyFrom(reference, seed, {
        operations: Math.min(3 + (seed % 6), reference.operationsMax ?? 8),
        processes: 2 + (seed % 4),
        unknownOneIn: [0, 3, 5, 2][seed % 4]!,
        wrongOneIn: reference.wrongOneIn + (seed % 2),
      });
      if (!history.some(isCertain)) continue;
      judged++;
      const expected = isRunOf(reference, history) ? 'passed' : 'failed';
      if (expected === 'failed') broken++;
      if (history.some(({ type }) => type === 'info')) withUnknown++;
      const { verdict } = linearizable(history, model);
      if (verdict !== expected) {
        expect.fail(`seed ${seed}: ${verdict}, but it is ${expected}: ${JSON.stringify(history)}`);
      }
      // The search alone, without engines, says the same.
      const keys = new Set(history.map(model.key));
      const outcomes = [...keys].map((key) => {
        const part = history.filter((operation) => operation.type !== 'fail' && model.key(operation) === key);
        return search(part, model, budget).outcome;
      });
      expect(outcomes.includes('illegal') ? 'failed' : 'passed', `seed ${seed}`).toBe(expected);
    }
    expect(judged / count).toBeGreaterThan(0.7);
    expect(broken / judged).toBeGreaterThan(0.25);
    expect(broken / judged).toBeLessThan(0.75);
    expect(withUnknown / judged).toBeGreaterThan(0.3);
  });
});

// Longer ones take exponential time in queues, whose values repeat.
const correct: Shape = { operations: 20, processes: 4, unknownOneIn: 0, wrongOneIn: 0 };

describe('correct histories hold, and one illegal operation breaks them', () => {
  test.each(all)('%s', (name, reference) => {
    const model = modelNamed(name);
    for (let seed = 0; seed < repetitions(20); seed++) {
      const history = historyFrom(reference, seed, { ...correct, unknownOneIn: 9 });
      if (!history.some(isCertain)) continue;
      expect(linearizable(history, model).verdict, `seed ${seed}`).toBe('passed');
      const certain = historyFrom(reference, seed, correct).filter(isCertain);
      expect(certain.length).toBeGreaterThan(0);
      expect(linearizable(certain, model).verdict, `seed ${seed}`).toBe('passed');
      const violated = [...certain, ...after(certain, reference.violation)];
      expect(linearizable(violated, model).verdict, `seed ${seed}`).toBe('failed');
    }
  });
});

const renamed = (value: unknown): unknown =>
  Array.isArray(value) ? value.map(renamed) : typeof value === 'number' ? `value ${value}` : value;

describe('the verdict does not depend on names, units, the order of the list, or failed operations', () => {
  const changes: readonly [string, (operation: Operation) => Operation][] = [
    [
      'names of processes',
      (operation) => ({ ...operation, process: 1000 - operation.process, client: `c${operation.process}` }),
    ],
    [
      'units and origin of time',
      (operation) => ({
        ...operation,
        call: operation.call * 10 - 77,
        return: operation.return === null ? null : operation.return * 10 - 77,
      }),
    ],
    ['the name of the only key', (operation) => ({ ...operation, key: 'x' })],
  ];
  const opaqueChanges: typeof changes = [
    [
      'names of values',
      (operation) => ({ ...operation, value: renamed(operation.value), output: renamed(operation.output) }),
    ],
  ];
  const shape: Shape = { operations: 12, processes: 4, unknownOneIn: 6, wrongOneIn: 8 };

  test.each(all)('%s', (name, reference) => {
    const verdictOf = (history: readonly Operation[]): string =>
      linearizable(history, modelNamed(name)).verdict;
    const failed: Operation = { process: 99, ...reference.violation[0]!, type: 'fail', call: 0, return: 1 };
    const seen = new Set<string>();
    for (let seed = 0; seed < casesOf(160, 1); seed++) {
      const history = historyFrom(reference, seed, shape);
      if (!history.some(isCertain)) continue;
      const verdict = verdictOf(history);
      seen.add(verdict);
      for (const [what, change] of [...changes, ...(reference.isOpaque ? opaqueChanges : [])]) {
        expect(verdictOf(history.map(change)), what).toBe(verdict);
      }
      expect(verdictOf(history.toReversed()), 'the order of the list').toBe(verdict);
      expect(verdictOf([failed, ...history]), 'a failed operation').toBe(verdict);
    }
    expect(seen).toEqual(new Set(['passed', 'failed']));
  });
});

test.each(all)('%s: a legal operation at the end does not change the verdict', (name, reference) => {
  const model = modelNamed(name);
  let added = 0;
  for (let seed = 0; seed < 24; seed++) {
    const history = historyFrom(reference, seed, {
      ...correct,
      operations: 12,
      wrongOneIn: seed % 2 === 0 ? 0 : 8,
    });
    if (!history.some(isCertain)) continue;
    const { outcome, state } = search(history, model, budget);
    const { verdict } = linearizable(history, model);
    for (let at = 0; at < 5; at++) {
      const request = reference.ask((limit) => ((seed % limit) + at) % limit, 500);
      const guesses = [0, 1, 2, 3, 4, 5].map((guess) => reference.lie((limit) => guess % limit, request));
      const legal = [...guesses, true, false, null, 700]
        .flatMap((output) => after(history, [{ ...request, output }]))
        .filter(
          (operation) => model.problem?.(operation) === undefined && model.step(state, operation) !== illegal,
        );
      for (const operation of legal.slice(0, 2)) {
        if (outcome === 'linearizable' && model.key(operation) !== history.map(model.key)[0]) continue;
        added++;
        expect(linearizable([...history, operation], model).verdict, `seed ${seed}`).toBe(verdict);
      }
    }
  }
  if (name !== 'unique-ids') expect(added).toBeGreaterThan(12);
});

const inTurn = (model: Model, from: unknown, operations: readonly Operation[]): unknown =>
  operations.reduce<unknown>(
    (state, operation) => (state === illegal ? illegal : model.step(state, operation)),
    from,
  );

describe('models are what their methods say', () => {
  test.each(all)('%s', (name, reference) => {
    const model = modelNamed(name);
    const states = new Map<string, unknown>([['', model.initial]]);
    const operations: Operation[] = [];
    for (let seed = 0; seed < 40; seed++) {
      const shape = { ...correct, operations: 8, unknownOneIn: 4, wrongOneIn: 4 };
      const history = historyFrom(reference, seed, shape);
      operations.push(...history);
      const { state } = search(history, model, budget);
      states.set(JSON.stringify(state), state);
    }
    const broken = new Set<string>();
    const demand = (rule: string, holds: boolean): void => {
      if (!holds) broken.add(rule);
    };
    for (const operation of operations) {
      demand('its vocabulary has every function', Object.hasOwn(model.vocabulary, operation.f));
      demand('it understands its own operations', model.problem?.(operation) === undefined);
      for (const state of states.values()) {
        const isLost = model.isLost?.(state, operation) ?? false;
        const next = model.step(state, operation);
        if (next !== illegal) {
          demand('a read does not change the state', !model.isReadOnly(operation) || same(next, state));
          demand('a lost operation is illegal', !isLost);
        } else if (operation.type === 'ok') {
          demand('it gives a reason', model.why(state, operation) !== '');
        }
        for (const other of isLost ? operations : []) {
          if (model.isOverwrite(other)) continue;
          const later = model.step(state, other);
          const isStillLost = later === illegal || model.isLost?.(later, operation) === true;
          demand('a lost operation remains lost', isStillLost);
        }
      }
      if (model.commute !== undefined) {
        for (const other of operations.slice(0, 40)) {
          if (!model.commute(operation, other)) continue;
          for (const state of states.values()) {
            const both = inTurn(model, state, [operation, other]);
            const exchanged = inTurn(model, state, [other, operation]);
            demand(
              'operations that commute can be exchanged',
              both === illegal ? exchanged === illegal : same(both, exchanged),
            );
          }
        }
      }
      if (model.settles?.(operation)) {
        const after = [...states.values()].map((state) => model.step(state, operation));
        const legal = after.filter((state) => state !== illegal);
        demand(
          'an operation that settles leads to one state',
          legal.every((state) => same(state, legal[0])),
        );
      }
      if (!model.isOverwrite(operation)) continue;
      const [first, ...others] = [...states.values()].map((state) => model.step(state, operation));
      const isSame = first !== illegal && others.every((next) => next !== illegal && same(next, first));
      demand('an overwrite leads from every state to the same one', isSame);
    }
    expect([...broken]).toEqual([]);
    expect(states.size).toBeGreaterThan(1);
  });
});
