import { describe, expect, test } from 'vitest';
import { convergence } from '../../../sim/check/consistency/convergence.ts';
import { checkers } from '../../../sim/check/index.ts';
import { timeline } from '../timeline.ts';
import { ruleOf, violationOf } from '../violations.ts';

const judged = (picture: string, settleUs = 0) => convergence(timeline(picture), { settleUs });
const rule = (picture: string, settleUs = 0): string => ruleOf(judged(picture, settleUs));

describe('eventual convergence (Vogels 2009)', () => {
  const quiet = (first: string, second: string) => `
c1: [put x 1]
c2:    [put x 2]   [get x -> ${first}]
c3:                   [get x -> ${second}]`;
  test('after the last write, all reads return the same value', () => {
    expect(rule(quiet('1', '1'))).toBe('passed');
    expect(rule(quiet('2', '2'))).toBe('passed');
  });
  test('two reads that disagree', () => {
    const [, last, first, second] = timeline(quiet('1', '2'));
    const { about, evidence } = violationOf(judged(quiet('1', '2')));
    expect(about).toEqual({ operations: [last, first, second], key: 'x' });
    expect(evidence).toEqual({ type: 'reads', rule: 'disagreement' });
  });
  test('reads may disagree until the time to settle has passed', () => {
    expect(rule(quiet('1', '2'), 4000)).toBe('inconclusive');
    expect(rule(`${quiet('1', '2')}\nc4:                [get x -> 1]`, 6000)).toBe('inconclusive');
    const later = `${quiet('1', '2')}      [get x -> 2] [get x -> 2]`;
    expect(rule(later, 10_000)).toBe('passed');
    expect(rule(later, 3000)).toBe('disagreement');
  });
  test('they must agree on a value that was written', () => {
    expect(rule(quiet('3', '3'))).toBe('thin-air-read');
    expect(rule(quiet('null', 'null'))).toBe('lost-write');
    expect(rule(quiet('null', 'null').replaceAll('1]', '1 !]').replace('2]', '2 !]'))).toBe('passed');
    expect(rule(quiet('null', 'null').replace('put x 2', 'delete x'))).toBe('passed');
  });
  test('a key with a pending write is not judged', () => {
    expect(rule(`${quiet('1', '2')}\nc4: [put x 3 ?]`)).toBe('inconclusive');
  });
  test('a write ends when the client gives up', () => {
    const history = timeline(
      'c1: [put x 1]\nc2:   [get x -> null]\nc3:             [get x -> 1] [get x -> 1]',
    );
    const givenUp = history.map((operation) =>
      operation.f === 'put' ? { ...operation, type: 'info' as const } : operation,
    );
    expect(convergence(givenUp, { settleUs: 0 }).verdict).toBe('passed');
  });
  test('a violation does not say that a write has ended if its client has only given up', () => {
    const history = timeline(quiet('1', '2')).map((operation) =>
      operation.f === 'put' ? { ...operation, type: 'info' as const } : operation,
    );
    expect(violationOf(convergence(history, { settleUs: 0 })).message).toContain('given up');
  });
  test('a key needs two reads', () => {
    expect(rule('c1: [put x 1] [get x -> 1]\nc2: [put y 2]     [get y -> 2]')).toBe('inconclusive');
    expect(rule('c1: [get x -> 1]\nc2:   [get x -> null]')).toBe('disagreement');
  });
});

describe('the options of checkers', () => {
  test('have defaults, units and bounds', () => {
    const checker = checkers.get('convergence');
    const history = timeline('c1: [put x 1]  [get x -> 1]\nc2:               [get x -> null]');
    expect(checker?.judge(history).verdict).toBe('failed');
    expect(checker?.judge(history, { settle: 10 }).verdict).toBe('inconclusive');
    expect(() => checker?.judge(history, { settle: -1 })).toThrow(RangeError);
    expect(() => checker?.judge(history, { settel: 1 })).toThrow(RangeError);
  });
  const consistency = [...checkers.values()].filter(({ kind }) => kind === 'consistency');
  test.each(consistency)('$name has an initial value, and needs reads', (checker) => {
    expect(checker.judge([]).verdict).toBe('inconclusive');
    const zero = timeline('c1: [get x -> 0] [get x -> 0]');
    expect(checker.judge(zero, { initial: 0 }).verdict).toBe('passed');
    expect(checker.judge(zero).verdict).toBe('failed');
  });
});
