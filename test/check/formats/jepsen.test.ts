import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkers, type Operation, readHistory } from '../../../sim/check/index.ts';
import { inPieces, mistakesIn, mutated } from './pieces.ts';

const plain = (operations: readonly Operation[]) => JSON.parse(JSON.stringify(operations)) as unknown;

const lines = [
  '{:process 0, :type :invoke, :f :write, :value 3, :time 1000000, :index 0}',
  '{:process :nemesis, :type :info, :f :start-partition, :value nil, :time 1500000, :index 1}',
  '{:process 1, :type :invoke, :f :read, :value nil, :time 2000000, :index 2}',
  '{:process 0, :type :info, :f :write, :value 3, :error :timeout, :time 3000000, :index 3}',
  '{:process 1, :type :ok, :f :read, :value 3, :time 4000000, :index 4}',
  '{:process 5, :type :invoke, :f :cas, :value [3 4], :time 5000000, :index 5}',
  '{:process 5, :type :fail, :f :cas, :value [3 4], :time 6000000, :index 6}',
];

const expected = [
  { process: 0, f: 'write', value: 3, type: 'info', call: 0, return: 2, callUs: 1000, returnUs: 3000 },
  { process: 1, f: 'read', output: 3, type: 'ok', call: 1, return: 3, callUs: 2000, returnUs: 4000 },
  { process: 5, f: 'cas', value: [3, 4], type: 'fail', call: 4, return: 5, callUs: 5000, returnUs: 6000 },
];

describe('history.edn of Jepsen', () => {
  test.each([
    ['one map per line', lines.join('\n')],
    ['a vector', `[${lines.join('\n ')}]`],
    ['a list', `(${lines.join('\n')})`],
    ['tagged maps', lines.map((line) => `#jepsen.history.Op${line}`).join('\n')],
    ['a single line after a comment', `; a test\n[${lines.join(' ')}]`],
  ])('%s', (_, text) => {
    const { format, operations, skipped, findings } = readHistory(text);
    expect(findings).toEqual([]);
    expect(format).toBe('jepsen');
    expect(plain(operations)).toEqual(expected);
    expect([...skipped.values()]).toEqual([1]);
  });

  test('sets, characters, ratios, large numbers and discarded forms', () => {
    const { operations, findings } = readHistory(
      [
        '{:process 0 :type :invoke :f :read :value nil #_ :ignored}',
        '{:process 0 :type :ok :f :read :value #{2 1 \\a 1/2 12345678901234567890N}}',
      ].join('\n'),
    );
    expect(findings).toEqual([]);
    expect(operations[0]?.output).toEqual(['1/2', '12345678901234567890', 'a', 1, 2]);
  });

  test('transactions', () => {
    const text = [
      '{:process 0, :type :invoke, :f :txn, :value [[:append :x 1]]}',
      '{:process 0, :type :ok, :f :txn, :value [[:append :x 1]]}',
      '{:process 1, :type :invoke, :f :txn, :value [[:r :x nil] [:append :y 1]]}',
      '{:process 1, :type :ok, :f :txn, :value [[:r :x [1]] [:append :y 1]]}',
    ].join('\n');
    expect(readHistory(text).operations[1]).toMatchObject({
      value: [
        ['r', 'x', null],
        ['append', 'y', 1],
      ],
      output: [
        ['r', 'x', [1]],
        ['append', 'y', 1],
      ],
    });
  });
});

describe('transactions as Elle and Knossos publish them', () => {
  test('without functions and processes: each is its own process', () => {
    const text = [
      '{:index 0 :type :invoke :value [[:append 1 1] [:r 2 nil]]}',
      '{:index 1 :type :invoke :value [[:append 2 1]]}',
      '{:index 2 :type :ok :value [[:append 2 1]]}',
      '{:index 3 :type :ok :value [[:append 1 1] [:r 2 [1]]]}',
    ].join('\n');
    const { operations, findings } = readHistory(text);
    expect(findings).toEqual([]);
    expect(operations.map(({ process, f, call, return: returned }) => [process, f, call, returned])).toEqual([
      [0, 'txn', 0, 3],
      [1, 'txn', 1, 2],
    ]);
  });
  test('without invocations: a transaction may have begun any time after the last one of its process', () => {
    const text = [
      '[{:process 0, :type :ok, :value [[:append :x 1] [:r :y [1]]]}',
      ' {:process 1, :type :ok, :value [[:append :x 2] [:append :y 1]]}',
      ' {:process 2, :type :ok, :value [[:r :x [1 2]]]}]',
    ].join('\n');
    const { operations, findings } = readHistory(text);
    expect(findings).toEqual([]);
    const judged = checkers.get('list-append')?.judge(operations);
    expect(judged).toMatchObject({ verdict: 'failed', anomalies: [{ name: 'G1c' }] });
    const [first] = operations;
    expect(operations.every(({ call }) => call < (first?.return ?? 0))).toBe(true);
    expect(mistakesIn(`${text}\n{:process 3, :type :invoke, :f :txn, :value [[:r :x nil]]}`)).toEqual(['4']);
  });
  test('with micro-operations called :read and :write, for several registers', () => {
    const text = [
      '{:process 0, :type :invoke, :f :txn, :value [[:write :x 1] [:write :y 1]]}',
      '{:process 0, :type :ok, :f :txn, :value [[:write :x 1] [:write :y 1]]}',
      '{:process 0, :type :invoke, :f :txn, :value [[:read :x nil] [:read :y nil]]}',
      '{:process 0, :type :ok, :f :txn, :value [[:read :x 1] [:read :y 0]]}',
    ].join('\n');
    const verdictOf = (history: string, model: string) =>
      checkers.get(model)?.judge(readHistory(history).operations).verdict;
    expect(verdictOf(text, 'multi-register')).toBe('failed');
    expect(verdictOf(text.replace(':y 0', ':y 1'), 'multi-register')).toBe('passed');
    expect(verdictOf(text.replace(':y 0', ':y 1'), 'rw-register')).toBe('passed');
  });
});

describe('values of jepsen.independent, which are pairs of a key and a value', () => {
  const keyed = [
    '{:process 0, :type :invoke, :f :write, :value [7 1]}',
    '{:process 0, :type :ok, :f :write, :value [7 1]}',
    '{:process 1, :type :invoke, :f :cas, :value [8 [1 2]]}',
    '{:process 2, :type :invoke, :f :read, :value [7 nil]}',
    '{:process 1, :type :info, :f :cas, :value nil, :error :timeout}',
    '{:process 2, :type :ok, :f :read, :value [7 1]}',
  ].join('\n');

  test('are refused as ambiguous if all values are pairs', () => {
    expect(mistakesIn(keyed)).toEqual(['1']);
    expect(mistakesIn(keyed, { independent: false })).toEqual([]);
  });

  test('are read if `independent` is true', () => {
    const { operations } = readHistory(keyed, { independent: true });
    expect(operations.map(({ f, key, value, output }) => ({ f, key, value, output }))).toEqual([
      { f: 'write', key: '7', value: 1, output: 1 },
      { f: 'cas', key: '8', value: [1, 2] },
      { f: 'read', key: '7', output: 1 },
    ]);
  });

  test('must then all have a key', () => {
    expect(mistakesIn(lines.join('\n'))).toEqual([]);
    expect(mistakesIn(lines.join('\n'), { independent: true })[0]).toBe('1:1');
  });
});

describe('mistakes', () => {
  test.each([
    ['{:type :invoke, :f :read}\n{:process 0, :type :ok, :f :read}', '1:1'],
    ['{:process 1.5, :type :invoke, :f :read}', '1:1'],
    ['{:process 0, :type :done, :f :read}', '1:1'],
    ['{:process 0, :type :invoke}', '1:1'],
    ['[{:process 0, :type :invoke, :f :read} 7]', '1:40'],
    ['{:process 0, :type :ok, :f :read}', '1'],
  ])('%s', (text, place) => {
    expect(mistakesIn(text)[0]).toBe(place);
  });
});

test('a key-value log as in the tests of Porcupine, for the model append-kv', () => {
  const log = [
    '{:process 0, :type :invoke, :f :put, :key "7", :value "a"}',
    '{:process 1, :type :invoke, :f :append, :key "7", :value "b"}',
    '{:process 0, :type :ok, :f :put, :key "7", :value "a"}',
    '{:process 1, :type :ok, :f :append, :key "7", :value "b"}',
    '{:process 0, :type :invoke, :f :get, :key "7", :value nil}',
    '{:process 1, :type :invoke, :f :get, :key "9", :value nil}',
    '{:process 0, :type :ok, :f :get, :key "7", :value "ab"}',
  ];
  const { format, operations } = readHistory(log.join('\n'));
  expect(format).toBe('porcupine-kv');
  const checker = checkers.get('append-kv');
  expect(checker?.judge(operations)).toMatchObject({ verdict: 'passed', operations: 4, keys: 2 });
  const wrong = readHistory(log.join('\n').replace('"ab"', '"ba"')).operations;
  expect(checker?.judge(wrong).verdict).toBe('failed');
});

describe('the log of a Jepsen test of etcd, as in the tests of Porcupine', () => {
  const log = [
    'INFO  jepsen.core - Running test',
    'INFO  jepsen.util - 0\t:invoke\t:write\t3',
    'INFO  jepsen.util - :nemesis\t:info\t:start\tnil',
    'INFO  jepsen.util - 0\t:info\t:write\t:timed-out',
    'INFO  jepsen.util - 1    :invoke  :read  nil',
    'INFO  jepsen.util - 2\t:invoke\t:cas\t[1 2]',
    'INFO  jepsen.util - 1    :fail    :read  :timed-out',
    'INFO  jepsen.util - 2\t:fail\t:cas\t[1 2]',
    'INFO  jepsen.util - 1\t:invoke\t:read\tnil',
    'INFO  jepsen.util - 1\t:ok\t:read\t3',
  ];

  test('writes that timed out are unknown, reads that did have failed, and a failed cas was refused', () => {
    const { format, operations, skipped, findings } = readHistory(log.join('\n'));
    expect(findings).toEqual([]);
    expect(format).toBe('porcupine-etcd');
    expect(plain(operations)).toEqual([
      { process: 0, f: 'write', value: 3, type: 'info', call: 0, return: 1 },
      { process: 1, f: 'read', type: 'fail', call: 2, return: 4 },
      { process: 2, f: 'cas', value: [1, 2], output: false, type: 'ok', call: 3, return: 5 },
      { process: 1, f: 'read', output: 3, type: 'ok', call: 6, return: 7 },
    ]);
    expect([...skipped.values()]).toEqual([1, 1]);
    expect(checkers.get('cas-register')?.judge(operations).verdict).toBe('passed');
  });

  test.each([
    ['INFO  jepsen.util - 0 invoke read nil', '1'],
    ['INFO  jepsen.util - x\t:invoke\t:read\tnil', '1'],
    ['INFO  jepsen.util - 0\t:done\t:read\tnil', '1'],
    ['INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2', '1:36'],
  ])('%s', (line, place) => {
    expect(mistakesIn(line)).toEqual([place]);
  });
});

describe('history.txt of Maelstrom', () => {
  const rows = [
    '0\t:invoke\t:write\t[7 1]',
    ':nemesis\t:info\t:start-partition\t:majority',
    '1\t:invoke\t:cas\t[7 [1 2]]',
    '2\t:invoke\t:write\t[7 5]',
    '3\t:invoke\t:cas\t[7 [9 2]]',
    '0\t:ok\t:write\t[7 1]',
    '1\t:info\t:cas\t[7 [1 2]]\t[:temporarily-unavailable "no leader"]',
    '2\t:fail\t:write\t[7 5]\t[:crash "went away"]',
    '3\t:fail\t:cas\t[7 [9 2]]\t[22 "current value is not 9"]',
  ];

  test('the code of an error says whether it is definite', () => {
    const { format, operations, findings } = readHistory(rows.join('\n'), { independent: true });
    expect(findings).toEqual([]);
    expect(format).toBe('maelstrom');
    expect(operations.map(({ f, value, type, output }) => ({ f, value, type, output }))).toEqual([
      { f: 'write', value: 1, type: 'ok', output: 1 },
      { f: 'cas', value: [1, 2], type: 'fail' },
      { f: 'write', value: 5, type: 'info' },
      { f: 'cas', value: [9, 2], type: 'ok', output: false },
    ]);
  });

  test('a history.edn in the same folder has the same errors', () => {
    const edn = [
      '{:process 2, :type :invoke, :f :write, :value [7 5], :time 1}',
      '{:process 2, :type :fail, :f :write, :value [7 5], :error [:crash "went away"], :time 2}',
    ].join('\n');
    const options = { independent: true, isMaelstrom: true };
    expect(readHistory(edn, options)).toMatchObject({ format: 'maelstrom', operations: [{ type: 'info' }] });
    expect(readHistory(edn, { independent: true })).toMatchObject({ operations: [{ type: 'fail' }] });
  });

  test.each([
    ['0\t:invoke', '1'],
    ['0\t:invoke\t:read\t[7', '1:17'],
  ])('%j', (row, place) => {
    expect(mistakesIn(row, { format: 'maelstrom' })[0]).toBe(place);
  });
});

test.each([
  ['jepsen', lines.join('\n')],
  [
    'porcupine-kv',
    '{:process 0, :type :invoke, :f :get, :key "7", :value nil}\n{:process 0 :type :ok :f :get :key "7" :value "a"}',
  ],
  [
    'porcupine-etcd',
    'INFO  jepsen.util - 0\t:invoke\t:cas\t[1 2]\nINFO  jepsen.util - 0\t:fail\t:cas\t[1 2]',
  ],
  ['maelstrom', '0\t:invoke\t:cas\t[1 2]\n0\t:fail\t:cas\t[1 2]\t[22 "x"]'],
])('damaged lines of %s never throw an error', async (format, sample) => {
  await fc.assert(
    fc.property(mutated(sample), fc.integer({ min: 1, max: 50 }), fc.boolean(), (text, size, independent) => {
      for (const { line } of inPieces(text, size, format, { independent }).findings) {
        expect(line).toBeGreaterThan(0);
      }
    }),
    { numRuns: 300 },
  );
});
