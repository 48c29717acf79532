import { describe, expect, test } from 'vitest';
import { isolated, type Operation } from '../../../sim/check/index.ts';
import type { IsolationLevel } from '../../../sim/check/transactions/levels.ts';
import type { TransactionWorkload } from '../../../sim/check/transactions/transaction.ts';
import { casesOf, randomNumbers } from '../random.ts';
import {
  isReadCommitted,
  isReadUncommitted,
  isSerializable,
  isSnapshotIsolated,
  type Order,
} from './definition.ts';
import { type Isolation, recorded, withWrongRead } from './stores.ts';

const levels: readonly (readonly [IsolationLevel, typeof isSerializable, Order])[] = [
  ['repeatable-read', isSerializable, 'none'],
  ['serializable', isSerializable, 'none'],
  ['strong-session-serializable', isSerializable, 'session'],
  ['strict-serializable', isSerializable, 'realtime'],
  ['snapshot-isolation', isSnapshotIsolated, 'none'],
  ['strong-session-snapshot-isolation', isSnapshotIsolated, 'session'],
  ['strong-snapshot-isolation', isSnapshotIsolated, 'realtime'],
];

const isolations: readonly Isolation[] = [
  'serial',
  'snapshot',
  'careless',
  'committed',
  'careless',
  'committed',
];

/** A small history, from a store that may be too weak. So many of four also have a wrong read. */
function small(seed: number, workload: TransactionWorkload, wrongOfFour: number) {
  const random = randomNumbers(seed * 7 + 3);
  const store = recorded(seed, {
    workload,
    isolation: isolations[random(isolations.length)]!,
    transactions: 3 + random(3),
    processes: 3 + random(2),
    keys: 1 + random(3),
    length: 2 + random(3),
    unknownOneIn: random(4) === 0 ? 4 : 0,
    failsOneIn: random(3) === 0 ? 5 : 0,
    readsAll: random(4) !== 0,
  });
  const history = random(4) < wrongOfFour ? withWrongRead(store.history, random) : store.history;
  return { ...store, history };
}

const workloads = ['list-append', 'rw-register'] as const;

/** Fails if a verdict contradicts the definition, or if there is none without a reason. */
function compared(
  count: number,
  workload: TransactionWorkload,
  level: IsolationLevel,
  isSatisfied: (history: readonly Operation[]) => boolean,
) {
  const tally = { failed: 0, decided: 0, searched: 0 };
  for (let seed = 0; seed < count; seed++) {
    const { history } = small(seed, workload, 3);
    const expected = isSatisfied(history) ? 'passed' : 'failed';
    const { verdict, inference } = isolated(history, { workload, level });
    if (verdict === 'inconclusive' && (inference.strength === 'nothing' || level === 'read-uncommitted'))
      continue;
    if (verdict !== expected)
      expect.fail(`seed ${seed}: ${verdict}, not ${expected}: ${JSON.stringify(history)}`);
    tally.decided++;
    if (verdict === 'failed') tally.failed++;
    else if (inference.strength === 'partial') tally.searched++;
  }
  return tally;
}

describe.each(levels)('%s, compared with the definition', (level, isSatisfied, order) => {
  const count = casesOf(isSatisfied === isSerializable ? 2000 : 700, 30);
  const timeout = 1_200_000;

  test.each(workloads)('%s: the same verdict', { timeout }, (workload) => {
    const { failed, searched } = compared(count, workload, level, (history) =>
      isSatisfied(history, { order }),
    );
    expect(failed / count).toBeGreaterThan(0.2);
    expect(failed / count).toBeLessThan(0.8);
    expect(searched).toBeGreaterThan(0);
  });

  test('registers with given version orders: the same verdict', { timeout }, () => {
    let broken = 0;
    for (let seed = 0; seed < count; seed++) {
      const { history, versionOrders } = small(seed, 'rw-register', 2);
      const expected = isSatisfied(history, { order, versionOrders }) ? 'passed' : 'failed';
      if (expected === 'failed') broken++;
      const { verdict, inference } = isolated(history, { workload: 'rw-register', level, versionOrders });
      if (inference.strength === 'nothing' && expected === 'passed') continue;
      if (verdict !== expected) {
        expect.fail(`seed ${seed}: ${verdict}, not ${expected}: ${JSON.stringify(history)}`);
      }
    }
    expect(broken / count).toBeGreaterThan(0.3);
    expect(broken / count).toBeLessThan(0.7);
  });
});

describe.each([
  ['read-committed', isReadCommitted],
  ['read-uncommitted', isReadUncommitted],
] as const)('%s, compared with the definition', (level, isSatisfied) => {
  test.each(workloads)('%s: the same verdict, or none', { timeout: 1_200_000 }, (workload) => {
    const count = casesOf(2000, 30);
    expect(compared(count, workload, level, isSatisfied).decided / count).toBeGreaterThan(
      level === 'read-committed' ? 0.8 : 0.1,
    );
  });
});
