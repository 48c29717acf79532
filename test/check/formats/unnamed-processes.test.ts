/** Histories without processes, as elle-cli has them. */
import { describe, expect, test } from 'vitest';
import { checkers, readHistory } from '../../../sim/check/index.ts';

type Event = readonly [type: string, f: string, value: unknown, process?: number];

const edn = (value: unknown) =>
  JSON.stringify(value)
    .replaceAll('null', 'nil')
    .replace(/"(\w+)"/g, ':$1');

const notations = {
  EDN: ([type, f, value, process]: Event) =>
    `{:type :${type}, :f :${f}, :value ${edn(value)}${process === undefined ? '' : `, :process ${process}`}}`,
  JSON: ([type, f, value, process]: Event) => JSON.stringify({ type, f, value, process }),
};

describe.each(Object.entries(notations))('in %s', (_, written) => {
  const read = (...events: Event[]) => readHistory(events.map(written).join('\n'));
  const verdictOf = (model: string, ...events: Event[]) =>
    checkers.get(model)!.judge(read(...events).operations, {}).verdict;

  test('a completion belongs to the invocation with the same function and argument', () => {
    const readOf = (value: number): Event[] => [
      ['invoke', 'write', 1],
      ['invoke', 'write', 2],
      ['ok', 'write', 2],
      ['invoke', 'read', null],
      ['fail', 'write', 1],
      ['ok', 'read', value],
    ];
    expect(verdictOf('register', ...readOf(2))).toBe('passed');
    expect(verdictOf('register', ...readOf(1))).toBe('failed');
  });

  test('the reads and writes of long-fork are transactions', () => {
    const operation = (f: string, asked: unknown, answer = asked): Event[] => [
      ['invoke', f, asked],
      ['ok', f, answer],
    ];
    const both = (x: unknown, y: unknown) => [
      ['r', 0, x],
      ['r', 1, y],
    ];
    const seeing = (x: unknown, y: unknown) => operation('read', both(null, null), both(x, y));
    const start = [
      ...operation('write', [['w', 0, 1]]),
      ...operation('write', [['w', 1, 1]]),
      ...seeing(1, null),
    ];
    expect(verdictOf('long-fork', ...start, ...seeing(1, 1))).toBe('passed');
    expect(verdictOf('long-fork', ...start, ...seeing(null, 1))).toBe('failed');
  });

  const problemOf = (...events: Event[]) => read(...events).findings[0]?.message;

  test('a completion that fits two invocations is refused', () => {
    expect(problemOf(['invoke', 'read', null], ['invoke', 'read', null], ['ok', 'read', 1])).toMatch(
      /line 1 or that of line 2/,
    );
  });

  test('a process that only some events lack is a mistake', () => {
    expect(problemOf(['invoke', 'read', null], ['ok', 'read', 1, 0])).toMatch(/process"? is missing/);
    expect(problemOf(['invoke', 'read', null, 0], ['ok', 'read', 1])).toMatch(/process"? is missing/);
  });
});
