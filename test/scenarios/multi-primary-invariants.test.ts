import { expect, test } from 'vitest';
import { multiPrimaryView } from '../../protocols/replication/multi-primary/primary.ts';
import { multiPrimaryChecks } from '../../scenarios/replication/multi-primary-invariants.ts';
import { updatesKept } from '../../scenarios/replication/updates-kept.ts';
import { type HistoryEvent, historyOf } from '../../sim/check/index.ts';
import { sometimesNamed } from '../check/watched.ts';
import { partialView } from './partial-view.ts';

type Step = readonly [f: string, value?: unknown, type?: 'ok' | 'fail' | 'info'];

const reads = ['sum', 'elements', 'fields'];

/** The verdict on operations of one key, one after the other. Reads name what they return. */
function verdictOf(settle: number, ...steps: readonly Step[]) {
  const history = historyOf(
    steps.flatMap(([f, value, type = 'ok'], process): HistoryEvent[] => {
      const isRead = reads.includes(f);
      const event = { process, f, key: 'x' };
      return [
        { ...event, type: 'invoke', ...(!isRead && { value }), time: 2 * process, atUs: process * 1_000_000 },
        { ...event, type, ...(isRead && { value }), time: 2 * process + 1, atUs: process * 1_000_000 + 10 },
      ];
    }),
  );
  if (updatesKept.kind !== 'history') throw new TypeError('not a check of histories');
  return updatesKept.judge({ history } as never, { settle }).verdict;
}

test('a counter is the sum of all additions; those of unknown outcome may be missing', () => {
  const additions: Step[] = [
    ['add', 3],
    ['add', 4, 'info'],
    ['add', 5, 'fail'],
  ];
  expect([3, 7].map((sum) => verdictOf(0, ...additions, ['sum', sum]))).toEqual(['passed', 'passed']);
  expect([0, 2, 8, 12].map((sum) => verdictOf(0, ...additions, ['sum', sum]))).not.toContain('passed');
});

test('an element is there unless it was removed afterwards', () => {
  expect(verdictOf(0, ['insert', 'a'], ['elements', []])).toBe('failed');
  expect(verdictOf(0, ['insert', 'a'], ['remove', 'a'], ['elements', []])).toBe('passed');
  expect(verdictOf(0, ['remove', 'a'], ['insert', 'a'], ['elements', []])).toBe('failed');
  expect(verdictOf(0, ['insert', 'a'], ['elements', ['a', 'b']])).toBe('failed');
});

test('a field has a value that was written', () => {
  expect(verdictOf(0, ['put', ['a', 1]], ['fields', []])).toBe('failed');
  expect(verdictOf(0, ['put', ['a', 1]], ['fields', [['a', [2]]]])).toBe('failed');
  expect(verdictOf(0, ['put', ['a', 1]], ['put', ['a', 2]], ['fields', [['a', [1]]]])).toBe('passed');
});

test('only reads some time after the last write count', () => {
  expect(verdictOf(1500, ['add', 3], ['sum', 0], ['sum', 3])).toBe('passed');
  expect(verdictOf(1500, ['add', 3], ['sum', 0])).toBe('inconclusive');
});

test('members-replaced: one has left, and another one has come', () => {
  const replaced = sometimesNamed(multiPrimaryChecks, 'members-replaced');
  const isTrue = (...lists: string[][]) => {
    const fold = replaced.start();
    const shown = lists.map((members, seq) =>
      fold.observe({
        seq,
        atUs: seq,
        host: 'n1',
        incarnation: 1,
        up: true,
        state: partialView(multiPrimaryView, { received: 1, members }),
      }),
    );
    return shown.includes(true);
  };
  expect(isTrue(['n1', 'n2'], ['n1'], ['n1', 'n3'])).toBe(true);
  expect(isTrue(['n1', 'n2'], ['n1'], ['n1', 'n2', 'n3'])).toBe(false);
});
