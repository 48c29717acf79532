import { describe, expect, test } from 'vitest';
import type { Anomaly } from '../../../sim/check/evidence.ts';
import {
  checkers,
  HistoryError,
  isolated,
  isolationLevelNamed,
  isolationLevels,
  type Operation,
} from '../../../sim/check/index.ts';
import type { IsolationOptions } from '../../../sim/check/transactions/isolated.ts';
import { evidenceOf, violationOf, violationsOf } from '../violations.ts';
import { lists, names, registers } from './notation.ts';
import { recorded } from './stores.ts';

const judged = (history: Operation[], options: Partial<IsolationOptions> = {}) =>
  isolated(history, { workload: 'list-append', ...options });
const judgedRegisters = (history: Operation[], options: Partial<IsolationOptions> = {}) =>
  isolated(history, { workload: 'rw-register', ...options });

/** The only anomaly of a history. */
function anomalyIn({ anomalies }: ReturnType<typeof isolated>): Anomaly {
  expect(anomalies).toHaveLength(1);
  return anomalies[0]!;
}

describe('a violation', () => {
  test('has the transactions of a cycle, and each dependency between them', () => {
    const history = lists('p1 @0-5 ax1 ry_', 'p2 @1-6 ay1 rx_', 'p3 @2-9 rx1 ry1');
    expect(violationsOf(judged(history))).toHaveLength(1);
    const violation = violationOf(judged(history));
    expect(violation).toMatchObject({ check: 'isolation', about: { operations: history.slice(0, 2) } });
    const anomaly = evidenceOf(violation, 'anomaly');
    expect(anomaly).toMatchObject({
      name: 'G2-item',
      transactions: history.slice(0, 2),
      cycle: [
        { from: 0, to: 1, kind: 'rw', key: 'y', before: null, after: 1 },
        { from: 1, to: 0, kind: 'rw', key: 'x', before: null, after: 1 },
      ],
    });
    expect(anomaly.rulesOut).toContain('repeatable-read');
  });
  test.each([
    ['ww', lists('ax1 ay1', 'ax2 ay2', 'rx12', 'ry21'), { key: 'x', before: 1, after: 2 }],
    ['wr', lists('ax1 ry1', 'ay1 rx1'), { key: 'x', after: 1 }],
    ['rw', lists('@0-1 ax1', '@2-3 rx_', 'rx1'), { key: 'x', before: null, after: 1 }],
    ['realtime', lists('@0-1 ax1', '@2-3 rx_', 'rx1'), {}],
    ['process', lists('p4 @0-0 ax1', 'p4 @0-0 rx_', 'rx1'), {}],
  ])('of lists may have a dependency %s', (kind, history, expected) => {
    const { cycle = [] } = anomalyIn(judged(history));
    expect(cycle.find((step) => step.kind === kind)).toMatchObject(expected);
  });
  test.each([
    ['ww', registers('wx1 wy1', 'wx2 wy2', 'rx2 ry1'), { key: 'x', before: 1, after: 2 }],
    ['wr', registers('wx1 ry1', 'wy1 rx1'), { key: 'x', after: 1 }],
    ['rw', registers('rx_ wy1', 'ry_ wx1'), { key: 'x', before: null, after: 1 }],
  ])('of registers may have a dependency %s', (kind, history, expected) => {
    const versionOrders: Record<string, number[]> = kind === 'ww' ? { x: [1, 2], y: [2, 1] } : {};
    const { cycle = [] } = anomalyIn(judgedRegisters(history, { versionOrders }));
    expect(cycle).toContainEqual(expect.objectContaining({ kind, ...expected }));
  });
  test('has the shortest cycle of its component', () => {
    // One cycle of four transactions through z, u, v and w, and one of two of them through x and y.
    const history = lists('az1 ru1', 'au1 rv1 ax1 ry1', 'av1 rw1 ay1 rx1', 'aw1 rz1');
    expect(anomalyIn(judged(history))).toMatchObject({ name: 'G1c', transactions: [history[1], history[2]] });
  });
  test('became visible at the last return', () => {
    const history = lists('ax1 ry1', 'ay1 rx1').map((operation, at) => ({
      ...operation,
      returnUs: 5000 + at,
    }));
    expect(violationOf(judged(history)).atUs).toBe(5001);
  });
});

describe('a verdict', () => {
  test('has anomalies that the level allows, and the levels that remain possible', () => {
    const verdict = judged(lists('rx_ ay1', 'ry_ ax1', 'rx1 ry1'), { level: 'snapshot-isolation' });
    expect(verdict).toMatchObject({
      verdict: 'passed',
      level: 'snapshot-isolation',
      counts: { 'G2-item': 1 },
    });
    expect(verdict.levels.possible).toContain('strong-snapshot-isolation');
    expect(verdict.anomalies).toHaveLength(1);
  });
  test('counts all anomalies, and has at most ten of each name', () => {
    const { counts, anomalies } = judged(lists('ax1 !', ...Array.from({ length: 25 }, () => 'rx1')));
    expect([counts.G1a, anomalies.length]).toEqual([25, 10]);
  });
  test('is inconclusive if nothing can be inferred', () => {
    expect(judged([])).toMatchObject({ verdict: 'inconclusive', inference: { strength: 'nothing' } });
    expect(judged(lists('ax1', 'ay1')).verdict).toBe('inconclusive');
    expect(judged(lists('ax1 ?', 'ax2 !'))).toMatchObject({
      verdict: 'inconclusive',
      inference: { transactions: 0 },
    });
  });
  test('of registers is passed if some order of the versions fits', () => {
    const history = registers('wx1', 'wx2', 'rx1');
    const at = (level: IsolationOptions['level']) => judgedRegisters(history, { level }).verdict;
    expect(at('read-committed')).toBe('passed');
    expect(at('read-uncommitted')).toBe('inconclusive');
    expect(at('serializable')).toBe('passed');
    expect(judgedRegisters(history, { versionOrders: { x: [1, 2] } })).toMatchObject({
      verdict: 'passed',
      inference: { strength: 'complete', keys: 1, ordered: 1 },
    });
  });
  test('passes if all version orders are known, however few dependencies there are', () => {
    const history = lists('ax1', 'rx1');
    expect(judged(history)).toMatchObject({ verdict: 'passed', edges: { ww: 0, wr: 1, rw: 0 } });
    expect(judged(history, { level: 'read-uncommitted' }).verdict).toBe('passed');
  });
  test('says how many version orders are known', () => {
    const complete = { strength: 'complete', ordered: 1 };
    const partial = { strength: 'partial', ordered: 0 };
    expect(judged(lists('ax1', 'ax2', 'rx12')).inference).toMatchObject(complete);
    expect(judged(lists('ax1', 'ax2', 'ax3', 'rx1')).inference).toMatchObject(partial);
    expect(judgedRegisters(registers('rx_ wx1', 'rx1 wx2', 'rx2 wx3')).inference).toMatchObject(complete);
    expect(judgedRegisters(registers('rx_ wx1', 'rx1 wx2', 'wx3')).inference).toMatchObject(partial);
  });
  test('is inconclusive if the budget runs out', () => {
    const history = lists('ax1 ry_', 'ay1 rx_', 'rx1 ry1');
    for (let steps = 0; steps < 500; steps += 7) {
      const verdict = judged(history, { budget: { steps } });
      expect(verdict.steps).toBeLessThanOrEqual(steps);
      if (verdict.verdict === 'failed') return;
      expect(verdict).toMatchObject({ verdict: 'inconclusive', budget: 'steps' });
    }
    expect.fail('no budget was large enough');
  });
  test('counts a transaction of unknown outcome as committed if one of its writes was read', () => {
    expect(judged(lists('ax1 ?', 'ax2', 'rx2')).inference.transactions).toBe(2);
    expect(judged(lists('ax1 ay1 ?', 'ax2', 'rx12')).inference.transactions).toBe(3);
    // Then its other writes took effect too.
    expect(names(judged(lists('ax1 ay1 ?', 'rx1 ry_', 'ry1')))).toEqual(['G-single']);
  });
});

describe('registers whose order of versions is not known', () => {
  const stale = registers('p0 @0-10 ra_ wa1', 'p0 @20-30 wa2', 'p0 @40-50 ra1');

  test.each(isolationLevels.slice(1))('write 1, write 2, read 1 by one process, at %s', (level) => {
    const verdict = judgedRegisters(stale, { level });
    expect(verdict.verdict).toBe(/^str/.test(level) ? 'failed' : 'passed');
    expect(verdict.levels.possible).toContain('serializable');
  });
  test('a stale read is explained by the transactions that had each value', () => {
    expect(anomalyIn(judgedRegisters(stale))).toMatchObject({
      name: 'cyclic-versions',
      transactions: stale,
      values: [1, 2],
    });
  });
  test('a read of parts of two writes has no schedule, whatever else happened', () => {
    const torn = registers('wx1 wy1', 'wx2 wy2', 'rx1 ry2', 'wx3', 'rx3 wz1', 'rz1');
    expect(anomalyIn(judgedRegisters(torn, { level: 'snapshot-isolation' }))).toMatchObject({
      name: 'no-schedule',
      transactions: torn.slice(0, 3),
    });
  });
  test('are inconclusive if the search for an order gives up', () => {
    const history = registers(...[...'123456'].flatMap((value) => [`wx${value}`, `rx${value}`]));
    const { steps } = judgedRegisters(history);
    expect(judgedRegisters(history, { budget: { steps } })).toMatchObject({
      verdict: 'inconclusive',
      budget: 'steps',
    });
  });
  test.each([
    ['serial', 'serializable'],
    ['snapshot', 'strong-snapshot-isolation'],
  ] as const)('5,000 transactions of a %s store are %s', (isolation, level) => {
    const shape = {
      transactions: 5000,
      processes: 10,
      keys: 20,
      length: 4,
      unknownOneIn: 50,
      failsOneIn: 50,
      readsAll: false,
    };
    const { history } = recorded(1, { workload: 'rw-register', isolation, ...shape });
    expect(judgedRegisters(history, { level }).verdict).toBe('passed');
  });
});

describe('refused', () => {
  const [operation] = lists('ax1') as [Operation];
  test.each([
    ['another function', { f: 'read' }],
    ['a value that is not a list', { value: 7 }],
    ['a micro-operation of the other workload', { value: [['w', 'x', 1]] }],
    ['something that is not a micro-operation', { value: [7] }],
    ['a micro-operation with two values', { value: [['append', 'x', 1, 2]] }],
    ['a key that is neither text nor a number', { value: [['append', null, 1]] }],
    ['a write of null', { value: [['append', 'x', null]] }],
    ['an output of another length', { output: [] }],
    ['an output with another write', { output: [['append', 'x', 2]] }],
    ['a read that did not return a list', { value: [['r', 'x', null]], output: [['r', 'x', 1]] }],
    ['a return before the call', { return: -5 }],
  ])('%s', (_, change) => {
    expect(() => judged([operation, { ...operation, ...change }])).toThrow(
      expect.objectContaining({ name: 'HistoryError', at: 1 }),
    );
  });
  test('two writes of the same value to one key', () => {
    expect(() => judged(lists('ax1', 'ax1'))).toThrow(expect.objectContaining({ at: 1 }));
    expect(() => judged(lists('ax1', 'ay1'))).not.toThrow();
  });
  test('a version order with a value that was never written, and a level that does not exist', () => {
    expect(() => judgedRegisters(registers('wx1', 'rx1'), { versionOrders: { x: [1, 9] } })).toThrow(
      HistoryError,
    );
    expect(() => isolationLevelNamed('serialisable')).toThrow(RangeError);
  });
});

test('checkers pass their options on', () => {
  const verdictOf = (name: string, history: Operation[], options = {}): string | undefined =>
    checkers.get(name)?.judge(history, options).verdict;
  const skew = lists('rx_ ay1', 'ry_ ax1', 'rx1 ry1');
  expect(verdictOf('list-append', skew)).toBe('failed');
  expect(verdictOf('list-append', skew, { level: 'snapshot-isolation' })).toBe('passed');
  const stale = registers('@0-1 wx1', '@2-3 wx2', '@4-5 rx1');
  const level = 'serializable';
  expect(verdictOf('rw-register', stale, { level })).toBe('passed');
  expect(verdictOf('rw-register', stale, { level, assume: 'linearizable-keys' })).toBe('failed');
  expect(verdictOf('long-fork', registers('wx1', 'wy1', 'rx1 ry_', 'rx_ ry1'))).toBe('failed');
  const read: Operation = { process: 0, f: 'read', output: { a: -1 }, type: 'ok', call: 0, return: 1 };
  expect(verdictOf('bank', [read], { total: -1, noOverdraft: false })).toBe('passed');
  expect(verdictOf('bank', [read], { total: 2 })).toBe('failed');
  expect(verdictOf('bank', [read], { total: -1 })).toBe('failed');
  expect(() => verdictOf('bank', [read], { total: 'one' })).toThrow(RangeError);
  expect(verdictOf('unique-ids', [])).toBe('inconclusive');
  expect(verdictOf('set-full', [])).toBe('inconclusive');
});

test('the time is nearly linear: 20,000 transactions', () => {
  const { history } = recorded(1, {
    workload: 'list-append',
    isolation: 'serial',
    transactions: 20_000,
    processes: 10,
    keys: 200,
    length: 6,
    unknownOneIn: 0,
    failsOneIn: 0,
    readsAll: true,
  });
  const verdict = judged(history);
  expect(verdict.verdict).toBe('passed');
  expect(verdict.steps).toBeLessThan(20 * history.length);
});
