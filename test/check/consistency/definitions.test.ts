/** Compares the checkers of sessions and causal consistency with the definitions, on thousands of small histories. */

import { describe, expect, test } from 'vitest';
import { causal } from '../../../sim/check/consistency/causal.ts';
import {
  monotonicReads,
  monotonicWrites,
  readYourWrites,
  writesFollowReads,
} from '../../../sim/check/consistency/sessions.ts';
import type { History, Verdict } from '../../../sim/check/index.ts';
import { casesOf, randomNumbers } from '../random.ts';
import {
  type Causal,
  guarantees,
  hasCausalOrder,
  hasServers,
  hasThinAir,
  randomSessions,
  writeOrders,
} from './definitions.ts';

interface Comparison {
  readonly histories: number;
  /** The most operations of a history. */
  readonly operations: number;
  readonly checker: (history: History) => Verdict;
  /** The expected verdict. */
  readonly definition: (history: History) => Verdict['verdict'];
  /** Default: a sixth of the histories. */
  readonly brokenMin?: number;
}

function compare({
  histories,
  operations,
  checker,
  definition,
  brokenMin = histories / 6,
}: Comparison): void {
  const seen = { passed: 0, failed: 0, inconclusive: 0 };
  const count = casesOf(histories, 20);
  for (let seed = 0; seed < count; seed++) {
    const history = randomSessions(randomNumbers(seed), {
      operations: operations - (seed % 3),
      processes: 2 + (seed % 2),
      keys: 1 + (seed % 2),
    });
    if (!history.some((operation) => operation.f === 'get')) continue;
    const expected = definition(history);
    const verdict = checker(history);
    seen[verdict.verdict]++;
    if (verdict.verdict !== expected) expect({ seed, verdict, history }).toEqual({ seed, verdict: expected });
  }
  const all = seen.passed + seen.failed + seen.inconclusive;
  expect(seen.failed).toBeGreaterThan((brokenMin * count) / histories);
  expect(seen.passed / all).toBeGreaterThan(0.3);
}

const verdictIf = (isCorrect: boolean): Verdict['verdict'] => (isCorrect ? 'passed' : 'failed');

describe('session guarantees (Terry et al. 1994)', () => {
  describe.each(['any', 'session', 'real-time'] as const)('writes in %s order', (writeOrder) => {
    test.each([
      ['§3.1 read your writes', readYourWrites, guarantees.readYourWrites],
      ['§3.2 monotonic reads', monotonicReads, guarantees.monotonicReads],
    ])('%s', (_, checker, guarantee) => {
      compare({
        histories: 2500,
        operations: 7,
        checker: (history) => checker(history, { writeOrder }),
        definition: (history) => verdictIf(hasServers(history, [guarantee], writeOrders[writeOrder])),
      });
    });
  });

  test.each([
    ['§4.2 monotonic writes', monotonicWrites, guarantees.monotonicWrites],
    ['§4.1 writes follow reads', writesFollowReads, guarantees.writesFollowReads],
  ])('%s', (_, checker, guarantee) => {
    const premise = [guarantees.monotonicReads];
    compare({
      histories: 3000,
      operations: 7,
      checker,
      definition(history) {
        if (hasServers(history, [...premise, guarantee])) return 'passed';
        const { verdict } = checker(history);
        // Without monotonic reads, the verdict may be unknown or failed, but not passed.
        return hasServers(history, premise) || verdict === 'passed' ? 'failed' : verdict;
      },
      brokenMin: 80,
    });
  });
});

test.each<[Causal, histories: number, operations: number]>([
  ['causal', 2500, 5],
  ['convergence', 2500, 5],
  ['memory', 2500, 5],
  ['causal', 800, 6],
  ['convergence', 800, 6],
  ['memory', 800, 6],
])(
  'causal consistency (Bouajjani et al. 2017): %s, %i histories of %i operations',
  (variant, histories, operations) => {
    compare({
      histories,
      operations,
      checker: (history) => causal(history, { variant }),
      definition: (history) => verdictIf(!hasThinAir(history) && hasCausalOrder(history, variant)),
    });
  },
);
