import { expect, test } from 'vitest';
import {
  failed,
  inconclusive,
  type Operation,
  passed,
  shownByOperations,
  shownByStates,
  type Violation,
} from '../../sim/check/index.ts';
import { canonical, same, show, showUs } from '../../sim/check/plain.ts';
import { combined } from '../../sim/check/verdict.ts';
import { timeline } from './timeline.ts';

const violation = (check: string): Violation => ({ check, message: 'failed', about: { hosts: ['n1'] } });

test('combined verdicts: failed if any is, otherwise inconclusive if any is', () => {
  expect(combined([])).toEqual(passed);
  expect(combined([passed, passed])).toEqual(passed);
  expect(combined([inconclusive('a'), passed, inconclusive('b', 'steps')])).toEqual(
    inconclusive('a; b', 'steps'),
  );
  expect(combined([failed(violation('a')), inconclusive('b'), failed(violation('c'))])).toEqual(
    failed(violation('a'), violation('c')),
  );
});

test('a failed verdict has at least one violation', () => {
  expect(() => failed()).toThrow(RangeError);
});

test('operations as the subject: each once, by call, with the key that they share', () => {
  const [put, get, other] = timeline('c1: [put x 1] [get x -> 1] [get y -> 1]') as [
    Operation,
    Operation,
    Operation,
  ];
  expect(shownByOperations([get, put, get])).toEqual({
    about: { operations: [put, get], key: 'x' },
    atUs: get.returnUs,
  });
  expect(shownByOperations([put, other]).about).toEqual({ operations: [put, other] });
});

test('states as the subject: each machine once, with the time of each state', () => {
  const states = [
    { host: 'n1', sinceUs: 1, shows: { term: 1 } },
    { host: 'n2', sinceUs: 2, shows: { term: 1 } },
    { host: 'n1', sinceUs: 3, shows: { term: 2 } },
  ];
  expect(shownByStates(states, { epoch: 1 })).toEqual({
    about: { hosts: ['n1', 'n2'], epoch: 1, sinceUs: [1, 2, 3] },
    evidence: { type: 'states', states },
  });
});

test('plain values are compared deeply, and objects by key', () => {
  expect(same({ a: [1, { b: null }], c: 'x' }, { c: 'x', a: [1, { b: undefined }] })).toBe(true);
  expect(same([1, 2], [2, 1])).toBe(false);
  expect(same(null, undefined)).toBe(true);
  expect(same(null, 0)).toBe(false);
  expect(same('1', 1)).toBe(false);
  expect(canonical({ b: 1, a: '"' })).toBe('{"a":"\\"","b":1}');
  expect(canonical(new Map(Object.entries({ b: 1n, a: new Set([2, 1]) })))).toBe('[["a",[1,2]],["b",1]]');
});

test('long values are shortened, and times are in seconds', () => {
  expect(show('x'.repeat(100))).toHaveLength(60);
  expect([0, 1, 7_412_000, -1_500_000, 60_000_000].map(showUs)).toEqual([
    '0s',
    '0.000001s',
    '7.412s',
    '-1.5s',
    '60s',
  ]);
});

test('combined verdicts are unreadable if one of them is', () => {
  const unreadable = { ...inconclusive('odd operations'), mayHideViolation: true } as const;
  expect(combined([inconclusive('too few'), unreadable])).toMatchObject({ mayHideViolation: true });
  expect(combined([inconclusive('too few')])).not.toHaveProperty('mayHideViolation');
});
