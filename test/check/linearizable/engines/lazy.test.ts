import { describe, expect, test } from 'vitest';
import type { Operation } from '../../../../sim/check/history.ts';
import { sweepFrontier } from '../../../../sim/check/linearizable/engines/frontier.ts';
import { judgeReadsAndWrites, lazy } from '../../../../sim/check/linearizable/engines/lazy.ts';
import {
  createRegisterHistory,
  type RegisterHistory,
} from '../../../../sim/check/linearizable/engines/register-history.ts';
import { sweepOf } from '../../../../sim/check/linearizable/engines/sweep.ts';
import { kv } from '../../../../sim/check/models/index.ts';
import { randomNumbers } from '../../random.ts';
import { compared, conflictOf, judged, type Subject } from './compare.ts';
import { isLinearizable } from './definition.ts';
import { largeHistory, lines, manyOperations, smallHistory } from './histories.ts';
import { repeatingRegister } from './objects.ts';

const subject: Subject = { engine: lazy, model: kv, specification: 'register' };
const judge = (text: string) => judged(subject, text);

const registerHistoryIn = (history: readonly Operation[]): RegisterHistory =>
  createRegisterHistory(history, null) ?? expect.fail('these are operations of a register');

test.each([
  ['a value that is written again', 'put 1 0-1 \n put 2 2-3 \n get → 2 4-5 \n put 1 6-7 \n get → 1 8-9'],
  ['an overwritten value that was never read', 'put 1 0-9 \n put 2 1-8 \n get → 2 10-11'],
  ['an overwritten value that was read', 'put 1 0-9 \n put 2 0-9 \n get → 1 0-10 \n get → 2 10-11'],
  ['a read of the old value', 'put 1 0-1 \n put 2 2-9 \n get → 1 3-20 \n get → 2 10-11'],
  ['a write that a later read needs', 'put 2 0-5 \n put 1 0-6 \n get → 1 5-8 \n get → 1 9-10'],
  ['two unknown writes of one value', 'put 1 0-? \n put 1 0-? \n get → 1 1-2 \n put 2 3-4 \n get → 1 5-6'],
  ['an unknown delete', 'put 1 0-1 \n delete 2-? \n get → 1 3-4 \n get → null 5-6'],
  ['an unknown cas whose value was never read', 'put 1 0-1 \n cas 1 2 2-? \n get → 1 3-4'],
  ['the initial value written again', 'put 1 0-1 \n put null 2-3 \n get → null 4-5'],
])('linearizable: %s', (_, text) => {
  expect(judge(text).verdict).toBe('linearizable');
});

test.each([
  ['read-of-unwritten', 'put 1 0-1 \n get → 2 2-3'],
  ['read-before-write', 'get → 1 0-1 \n put 1 2-3 \n put 1 4-5'],
  ['stale-read', 'put 1 0-1 \n put 1 2-3 \n put 2 4-5 \n get → 1 6-7'],
  ['stale-read', 'put 1 0-1 \n put 2 0-9 \n get → 2 2-3 \n get → 1 4-5'],
  ['stale-read', 'put 1 0-1 \n get → null 2-3'],
  ['no-order', 'put 1 0-? \n get → 1 1-2 \n put 2 3-4 \n get → 1 5-6'],
  ['no-order', 'put 1 0-9 \n put 2 0-9 \n get → 1 1-2 \n get → 2 3-4 \n get → 1 5-6'],
])('illegal: %s: %s', (rule, text) => {
  expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
});

test('a stale read contradicts the last write of its value and the newer one', () => {
  const text = 'put 3 0-10 \n put 3 15-18 \n put 4 20-40 \n get → 3 55-60';
  expect(judge(text)).toMatchObject({ conflict: [{ process: 1 }, { process: 2 }, { process: 3 }] });
});

test('a conflict between more operations is shrunk', () => {
  const noise = Array.from({ length: 300 }, (_, at) => `put ${1 + (at % 3)} ${10 * at}-${10 * at + 5}`);
  const reads = ['get → 7 5001-5002', 'get → 8 5003-5004', 'get → 7 5005-5006'];
  const history = lines(['put 7 9-12', ...noise, 'put 7 5000-5009', 'put 8 5000-5009', ...reads].join('\n'));
  const conflict = history.slice(301);
  expect(lazy.judge(history, kv)).toMatchObject({ rule: 'no-order', conflict });
  expect(isLinearizable('register', conflict, null)).toBe(false);
});

test.each([
  'put 1 0-1 \n cas 1 2 → true 2-3',
  'put 1 0-1 \n cas 5 2 → false 2-3',
  'put 1 0-1 \n cas 1 2 2-? \n get → 2 3-4',
])('undecided because of a cas: %s', (text) => {
  expect(judge(text).verdict).toBe('undecided');
});

describe('compared with the definition', () => {
  test.each([
    ['two values', ['get', 'put'], 2, 0, 1],
    ['two values, fewer reads', ['get', 'put', 'put'], 2, 0, 1],
    ['three values, deletes, some unknown', ['get', 'get', 'put', 'put', 'delete'], 3, 5, 1],
    ['two values, many unknown', ['get', 'get', 'get', 'put'], 2, 3, 1],
    ['more reads than writes', ['get', 'get', 'put'], 3, 0, 2],
  ] as const)('%s', (_, functions, values, unknownOneIn, wrongOneIn) => {
    for (const initial of [null, 1]) {
      const tally = compared({
        ...subject,
        model: { ...kv, initial },
        count: 12_000,
        shape: { unknownOneIn, wrongOneIn },
        object: (random) => repeatingRegister(random, functions, values, initial),
      });
      expect(tally.undecided).toBe(0);
      expect(Math.min(tally.linearizable, tally.illegal)).toBeGreaterThan(500);
      expect(tally.rules.get('no-order')).toBeGreaterThan(4);
      expect(tally.rules.get('stale-read')).toBeGreaterThan(200);
    }
  });

  test('a narrow frontier may miss a linearization, but says that it was cut', () => {
    let cut = 0;
    for (let seed = 0; seed < 5_000; seed++) {
      const random = randomNumbers(seed);
      const shape = { operations: 8, width: 12, unknownOneIn: 4, wrongOneIn: 2 };
      const history = smallHistory(random, repeatingRegister(random, ['get', 'put'], 3), shape);
      const register = registerHistoryIn(history);
      const { outcome, isCut } = sweepFrontier(register, sweepOf(register), { steps: 1e6, width: 1 });
      if (isCut) cut++;
      if (outcome === 'ordered' || !isCut) {
        expect(isLinearizable('register', history, null), `seed ${seed}`).toBe(outcome === 'ordered');
      }
    }
    expect(cut).toBeGreaterThan(50);
  });

  test('after a narrow frontier failed, a wide one decides', () => {
    const tally = compared({
      ...subject,
      engine: { ...lazy, judge: (history) => judgeReadsAndWrites(registerHistoryIn(history), {}, 1) },
      count: 5_000,
      shape: { unknownOneIn: 4, wrongOneIn: 2 },
      object: (random) => repeatingRegister(random, ['get', 'put'], 3),
    });
    expect(tally.undecided).toBe(0);
  });

  // The definition takes long for these, so there are fewer.
  test('ten operations, nearly all concurrent', () => {
    let unordered = 0;
    for (let seed = 0; seed < (process.env.SKERRY_LONG === '1' ? 20_000 : 2_000); seed++) {
      const random = randomNumbers(seed);
      const shape = { operations: 10, width: 16, unknownOneIn: seed % 2 === 0 ? 0 : 5, wrongOneIn: 2 };
      const object = repeatingRegister(random, ['get', 'put'], 2 + random(2), 1);
      const history = smallHistory(random, object, shape);
      const decision = lazy.judge(history, { ...kv, initial: 1 });
      const expected = isLinearizable('register', history, 1) ? 'linearizable' : 'illegal';
      expect(decision.verdict, `seed ${seed}`).toBe(expected);
      if (decision.verdict === 'illegal' && decision.rule === 'no-order') unordered++;
    }
    expect(unordered).toBeGreaterThan(0);
  });
});

test('a frontier without a budget is undecided', () => {
  const register = registerHistoryIn(lines('put 1 0-9 \n put 2 0-9 \n get → 1 1-2'));
  expect(sweepFrontier(register, sweepOf(register), { steps: 0, width: 64 }).outcome).toBe('out of steps');
});

describe('many operations on one key', () => {
  test.each([
    [5, 0],
    [100, 0],
    [100, 100],
  ])('%i clients, one in %i unknown, five values', (clients, unknownOneIn) => {
    const random = randomNumbers(clients);
    const object = repeatingRegister(random, ['get', 'put'], 5);
    const history = largeHistory(random, object, { operations: manyOperations, clients, unknownOneIn });
    expect(lazy.judge(history, kv)).toEqual({ verdict: 'linearizable' });

    // The initial value was overwritten long ago.
    const at = history.findIndex(
      ({ f, type }, index) => index > 0.9 * manyOperations && f === 'get' && type === 'ok',
    );
    const stale = { ...history[at]!, output: null };
    const decision = lazy.judge(history.with(at, stale), kv);
    expect(decision).toMatchObject({ verdict: 'illegal', rule: 'stale-read' });
    const conflict = conflictOf(decision);
    expect(conflict).toContain(stale);
    expect(conflict.length).toBeLessThanOrEqual(6);
  });
});
