import { expect, test } from 'vitest';
import type { Operation } from '../../../../sim/check/history.ts';
import { queueEngine } from '../../../../sim/check/linearizable/engines/queue.ts';
import { modelNamed } from '../../../../sim/check/models/index.ts';
import { randomNumbers } from '../../random.ts';
import { compared, conflictOf, judged, type Subject } from './compare.ts';
import { largeHistory, manyOperations } from './histories.ts';
import { queueObject } from './objects.ts';

const queue = modelNamed('queue');
const subject: Subject = { engine: queueEngine, model: queue, specification: 'queue' };
const judge = (text: string) => judged(subject, text);

test.each([
  ['in order', 'enqueue 1 0-1 \n enqueue 2 2-3 \n dequeue → 1 4-5 \n dequeue → 2 6-7'],
  ['concurrent enqueues', 'enqueue 1 0-5 \n enqueue 2 0-5 \n dequeue → 2 6-7 \n dequeue → 1 8-9'],
  ['concurrent dequeues', 'enqueue 1 0-1 \n enqueue 2 2-3 \n dequeue → 2 4-9 \n dequeue → 1 4-9'],
  ['empty before the first enqueue', 'dequeue → null 0-5 \n enqueue 1 1-6 \n dequeue → 1 7-8'],
  ['empty for a moment', 'enqueue 1 0-1 \n dequeue → 1 5-9 \n dequeue → null 4-6 \n enqueue 2 2-5'],
  ['values that remain in the queue', 'enqueue 1 0-1 \n enqueue 2 2-3'],
  ['an unknown enqueue that took effect', 'enqueue 1 0-? \n dequeue → null 1-2 \n dequeue → 1 3-4'],
  [
    'an unknown enqueue that did not',
    'enqueue 1 0-? \n enqueue 2 1-2 \n dequeue → 2 3-4 \n dequeue → null 5-6',
  ],
  [
    'an unknown dequeue of the missing value',
    'enqueue 1 0-1 \n enqueue 2 2-3 \n dequeue 4-? \n dequeue → 2 5-6',
  ],
  ['equal times, which are concurrent', 'dequeue → 1 0-5 \n enqueue 1 5-6'],
])('linearizable: %s', (_, text) => {
  expect(judge(text).verdict).toBe('linearizable');
});

test.each([
  ['never-enqueued', 'dequeue → 1 0-1'],
  ['dequeued-twice', 'enqueue 1 0-1 \n dequeue → 1 2-3 \n dequeue → 1 2-3'],
  ['dequeued-before-enqueued', 'dequeue → 1 0-1 \n enqueue 1 2-3'],
  ['dequeued-before-enqueued', 'dequeue → 1 0-1 \n enqueue 1 2-?'],
  ['overtaken', 'enqueue 1 0-1 \n enqueue 2 2-3 \n dequeue → 2 4-5 \n dequeue → 1 6-7'],
  ['skipped', 'enqueue 1 0-1 \n enqueue 2 2-3 \n dequeue → 2 4-5'],
  ['skipped', 'enqueue 1 0-1 \n enqueue 2 2-3 \n dequeue → 2 4-5 \n dequeue 6-?'],
  ['skipped', 'enqueue 1 0-1 \n enqueue 3 0-1 \n enqueue 2 2-3 \n dequeue 4-? \n dequeue → 2 4-5'],
  ['empty-while-full', 'enqueue 1 0-1 \n dequeue → null 2-3'],
  [
    'empty-while-full',
    'enqueue 1 0-1 \n enqueue 2 2-3 \n dequeue → 1 6-7 \n dequeue → 2 12-13 \n dequeue → null 4-9',
  ],
])('illegal: %s: %s', (rule, text) => {
  expect(judge(text)).toMatchObject({ verdict: 'illegal', rule });
});

test.each([
  ['a value that is enqueued twice', 'enqueue 1 0-1 \n enqueue 1 2-3'],
  [
    'an unknown dequeue that may have emptied the queue',
    'enqueue 1 0-1 \n dequeue 2-? \n dequeue → null 3-4',
  ],
])('undecided: %s', (_, text) => {
  expect(judge(text).verdict).toBe('undecided');
});

const isUnknownDequeue = ({ f, type }: Operation): boolean => f === 'dequeue' && type === 'info';
const isEmptyDequeue = ({ f, type, output }: Operation): boolean =>
  f === 'dequeue' && type === 'ok' && output === null;

test.each([
  ['all known', 0, 2, 2],
  ['some unknown', 4, 2, 2],
  ['many values remain in the queue', 5, 3, 3],
])('compared with the definition: %s', (_, unknownOneIn, wrongOneIn, takeOneIn) => {
  const tally = compared({
    ...subject,
    count: 20_000,
    shape: { unknownOneIn, wrongOneIn },
    object: (random) => queueObject(random, takeOneIn),
    mayPass: (history) => history.some(isUnknownDequeue) && history.some(isEmptyDequeue),
  });
  const undecidedMax = unknownOneIn === 0 ? 0 : 0.1;
  expect(tally.undecided / (tally.linearizable + tally.illegal)).toBeLessThanOrEqual(undecidedMax);
  expect(tally.illegal).toBeGreaterThan(1000);
  expect([...tally.rules.keys()].sort()).toEqual([
    'dequeued-before-enqueued',
    'dequeued-twice',
    'empty-while-full',
    'never-enqueued',
    'overtaken',
    'skipped',
  ]);
});

test.each([5, 100])('many operations of %i clients', (clients) => {
  const random = randomNumbers(clients);
  const history = largeHistory(random, queueObject(random), { operations: manyOperations, clients });
  expect(queueEngine.judge(history, queue)).toEqual({ verdict: 'linearizable' });

  const taken = history.filter(({ f, output }) => f === 'dequeue' && typeof output === 'number');
  const middle = taken[Math.floor(taken.length * 0.5)]!;
  const other = taken[Math.floor(taken.length * 0.6)]!;
  const swapped = history.map((operation) => {
    if (operation === middle) return { ...middle, output: other.output };
    return operation === other ? { ...other, output: middle.output } : operation;
  });
  const conflict = conflictOf(queueEngine.judge(swapped, queue));
  expect(conflict.length).toBeGreaterThan(0);
  expect(conflict.length).toBeLessThanOrEqual(6);
});
