/** Small histories with many concurrent operations are decided, for every model, without exploring all of their orders. */
import { expect, test } from 'vitest';
import { linearizable, modelNamed, type Operation } from '../../sim/check/index.ts';

let next = 0;
const operation = (
  f: string,
  value: unknown,
  output: unknown,
  call: number,
  returned: number,
): Operation => ({
  process: next++,
  f,
  value,
  output,
  type: 'ok',
  call,
  return: returned,
});

const size = 12;
const crowd = (f: string, value: (at: number) => unknown, output?: unknown): Operation[] =>
  Array.from({ length: size }, (_, at) => operation(f, value(at), output, 0, 10));
const text = (count: number): string => Array.from({ length: count }, (_, at) => `<${at}>`).join('');
const appends = (): Operation[] => crowd('append', (at) => `<${at}>`);
/** 1, 1, 2, 3 … */
const repeated = (at: number): number => Math.max(1, at);

test.each<[model: string, what: string, Operation[]]>([
  ['append-kv', 'lost text', [...appends(), operation('get', null, text(size - 1), 20, 30)]],
  ['append-kv', 'text twice', [...appends(), operation('get', null, '<0><1><0>', 5, 30)]],
  [
    'append-kv',
    'a wrong answer after a put',
    [...appends(), operation('put', 'a', null, 5, 30), operation('get', null, 'b', 40, 50)],
  ],
  [
    'multi-register',
    'values of different writes',
    [
      ...crowd('write', (at) => [
        ['x', at],
        ['y', at],
      ]),
      operation(
        'read',
        ['x', 'y'],
        [
          ['x', 1],
          ['y', 2],
        ],
        5,
        30,
      ),
    ],
  ],
  [
    'multi-register',
    'a lost write',
    [...crowd('write', (at) => [[`k${at}`, at]]), operation('read', ['k1'], [['k1', null]], 20, 30)],
  ],
  ['counter', 'an impossible sum', [...crowd('add', (at) => 2 * at + 2), operation('read', null, 3, 5, 30)]],
  ['counter', 'a lost addition', [...crowd('add', (at) => at * at + 1), operation('read', null, 3, 20, 30)]],
  [
    'stack',
    'a value twice',
    [...crowd('push', repeated), operation('pop', null, 3, 20, 21), operation('pop', null, 3, 22, 23)],
  ],
  ['stack', 'nothing', [...crowd('push', repeated), operation('pop', null, null, 20, 21)]],
  [
    'priority-queue',
    'not the smallest',
    [...crowd('insert', repeated), operation('remove-min', null, 3, 20, 21)],
  ],
  ['queue', 'nothing', [...crowd('enqueue', repeated), operation('dequeue', null, null, 20, 21)]],
  [
    'queue',
    'a value twice',
    [
      ...crowd('enqueue', repeated),
      operation('dequeue', null, 3, 20, 21),
      operation('dequeue', null, 3, 22, 23),
    ],
  ],
  ['semaphore', 'too many permits', crowd('acquire', () => 1, true)],
  [
    'read-write-lock',
    'a writer among readers',
    [...crowd('acquire-read', () => null, true), operation('acquire-write', null, true, 20, 21)],
  ],
])('%s: %s', (model, _, history) => {
  const verdict = linearizable(history, modelNamed(model), { budget: { steps: 500_000 } });
  expect(verdict.verdict).toBe('failed');
});
