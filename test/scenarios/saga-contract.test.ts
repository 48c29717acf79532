/** Garcia-Molina & Salem 1987, §2. */
import { describe, expect, test } from 'vitest';
import { type SagaFact, sagaContract } from '../../protocols/contracts/index.ts';
import { sagaChecks } from '../../scenarios/contracts/saga.ts';
import { violationsOf } from '../check/violations.ts';
import {
  alwaysNamed,
  endOf,
  finallyNamed,
  hostsIn,
  type Shown,
  verdictOf,
  violationsIn,
} from '../check/watched.ts';
import { takingFacts } from './reported.ts';

const order = alwaysNamed(takingFacts(sagaChecks), 'saga-order');
const ends = finallyNamed(takingFacts(sagaChecks), 'sagas-end');

const begun = (stages?: (number | null)[]): Shown => ['o1', [{ type: 'begun', saga: 's', steps: 3, stages }]];
const done = (step: number): SagaFact => ({ type: 'done', saga: 's', step });
const undone = (step: number): SagaFact => ({ type: 'compensated', saga: 's', step });
const restarted = (host: string, incarnation: number, ...facts: SagaFact[]): Shown => [
  host,
  facts,
  10 * incarnation,
  incarnation,
];

test('T1 … Tn', () => {
  const shown: Shown[] = [begun(), ['n1', [done(1), done(2)]], ['n2', [done(3)]]];
  expect(hostsIn(order, ...shown)).toEqual([]);
  expect(endOf(ends, ...shown)).toBe('passed');
});

test('T1 … Tj, Cj … C1', () => {
  const shown: Shown[] = [begun(), ['n1', [done(1), done(2)]], ['n1', [undone(2), undone(1)]]];
  expect(hostsIn(order, ...shown)).toEqual([]);
  expect(endOf(ends, ...shown)).toBe('passed');
});

test.each([
  ['a step twice', [done(1), done(1)], 'it already had'],
  ['a compensation twice', [done(1), undone(1), undone(1)], 'it already had'],
  ['compensations in the order of the steps', [done(1), done(2), undone(1)], 'before step 2'],
  ['a compensation without its step', [undone(1)], 'the step had not been done'],
  ['a compensation before its step', [undone(1), done(1)], 'the step had not been done'],
  ['a step after a compensation', [done(1), undone(1), done(2)], 'step 1 had been compensated'],
  ['a skipped step', [done(1), done(3)], 'step 2 had not been done'],
])('%s is out of order', (_, effects, words) => {
  expect(violationsIn(order, begun(), ['n1', effects])).toMatchObject([
    { about: { hosts: ['n1'], ids: ['s'] }, message: expect.stringContaining(words) },
  ]);
});

test('the steps of one saga say nothing about another one', () => {
  expect(hostsIn(order, begun(), ['n1', [done(1), undone(1), { ...done(1), saga: 't' }]])).toEqual([]);
});

test('steps count from 1', () => {
  expect(sagaContract.facts.done.problemOf(done(0))).toContain('step');
});

test('a saga may not be half done at the end', () => {
  const [violation] = violationsOf(verdictOf(ends, begun(), ['n1', [done(1), done(2), undone(2)]]));
  expect(violation?.about).toMatchObject({ hosts: ['n1'], ids: ['s'] });
  expect(endOf(ends, begun(), ['n1', []])).toBe('inconclusive');
  expect(endOf(ends, begun(), ['n1', [done(1), done(1), done(2), done(3)]])).toBe('passed');
});

describe('after a restart', () => {
  const before: Shown[] = [begun(), ['n1', [done(1), undone(1)]], ['n1', 'down']];

  test('a service may repeat each of its effects, every time', () => {
    const shown = [...before, restarted('n1', 2, done(1), undone(1)), restarted('n1', 3, undone(1), done(1))];
    expect(hostsIn(order, ...shown)).toEqual([]);
    expect(endOf(ends, ...shown)).toBe('passed');
  });

  test('an effect that it has recovered may not happen again', () => {
    const first: Shown = ['n1', [done(1)]];
    expect(hostsIn(order, begun(), first, restarted('n1', 2, done(1)), restarted('n1', 2, done(1)))).toEqual([
      ['n1'],
    ]);
  });

  test('a step whose compensation it has recovered may not be done again', () => {
    const late = [...before, restarted('n1', 2, undone(1)), restarted('n1', 2, done(1))];
    expect(hostsIn(order, ...late)).toEqual([['n1']]);
  });

  test('a step is in effect again if the service has forgotten its compensation', () => {
    expect(endOf(ends, ...before, restarted('n1', 2, done(1)))).toEqual(['n1']);
    expect(endOf(ends, ...before, restarted('n1', 2, done(1)), restarted('n1', 2, undone(1)))).toBe('passed');
  });

  test('the effect of another service is no repetition', () => {
    expect(hostsIn(order, begun(), ['n1', [done(1)]], restarted('n2', 2, done(1)))).toEqual([['n1', 'n2']]);
  });

  test('a missing effect is explained if a service has repeated nothing', () => {
    const explanations = (...repeated: SagaFact[]) => {
      const shown: Shown[] = [
        begun(),
        ['n1', [done(1)]],
        restarted('n1', 2, ...repeated),
        ['n2', [done(3)], 30],
      ];
      const violations = [...violationsIn(order, ...shown), ...violationsOf(verdictOf(ends, ...shown))];
      return violations.map(({ explanation }) => explanation);
    };
    expect(explanations()).toEqual(
      Array(2).fill([expect.stringContaining('n1 reported no earlier effect again')]),
    );
    expect(explanations(done(1))).toEqual([undefined, undefined]);
  });
});

describe('stages', () => {
  const parallel = begun([1, 1, 2]);

  test('the steps of one stage are done and compensated in any order', () => {
    expect(hostsIn(order, parallel, ['n1', [done(2), done(1), done(3)]])).toEqual([]);
    expect(hostsIn(order, parallel, ['n1', [done(1), done(2), undone(1), undone(2)]])).toEqual([]);
    expect(hostsIn(order, parallel, ['n1', [done(1), undone(1), done(2), undone(2)]])).toEqual([]);
  });

  test('the next stage waits for all of them, and is compensated first', () => {
    expect(hostsIn(order, parallel, ['n1', [done(2), done(3)]])).toHaveLength(1);
    expect(hostsIn(order, parallel, ['n1', [done(1), done(2), done(3), undone(2)]])).toHaveLength(1);
  });

  test('nothing waits for a step without a stage', () => {
    const shown: Shown[] = [begun([1, null, 2]), ['n1', [done(1), done(3)]]];
    expect(hostsIn(order, ...shown)).toEqual([]);
    expect(endOf(ends, ...shown)).toBe('passed');
  });

  test('a step without a stage does not make up for a missing one', () => {
    expect(endOf(ends, begun([1, null, 2]), ['n1', [done(1), done(2)]])).toEqual(['n1']);
  });
});

test('without its beginning, the order of a saga is checked as far as it can be, and its end is unknown', () => {
  expect(hostsIn(order, ['n1', [done(1), done(3)]])).toEqual([]);
  expect(hostsIn(order, ['n1', [done(1), done(3), undone(1)]])).toHaveLength(1);
  expect(verdictOf(ends, ['n1', [done(1)]])).toMatchObject({
    verdict: 'inconclusive',
    mayHideViolation: true,
  });
});
