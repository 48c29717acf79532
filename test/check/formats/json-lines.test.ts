import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkers, type Operation, operationLine, readHistory } from '../../../sim/check/index.ts';
import { inPieces, mistakesIn, mutated } from './pieces.ts';

type Line = object | string;

const textOf = (lines: readonly Line[]): string =>
  lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line))).join('\n');

const read = (...lines: Line[]) => readHistory(textOf(lines));

const plain = (operations: readonly Operation[]) => JSON.parse(JSON.stringify(operations)) as unknown;

describe('one operation per line', () => {
  test('a write, a read, a refused cas, and a write of unknown outcome', () => {
    const { format, operations, findings } = read(
      { process: 0, f: 'write', key: 'x', value: 7, call: 10, return: 20 },
      { process: 1, f: 'read', key: 'x', value: 7, call: 12, return: 30 },
      { process: 2, f: 'cas', key: 'x', value: [1, 2], ok: false, call: 31, return: 32 },
      { process: 3, f: 'write', key: 'x', value: 8, call: 33, return: null },
    );
    expect(findings).toEqual([]);
    expect(format).toBe('json-lines');
    expect(plain(operations)).toEqual([
      { process: 0, f: 'write', key: 'x', value: 7, type: 'ok', call: 10, return: 20 },
      { process: 1, f: 'read', key: 'x', output: 7, type: 'ok', call: 12, return: 30 },
      { process: 2, f: 'cas', key: 'x', value: [1, 2], output: false, type: 'ok', call: 31, return: 32 },
      { process: 3, f: 'write', key: 'x', value: 8, type: 'info', call: 33, return: null },
    ]);
  });

  test('whole numbers that differ only in their last digits stay different, and so do times', () => {
    const at = '17665000000000000';
    const { findings, operations } = read(
      `{"process":0,"f":"write","value":9007199254740992,"call":${at}10,"return":${at}20}`,
      `{"process":0,"f":"write","value":[9007199254740993,0.${'25'.repeat(9)}],"call":${at}30,"return":${at}40}`,
      `{"process":1,"f":"read","value":"a \\" 9007199254740993","call":${at}50,"return":null}`,
    );
    expect(findings).toEqual([]);
    expect(operations).toMatchObject([
      { value: '9007199254740992', call: 0, return: 10 },
      { value: ['9007199254740993', 25 / 99], call: 20, return: 30 },
      { value: 'a " 9007199254740993', call: 40, return: null },
    ]);
  });

  test('an operation without its times lacks "call"', () => {
    const { findings } = read(
      { process: 0, f: 'write', value: 7, call: 10, return: 20 },
      { process: 1, f: 'read', value: 7 },
    );
    expect(findings).toMatchObject([{ line: 2, message: expect.stringContaining('"call"') }]);
  });

  test('a line with thousands of open brackets is reported', () => {
    const value = `${'['.repeat(10_000)}${']'.repeat(10_000)}`;
    const { findings } = read(`{"process":0,"f":"write","value":${value},"call":1,"return":2}`);
    expect(findings).toMatchObject([{ line: 1, message: expect.stringContaining('brackets') }]);
  });

  test('the value of a transaction includes the answers', () => {
    const [transaction] = read({
      process: 0,
      f: 'txn',
      value: [['r', 'x', [1]]],
      call: 1,
      return: 2,
    }).operations;
    expect(transaction).toMatchObject({ value: [['r', 'x', [1]]], output: [['r', 'x', [1]]] });
  });

  test('values with outputs, numeric keys, and clients with names', () => {
    const { operations } = read(
      { process: 'c1', f: 'contains', key: 12, value: 5, output: true, call: 1, return: 2 },
      { process: 4, f: 'add', value: 5, call: 3, return: 4 },
    );
    expect(plain(operations)).toEqual([
      {
        process: 5,
        client: 'c1',
        f: 'contains',
        key: '12',
        value: 5,
        output: true,
        type: 'ok',
        call: 1,
        return: 2,
      },
      { process: 4, f: 'add', value: 5, type: 'ok', call: 3, return: 4 },
    ]);
  });

  test('a process that continues after an unknown outcome gets a new number, and keeps its name', () => {
    const { operations } = read(
      { process: 1, f: 'write', value: 2, call: 5, return: 6 },
      { process: 1, f: 'write', value: 1, call: 1, return: null },
    );
    expect(operations.map(({ process, client }) => [process, client])).toEqual([
      [2, 'process 1'],
      [1, undefined],
    ]);
  });

  test('a byte order mark, blank lines and Windows line endings', () => {
    const line = '{"process":0,"f":"write","value":1,"call":1,"return":2}';
    const { operations, linesOf } = readHistory(
      `\uFEFF${line}\r\n\r\n${line.replace('1,"r', '3,"r').replace(':2}', ':4}')}`,
    );
    expect(operations).toHaveLength(2);
    expect([...linesOf(operations).values()]).toEqual([
      [1, 1],
      [3, 3],
    ]);
  });
});

describe('one event per line', () => {
  test('without times, in the order of the lines', () => {
    const { operations, skipped, linesOf } = read(
      { process: 0, type: 'invoke', f: 'write', key: 'x', value: 1 },
      { process: 'nemesis', type: 'info', f: 'kill', value: 'n1' },
      { process: 1, type: 'invoke', f: 'read', key: 'x', value: null },
      { process: 0, type: 'info', f: 'write', key: 'x' },
      { process: 1, type: 'ok', f: 'read', key: 'x', value: 1 },
    );
    expect(plain(operations)).toEqual([
      { process: 0, f: 'write', key: 'x', value: 1, type: 'info', call: 0, return: 2 },
      { process: 1, f: 'read', key: 'x', output: 1, type: 'ok', call: 1, return: 3 },
    ]);
    expect([...skipped.values()]).toEqual([1]);
    expect([...linesOf(operations).values()]).toEqual([
      [1, 4],
      [3, 5],
    ]);
  });

  test('with times', () => {
    const { operations } = read(
      { process: 0, type: 'invoke', f: 'cas', value: [1, 2], time: 100 },
      { process: 0, type: 'ok', f: 'cas', value: [1, 2], ok: false, time: 130 },
    );
    expect(operations[0]).toMatchObject({ call: 100, return: 130, output: false });
  });

  test('an event without a completion has an unknown outcome', () => {
    const [pending] = read({ process: 0, type: 'invoke', f: 'write', value: 1, time: 9 }).operations;
    expect(pending).toMatchObject({ type: 'info', call: 9, return: null });
  });
});

const write = { process: 0, f: 'write', value: 1, call: 1, return: 2 };
const invoke = { process: 0, type: 'invoke', f: 'read' };
const ok = { process: 0, type: 'ok', f: 'read', value: 1 };

describe('mistakes have a line, and a column if it is known', () => {
  test.each<[string, Line[], string]>([
    ['an incomplete object', [write, '{"process":0,"f":"wri'], '2:22'],
    ['a syntax error', [write, '{"process":0 "f"}'], '2:14'],
    ['a list', [write, '[1]'], '2:1'],
    ['a missing process', [{ f: 'read', call: 1, return: 2 }], '1'],
    ['a negative process', [{ ...write, process: -1 }], '1'],
    ['a missing function', [{ ...write, f: 7 }], '1'],
    ['a missing return', [{ process: 0, f: 'read', call: 1 }], '1'],
    ['a call that is not a number', [{ ...write, call: '1' }], '1'],
    ['a return before the call', [write, { ...write, call: 9, return: 3 }], '2'],
    ['an unknown type', [{ ...invoke, type: 'done' }], '1'],
    ['a successful operation that never returned', [{ ...write, type: 'ok', return: null }], '1'],
    ['a write with the answer false', [{ ...write, ok: false }], '1'],
    ['an event among operations', [write, invoke], '2'],
    ['an operation among events', ['', invoke, write], '3'],
    ['two completions', [invoke, ok, ok], '3'],
    ['a completion of nothing', [ok], '1'],
    ['two invocations', [invoke, invoke], '2'],
    ['another function', [invoke, { ...ok, f: 'write' }], '2'],
    [
      'another key',
      [
        { ...invoke, key: 'x' },
        { ...ok, key: 'y' },
      ],
      '2',
    ],
    [
      'a completion before its invocation',
      [
        { ...invoke, time: 5 },
        { ...ok, time: 4 },
      ],
      '2',
    ],
    ['times in some events only', [{ ...invoke, time: 5 }, ok], '2'],
    ['an invalid session', [{ ...write, session: ['web', 7] }], '1'],
    ['a process that does two things at once', [write, { ...write, call: 0, return: 3 }], '1'],
  ])('%s', (_, lines, place) => {
    expect(mistakesIn(textOf(lines))[0]).toBe(place);
  });

  test.each([
    ['[\n {"process":0}\n]', '2'],
    ['\n ', '1'],
    ['<html>', '1'],
  ])('a text that is no history: %j', (text, place) => {
    expect(mistakesIn(text)).toEqual([place]);
  });

  test('a list of something else than operations', () => {
    expect(mistakesIn('[1,\n 2]')).toHaveLength(2);
  });

  test('of many, the first ten are kept', () => {
    const { findings, findingCount } = read(write, ...Array.from({ length: 50 }, () => '{'));
    expect(findings.map(({ line }) => line)).toEqual([2, 3, 4, 5, 6, 7, 8, 9, 10, 11]);
    expect(findingCount).toBeGreaterThan(10);
  });
});

test('operations are written and read without loss', () => {
  const histories: Operation[] = [
    {
      process: 0,
      client: 'c1',
      f: 'put',
      key: 'x',
      value: 1,
      type: 'ok',
      call: 1,
      return: 2,
      callUs: 10,
      returnUs: 20,
    },
    { process: 1, session: 4, f: 'get', key: 'x', output: 1, type: 'ok', call: 1, return: 3 },
    { process: 2, session: 'web-7', f: 'get', key: 'x', output: null, type: 'ok', call: 1, return: 3 },
    { process: 3, f: 'cas', key: 'x', value: [1, 2], output: false, type: 'ok', call: 4, return: 5 },
    { process: 4, f: 'put', value: 3, type: 'info', call: 6, return: 9 },
    { process: 5, f: 'put', value: 4, type: 'info', call: 6, return: null },
    { process: 6, f: 'put', value: 5, type: 'fail', call: 6, return: 7 },
    { process: 7, f: 'read', value: ['a', 'b'], type: 'ok', output: null, call: 6, return: 7 },
    { process: 8, f: 'txn', value: [['r', 1, null]], output: [['r', 1, 2]], type: 'ok', call: 6, return: 7 },
  ];
  const { operations, findings } = readHistory(histories.map(operationLine).join('\n'));
  expect(findings).toEqual([]);
  expect(plain(operations)).toEqual(histories);
});

test('200,000 operations, in pieces that end anywhere', () => {
  const lines: string[] = [];
  for (let at = 0; at < 200_000; at++) {
    lines.push(
      JSON.stringify({
        process: at % 7,
        f: 'put',
        key: `k${at % 100}`,
        value: at,
        call: at * 2,
        return: at * 2 + 1,
      }),
    );
  }
  const text = `${lines.join('\n')}\n`;
  const { operations, findingCount } = inPieces(text, 65_521);
  expect(findingCount).toBe(0);
  expect(operations).toHaveLength(200_000);
  expect(operations[199_999]).toMatchObject({ process: 2, key: 'k99', value: 199_999 });
  expect(checkers.get('kv')?.judge(operations)).toMatchObject({
    verdict: 'passed',
    operations: 200_000,
    keys: 100,
  });
});

test('damaged lines never throw an error', async () => {
  const sample = [
    invoke,
    ok,
    { ...invoke, key: 'x', time: 3 },
    write,
    { ...write, return: null, value: [1, 2] },
  ]
    .map((line) => JSON.stringify(line))
    .join('\n');
  await fc.assert(
    fc.property(mutated(sample), fc.integer({ min: 1, max: 50 }), (text, size) => {
      const { operations, findingCount, findings } = inPieces(text, size, 'json-lines');
      expect(operations.length + findingCount).toBeGreaterThanOrEqual(0);
      for (const { line } of findings) expect(line).toBeGreaterThan(0);
    }),
  );
});

describe('a JSON list', () => {
  const operations = [
    { process: 0, f: 'put', key: 'x', value: 'a ] , "', call: 1, return: 2 },
    { process: 1, f: 'get', key: 'x', value: 1, call: 3, return: 4 },
  ];
  test.each([
    ['on one line', JSON.stringify(operations)],
    [
      'with one item per line',
      `[\n${operations.map((operation) => JSON.stringify(operation)).join(',\n')}\n]\n`,
    ],
    ['with one field per line', JSON.stringify(operations, undefined, 2)],
  ])('%s has the same operations as JSON lines', (_, text) => {
    const { format, findings, operations: read } = readHistory(text);
    expect({ format, findings }).toEqual({ format: 'json-lines', findings: [] });
    expect(read).toEqual(
      readHistory(operations.map((operation) => JSON.stringify(operation)).join('\n')).operations,
    );
    expect(inPieces(text, 7, 'json-lines').operations).toEqual(read);
  });
  test('operations know the lines at which they begin', () => {
    const history = readHistory(JSON.stringify(operations, undefined, 2));
    const [, second] = history.operations;
    expect([...history.linesOf([second!]).values()]).toEqual([[10, 10]]);
  });
  test.each([
    ['[\n{"process":0,"f":"get","call":1,"return":2},\n7]', '3:1'],
    ['[{"process":0,"f":"get","call":1,"return":2},\n {"process":0,\n "f": "get" 7}]', '3:13'],
    ['[{"process":0,"f":"get","call":1,"return":2},\n {"process":0', '2'],
  ])('%j has a mistake at %s', (text, place) => {
    expect(mistakesIn(text)).toEqual([place]);
  });
  test.each([undefined, 2])(
    'inside an object is one mistake, which names it (indentation: %s)',
    (indentation) => {
      const { findings } = readHistory(
        JSON.stringify({ seed: 1, history: operations }, undefined, indentation),
      );
      expect(findings).toMatchObject([{ line: 1, message: expect.stringContaining('"history"') }]);
    },
  );
});

test('transactions without a function, a process, or an invocation', () => {
  const value = [['read', 'x', 1]];
  const expected = [{ process: 0, f: 'txn', value: [['r', 'x', 1]], output: [['r', 'x', 1]], type: 'ok' }];
  expect(readHistory(JSON.stringify({ type: 'ok', value })).operations).toMatchObject(expected);
  expect(readHistory(JSON.stringify({ value, call: 1, return: 2 })).operations).toMatchObject(expected);
  expect(mistakesIn(JSON.stringify({ type: 'ok', value: [['fly', 'x', 1]] }))).toHaveLength(1);
});
