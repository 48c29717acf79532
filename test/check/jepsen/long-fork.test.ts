import { expect, test } from 'vitest';
import { HistoryError, type MicroOperation, type Operation } from '../../../sim/check/index.ts';
import { longFork } from '../../../sim/check/jepsen/long-fork.ts';
import { evidenceOf, violationsOf } from '../violations.ts';

const txn = (call: number, ...output: MicroOperation[]): Operation => ({
  process: call,
  f: 'txn',
  value: output.map(([f, key, value]) => [f, key, f === 'r' ? null : value]),
  output,
  type: 'ok',
  call,
  return: call + 1,
});
const writes = [txn(0, ['w', 'x', 1]), txn(2, ['w', 'y', 1]), txn(4, ['w', 'z', 1])];
const reads = (call: number, x: number | null, y: number | null) => txn(call, ['r', 'x', x], ['r', 'y', y]);

test('two transactions that see two writes in opposite orders (Sovran et al. 2011, §3)', () => {
  const [left, right] = [reads(6, 1, null), reads(8, null, 1)];
  const [violation, ...others] = violationsOf(longFork([...writes, left, right]));
  expect(others).toEqual([]);
  expect(violation?.about).toEqual({ operations: [left, right], ids: ['x', 'y'] });
  expect(violation && evidenceOf(violation, 'long-fork')).toEqual({
    type: 'long-fork',
    keys: ['x', 'y'],
    sawFirst: left,
    sawSecond: right,
  });
});
test('transactions that see the writes in one order, even if a later one sees an older state', () => {
  const agreeing = [reads(6, 1, null), reads(8, 1, 1), reads(10, null, null), reads(12, 1, null)];
  expect(longFork([...writes, ...agreeing])).toMatchObject({ verdict: 'passed', reads: 4, pairs: 4 });
});
test('the order of the reads within a transaction does not matter', () => {
  const reversed = txn(8, ['r', 'y', 1], ['r', 'x', null]);
  expect(longFork([...writes, reads(6, 1, null), reversed]).verdict).toBe('failed');
  expect(longFork([...writes, reads(6, null, 1), reversed]).verdict).toBe('passed');
});
test('of more than two keys, every pair is compared', () => {
  const three = (call: number, x: number | null, y: number | null, z: number | null) =>
    txn(call, ['r', 'x', x], ['r', 'y', y], ['r', 'z', z]);
  expect(longFork([...writes, three(6, 1, 1, null), three(8, null, 1, 1)]).verdict).toBe('failed');
  expect(longFork([...writes, three(6, 1, 1, null), three(8, null, 1, null)]).verdict).toBe('passed');
});
test('reads of own writes are ignored', () => {
  const readsOwnWrite = txn(8, ['w', 'u', 1], ['r', 'u', 1], ['r', 'y', null]);
  const other = txn(10, ['r', 'u', null], ['r', 'y', 1]);
  expect(longFork([...writes, readsOwnWrite, other]).verdict).toBe('passed');
});
test('a value that was never written', () => {
  expect(longFork([...writes, reads(6, 2, null)]).verdict).toBe('failed');
});
test('inconclusive if no transaction saw one write without the other', () => {
  expect(longFork([...writes, reads(6, 1, 1), reads(8, null, null)]).verdict).toBe('inconclusive');
});
test('inconclusive if the budget runs out', () => {
  const history = [...writes, reads(6, 1, null), reads(8, 1, null)];
  expect(longFork(history, { pairs: 1 })).toMatchObject({
    verdict: 'inconclusive',
    budget: 'steps',
    pairs: 1,
  });
});
test('refused: a key that is written twice', () => {
  expect(() => longFork([...writes, txn(6, ['w', 'x', 2])])).toThrow(HistoryError);
});
