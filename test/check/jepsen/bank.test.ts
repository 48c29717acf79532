import { expect, test } from 'vitest';
import { HistoryError, type Operation } from '../../../sim/check/index.ts';
import { bank } from '../../../sim/check/jepsen/bank.ts';
import { evidenceOf, violationOf } from '../violations.ts';

const read = (output: unknown, call: number): Operation => ({
  process: 0,
  f: 'read',
  output,
  type: 'ok',
  call,
  return: call + 1,
});
const transfer = (call: number): Operation => ({
  process: 1,
  f: 'transfer',
  value: { from: 'a', to: 'b', amount: 3 },
  type: 'ok',
  call,
  return: call + 1,
});

test('transfers keep the total', () => {
  const history = [read({ a: 7, b: 3 }, 0), transfer(2), read({ a: 4, b: 6 }, 4)];
  expect(bank(history)).toMatchObject({ verdict: 'passed', reads: 2, total: 10 });
  expect(bank(history, { total: 10 }).verdict).toBe('passed');
  expect(bank(history, { total: 11 })).toMatchObject({ verdict: 'failed', wrong: 2 });
});
test('a read of half a transfer is shown with the correct reads around it', () => {
  const before = read({ a: 7, b: 3 }, 2);
  const half = read({ a: 4, b: 3 }, 6);
  const after = read({ a: 4, b: 6 }, 8);
  const history = [read({ a: 7, b: 3 }, 0), before, transfer(4), half, after, read({ a: 4, b: 6 }, 10)];
  expect(bank(history)).toMatchObject({ verdict: 'failed', wrong: 1 });
  const violation = violationOf(bank(history));
  expect(violation.about).toEqual({ operations: [before, half, after] });
  expect(evidenceOf(violation, 'bank')).toEqual({
    type: 'bank',
    read: half,
    balances: { a: 4, b: 3 },
    total: 7,
    expected: 10,
    before,
    after,
  });
});
test('a total may also be too high', () => {
  const violation = violationOf(bank([read({ a: 7, b: 3 }, 0), read({ a: 7, b: 6 }, 2)]));
  expect(evidenceOf(violation, 'bank')).toMatchObject({ total: 13, expected: 10 });
});
test('an overdraft is a violation unless it is allowed', () => {
  const history = [read({ a: 7, b: 3 }, 0), read({ a: -1, b: 11 }, 2)];
  expect(violationOf(bank(history)).message).toContain('account "a" overdrawn at -1');
  expect(bank(history, { noOverdraft: false }).verdict).toBe('passed');
  const empty = [read({ a: 7, b: 3 }, 0), read({ a: 0, b: 10 }, 2)];
  expect(bank(empty).verdict).toBe('passed');
});
test('a read with an unknown account is wrong, whatever its total', () => {
  const history = [read({ a: 7, b: 3 }, 0), read({ a: 7, b: 2, c: 1 }, 2)];
  expect(violationOf(bank(history)).message).toContain('unknown account "c"');
});
test('a balance of null is missing, and says nothing about the total', () => {
  const verdict = bank([read({ a: 7, b: null }, 0), read({ a: 7, b: 3 }, 2)]);
  expect(verdict).toMatchObject({ verdict: 'failed', wrong: 1, total: 10 });
  expect(violationOf(verdict).message).toContain('lacked the balance of "b"');
});
test('a read without one of the accounts is wrong, whatever its total', () => {
  expect(bank([read({ a: 10, b: 0 }, 0), read({ a: 10 }, 2)])).toMatchObject({ verdict: 'failed', wrong: 1 });
  expect(bank([read({ a: 10 }, 2)], { total: 10, accounts: ['a', 'c'] }).verdict).toBe('failed');
});
test('inconclusive without reads, or with a single one and no total', () => {
  expect(bank([transfer(0)]).verdict).toBe('inconclusive');
  expect(bank([read({ a: 7, b: 3 }, 0)]).verdict).toBe('inconclusive');
  expect(bank([read({ a: 7, b: 3 }, 0)], { total: 10 }).verdict).toBe('passed');
});
test('reads that failed or have an unknown outcome are ignored', () => {
  const failed: Operation = { ...read({ a: 1 }, 2), type: 'fail' };
  const unknown: Operation = { ...read({ a: 1 }, 2), type: 'info' };
  expect(bank([read({ a: 10 }, 0), failed, unknown, read({ a: 10 }, 4)]).verdict).toBe('passed');
});
test.each([{ a: 0.5 }, [1], undefined])('refused: balances of %j', (output) => {
  expect(() => bank([read(output, 0)])).toThrow(HistoryError);
});
