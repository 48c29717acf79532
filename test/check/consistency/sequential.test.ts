import { describe, expect, test } from 'vitest';
import { checkers, type Operation } from '../../../sim/check/index.ts';
import { casesOf, randomNumbers } from '../random.ts';
import { timeline } from '../timeline.ts';
import { randomSessions } from './definitions.ts';

const verdictOf = (history: readonly Operation[], options = {}): string =>
  checkers.get('sequential')!.judge(history, options).verdict;

describe('accepts', () => {
  test.each([
    ['a stale read by another process', 'c1: [put x 1]\nc2:             [get x -> null]'],
    [
      'writes that take effect late, but in their order',
      'c1: [put x 1] [put y 1]\nc2:                         [get x -> null] [get x -> 1] [get y -> 1]',
    ],
    ['a cas that was refused', 'c1: [put x 1]\nc2:                 [cas x 1 2 -> false] [get x -> 1]'],
    [
      'a chain of cas of unknown outcome',
      'c1: [put x 1] [cas x 1 2 ?]\nc2:                 [cas x 2 3 ?]\nc3:                          [get x -> 3]',
    ],
    ['a write of unknown outcome', 'c1: [put x 1 ?]\nc2:                 [get x -> null] [get x -> 1]'],
  ])('%s', (_, picture) => {
    expect(verdictOf(timeline(picture))).toBe('passed');
  });
});

describe('rejects', () => {
  test.each([
    ['a process that does not see its own write', 'c1: [put x 1] [get x -> null]'],
    ['a value that was never written', 'c1: [get x -> 1]'],
    ['a write that failed', 'c1: [put x 1 !] [get x -> 1]'],
    ['two processes that both come first', 'c1: [put x 1] [get y -> null]\nc2: [put y 1] [get x -> null]'],
    [
      'readers that disagree on the order of writes to two keys',
      `c1: [put x 1]
       c2: [put y 1]
       c3: [get x -> 1] [get y -> null]
       c4: [get y -> 1] [get x -> null]`,
    ],
  ])('%s', (_, picture) => {
    expect(verdictOf(timeline(picture))).toBe('failed');
  });
});

test('the initial value', () => {
  const history = timeline('c1: [get x -> 0] [put x 1]');
  expect(verdictOf(history)).toBe('failed');
  expect(verdictOf(history, { initial: 0 })).toBe('passed');
});

/** All orders that keep those of the processes, with every choice of the operations of unknown outcome. */
function hasOrder(history: readonly Operation[]): boolean {
  const visit = (left: readonly Operation[], stored: ReadonlyMap<unknown, unknown>): boolean =>
    left.every(({ type }) => type === 'info') ||
    left.some((operation) => {
      if (left.some((other) => other.process === operation.process && other.call < operation.call))
        return false;
      const { f, key, value, output, type } = operation;
      const found = stored.get(key) ?? null;
      if (f === 'get' && type === 'ok' && found !== (output ?? null)) return false;
      const rest = left.filter((other) => other !== operation);
      if (f === 'get') return visit(rest, stored);
      if (f === 'put') return visit(rest, new Map(stored).set(key, value));
      const [from, to] = value as [unknown, unknown];
      if (type === 'ok' && (found === from) !== (output !== false)) return false;
      return visit(rest, found === from ? new Map(stored).set(key, to) : stored);
    });
  return visit(history, new Map());
}

test('agrees with the definition on small histories', () => {
  const count = casesOf(4000);
  const seen = { passed: 0, failed: 0, inconclusive: 0 };
  let onlySequential = 0;
  for (let seed = 0; seed < count; seed++) {
    const random = randomNumbers(seed);
    const shape = { operations: 3 + random(5), processes: 2 + random(2), keys: 1 + random(2) };
    const last = new Map<number, number>();
    const drafts = randomSessions(random, shape);
    for (const { process, call } of drafts) last.set(process, Math.max(call, last.get(process) ?? 0));
    const history = drafts.map((drafted): Operation => {
      if (random(4) === 0 && drafted.call === last.get(drafted.process)) {
        const { output: _, ...request } = drafted;
        return { ...request, type: 'info', return: null };
      }
      // Some values are repeated, and some puts are cas.
      if (drafted.f === 'put' && random(4) === 0) return { ...drafted, value: 1 };
      if (drafted.f === 'put' && random(5) === 0) {
        return { ...drafted, f: 'cas', value: [random(3) || null, drafted.value], output: random(2) === 0 };
      }
      return drafted;
    });
    if (!history.some(({ f, type }) => f !== 'put' && type === 'ok')) continue;
    const verdict = checkers.get('sequential')!.judge(history);
    seen[verdict.verdict]++;
    const expected = hasOrder(history) ? 'passed' : 'failed';
    expect(verdict.verdict, `seed ${seed}: ${JSON.stringify(history)}`).toBe(expected);
    if (verdict.verdict === 'failed') {
      const { operations = [] } = verdict.violations[0]!.about;
      expect(operations.length).toBeGreaterThan(0);
    } else if (checkers.get('kv')!.judge(history).verdict === 'failed') onlySequential++;
  }
  expect(seen.inconclusive).toBe(0);
  expect(Math.min(seen.passed, seen.failed)).toBeGreaterThan(count / 10);
  expect(onlySequential).toBeGreaterThan(count / 50);
});
