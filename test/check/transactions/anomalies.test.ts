/** One history for each anomaly: its name, and the isolation levels that it rules out. */

import { describe, expect, test } from 'vitest';
import { isolated, isolationLevels, type Operation } from '../../../sim/check/index.ts';
import type { AnomalyName, IsolationLevel } from '../../../sim/check/transactions/levels.ts';
import { lists, names, registers } from './notation.ts';

/**
 * Expects the anomalies found in a history.
 * @param weakest the weakest levels that are ruled out; with them, all stronger ones must be, and no others
 */
function breaks(
  history: readonly Operation[],
  found: readonly AnomalyName[],
  weakest: readonly IsolationLevel[],
  versionOrders: Record<string, number[]> = {},
): void {
  const workload = JSON.stringify(history).includes('append') ? 'list-append' : 'rw-register';
  const verdicts = new Map(
    isolationLevels.map((level) => [level, isolated(history, { workload, level, versionOrders })]),
  );
  const strict = verdicts.get('strict-serializable')!;
  expect(names(strict)).toEqual([...found].sort());
  const broken = isolationLevels.filter((level) => verdicts.get(level)!.verdict === 'failed');
  expect(strict.levels.ruledOut).toEqual(broken);
  expect(strict.levels.possible).toEqual(isolationLevels.filter((level) => !broken.includes(level)));
  const above: Record<IsolationLevel, IsolationLevel[]> = {
    'read-uncommitted': [...isolationLevels],
    'read-committed': isolationLevels.slice(1),
    'repeatable-read': [
      'repeatable-read',
      'serializable',
      'strong-session-serializable',
      'strict-serializable',
    ],
    'snapshot-isolation': isolationLevels.slice(3),
    serializable: ['serializable', 'strong-session-serializable', 'strict-serializable'],
    'strong-session-snapshot-isolation': isolationLevels.slice(5),
    'strong-session-serializable': ['strong-session-serializable', 'strict-serializable'],
    'strong-snapshot-isolation': ['strong-snapshot-isolation', 'strict-serializable'],
    'strict-serializable': ['strict-serializable'],
  };
  const expected = new Set(weakest.flatMap((level) => above[level]));
  expect(broken).toEqual(isolationLevels.filter((level) => expected.has(level)));
}

describe('cycles in lists', () => {
  test('G0 (Adya 1999, §4.2.1): two keys written in opposite orders', () => {
    breaks(lists('ax1 ay1', 'ax2 ay2', 'rx12', 'ry21'), ['G0'], ['read-uncommitted']);
    breaks(lists('ax1 ay1', 'ax2 ay2', 'rx12', 'ry12'), [], []);
  });
  test('G1c (Adya 1999, §4.2.2): two transactions that read each other’s writes', () => {
    breaks(lists('ax1 ry1', 'ay1 rx1'), ['G1c'], ['read-committed']);
  });
  test('G-single (Adya 1999, §4.4.1): one read sees a transaction, and the next one does not', () => {
    breaks(lists('ax1 ay1', 'rx1 ry_'), ['G-single'], ['repeatable-read', 'snapshot-isolation']);
    breaks(lists('ax1 ay1', 'rx1 ry1', 'rx_ ry_'), [], []);
  });
  test('G-nonadjacent (Cerone & Gotsman 2016, theorem 9): a long fork', () => {
    const fork = lists('ax1', 'ay1', 'rx1 ry_', 'ry1 rx_');
    breaks(fork, ['G-nonadjacent'], ['repeatable-read', 'snapshot-isolation']);
  });
  test('a long fork and a shorter cycle with adjacent anti-dependencies are both found', () => {
    const both = lists('ax1', 'ay1 rx_', 'rx1 ry_', 'ry1 rx_');
    breaks(both, ['G-nonadjacent', 'G2-item'], ['repeatable-read', 'snapshot-isolation']);
  });
  test('a long cycle with one anti-dependency and a shorter one with two are both found', () => {
    const both = lists('ax1', 'ay1', 'ry1 rx_', 'ry1 ab1', 'rb1 ac1', 'rc1 ad1', 'rx1 ry_ rd1');
    breaks(both, ['G-nonadjacent', 'G-single'], ['repeatable-read', 'snapshot-isolation']);
  });
  test('G2-item (Adya 1999, §4.2.3): write skew, which snapshot isolation allows', () => {
    breaks(lists('rx_ ay1', 'ry_ ax1', 'rx1 ry1'), ['G2-item'], ['repeatable-read']);
  });
  test('the read-only anomaly of snapshot isolation (Fekete et al. 2004)', () => {
    const history = lists('rx_ ry_ ax1', 'ay1', 'rx_ ry1', 'rx1 ry1');
    breaks(history, ['G2-item'], ['repeatable-read']);
  });
});

describe('cycles through the order of a session, or through real time', () => {
  const [left, right] = ['p1 @0-0', 'p1 @0-0'];
  test('G0-process: the appends of a session in the wrong order', () => {
    breaks(
      lists(`${left} ax1`, `${right} ax2`, 'rx21'),
      ['G0-process'],
      ['strong-session-snapshot-isolation'],
    );
  });
  test('G1c-process: a read of a write that depends on a later one of the same session', () => {
    const history = lists(`${left} rx1`, `${right} ay1`, 'ry1 ax1');
    breaks(history, ['G1c-process'], ['strong-session-snapshot-isolation']);
  });
  test('G-single-process: a session that does not see its own write', () => {
    const history = lists(`${left} ax1`, `${right} rx_`, 'rx1');
    breaks(history, ['G-single-process'], ['strong-session-snapshot-isolation']);
  });
  test('G-nonadjacent-process: two sessions that do not see each other’s writes', () => {
    const history = lists('p1 @0-0 ax1', 'p1 @0-0 ry_', 'p2 @0-0 ay1', 'p2 @0-0 rx_', 'rx1 ry1');
    breaks(history, ['G-nonadjacent-process'], ['strong-session-snapshot-isolation']);
  });
  test('G2-item-process: write skew through a session', () => {
    const history = lists(`${left} ax1`, `${right} ry_`, 'ay1 rz_', 'az1 rx_', 'rx1 ry1 rz1');
    breaks(history, ['G2-item-process'], ['strong-session-serializable']);
  });
  test('G0-realtime: an append after one that was called later', () => {
    breaks(lists('@0-1 ax1', '@2-3 ax2', 'rx21'), ['G0-realtime'], ['strong-snapshot-isolation']);
  });
  test('G1c-realtime: a read that depends on a later write', () => {
    const history = lists('@0-1 rx1', '@2-3 ay1', 'ry1 ax1');
    breaks(history, ['G1c-realtime'], ['strong-snapshot-isolation']);
  });
  test('G-single-realtime: a stale read', () => {
    breaks(lists('@0-1 ax1', '@2-3 rx_', 'rx1'), ['G-single-realtime'], ['strong-snapshot-isolation']);
    breaks(lists('@0-2 ax1', '@2-3 rx_', 'rx1'), [], []);
  });
  test('a step in real time counts as one, however many transactions returned in between', () => {
    const between = Array.from({ length: 9 }, (_, at) => `@${2 + 2 * at}-${3 + 2 * at} az${at + 1}`);
    const history = lists('@0-1 ax1', ...between, '@0-99 rx1 ay1', '@50-60 ry1 rx_', 'rz123456789');
    const weakest = ['repeatable-read', 'snapshot-isolation'] as const;
    breaks(history, ['G-single', 'G-single-realtime'], weakest);
  });
  test('G-nonadjacent-realtime: a long fork through real time', () => {
    const history = lists('@0-9 ax1', '@0-9 rx1 ry_', '@0-1 ay1', '@2-3 rx_', '@0-9 rx1 ry1');
    breaks(history, ['G-nonadjacent-realtime'], ['strong-snapshot-isolation']);
  });
  test('G2-item-realtime: write skew through real time', () => {
    const history = lists('@0-1 ax1', '@2-9 ry_', '@0-9 ay1 rz_', '@0-9 az1 rx_', '@0-9 rx1 ry1 rz1');
    breaks(history, ['G2-item-realtime'], ['strict-serializable']);
  });
  test('a transaction of unknown outcome comes after those that had returned, and before none', () => {
    breaks(lists('@0-1 ax1', '@2-3 ax2 ?', 'rx21'), ['G0-realtime'], ['strong-snapshot-isolation']);
    breaks(lists('@0-1 ax1 ?', '@2-3 ax2', 'rx21'), [], []);
    breaks(lists('p1 @0-0 ax1 ?', 'p1 @0-0 ax2', 'rx21'), [], []);
  });
});

describe('reads of lists', () => {
  test('G1a (Adya 1999, §4.2.2): a read of an aborted write', () => {
    breaks(lists('ax1 !', 'ax2', 'rx21', 'rx2'), ['G1a'], ['read-committed']);
    breaks(lists('ax1 !', 'ax2', 'rx2'), [], []);
    breaks(lists('ax1 ax2 !', 'rx1'), ['G1a'], ['read-committed']);
  });
  test('dirty update (Elle, §6.1): a committed append on top of an aborted one', () => {
    breaks(lists('ax1 !', 'ax2', 'rx12'), ['G1a', 'dirty-update'], ['read-committed']);
  });
  test('G1b (Adya 1999, §4.2.2): a read of an intermediate version', () => {
    breaks(lists('ax1 ax2', 'rx1', 'rx12'), ['G-single', 'G1b'], ['read-committed']);
    breaks(lists('ax1 ax2', 'rx12', 'rx_'), [], []);
  });
  test('internal: a read that contradicts earlier operations of the same transaction', () => {
    breaks(lists('ax1 rx_', 'rx1'), ['internal'], ['repeatable-read', 'snapshot-isolation']);
    breaks(lists('ax1', 'rx_ rx1'), ['G-single', 'internal'], ['repeatable-read', 'snapshot-isolation']);
    breaks(lists('ax1', 'rx1 ax2 rx12', 'rx12'), [], []);
    breaks(lists('ax1 rx_ rx_', 'rx1'), ['internal'], ['repeatable-read', 'snapshot-isolation']);
    breaks(lists('ax1 ax2 rx1', 'rx12'), ['internal'], ['repeatable-read', 'snapshot-isolation']);
  });
  test('future read: a read of the transaction’s own later append', () => {
    breaks(lists('rx1 ax1', 'rx1'), ['future-read'], ['read-committed']);
    breaks(lists('ax1 rx1', 'rx1'), [], []);
    breaks(lists('ax1 rx12', 'ax2'), ['G1c', 'internal'], ['read-committed']);
  });
  test('lost update (Adya 1999, §4.4.1): two transactions read a version, and both replace it', () => {
    const unread = lists('rx_ ax1', 'rx_ ax2', 'rx_');
    breaks(unread, ['G2-item', 'lost-update'], ['repeatable-read', 'snapshot-isolation']);
    breaks(lists('rx_ ax1', 'rx1 ax2', 'rx12'), [], []);
    const read = lists('ax1 rx1', 'ax2 rx2', 'rx12');
    breaks(read, ['G-single', 'lost-update'], ['repeatable-read', 'snapshot-isolation']);
  });
  test('duplicate elements (Elle, §6.1): appended once, read twice', () => {
    breaks(lists('ax1', 'ax2', 'rx121'), ['duplicate-elements'], ['read-uncommitted']);
  });
  test('incompatible order (Elle, §6.1): neither read is a prefix of the other', () => {
    breaks(lists('ax1', 'ax2', 'rx12', 'rx2'), ['incompatible-order'], ['read-committed']);
    breaks(lists('ax1 ax2', 'rx21'), ['G1b', 'incompatible-order'], ['read-committed']);
    breaks(lists('ax1 ax2', 'rx2'), ['incompatible-order'], ['read-committed']);
    // Neither of two contradictory orders is assumed; otherwise there would also be a G0.
    const disputed = lists('ax1 ay1', 'ax2 ay2', 'rx12', 'rx21', 'ry21');
    breaks(disputed, ['incompatible-order'], ['read-committed']);
    breaks(lists('ax1', 'ax2', 'rx1'), ['incompatible-order'], ['read-committed'], { x: [2, 1] });
    breaks(lists('ax1', 'ax2', 'rx1'), [], [], { x: [1, 2] });
  });
  test('garbage read: an element that was never written', () => {
    breaks(lists('ax1', 'rx71'), ['garbage-read'], ['read-uncommitted']);
  });
  test('elements are compared deeply, and 1 is not "1"', () => {
    const [write, read] = lists('ax1', 'rx1') as [Operation, Operation];
    const as = (element: unknown, found: unknown) => [
      { ...write, value: [['append', 'x', element]], output: [['append', 'x', element]] },
      { ...read, output: [['r', 'x', [found]]] },
    ];
    breaks(as({ a: 1, b: [2] }, { b: [2], a: 1 }), [], []);
    breaks(as(1, '1'), ['garbage-read'], ['read-uncommitted']);
    breaks(as([1], '[1]'), ['garbage-read'], ['read-uncommitted']);
  });
});

describe('elements that were never read', () => {
  test('come after the longest read, if they were committed', () => {
    breaks(
      lists('ax1', '@0-1 rx1', 'ax2 ay1', 'ry1 rx1'),
      ['G-single'],
      ['repeatable-read', 'snapshot-isolation'],
    );
  });
  test('need no edge for each pair of a reader and a writer', () => {
    const readers = Array.from({ length: 500 }, (_, at) => `p${at} @0-9 rx_`);
    const writers = Array.from({ length: 9 }, (_, at) => `ax${at + 1}`);
    const many = Array.from({ length: 50 }, (_, round) => writers.map((text) => `${text}${round}`)).flat();
    const { verdict, edges } = isolated(lists(...readers, ...many), { workload: 'list-append' });
    expect(verdict).toBe('passed');
    expect(edges.rw).toBe(500);
    const late = lists(...readers, ...many.map((text) => `@0-1 ${text}`), '@2-3 ay1 rx_');
    const stale = isolated(late, { workload: 'list-append' });
    expect(names(stale)).toEqual(['G-single-realtime']);
    const { transactions, cycle } = stale.anomalies[0]!;
    expect(transactions).toHaveLength(2);
    expect(cycle?.find(({ kind }) => kind === 'rw')).toMatchObject({ key: 'x', before: null });
  });
  test('do not put a transaction before itself, if it reads and writes', () => {
    const updater = ['ax7 rx7'];
    const readers = Array.from({ length: 100 }, () => 'rx_');
    const writers = Array.from({ length: 100 }, (_, at) => `ax${at + 100}`);
    const first = [...readers, ...updater, ...writers];
    expect(isolated(lists(...first), { workload: 'list-append' }).verdict).toBe('passed');
    // It comes before every other writer, wherever that is in the history.
    for (const place of [0, 50, 99]) {
      const before = writers.with(place, `${writers[place]} ay1`);
      const amid = [...readers, ...before.slice(0, 40), 'ax7 rx7 ry1', ...before.slice(40)];
      expect(names(isolated(lists(...amid), { workload: 'list-append' }))).toEqual(['G-single']);
    }
  });
});

describe('registers', () => {
  test('G0, if the version orders are given', () => {
    const history = registers('wx1 wy1', 'wx2 wy2', 'rx2 ry1');
    breaks(history, ['G0'], ['read-uncommitted'], {
      x: [1, 2],
      y: [2, 1],
    });
  });
  test('G1c, without any version order', () => {
    breaks(registers('wx1 ry1', 'wy1 rx1'), ['G1c'], ['read-committed']);
  });
  test('G-single: the initial version comes before all others', () => {
    breaks(registers('wx1 wy1', 'rx1 ry_'), ['G-single'], ['repeatable-read', 'snapshot-isolation']);
  });
  test('G2-item: write skew', () => {
    breaks(registers('rx_ wy1', 'ry_ wx1'), ['G2-item'], ['repeatable-read']);
  });
  test('a transaction that reads a version and writes another one installed it later', () => {
    const history = registers('wx1', 'rx1 wx2 wy1', 'ry1 rx1');
    breaks(history, ['G-single'], ['repeatable-read', 'snapshot-isolation']);
    breaks(registers('wx1', 'wx2 wy1', 'ry1 rx1'), [], []);
  });
  test('lost update: two transactions read a version, and both replace it', () => {
    const history = registers('wx1', 'rx1 wx2', 'rx1 wx3');
    breaks(history, ['G2-item', 'lost-update'], ['repeatable-read', 'snapshot-isolation']);
    breaks(registers('wx1', 'rx1 wx2', 'rx2 wx3'), [], []);
    breaks(registers('wx1 rx1', 'wx2 rx2', 'ry_ rx1'), [], []);
  });
  test('cyclic versions: two versions, each written by a transaction that had read the other', () => {
    const history = registers('rx1 wx2', 'rx2 wx1');
    breaks(history, ['G1c', 'cyclic-versions'], ['read-committed']);
  });
  test('G1a, G1b, internal, future and garbage reads', () => {
    breaks(registers('wx1 !', 'rx1'), ['G1a'], ['read-committed']);
    breaks(registers('wx1 wx2', 'rx1'), ['G1b'], ['read-committed']);
    breaks(registers('wx1 wx2', 'rx2'), [], []);
    breaks(registers('wx1 rx_'), ['internal'], ['repeatable-read', 'snapshot-isolation']);
    breaks(registers('wx1 wx2 rx1'), ['internal'], ['repeatable-read', 'snapshot-isolation']);
    breaks(registers('rx1 rx_', 'wx1'), ['G-single', 'internal'], ['repeatable-read', 'snapshot-isolation']);
    breaks(registers('rx1 wx1'), ['future-read'], ['read-committed']);
    breaks(registers('rx7', 'wx1'), ['garbage-read'], ['read-uncommitted']);
  });
  test('with a version order: a dirty update, and a version that was never installed', () => {
    breaks(registers('wx1 !', 'wx2', 'rx2'), ['dirty-update'], ['read-committed'], { x: [1, 2] });
    breaks(registers('wx1 ?', 'wx2', 'rx1', 'rx2'), ['G1a'], ['read-committed'], { x: [2] });
  });
  test('a stale read is found if the version order is known, assumed or guaranteed', () => {
    const history = registers('@0-1 wx1', '@2-3 wx2', '@4-5 rx1');
    const judge = (options: object) => isolated(history, { workload: 'rw-register', ...options });
    expect(judge({})).toMatchObject({ verdict: 'failed', inference: { strength: 'partial' } });
    expect(names(judge({ versionOrders: { x: [1, 2] } }))).toEqual(['G-single-realtime']);
    expect(judge({ versionOrders: { x: [2, 1] } }).verdict).toBe('failed');
    expect(names(judge({ assume: 'linearizable-keys' }))).toEqual(['cyclic-versions']);
  });
  test('sequential keys: a session sees and writes the versions of a key in order', () => {
    const history = registers('p1 @0-0 wx1', 'p1 @0-0 wx2 wy1', 'rx1 ry1');
    const judge = (options: object) => isolated(history, { workload: 'rw-register', ...options });
    expect(judge({ level: 'serializable' }).counts).toEqual({});
    expect(names(judge({ assume: 'sequential-keys' }))).toEqual(['G-single']);
    expect(judge({ assume: 'sequential-keys' }).edges.ww).toBe(1);
  });
  test('linearizable keys: real time orders the versions; edges that follow from others are left out', () => {
    const history = registers('@0-1 wx1', '@2-3 wx2', '@4-9 wx3 wy1', '@4-9 rx2 ry1');
    const { counts, edges } = isolated(history, { workload: 'rw-register', assume: 'linearizable-keys' });
    expect(Object.keys(counts)).toEqual(['G-single']);
    expect(edges.ww).toBe(2);
  });
});
