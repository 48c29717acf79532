import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../../sim/check/history.ts';
import { zones } from '../../../../sim/check/linearizable/engines/zones.ts';
import { kv } from '../../../../sim/check/models/index.ts';
import { randomNumbers } from '../../random.ts';
import { compared, conflictOf, judged, type Subject } from './compare.ts';
import { largeHistory, manyOperations } from './histories.ts';
import { numberedRegister } from './objects.ts';

const subject: Subject = { engine: zones, model: kv, specification: 'register' };
const judge = (text: string) => judged(subject, text);

describe('linearizable', () => {
  test.each([
    ['an empty history', ''],
    ['a read before any write', 'get → null 0-1'],
    ['a read during the write', 'put 1 0-10 \n get → 1 2-3'],
    ['the old and the new value during the write', 'put 1 0-10 \n get → null 2-3 \n get → 1 4-5'],
    ['equal times, which are concurrent', 'put 1 0-5 \n put 2 5-9 \n get → 1 9-10'],
    ['two concurrent reads in either order', 'put 1 0-9 \n put 2 0-9 \n get → 2 1-8 \n get → 1 1-8'],
    ['an unknown write that takes effect late', 'put 1 0-? \n get → null 5-6 \n get → 1 7-8'],
    ['an unknown write that was never read', 'put 1 0-? \n put 2 1-2 \n get → 2 3-4'],
    ['repeated values that were never read', 'put 1 0-1 \n put 1 2-3 \n put 2 4-5 \n get → 2 6-7'],
    ['a block during another', 'put 1 0-10 \n put 2 0-1 \n get → 2 2-3 \n get → 1 11-12'],
    ['a chain of cas', 'cas null 1 → true 0-1 \n get → 1 2-3 \n cas 1 2 → true 4-5 \n get → 2 6-7'],
    ['an unknown cas whose value was read', 'put 1 0-1 \n cas 1 2 2-? \n get → 1 3-4 \n get → 2 5-6'],
    ['a cas to the same value, which is a read', 'put 1 0-1 \n cas 1 1 → true 2-3 \n get → 1 4-5'],
    ['a cas refused before its value was written', 'cas 1 2 → false 0-5 \n put 1 2-3 \n get → 1 4-9'],
    ['a cas refused after its value was replaced', 'put 1 0-1 \n cas 1 9 → false 2-6 \n put 2 4-5'],
    ['refused cas one after the other', 'cas 1 9 → false 0-1 \n cas 2 9 → false 2-3 \n put 1 2-4'],
    ['a write after a refused cas', 'cas 1 2 → false 3-4 \n put 1 0-9 \n put 3 20-21'],
    ['an unread write between', 'put 3 0-9 \n put 1 1-2 \n cas 1 2 → false 4-5 \n put 5 20-21'],
    ['an unknown write between', 'put 1 1-2 \n put 3 3-? \n cas 1 2 → false 4-5 \n put 5 20-21'],
    ['lists and objects', 'put [1,{"a":1}] 0-1 \n get → [1,{"a":1}] 2-3'],
  ])('%s', (_, text) => {
    expect(judge(text).verdict).toBe('linearizable');
  });
});

describe('illegal', () => {
  test.each([
    ['read-of-unwritten', 'put 1 0-1 \n get → 2 2-3'],
    ['read-of-unwritten', 'cas 7 8 → true 0-1'],
    ['read-of-unwritten', 'cas 7 8 0-? \n get → 8 1-2'],
    ['replaced-twice', 'put 1 0-1 \n cas 1 2 → true 2-3 \n cas 1 3 → true 2-3'],
    ['cas-without-origin', 'cas 1 2 → true 0-9 \n cas 2 1 → true 0-9'],
    ['read-before-write', 'get → 1 0-1 \n put 1 2-3'],
    ['chain-reversed', 'put 1 0-1 \n cas 1 2 → true 2-3 \n get → 1 4-5'],
    ['chain-reversed', 'put 1 0-1 \n cas 1 2 → true 6-7 \n get → 2 8-9 \n cas 2 3 → true 1-8 \n get → 3 2-5'],
    ['stale-read', 'put 1 0-1 \n get → null 2-3'],
    ['stale-read', 'put 1 0-1 \n put 2 2-3 \n get → 1 4-5'],
    ['stale-read', 'put 1 0-9 \n put 2 0-9 \n get → 1 1-2 \n get → 2 3-4 \n get → 1 5-6'],
    ['stale-read', 'put 1 0-? \n get → 1 1-2 \n put 2 3-4 \n get → 1 5-6'],
    ['refused-while-stored', 'put 1 0-1 \n cas 1 2 → false 2-3'],
    ['refused-while-stored', 'put 1 0-1 \n cas 1 2 → false 2-3 \n put 3 2-9 \n get → 1 4-5'],
    ['refused-while-stored', 'cas null 2 → false 2-3 \n put 3 4-5'],
    ['refused-while-stored', 'put 3 0-1 \n put 1 0-1 \n get → 1 2-3 \n cas 1 2 → false 4-5 \n put 4 6-7'],
  ])('%s: %s', (rule, text) => {
    expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
  });

  test('the conflict consists of the stale read, both writes and the read of the newer value', () => {
    const decision = judge('put 3 0-10 \n put 4 20-40 \n get → 4 30-50 \n get → 3 55-60 \n put 9 70-80');
    expect(decision).toMatchObject({
      conflict: [{ process: 0 }, { process: 1 }, { process: 2 }, { process: 3 }],
    });
  });
});

describe('undecided', () => {
  test.each([
    ['a value that was read has two writers', 'put 1 0-1 \n put 1 2-3 \n get → 1 4-5'],
    ['one of its two writers has an unknown outcome', 'put 1 0-1 \n put 1 2-? \n get → 1 4-5'],
    ['the initial value is written again', 'get → null 0-1 \n put 1 2-3 \n delete 4-5'],
    ['either of two unknown operations wrote a value', 'cas 7 5 0-? \n put 5 0-? \n get → 5 1-2'],
  ])('%s', (_, text) => {
    expect(judge(text).verdict).toBe('undecided');
  });
  test('an operation that registers do not have', () => {
    const append: Operation = { process: 0, f: 'append', value: 1, type: 'ok', call: 0, return: 1 };
    expect(zones.judge([append], kv).verdict).toBe('undecided');
  });
});

const isRefused = ({ f, output }: Operation): boolean => f === 'cas' && output === false;

/** Whether a value is written repeatedly, or null is written. */
function repeats(history: readonly Operation[]): boolean {
  const written = history.flatMap(({ f, value }) =>
    f === 'put' ? [value] : f === 'cas' ? [(value as unknown[])[1]] : f === 'delete' ? [null] : [],
  );
  return written.includes(null) || new Set(written).size < written.length;
}

describe('compared with the definition', () => {
  const compare = (
    functions: readonly string[],
    repeatOneIn: number,
    unknownOneIn: number,
    wrongOneIn: number,
  ) =>
    compared({
      ...subject,
      count: 20_000,
      shape: { unknownOneIn, wrongOneIn },
      object: (random) => numberedRegister(random, functions, repeatOneIn),
      mayPass: (history) => history.some(isRefused) || repeats(history),
    });

  test.each([
    ['reads and writes', 0, 2],
    ['reads and writes, some of them unknown', 3, 2],
  ])('%s: all are decided', (_, unknownOneIn, wrongOneIn) => {
    const tally = compare(['get', 'put'], 0, unknownOneIn, wrongOneIn);
    expect(tally.undecided).toBe(0);
    expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(2500);
    expect([...tally.rules.keys()].sort()).toEqual(['read-before-write', 'read-of-unwritten', 'stale-read']);
  });

  test.each([
    ['cas', 0, 4],
    ['cas, some of them unknown', 3, 3],
  ])('%s: few are undecided, all with refused cas', (_, unknownOneIn, wrongOneIn) => {
    const tally = compare(['get', 'put', 'cas', 'cas'], 0, unknownOneIn, wrongOneIn);
    const total = tally.linearizable + tally.illegal + tally.undecided;
    expect(tally.undecided / total).toBeLessThan(0.03);
    expect(tally.illegal / total).toBeGreaterThan(0.15);
    for (const rule of [
      'refused-while-stored',
      'chain-reversed',
      'replaced-twice',
      'stale-read',
      'read-before-write',
    ]) {
      expect(tally.rules.get(rule)).toBeGreaterThan(50);
    }
  });

  test('deletes and repeated values', () => {
    const tally = compare(['get', 'put', 'cas', 'cas', 'delete'], 4, 4, 3);
    expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(1000);
    expect(tally.rules.get('cas-without-origin')).toBeGreaterThan(0);
  });
});

describe('many operations on one key', () => {
  test.each([
    [5, 0],
    [100, 0],
    [100, 100],
  ])('%i clients, one in %i unknown', (clients, unknownOneIn) => {
    const random = randomNumbers(clients);
    const object = numberedRegister(random, ['get', 'put', 'get', 'cas']);
    const history = largeHistory(random, object, { operations: manyOperations, clients, unknownOneIn });
    expect(zones.judge(history, kv)).toEqual({ verdict: 'linearizable' });

    const reads = history.filter(({ f, type }) => f === 'get' && type === 'ok');
    const old = reads[reads.length >> 1];
    const late = reads[Math.floor(reads.length * 0.9)]!;
    const stale = { ...late, output: old?.output };
    const decision = zones.judge(history.with(history.indexOf(late), stale), kv);
    const conflict = conflictOf(decision);
    expect(conflict).toContain(stale);
    expect(conflict.length).toBeLessThanOrEqual(6);
  });

  test('times need not be whole', () => {
    const random = randomNumbers(1);
    const object = numberedRegister(random, ['get', 'put']);
    const history = largeHistory(random, object, { operations: 10_000, clients: 9 });
    const scaled = history
      .map((operation) => ({ ...operation, call: operation.call / 3, return: operation.return! / 3 }))
      .reverse();
    expect(zones.judge(scaled, kv)).toEqual({ verdict: 'linearizable' });
  });
});
