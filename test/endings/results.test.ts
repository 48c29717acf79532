/** Results, exemptions and verdicts on plain data. */
import { describe, expect, test } from 'vitest';
import { orphanedLocks, type Violation } from '../../sim/check/index.ts';
import { afterExemptions, type Circumstances } from '../../sim/engine/verdict/exemptions.ts';
import { lookOf } from '../../sim/engine/verdict/look.ts';
import {
  amended,
  CheckResults,
  noSubject,
  type ResultEntry,
  verdictOf,
} from '../../sim/engine/verdict/results.ts';
import { entries } from './entries.ts';
import { operation, second } from './histories.ts';

const { held, error, warning, tooLittle, gaveUp } = entries;
const verdictWith = (all: Record<string, ResultEntry>, policy = {}) =>
  verdictOf(new Map(Object.entries(all)), [], policy).verdict;

test('a check is undecided until it has been judged', () => {
  expect(verdictWith({ a: held, b: new CheckResults().entryOf('b') })).toBe('inconclusive');
});

test.each<[keyof typeof entries, keyof typeof entries, string]>([
  ['noSubject', 'tooLittle', 'undecided'],
  ['gaveUp', 'held', 'undecided'],
  ['gaveUp', 'warning', 'undecided'],
  ['exempt', 'held', 'exempt'],
  ['error', 'held', 'violated'],
  ['error', 'exempt', 'violated'],
])('%s at one stage and %s at another is %s', (one, other, expected) => {
  for (const order of [
    [one, other],
    [other, one],
  ]) {
    const checkResults = new CheckResults();
    for (const name of order) checkResults.record('a', entries[name]);
    expect(checkResults.entryOf('a').result.is).toBe(expected);
  }
});

test.each([
  [[tooLittle, held], 'held'],
  [[held, tooLittle], 'undecided'],
])(
  'evidence makes up for an earlier stage that had none, but not for a later one: %#',
  (stages, expected) => {
    const checkResults = new CheckResults();
    for (const entry of stages) checkResults.record('a', entry);
    expect(checkResults.entryOf('a').result.is).toBe(expected);
  },
);

test('a check that passes without having judged anything has not held', () => {
  expect(lookOf('a', { verdict: 'passed' }, { judged: 0, unit: 'state' })).toEqual(noSubject);
  const empty: ResultEntry = { result: { is: 'held', judged: 0, unit: 'state' }, violations: [] };
  expect(() => new CheckResults().record('a', empty)).toThrow('has judged something');
});

test('errors are reported before warnings', () => {
  const { violations } = verdictOf(new Map(Object.entries({ warning, error })), [], {});
  expect(violations).toEqual([...error.violations, ...warning.violations]);
});

test.each<[string, Record<string, ResultEntry>, string]>([
  ['passes if its own check holds', { own: held, other: tooLittle }, 'passed'],
  ['does not pass if its checker gave up', { own: gaveUp }, 'inconclusive'],
  ['does not pass if another one did', { own: held, other: gaveUp }, 'inconclusive'],
  ['does not pass if its check saw too little', { own: tooLittle }, 'inconclusive'],
  ['does not pass if its check had no subject', { own: noSubject, other: held }, 'inconclusive'],
])('a regression test %s', (_, all, expected) => {
  expect(verdictWith(all, { regression: 'own' })).toBe(expected);
});

test.each<[keyof typeof entries, keyof typeof entries, string]>([
  ['held', 'error', 'failed'],
  ['held', 'warning', 'failed'],
  ['held', 'tooLittle', 'inconclusive'],
  ['error', 'tooLittle', 'failed'],
  ['error', 'held', 'failed'],
  ['gaveUp', 'warning', 'inconclusive'],
  ['gaveUp', 'held', 'inconclusive'],
])('a run with %s that is later amended with %s has the verdict %s', (first, late, expected) => {
  const outcome = { checks: { a: entries[first].result }, ...verdictOf([['a', entries[first]]], [], {}) };
  expect(amended(outcome, [['a', entries[late]]], {}).verdict).toBe(expected);
});

describe('exemptions', () => {
  const stallOf = (key: string): Violation => ({
    check: 'progress',
    message: '',
    about: { operations: [operation('acquire', 'refused', 11, 12, { key })] },
  });
  const resultOf = (
    violations: readonly Violation[],
    checkClass: 'safety' | 'liveness',
    more: Partial<Circumstances>,
  ) =>
    afterExemptions(violations, checkClass, {
      history: [],
      orphanedLocks: new Set(),
      isDamaged: false,
      ...more,
    }).result;

  test('wrong data is never exempt', () => {
    const everything = {
      wallClocks: 'wrong',
      withRightClocks: [],
      orphanedLocks: new Set('a'),
      isDamaged: true,
    } as const;
    expect(resultOf([stallOf('a')], 'safety', everything)).toEqual({ is: 'violated' });
  });

  test('a clock that is behind only exempts what holds once it is right', () => {
    const whenRight = (withRightClocks?: readonly Violation[]) =>
      resultOf(error.violations, 'liveness', { wallClocks: 'wrong', withRightClocks });
    expect(whenRight([])).toEqual({ is: 'exempt', by: 'late expiry', isWarning: true });
    expect([whenRight(), whenRight(error.violations)]).toEqual([{ is: 'violated' }, { is: 'violated' }]);
  });

  test('a crashed holder only exempts its own lock', () => {
    const orphaned = { orphanedLocks: new Set('a') };
    expect(resultOf([stallOf('a')], 'liveness', orphaned)).toEqual({ is: 'exempt', by: 'crashed holder' });
    expect(resultOf([stallOf('a'), stallOf('b')], 'liveness', orphaned)).toEqual({ is: 'violated' });
  });

  test('a damaged disk exempts a stall, and no other check', () => {
    expect(resultOf([stallOf('a')], 'liveness', { isDamaged: true }).is).toBe('exempt');
    expect(resultOf(error.violations, 'liveness', { isDamaged: true }).is).toBe('violated');
  });

  test.each([
    ['warning', 'exempt'],
    ['data', 'violated'],
  ] as const)('a lost lease of the severity %s is %s', (severity, expected) => {
    const lost: Violation = {
      check: 'lease',
      message: '',
      about: {},
      cause: { name: '', kind: 'lost lease', severity },
    };
    expect(resultOf([lost], 'safety', {}).is).toBe(expected);
  });

  test.each<[string, string, boolean, 'wrong' | undefined]>([
    ['is only meant to expire, by a clock that is behind,', 'exempt', false, 'wrong'],
    ['a release should free', 'violated', true, 'wrong'],
    ['has had the right time', 'violated', false, undefined],
  ])('a stuck lock that %s is %s', (_, expected, releases, wallClocks) => {
    const locks = { holds: [{ key: 'a' }] } as never;
    expect(
      resultOf([stallOf('a')], 'liveness', { locks, workloadOptions: { releases }, wallClocks }).is,
    ).toBe(expected);
  });

  test('a crashed holder does not exempt a stall that also affects another key', () => {
    const operations = [stallOf('a'), stallOf('b')].flatMap(({ about }) => about.operations!);
    const both = { ...stallOf('a'), about: { operations } };
    expect(resultOf([both], 'liveness', { orphanedLocks: new Set('a') })).toEqual({ is: 'violated' });
  });

  test.each([
    ['a read', 'get', 'no-effect', 30, 'exempt'],
    ['a read, but for longer than any clock has been wrong', 'get', 'no-effect', 29, 'violated'],
    ['a lock', 'acquire', 'no-effect', 30, 'violated'],
    ['nothing, since it is refused', 'get', 'unserved', 30, 'violated'],
  ])('a probe whose effect does not show in %s', (_, f, type, errorSeconds, expected) => {
    const history = [operation('put', 'ok', 1, 2, { value: 1 })];
    const stall = {
      symptom: { type },
      failures: [operation(f, 'ok', 11, 12, { output: 1 })],
      sinceUs: 0,
      untilUs: 60 * second,
    } as never;
    expect(
      resultOf([stallOf('a')], 'liveness', { stall, history, clockErrorUs: errorSeconds * second }).is,
    ).toBe(expected);
  });

  test.each([
    ['put', 'violated'],
    ['delete', 'exempt'],
  ])('a probe that reads nothing under a wrong clock, after an earlier %s, is %s', (f, expected) => {
    const failures = [operation('get', 'ok', 11, 12, { output: null })];
    const stall = { symptom: { type: 'no-effect' }, failures, sinceUs: 0, untilUs: second } as never;
    const history = [operation(f, 'ok', 1, 2, { value: 1 })];
    expect(resultOf([stallOf('a')], 'liveness', { stall, history, clockErrorUs: second }).is).toBe(expected);
  });
});

test.each([
  ['while it holds the lock', [], 'c1', ['a']],
  ['during its release', [operation('release', 'timeout', 4, 5)], 'c1', ['a']],
  ['after its release', [operation('release', 'ok', 3)], 'c1', []],
  ['before another client gets the lock', [operation('acquire', 'ok', 6, 7, { client: 'c2' })], 'c1', []],
  ['that has never asked for it', [], 'c2', []],
])('the locks that are orphaned by the crash of a client %s', (_, later, host, expected) => {
  expect([...orphanedLocks([operation('acquire', 'ok', 1), ...later], [{ host, atUs: 5 * second }])]).toEqual(
    expected,
  );
});
