import { describe, expect, test } from 'vitest';
import {
  defineCoveragePoint,
  type Observation,
  type Operation,
  progress,
  type Verdict,
} from '../../sim/check/index.ts';
import { timeline } from './timeline.ts';
import { violationOf } from './violations.ts';

type Shown = Partial<Observation> & { readonly value?: number };

const shown = ({ value, ...more }: Shown, seq: number): Observation => ({
  seq,
  atUs: seq * 1_000_000,
  host: 'n1',
  incarnation: 1,
  up: true,
  state: value === undefined ? undefined : { value },
  ...more,
});

test('a coverage point remains true, but only in its own run', () => {
  const invariant = defineCoveragePoint('busy', 'A host is busy.', ({ state }) => state === 'busy');
  const watcher = invariant.start();
  const states = ['idle', 'busy', 'idle'];
  expect(states.map((state, seq) => watcher.observe(shown({ state }, seq)))).toEqual([false, true, true]);
  expect(invariant.start().observe(shown({ state: 'idle' }, 0))).toBe(false);
});

describe('progress after the faults', () => {
  // A column of a timeline is a millisecond. The carets below it mark the recovery phase.
  const judged = (picture: string): Verdict => {
    const marks = picture.split('\n').find((line) => line.includes('^')) ?? '';
    const history = timeline(picture.replace(marks, ''));
    const recoveryUs = { from: marks.indexOf('^') * 1000, to: marks.lastIndexOf('^') * 1000 };
    return progress({ withinUs: 20_000 }).judge(history, recoveryUs);
  };
  /** The values of the operations that were not answered in time. */
  const late = (picture: string): unknown[] | undefined =>
    violationOf(judged(picture)).about.operations?.map(({ value }) => value);

  test('answers in time', () => {
    const verdict = judged(`
c1: [put x 1]      [put x 2       ]
c2:                     [put x 3 !]           [get x -> 2]
          ^                                                            ^`);
    expect(verdict.verdict).toBe('passed');
  });
  test('an answer that comes too late', () => {
    expect(
      late(`
c1: [put x 1]      [put x 2                        ]
          ^                                                  ^`),
    ).toEqual([2]);
  });
  test('an operation that is pending when the phase begins has the whole time from then on', () => {
    const pending = (gap: string) => `
c1: [put x 1                 ${gap}]   [get x -> 1]
                    ^                                                            ^`;
    expect(judged(pending('')).verdict).toBe('passed');
    expect(late(pending(' '.repeat(18)))).toEqual([1]);
  });
  test('an operation that is never answered', () => {
    expect(
      late(`
c1:   [put x 1 ?]
c2:            [get x -> null]
          ^                                 ^`),
    ).toEqual([1]);
  });
  test('operations that were answered before the phase, or are not due within it, do not count', () => {
    expect(
      judged(`
c1: [put x 1                     ]  [put x 1]  [put x 2        ]
c2:                                                 [put x 3 ?]
                                   ^              ^`).verdict,
    ).toBe('inconclusive');
  });
  test('a client may time out before an answer is due, but not afterwards', () => {
    const history = timeline(
      'c1:           [put x 1]\nc2:             [put x 2]\nc3:                                   [put x 3]',
    );
    const timedOut = (value: number): Operation[] =>
      history.map((operation) => (operation.value === value ? { ...operation, type: 'info' } : operation));
    const recoveryUs = { from: 10_000, to: 90_000 };
    const invariant = progress({ withinUs: 20_000 });
    expect(invariant.judge(timedOut(1), recoveryUs).verdict).toBe('passed');
    expect(violationOf(invariant.judge(timedOut(3), recoveryUs)).about.operations).toMatchObject([
      { value: 3 },
    ]);
  });
  test('only failed operations', () => {
    expect(
      late(`
c1: [put x 1]   [put x 2 !]  [put x 3 !] [put x 4 !] [put x 5 !] [put x 6 !]
              ^                                                                                   ^`),
    ).toEqual([2, 3, 4, 5, 6]);
  });
  describe('operations that all time out', () => {
    /** Operations of the given kinds, clients and results, one after the other, in the recovery phase. */
    const judged = (...operations: readonly Pick<Operation, 'f' | 'client' | 'type'>[]): Verdict => {
      const history = operations.map((operation, at): Operation => {
        const order = { process: at, call: 2 * at, return: 2 * at + 1 };
        return { ...operation, ...order, key: 'x', value: at, callUs: 10_000 + at, returnUs: 10_001 + at };
      });
      return progress({ withinUs: 60_000 }).judge(history, { from: 10_000, to: 90_000 });
    };
    const times = (count: number, client: string, f: string, type: Operation['type']) =>
      Array.from({ length: count }, () => ({ client, f, type }));

    test('are all of one kind, while as many others succeed', () => {
      const puts = (count: number, last: Operation['type']) =>
        judged(...times(count, 'c1', 'get', 'ok'), ...times(count - 1, 'c1', 'put', 'info'), {
          f: 'put',
          client: 'c1',
          type: last,
        });
      expect(violationOf(puts(20, 'info')).message).toMatch(/none of the 20 put operations/);
      expect(puts(20, 'fail').verdict).toBe('passed');
      expect(puts(20, 'ok').verdict).toBe('passed');
      expect(puts(19, 'info').verdict).toBe('passed');
    });
    test('are all of one client, while others succeed with the same kind', () => {
      const others = times(15, 'c2', 'put', 'ok');
      const unlucky = times(5, 'c3', 'put', 'info');
      const puts = (count: number) => times(count, 'c1', 'put', 'info');
      expect(violationOf(judged(...others, ...unlucky, ...puts(10))).message).toMatch(
        /none of the 10 put operations of c1 /,
      );
      expect(judged(...others, ...unlucky, ...puts(9)).verdict).toBe('passed');
      expect(judged(...others, ...unlucky, ...unlucky, ...puts(10)).verdict).toBe('passed');
    });
  });
  test('refusals only count if their operations began after the faults', () => {
    const refused = (callUs: number) =>
      Array.from({ length: 5 }, (_, at): Operation => {
        const times = { call: at, return: 5 + at, callUs, returnUs: callUs + 2000 };
        return { process: at, f: 'get', type: 'fail', ...times };
      });
    const verdictOf = (callUs: number) =>
      progress({ withinUs: 20_000 }).judge(refused(callUs), { from: 10_000, to: 90_000 }).verdict;
    expect([9000, 11_000, 80_000].map(verdictOf)).toEqual(['inconclusive', 'failed', 'failed']);
  });
  test('a few refusals prove nothing', () => {
    expect(
      judged(`
c1: [put x 1]   [put x 2 !]  [put x 3 !]
              ^                                                  ^`).verdict,
    ).toBe('inconclusive');
  });
  test('an operation of a client that was killed need not be answered', () => {
    const killed = timeline('c1: [put x 1 ?]\nc1:              [put x 2]');
    const recoveryUs = { from: 10_000, to: 90_000 };
    const invariant = progress({ withinUs: 20_000 });
    expect(invariant.judge(killed, recoveryUs).verdict).toBe('passed');
    // In a history with sessions, the second call has only overlapped the first.
    const overlapping = killed.map((operation) => ({ ...operation, session: operation.process }));
    expect(invariant.judge(overlapping, recoveryUs).verdict).toBe('failed');
    const alive = killed.map((operation) =>
      operation.value === 1 ? { ...operation, client: 'c2' } : operation,
    );
    expect(invariant.judge(alive, recoveryUs).verdict).toBe('failed');
  });
  test('an empty history', () => {
    expect(progress({ withinUs: 1 }).judge([], { from: 0, to: 10 }).verdict).toBe('inconclusive');
  });
});
