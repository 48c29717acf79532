import { describe, expect, test } from 'vitest';
import {
  monotonicReads,
  monotonicWrites,
  readYourWrites,
  type SessionOptions,
  writesFollowReads,
} from '../../../sim/check/consistency/sessions.ts';
import { checkers, HistoryError, type Operation, type Verdict } from '../../../sim/check/index.ts';
import { repetitions } from '../../release.ts';
import { randomNumbers } from '../random.ts';
import { timeline } from '../timeline.ts';
import { evidenceOf, violationOf, violationsOf } from '../violations.ts';
import { randomSessions } from './definitions.ts';

type Guarantee = (history: readonly Operation[], options?: SessionOptions) => Verdict;

/** The length of the cycle in the order of the writes; the rule if it is another one; or else the verdict. */
function cycleIn(guarantee: Guarantee, picture: string, options?: SessionOptions): number | string {
  const verdict = guarantee(timeline(picture), options);
  if (verdict.verdict !== 'failed') return verdict.verdict;
  const { rule, cycle } = evidenceOf(violationOf(verdict), 'reads');
  return cycle?.length ?? rule;
}

describe('read your writes (Terry et al. 1994, §3.1)', () => {
  test('a read that misses an earlier write of the same session', () => {
    const picture = 'c1: [put x 1] [get x -> null]';
    expect(cycleIn(readYourWrites, picture)).toBe(2);
    expect(violationOf(readYourWrites(timeline(picture))).about).toEqual({
      operations: timeline(picture),
      key: 'x',
    });
    expect(cycleIn(readYourWrites, 'c1: [put x 1] [get x -> 1]')).toBe('passed');
    expect(cycleIn(readYourWrites, 'c1: [put x 1]\nc2:              [get x -> null]')).toBe('passed');
  });
  test('a read of the older of two own writes, unless they may have any order', () => {
    const older = 'c1: [put x 1] [put x 2] [get x -> 1]';
    expect(cycleIn(readYourWrites, older)).toBe(2);
    expect(cycleIn(readYourWrites, older, { writeOrder: 'any' })).toBe('passed');
    expect(cycleIn(readYourWrites, `${older} [get x -> 2]`, { writeOrder: 'any' })).toBe(2);
  });
  test('a value of another session, if it was overwritten in real time', () => {
    const replaced = 'c1:             [put x 1] [get x -> 2]\nc2: [put x 2]';
    expect(cycleIn(readYourWrites, replaced)).toBe('passed');
    expect(cycleIn(readYourWrites, replaced, { writeOrder: 'real-time' })).toBe(2);
    const unknown = replaced.replace('put x 2', 'put x 2 ?');
    expect(cycleIn(readYourWrites, unknown, { writeOrder: 'real-time' })).toBe('passed');
  });
  test('reads of own values and those of another session, alternately', () => {
    const mixed = (last: number) =>
      `c1: [put x 1] [put x 2] [get x -> 9] [get x -> 2] [put x 3] [get x -> ${last}]\nc2: [put x 9]`;
    expect(cycleIn(readYourWrites, mixed(3), { writeOrder: 'any' })).toBe('passed');
    expect(cycleIn(readYourWrites, mixed(9), { writeOrder: 'any' })).toBe('passed');
    expect(cycleIn(readYourWrites, mixed(1), { writeOrder: 'any' })).toBe(2);
    const correct = 'c1: [put x 1] [get x -> 9] [put x 2] [get x -> 2]\nc2: [put x 9]';
    expect(cycleIn(readYourWrites, correct, { writeOrder: 'any' })).toBe('passed');
  });
  test('failed writes, and writes of unknown outcome', () => {
    expect(cycleIn(readYourWrites, 'c1: [put x 1 !] [get x -> null]')).toBe('passed');
    expect(cycleIn(readYourWrites, 'c1: [put x 1 ?] [get x -> null]')).toBe('passed');
    expect(cycleIn(readYourWrites, 'c1: [put x 1 !] [get x -> 1]')).toBe('thin-air-read');
  });
  test('a session ends when the client restarts, not when it times out', () => {
    const [put, get] = timeline('c1: [put x 1] [get x -> null]') as [Operation, Operation];
    const timedOut = [
      { ...put, session: 0 },
      { ...get, session: 0, process: 2 },
    ];
    expect(readYourWrites(timedOut).verdict).toBe('failed');
    expect(readYourWrites(timedOut, { session: 'process' }).verdict).toBe('passed');
    const restarted = [
      { ...put, session: 0 },
      { ...get, session: 1, process: 2 },
    ];
    expect(readYourWrites(restarted).verdict).toBe('passed');
    expect(readYourWrites(restarted, { session: 'client' }).verdict).toBe('failed');
  });
  test('a history without sessions has one per process', () => {
    const [put, get] = timeline('c1: [put x 1] [get x -> null]') as [Operation, Operation];
    const other = [put, { ...get, process: 2 }];
    expect(readYourWrites(other).verdict).toBe('passed');
    expect(readYourWrites(other, { session: 'client' }).verdict).toBe('failed');
  });
  test('a write of unknown outcome may take effect after later operations of its session', () => {
    const inOneSession = (history: readonly Operation[]): Operation[] =>
      history.map((operation) => ({ ...operation, session: 0 }));
    const reads = (outcome: string) =>
      inOneSession(timeline(`c1: [put x 1 ${outcome}] [put x 2] [get x -> 2] [get x -> 1]`));
    for (const guarantee of [readYourWrites, monotonicReads, monotonicWrites]) {
      expect(guarantee(reads('?')).verdict).toBe('passed');
      expect(guarantee(reads('')).verdict).not.toBe('passed');
    }
    // If its value was read, it took effect before that.
    const history = inOneSession(timeline('c1: [put x 1 ?] [get x -> 1] [get x -> null]'));
    expect(readYourWrites(history.filter(({ output }) => output !== 1)).verdict).toBe('passed');
    expect(readYourWrites(history).verdict).toBe('failed');
  });
  test('a cas is a read and then a write', () => {
    expect(cycleIn(readYourWrites, 'c1: [put x 1] [cas x null 2]')).toBe(2);
    expect(cycleIn(readYourWrites, 'c1: [cas x null 2] [get x -> null]')).toBe(2);
    expect(cycleIn(readYourWrites, 'c1: [cas x 7 2 -> false] [get x -> null]')).toBe('passed');
    expect(cycleIn(readYourWrites, 'c1: [cas x 7 2 ?]\nc2:             [get x -> null]')).toBe('passed');
  });
  test('reads of a value with several writes pass if the latest of those explains them, and fail nothing', () => {
    const repeated = 'c1: [put x 1] [get x -> 1]\nc2: [put x 1]';
    expect(cycleIn(readYourWrites, repeated)).toBe('passed');
    expect(cycleIn(readYourWrites, 'c1: [put x 1] [delete x] [get x -> null]')).toBe('passed');
    expect(cycleIn(readYourWrites, 'c1: [delete x] [put x 1] [get x -> null]')).toBe('inconclusive');
    expect(cycleIn(readYourWrites, 'c1: [put x 1] [get x -> null] [delete x]')).toBe('inconclusive');
    expect(cycleIn(readYourWrites, repeated.replace('\n', ' [put y 1] [get y -> null]\n'))).toBe(2);
  });
  test('a session cannot do two things at once', () => {
    const history = timeline('c1: [put x 1      ]\nc2:     [get x -> 1]').map((operation) => ({
      ...operation,
      process: 1,
    }));
    expect(() => readYourWrites(history)).toThrow(HistoryError);
  });
});

describe('monotonic reads (§3.2)', () => {
  const two = (first: string, second: string) => `
c1: [put x 1] [put x 2]
c2:                      [get x -> ${first}] [get x -> ${second}]`;
  test('a read that goes back to an older value', () => {
    expect(cycleIn(monotonicReads, two('1', '2'))).toBe('passed');
    expect(cycleIn(monotonicReads, two('2', '1'))).toBe(2);
    expect(cycleIn(monotonicReads, two('2', '1'), { writeOrder: 'any' })).toBe('passed');
    expect(cycleIn(monotonicReads, two('1', 'null'), { writeOrder: 'any' })).toBe(2);
  });
  test('reads that go back and forth, or that two sessions see in opposite orders', () => {
    const forth = `${two('2', '1')} [get x -> 2]`;
    expect(cycleIn(monotonicReads, forth, { writeOrder: 'any' })).toBe(2);
    const opposite = `${two('2', '1')}\nc3: [get x -> 1] [get x -> 2]`;
    expect(cycleIn(monotonicReads, opposite, { writeOrder: 'any' })).toBe(2);
  });
  test('sessions are judged separately', () => {
    expect(cycleIn(monotonicReads, `${two('2', '2')}\nc3:              [get x -> 1]`)).toBe('passed');
  });
  test('own writes need not be read', () => {
    expect(cycleIn(monotonicReads, 'c1: [put x 1] [get x -> null]')).toBe('passed');
  });
});

describe('monotonic writes (§4.2), if reads are monotonic', () => {
  test('a read that knows a write, but not an earlier one to another key', () => {
    const seen = (x: string) => `
c1: [put x 1] [put y 2]
c2:                       [get y -> 2] [get x -> ${x}]`;
    expect(cycleIn(monotonicWrites, seen('1'))).toBe('passed');
    expect(cycleIn(monotonicWrites, seen('null'))).toBe(2);
    expect(cycleIn(monotonicWrites, `${seen('3')}\nc3: [put x 3]`)).toBe('passed');
  });
  test('the writes of one session in the wrong order', () => {
    expect(cycleIn(monotonicWrites, 'c1: [put x 1] [put x 2]\nc2: [get x -> 2] [get x -> 1]')).toBe(2);
    const others = 'c1: [put x 1]\nc2: [get x -> 2] [get x -> 1]\nc3: [put x 2]';
    expect(cycleIn(monotonicWrites, others)).toBe('passed');
  });
  test('a write does not depend on what its session had read', () => {
    const chained = 'c1: [put x 1]\nc2: [get x -> 1] [put y 2]\nc3: [get y -> 2] [get x -> null]';
    expect(cycleIn(monotonicWrites, chained)).toBe('passed');
  });
  test('if reads are not monotonic, only other contradictions count', () => {
    const back = 'c1: [get x -> 1] [get x -> 2] [get x -> 1]\nc2: [put x 1] [put x 2]';
    expect(cycleIn(monotonicWrites, back)).toBe('inconclusive');
    const another = `${back}\nc3: [put y 1] [put y 2]\nc4: [get y -> 2] [get y -> 1]`;
    expect(cycleIn(monotonicWrites, another)).toBe(2);
  });
});

describe('writes follow reads (§4.1), if reads are monotonic', () => {
  test('an answer without its question', () => {
    const conversation = (question: string) => `
c1: [put x 1]
c2: [get x -> 1] [put y 2]
c3:                         [get y -> 2] [get x -> ${question}]`;
    expect(cycleIn(writesFollowReads, conversation('1'))).toBe('passed');
    expect(cycleIn(writesFollowReads, conversation('null'))).toBe(2);
  });
  test('an answer to an answer', () => {
    const conversation = `
c1: [put x 1]
c2: [get x -> 1] [put y 2]
c3: [get y -> 2] [put z 3]
c4: [get z -> 3] [get x -> null]`;
    expect(cycleIn(writesFollowReads, conversation)).toBe(2);
  });
  test('a write does not depend on earlier writes of its session', () => {
    const picture = 'c1: [put x 1] [put y 2]\nc2: [get y -> 2] [get x -> null]';
    expect(cycleIn(writesFollowReads, picture)).toBe('passed');
  });
  test('two writes that each follow a read of the other', () => {
    const picture = 'c1: [get x -> 1] [put y 2]\nc2: [get y -> 2] [put x 1]';
    expect(cycleIn(writesFollowReads, picture)).toBe(2);
  });
});

describe('all checkers of consistency models', () => {
  const guarantees = ['read-your-writes', 'monotonic-reads', 'monotonic-writes', 'writes-follow-reads'];
  const consistency = [...checkers.values()].filter(({ kind }) => kind === 'consistency');
  const shape = { operations: 12, processes: 3, keys: 2 };

  test('do not depend on names or on the origin of time', () => {
    for (let seed = 0; seed < repetitions(500); seed++) {
      const history = randomSessions(randomNumbers(seed), shape);
      const renamed = history.map(
        (operation): Operation => ({
          ...operation,
          process: 10 - operation.process,
          key: `the ${operation.key}`,
          call: operation.call + 1_000_000,
          return: (operation.return ?? 0) + 1_000_000,
          ...(operation.f === 'put' && { value: { wrapped: [operation.value] } }),
          ...(typeof operation.output === 'number' && { output: { wrapped: [operation.output] } }),
        }),
      );
      for (const { name, judge } of consistency) {
        const { verdict } = judge(history);
        expect(judge(renamed.toReversed()).verdict, `${name}, seed ${seed}`).toBe(verdict);
      }
    }
  });

  test('causal convergence implies the four session guarantees', () => {
    let causal = 0;
    for (let seed = 0; seed < repetitions(3000); seed++) {
      const history = randomSessions(randomNumbers(seed), { ...shape, operations: 8 });
      const { verdict } = checkers.get('causal')!.judge(history, { variant: 'convergence' });
      if (verdict !== 'passed') continue;
      causal++;
      for (const name of guarantees) {
        expect(checkers.get(name)?.judge(history).verdict, `${name}, seed ${seed}`).toBe('passed');
      }
    }
    expect(causal).toBeGreaterThan(repetitions(100));
  });

  test.each(guarantees)('%s: the operations of a violation break it on their own', (name) => {
    const { judge } = checkers.get(name)!;
    let broken = 0;
    for (let seed = 0; seed < 500; seed++) {
      const history = randomSessions(randomNumbers(seed), shape);
      for (const { about } of violationsOf(judge(history)).slice(0, 1)) {
        broken++;
        expect(judge(about.operations ?? []).verdict, `seed ${seed}`).toBe('failed');
      }
    }
    expect(broken).toBeGreaterThan(20);
  });
});
