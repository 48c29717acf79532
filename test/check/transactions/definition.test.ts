import { describe, expect, test } from 'vitest';
import { isolated } from '../../../sim/check/index.ts';
import type { IsolationLevel } from '../../../sim/check/transactions/levels.ts';
import type { TransactionWorkload } from '../../../sim/check/transactions/transaction.ts';
import { casesOf, randomNumbers } from '../random.ts';
import { isSerializable, isSnapshotIsolated, type Order } from './definition.ts';
import { type Isolation, recorded, withWrongRead } from './stores.ts';

const levels: readonly (readonly [IsolationLevel, typeof isSerializable, Order])[] = [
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

describe.each(levels)('%s, compared with the definition', (level, isSatisfied, order) => {
  const count = casesOf(isSatisfied === isSerializable ? 2000 : 700, 30);
  const timeout = 1_200_000;

  test('lists: never wrongly failed; and never wrongly passed, if all version orders are known', {
    timeout,
  }, () => {
    let broken = 0;
    let complete = 0;
    for (let seed = 0; seed < count; seed++) {
      const { history } = small(seed, 'list-append', 3);
      const expected = isSatisfied(history, { order }) ? 'passed' : 'failed';
      if (expected === 'failed') broken++;
      const { verdict, inference } = isolated(history, { workload: 'list-append', level });
      const isComplete = inference.strength === 'complete';
      if (isComplete) complete++;
      const isWrong = verdict === 'failed' ? expected === 'passed' : isComplete && expected === 'failed';
      if (isWrong) expect.fail(`seed ${seed}: ${verdict}, not ${expected}: ${JSON.stringify(history)}`);
    }
    expect(broken / count).toBeGreaterThan(0.25);
    expect(broken / count).toBeLessThan(0.7);
    expect(complete / count).toBeGreaterThan(0.5);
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

  test('registers without version orders: never wrongly failed', { timeout }, () => {
    let broken = 0;
    let found = 0;
    for (let seed = 0; seed < count; seed++) {
      const { history } = small(seed, 'rw-register', 4);
      const isCorrect = isSatisfied(history, { order });
      if (!isCorrect) broken++;
      const { verdict } = isolated(history, { workload: 'rw-register', level });
      if (verdict !== 'failed') continue;
      found++;
      if (isCorrect) expect.fail(`seed ${seed}: wrongly broken: ${JSON.stringify(history)}`);
    }
    expect(broken / count).toBeGreaterThan(0.3);
    expect(found / broken).toBeGreaterThan(0.5);
  });
});
