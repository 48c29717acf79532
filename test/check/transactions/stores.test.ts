/** Histories of simulated stores: correct ones hold, and one wrong answer is found. */

import { describe, expect, test } from 'vitest';
import { endOf } from '../../../sim/check/history.ts';
import { isolated, type MicroOperation, type Operation } from '../../../sim/check/index.ts';
import type { IsolationLevel } from '../../../sim/check/transactions/levels.ts';
import type { TransactionWorkload } from '../../../sim/check/transactions/transaction.ts';
import { isRelease } from '../../release.ts';
import { names } from './notation.ts';
import { type Isolation, recorded, type Shape } from './stores.ts';

const seeds = process.env.SKERRY_LONG === '1' ? 3000 : isRelease ? 60 : 20;

const shape = (workload: TransactionWorkload, isolation: Isolation): Shape => ({
  workload,
  isolation,
  transactions: 150,
  processes: 6,
  keys: 6,
  length: 4,
  unknownOneIn: 20,
  failsOneIn: 20,
  readsAll: true,
});

const guarantees: readonly [Isolation, IsolationLevel][] = [
  ['serial', 'strict-serializable'],
  ['snapshot', 'strong-snapshot-isolation'],
  ['committed', 'read-committed'],
];

describe.each(['list-append', 'rw-register'] as const)('simulated stores: %s', (workload) => {
  test.each(guarantees)('%s is %s', (isolation, level) => {
    for (let seed = 0; seed < seeds; seed++) {
      const { history, versionOrders } = recorded(seed, shape(workload, isolation));
      for (const options of [{}, { versionOrders }]) {
        const verdict = isolated(history, { workload, level, ...options });
        expect(verdict, `seed ${seed}`).toMatchObject({ verdict: 'passed' });
        expect(verdict.levels.ruledOut).not.toContain(level);
      }
    }
  });
  test.each(['careless', 'committed'] as const)('%s is not snapshot isolation', (isolation) => {
    for (let seed = 0; seed < seeds; seed++) {
      const { history, versionOrders } = recorded(seed, shape(workload, isolation));
      const { levels } = isolated(history, { workload, versionOrders });
      expect(levels.ruledOut).toContain('snapshot-isolation');
      expect(levels.possible).toContain('read-committed');
    }
  });
});

test('a serial store satisfies all assumptions about keys', () => {
  for (let seed = 0; seed < seeds; seed++) {
    const { history } = recorded(seed, shape('rw-register', 'serial'));
    for (const assume of ['sequential-keys', 'linearizable-keys'] as const) {
      const verdict = isolated(history, { workload: 'rw-register', assume });
      expect(verdict, `seed ${seed}`).toMatchObject({ verdict: 'passed' });
      expect(verdict.edges.ww).toBeGreaterThan(0);
    }
  }
});

describe('a serial store with', () => {
  interface Read {
    readonly operation: Operation;
    /** The index of the read in its transaction. */
    readonly place: number;
    readonly key: string | number;
    readonly list: readonly number[];
  }
  const stepsOf = ({ value }: Operation): MicroOperation[] => value as MicroOperation[];
  const answerOf = ({ output }: Operation): MicroOperation[] => output as MicroOperation[];
  const readsIn = (history: readonly Operation[]): Read[] =>
    history.flatMap((operation) => {
      if (operation.type !== 'ok') return [];
      return answerOf(operation).flatMap(([f, key, list], place) =>
        f === 'r' ? [{ operation, place, key, list: list as number[] }] : [],
      );
    });
  /** The history with other answers to some reads. */
  const withReads = (
    history: readonly Operation[],
    changed: ReadonlyMap<Read, readonly number[]>,
  ): Operation[] =>
    history.map((operation) => {
      let output = operation.output as MicroOperation[];
      for (const [read, list] of changed) {
        if (read.operation === operation) output = output.with(read.place, ['r', read.key, list]);
      }
      return { ...operation, output };
    });
  const writerOf = (history: readonly Operation[], key: string | number, element: number | undefined) =>
    history.find((operation) =>
      stepsOf(operation).some(([f, to, written]) => f === 'append' && to === key && written === element),
    )!;
  const judged = (history: readonly Operation[]) => isolated(history, { workload: 'list-append' });

  /** Breaks one history per seed, as far as it has a suitable read. */
  function each(change: (history: readonly Operation[]) => Operation[] | undefined, expected?: string): void {
    let broken = 0;
    for (let seed = 0; seed < seeds; seed++) {
      const wrong = change(recorded(seed, shape('list-append', 'serial')).history);
      if (wrong === undefined) continue;
      broken++;
      const verdict = judged(wrong);
      if (expected === undefined) expect(verdict.verdict, `seed ${seed}`).toBe('failed');
      else expect(names(verdict), `seed ${seed}`).toContain(expected);
    }
    expect(broken).toBeGreaterThan(seeds / 2);
  }

  test('a read that misses an acknowledged append', () => {
    each((history) => {
      const stale = readsIn(history).find(({ operation, key, list }) => {
        if (list.length === 0 || operation === history.at(-1)) return false;
        return endOf(writerOf(history, key, list.at(-1))) < operation.call;
      });
      return stale && withReads(history, new Map([[stale, stale.list.slice(0, -1)]]));
    });
  });
  test('a read with two elements in the wrong order', () => {
    each((history) => {
      const long = readsIn(history).find(({ list }) => list.length >= 3);
      if (long === undefined) return undefined;
      const [first = 0, second = 0, ...rest] = long.list;
      return withReads(history, new Map([[long, [second, first, ...rest]]]));
    }, 'incompatible-order');
  });
  test('a read of a failed append', () => {
    each((history) => {
      const last = readsIn(history).at(-1)!;
      const failed = history
        .filter(({ type }) => type === 'fail')
        .flatMap(stepsOf)
        .find(([f, to]) => f === 'append' && to === last.key);
      return failed && withReads(history, new Map([[last, [...last.list, failed[2] as number]]]));
    }, 'G1a');
  });
  test('an acknowledged append that no read returns', () => {
    each((history) => {
      const reads = readsIn(history);
      const { key, list } = reads.findLast((read) => read.list.length >= 2)!;
      const lost = list.find((element) => writerOf(history, key, element).type === 'ok');
      const changed = reads
        .filter((read) => read.key === key)
        .map((read) => [read, read.list.filter((element) => element !== lost)] as const);
      return withReads(history, new Map(changed));
    });
  });
});

describe('the verdict does not depend on', () => {
  const verdictOf = (history: readonly Operation[], workload: TransactionWorkload) => {
    const { verdict, counts, levels, edges, inference } = isolated(history, { workload });
    return { verdict, counts, levels, edges, inference };
  };
  interface Change {
    readonly key?: (key: string) => string | number;
    readonly value?: (value: unknown) => unknown;
    readonly process?: (process: number) => number;
  }
  const changed = (history: readonly Operation[], change: Change): Operation[] => {
    const { key = (name) => name, value = (given) => given, process = (given) => given } = change;
    const step = ([f, name, found]: MicroOperation): MicroOperation => {
      if (Array.isArray(found)) return [f, key(String(name)), found.map(value)];
      return [f, key(String(name)), found === null ? null : value(found)];
    };
    return history.map((operation) => ({
      ...operation,
      process: process(operation.process),
      value: (operation.value as MicroOperation[]).map(step),
      ...(operation.type === 'ok' && { output: (operation.output as MicroOperation[]).map(step) }),
    }));
  };
  const changes: Readonly<Record<string, Change>> = {
    keys: { key: (key) => 100 - Number(key.slice(1)) },
    values: { value: (value) => ({ is: [value] }) },
    processes: { process: (process) => 1000 - process },
  };
  test.each(['list-append', 'rw-register'] as const)('names or the unit of time: %s', (workload) => {
    for (let seed = 0; seed < seeds; seed++) {
      const { history } = recorded(seed, shape(workload, seed % 2 === 0 ? 'careless' : 'committed'));
      const original = verdictOf(history, workload);
      for (const [what, change] of Object.entries(changes)) {
        expect(verdictOf(changed(history, change), workload), `${what}, seed ${seed}`).toEqual(original);
      }
      const scaled = history.map((operation) => ({
        ...operation,
        call: operation.call * 7,
        return: operation.return && operation.return * 7,
      }));
      expect(verdictOf(scaled, workload), `time, seed ${seed}`).toEqual(original);
    }
  });
  test('the order in which transactions are listed', () => {
    for (let seed = 0; seed < seeds; seed++) {
      const { history } = recorded(seed, shape('list-append', 'careless'));
      const reversed = isolated(history.toReversed(), { workload: 'list-append' });
      const { verdict, levels, edges } = isolated(history, { workload: 'list-append' });
      expect(reversed).toMatchObject({ verdict, levels, edges });
    }
  });
});
