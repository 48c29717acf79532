import { describe, expect, test } from 'vitest';
import { HistoryError, type HistoryEvent, historyOf, overlap } from '../../sim/check/index.ts';
import { timeline } from './timeline.ts';

describe('a history from events', () => {
  test('pairs invocations with their completions', () => {
    const operations = historyOf([
      { process: 0, client: 'c1', type: 'invoke', f: 'put', key: 'x', value: 1, atUs: 10 },
      { process: 1, type: 'invoke', f: 'get', key: 'x' },
      { process: 1, type: 'ok', f: 'get', value: 7 },
      { process: 0, type: 'fail', f: 'put', atUs: 30 },
      { process: 1, type: 'invoke', f: 'cas', key: 'x', value: [1, 2] },
      { process: 1, type: 'ok', f: 'cas', value: [1, 2], ok: false },
      { process: 2, type: 'invoke', f: 'put', key: 'y', value: 1 },
      { process: 3, type: 'invoke', f: 'put', key: 'y', value: 2 },
      { process: 3, type: 'info', f: 'put' },
    ]);
    expect(operations).toEqual([
      {
        process: 0,
        client: 'c1',
        f: 'put',
        key: 'x',
        value: 1,
        type: 'fail',
        call: 0,
        return: 3,
        callUs: 10,
        returnUs: 30,
      },
      { process: 1, f: 'get', key: 'x', output: 7, type: 'ok', call: 1, return: 2 },
      { process: 1, f: 'cas', key: 'x', value: [1, 2], output: false, type: 'ok', call: 4, return: 5 },
      { process: 2, f: 'put', key: 'y', value: 1, type: 'info', call: 6, return: null },
      { process: 3, f: 'put', key: 'y', value: 2, type: 'info', call: 7, return: 8 },
    ]);
  });
  test('has the times of the events as positions, if there are any', () => {
    const [operation] = historyOf([
      { process: 0, type: 'invoke', f: 'read', time: 500 },
      { process: 0, type: 'ok', f: 'read', value: 1, time: 700 },
    ]);
    expect(operation).toMatchObject({ call: 500, return: 700 });
  });
  const read = (type: HistoryEvent['type'], time?: number): HistoryEvent => ({
    process: 4,
    type,
    f: 'read',
    time,
  });
  test.each<[string, ...HistoryEvent[]]>([
    ['a completion without an invocation', read('ok')],
    ['a second invocation before the first has completed', read('invoke'), read('invoke')],
    ['a second completion', read('invoke'), read('ok'), read('ok')],
    ['a completion of another function', read('invoke'), { ...read('ok'), f: 'write' }],
    ['a missing time', read('invoke', 3), read('ok')],
    ['a completion before its invocation', read('invoke', 3), read('ok', 2)],
  ])('refuses %s', (_, ...events) => {
    expect(() => historyOf(events)).toThrow(HistoryError);
  });
});

describe('a timeline', () => {
  test('has one line per client, and one column per position', () => {
    expect(
      timeline(`
c1: [put x 1]  [get x -> [1,"a"]]
c2:    [cas 1 null ?]  [delete y !]`),
    ).toEqual([
      {
        process: 1,
        client: 'c1',
        f: 'put',
        key: 'x',
        value: 1,
        type: 'ok',
        call: 4,
        return: 12,
        callUs: 4000,
        returnUs: 12000,
      },
      {
        process: 2,
        client: 'c2',
        f: 'cas',
        value: [1, null],
        type: 'info',
        call: 7,
        return: null,
        callUs: 7000,
        returnUs: null,
      },
      {
        process: 1,
        client: 'c1',
        f: 'get',
        key: 'x',
        output: [1, 'a'],
        type: 'ok',
        call: 15,
        return: 32,
        callUs: 15000,
        returnUs: 32000,
      },
      {
        process: 2,
        client: 'c2',
        f: 'delete',
        key: 'y',
        type: 'fail',
        call: 23,
        return: 34,
        callUs: 23000,
        returnUs: 34000,
      },
    ]);
  });
  test.each(['[put x 1]', 'c1: put', 'c1: [put x', 'c1: []', 'c1: [get x ->]', 'c1: [put x y]'])(
    'refuses %s',
    (picture) => {
      expect(() => timeline(picture)).toThrow(HistoryError);
    },
  );
});

describe('overlap counts concurrent operations on one key', () => {
  const pictures: [string, number, number, string][] = [
    ['sequential operations', 0, 2, 'c1: [put x 1] [put x 2]'],
    ['two concurrent operations', 2, 2, 'c1: [put x 1]\nc2:   [put x 2]'],
    ['one during another, and a later one', 2, 3, 'c1: [put x 1     ] [get x -> 1]\nc2:   [get x]'],
    ['one during which two are called', 3, 3, 'c1: [put x 1               ]\nc2:  [get x] [get x]'],
    ['operations on different keys', 0, 2, 'c1: [put x 1]\nc2:   [put y 2]'],
    ['an operation that failed', 0, 1, 'c1: [put x 1]\nc2:   [put x 2 !]'],
    ['a pending operation', 2, 2, 'c1: [put x 1 ?]\nc2:                 [put x 2]'],
    ['an empty history', 0, 0, ''],
  ];
  test.each(pictures)('%s', (_, overlapping, operations, picture) => {
    expect(overlap(timeline(picture))).toEqual([overlapping, operations]);
  });
  test('an operation of unknown outcome lasts until the client gives up', () => {
    const history = timeline('c1: [put x 1] [put x 2]').map((operation) => ({
      ...operation,
      type: 'info' as const,
    }));
    expect(overlap(history)).toEqual([0, 2]);
  });
});
