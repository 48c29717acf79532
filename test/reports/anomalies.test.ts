import { describe, expect, test } from 'vitest';
import { checkWords } from '../../reports/words/anomalies/checks.ts';
import { violationText } from '../../reports/words/anomalies/violation.ts';
import { catalogue } from '../../scenarios/catalogue.ts';
import {
  boundedStaleness,
  checkers,
  type Operation,
  type Verdict,
  type Violation,
} from '../../sim/check/index.ts';
import { timeline } from '../check/timeline.ts';
import { lists } from '../check/transactions/notation.ts';

function violationIn(verdict: Verdict): Violation {
  if (verdict.verdict !== 'failed') throw new Error(`the history has ${verdict.verdict}`);
  return verdict.violations[0]!;
}

const textOf = (checker: string, check: string, history: Operation[]): string =>
  violationText({ ...violationIn(checkers.get(checker)!.judge(history, {})), check });

test('every built-in check that can be violated has the name of an anomaly, and no other has', () => {
  const violable = [...catalogue.checks.values()].filter(({ kind, tries }) => kind !== 'sometimes' && !tries);
  expect([...checkWords.keys()].sort()).toEqual([...violable.map(({ name }) => name), 'test'].sort());
});

describe('a history that is not linearizable', () => {
  test.each([
    [
      'c1: [put x 1] [put x 2] [get x -> 1]',
      'Stale read: c1 read "x" = 1 after its own write of 2 had finished',
    ],
    [
      'c1: [put x 1]\nc2:           [get x -> null]',
      `Stale read: c2 found "x" empty after c1's write of 1 had finished`,
    ],
    [
      'c1: [put x 1 ?]\nc2:             [get x -> 1] [get x -> null]',
      'Stale read: c2 found "x" empty after it had already read 1',
    ],
    [
      'c1: [put x 1] [get x -> 9]',
      'Read of an unwritten value: c1 read "x" = 9, although nobody had written 9 there',
    ],
    [
      'c1: [put x 1] [cas x 1 2 -> true] [cas x 1 3 -> true]',
      'Lost update: c1 changed "x" from 1 to 3 after its own write of 2 had finished',
    ],
  ])('%s', (script, text) => {
    expect(textOf('kv', 'linearizable', timeline(script))).toBe(text);
  });

  test('names the refused write whose value was read', () => {
    const [put, get] = timeline('c1: [put x 5]\nc2:           [get x -> 5]');
    expect(textOf('kv', 'linearizable', [{ ...put!, type: 'fail' }, get!])).toBe(
      `Dirty read: c2 read "x" = 5, although c1's write of 5 had been refused`,
    );
  });

  test('does not call a compare-and-set from an unwritten value a lost update', () => {
    expect(textOf('kv', 'linearizable', timeline('c1: [put x 1] [cas x 7 8 -> true]'))).toBe(
      'Read of an unwritten value: c1 changed "x" from 7 to 8, although nobody had written 7 there',
    );
  });

  test('names no state if an answer is wrong in all of them', () => {
    const history = timeline('c1: [add 1] [add 1] [read -> 9]');
    expect(textOf('counter', 'linearizable', history)).toBe(
      "Not linearizable: c1's read returned 9, which no order of the other operations explains",
    );
  });

  test('does not call a read stale if its value was only written later', () => {
    const history = timeline('c1: [put x 1] [get x -> 2] [put x 2]');
    expect(textOf('kv', 'linearizable', history)).not.toContain('Stale');
  });
});

test.each([
  [
    'monotonic-reads',
    'c1: [put x 1] [put x 2]\nc2: [get x -> 2           ] [get x -> 1]',
    'Non-monotonic read: c2 read "x" = 1 after it had already read the newer value 2',
  ],
  [
    'read-your-writes',
    'c1: [put x 1] [get x -> null]',
    'Own write missed: c1 found "x" empty, although its own write of 1 is newer',
  ],
  [
    'causal',
    'c1: [put x 1] [put y 2]\nc2: [get y -> 2           ] [get x -> null]',
    `Causality violation: c2 found "x" empty, although it had already seen an effect of c1's newer write of 1`,
  ],
])('a violation of %s names the write of which the reader knew', (check, script, text) => {
  expect(textOf(check, check, timeline(script))).toBe(text);
});

test('a read that is too stale is compared with its limits', () => {
  const history = timeline('c1: [put x 1] [put x 2] [put x 3]      [get x -> 1]');
  const violation = violationIn(boundedStaleness(history, { versions: 2, withinUs: 1000 }));
  expect(violationText(violation)).toMatch(
    /^Stale read: c1 read "x" = 1, \d+ ms after its own write of 3 had finished \(the limit is 1 ms\), and missed 2 versions \(the limit is 1\)$/,
  );
});

test('a cycle of transactions says who missed or saw whose write', () => {
  expect(textOf('list-append', 'transactions-isolated', lists('ax1 ry_', 'ay1 rx_', 'rx1 ry1'))).toMatch(
    /^Write skew \(G2-item\): these 2 transactions fit no order: process . missed the write of process . to "y" and process . missed/,
  );
});

describe('the sentence of a check', () => {
  const message = 'c1-hefg8dtsu9-hjbl9n-1 waited 0.000412s at 2.022586s';

  test('has times and names as the steps show them', () => {
    expect(violationText({ check: 'progress', message, about: { ids: ['c1-hefg8dtsu9-hjbl9n-1'] } })).toBe(
      'Stall: c1 waited 0.000412s at 2.023s',
    );
  });

  test('keeps the times and ids that would then read alike', () => {
    const ids = ['c1-hefg8dtsu9-hjbl9n-1', 'c1-hefg8dtsu9-hjbl9n-2'];
    const close = `${ids[0]} held it until 5.0004s, and ${ids[1]} since 5.0001s`;
    expect(violationText({ check: 'progress', message: close, about: { ids } })).toBe(`Stall: ${close}`);
  });

  test("stays as it is if it comes from the user's code", () => {
    expect(violationText({ check: 'assertions', message, about: {} })).toBe(`Failed assertion: ${message}`);
    expect(violationText({ check: 'seats-unique', message, about: {} })).toBe(
      `Violation of "seats-unique": ${message}`,
    );
  });
});

test('a headline tells of a panic, and of a half-open connection', () => {
  const stall = { check: 'progress', message: 'nothing was answered', about: {} };
  expect(
    violationText({ ...stall, diagnoses: [{ type: 'panic', host: 'n1', line: 'panic: nil map' }] }),
  ).toBe('Stall after a panic: nothing was answered. n1 had printed: panic: nil map');
  expect(violationText({ ...stall, diagnoses: [{ type: 'half-open', host: 'c1', peer: 'n2' }] })).toMatch(
    /^Stall on a half-open connection: c1 is still waiting .* that n2 has forgotten; nothing was answered$/,
  );
});
