import { describe, expect, test } from 'vitest';
import { counterEngine } from '../../../../sim/check/linearizable/engines/counter.ts';
import { risingIdsEngine, uniqueIdsEngine } from '../../../../sim/check/linearizable/engines/ids.ts';
import { mutexEngine } from '../../../../sim/check/linearizable/engines/mutex.ts';
import { modelNamed } from '../../../../sim/check/models/index.ts';
import { randomNumbers } from '../../random.ts';
import { compared, judged, type Subject } from './compare.ts';
import { largeHistory, manyOperations } from './histories.ts';
import { counterObject, idGenerator, mutexObject } from './objects.ts';

describe('locks', () => {
  const mutex = modelNamed('mutex');
  const subject: Subject = { engine: mutexEngine, model: mutex, specification: 'mutex' };
  const judge = (text: string) => judged(subject, text);

  test.each([
    ['one holder after the other', 'acquire → true 0-1 \n release 2-3 \n acquire → true 4-5'],
    ['a holder that had to wait', 'acquire → true 0-1 \n acquire → true 2-9 \n release 3-8'],
    ['refused while held', 'acquire → true 0-9 \n acquire → false 1-2 \n release 10-11'],
    ['refused while held for a moment', 'acquire → false 0-9 \n acquire → true 3-4 \n release 3-4'],
    ['an unknown release', 'acquire → true 0-1 \n release 2-? \n acquire → true 3-4'],
    ['an unknown acquisition that never took effect', 'acquire 0-? \n acquire → true 1-2'],
    ['an unknown acquisition that did', 'acquire 0-? \n acquire → false 1-2'],
    ['three concurrent operations', 'acquire → true 0-5 \n release 0-5 \n acquire → true 0-5'],
  ])('linearizable: %s', (_, text) => {
    expect(judge(text).verdict).toBe('linearizable');
  });

  test.each([
    ['held-twice', 'acquire → true 0-1 \n acquire → true 2-3'],
    ['held-twice', 'acquire → true 0-1 \n acquire → true 2-3 \n release 4-5'],
    ['released-while-free', 'release 0-1'],
    ['released-while-free', 'acquire → true 0-1 \n release 2-3 \n release 2-3'],
    ['refused-while-free', 'acquire → false 0-1 \n acquire → true 2-3'],
    ['refused-while-free', 'acquire → true 0-1 \n release 2-3 \n acquire → false 4-5'],
  ])('illegal: %s: %s', (rule, text) => {
    expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
  });

  test.each([
    ['free', 0, 0],
    ['free', 4, 5],
    ['held', 3, 4],
  ])('compared with the definition: initially %s, one in %i unknown', (initial, unknownOneIn, wrongOneIn) => {
    const tally = compared({
      ...subject,
      model: { ...mutex, initial },
      count: 20_000,
      shape: { unknownOneIn, wrongOneIn },
      object: (random) => mutexObject(random, initial === 'held'),
    });
    expect(tally.undecided).toBe(0);
    expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(2000);
    expect([...tally.rules.keys()]).toContain('released-while-free');
    if (wrongOneIn > 0) {
      expect(tally.rules.get('held-twice')).toBeGreaterThan(100);
      expect(tally.rules.get('refused-while-free')).toBeGreaterThan(100);
    }
  });

  test('many operations of 20 clients', () => {
    const random = randomNumbers(4);
    const object = mutexObject(random);
    let isHeld = false;
    const history = largeHistory(
      random,
      {
        ...object,
        // A free lock is never released.
        ask: () => ({ f: isHeld && random(3) === 0 ? 'release' : 'acquire' }),
        answer(f, value, process) {
          isHeld = f === 'acquire';
          return object.answer(f, value, process);
        },
      },
      { operations: manyOperations, clients: 20 },
    );
    expect(mutexEngine.judge(history, mutex)).toEqual({ verdict: 'linearizable' });
    const last = { process: 99, f: 'acquire', output: true, type: 'ok', call: 1e9, return: 1e9 + 1 } as const;
    const second = { ...last, call: 2e9, return: 2e9 };
    expect(mutexEngine.judge([...history, last, second], mutex)).toMatchObject({
      verdict: 'illegal',
      rule: 'held-twice',
    });
  });
});

describe('counters', () => {
  const counter = modelNamed('counter');
  const subject: Subject = { engine: counterEngine, model: counter, specification: 'counter' };
  const judge = (text: string) => judged(subject, text);

  test.each([
    ['a sum', 'add 2 0-1 \n read → 2 2-3 \n add 2 4-5 \n read → 4 6-7'],
    ['reads during an addition', 'add 1 0-9 \n read → 0 1-2 \n read → 1 3-4'],
    ['increments, and an addition of 0', 'increment 0-1 \n add 0 2-3 \n increment 1 4-5 \n read → 2 6-7'],
    ['decrements', 'decrement 3 0-1 \n add -3 2-3 \n read → -6 4-5'],
    ['an unknown addition', 'add 1 0-? \n read → 0 1-2 \n read → 1 3-4'],
    ['the shorter of two additions first', 'add 1 0-9 \n add 1 4-5 \n read → 0 1-2 \n read → 1 6-7'],
  ])('linearizable: %s', (_, text) => {
    expect(judge(text).verdict).toBe('linearizable');
  });

  test.each([
    ['impossible-sum', 'add 2 0-1 \n read → 1 2-3'],
    ['impossible-sum', 'read → 1 2-3'],
    ['impossible-sum', 'add 1 0-1 \n read → -1 2-3'],
    ['sum-too-far', 'add 1 0-1 \n read → 2 2-3 \n add 1 4-5'],
    ['sum-too-near', 'add 1 0-1 \n read → 0 2-3'],
    ['sum-too-near', 'add 1 0-9 \n read → 1 1-2 \n read → 0 3-4'],
    ['sum-too-near', 'add 1 0-9 \n add 1 4-5 \n read → 1 1-2 \n read → 1 6-7'],
  ])('illegal: %s: %s', (rule, text) => {
    expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
  });

  test('undecided: different amounts', () => {
    expect(judge('add 1 0-1 \n add 2 2-3').verdict).toBe('undecided');
  });

  test.each([
    [1, 0, 2],
    [1, 3, 1],
    [-3, 4, 1],
  ])(
    'compared with the definition: additions of %i, one in %i unknown',
    (amount, unknownOneIn, wrongOneIn) => {
      for (const initial of [0, 5]) {
        const tally = compared({
          ...subject,
          model: { ...counter, initial },
          count: 10_000,
          shape: { unknownOneIn, wrongOneIn },
          object: (random) => counterObject(random, amount, initial),
        });
        expect(tally.undecided).toBe(0);
        expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(1000);
        for (const rule of ['sum-too-far', 'sum-too-near', 'impossible-sum']) {
          expect(tally.rules.get(rule)).toBeGreaterThan(100);
        }
      }
    },
  );

  test('many operations of 50 clients', () => {
    const random = randomNumbers(4);
    const shape = { operations: manyOperations, clients: 50, unknownOneIn: 100 };
    const history = largeHistory(random, counterObject(random, 1), shape);
    expect(counterEngine.judge(history, counter)).toEqual({ verdict: 'linearizable' });
    const at = history.findLastIndex(({ f, type }) => f === 'read' && type === 'ok');
    const last = history[at]!;
    const stale = { ...last, output: (last.output as number) >> 1 };
    const decision = counterEngine.judge(history.with(at, stale), counter);
    expect(decision).toMatchObject({ verdict: 'illegal', rule: 'sum-too-near' });
  });
});

describe('ids', () => {
  const unique: Subject = {
    engine: uniqueIdsEngine,
    model: modelNamed('unique-ids'),
    specification: 'unique',
    initial: [],
  };
  const rising: Subject = {
    engine: risingIdsEngine,
    model: modelNamed('rising-ids'),
    specification: 'rising',
    initial: null,
  };

  test('an id that is issued twice is illegal', () => {
    const twice = judged(unique, 'generate → 1 0-1 \n generate → 1 0-1');
    expect(twice).toMatchObject({ rule: 'issued-twice', conflict: [{ process: 0 }, { process: 1 }] });
    const once = judged(unique, 'generate → 2 0-1 \n generate → 1 2-3 \n generate 4-?');
    expect(once.verdict).toBe('linearizable');
  });

  test('rising ids follow real time', () => {
    expect(judged(rising, 'generate → 2 0-9 \n generate → 1 1-3').verdict).toBe('linearizable');
    expect(judged(rising, 'generate → 2 0-1 \n generate → 1 2-3')).toMatchObject({
      rule: 'id-not-rising',
      conflict: [{ process: 0 }, { process: 1 }],
    });
    expect(judged(rising, 'generate → 1 0-1 \n generate → 1 0-1')).toMatchObject({ rule: 'issued-twice' });
    const fromFive = { ...rising, model: { ...rising.model, initial: 5 }, initial: 5 };
    expect(judged(fromFive, 'generate → 5 0-1')).toMatchObject({ rule: 'id-not-rising' });
  });

  test.each([unique, rising])('compared with the definition: $specification', (subject) => {
    const tally = compared({
      ...subject,
      count: 10_000,
      shape: { unknownOneIn: 5, wrongOneIn: 5 },
      object: idGenerator,
    });
    expect(tally.undecided).toBe(0);
    expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(1000);
  });
});
