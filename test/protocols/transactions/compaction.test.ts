/** Which transactions may be forgotten, and what logs keep when they are compacted. */
import { describe, expect, test } from 'vitest';
import { Accounts } from '../../../protocols/transactions/bank/accounts.ts';
import { Items } from '../../../protocols/transactions/booking/items.ts';
import { ParticipantTable } from '../../../protocols/transactions/commitment/participant-table.ts';
import { TransactionTable } from '../../../protocols/transactions/commitment/transaction-table.ts';
import { formatId, type Horizon, Horizons, isAfter, parseId } from '../../../protocols/transactions/ids.ts';
import { Outcomes } from '../../../protocols/transactions/outcomes.ts';
import { nextOf } from '../../../protocols/transactions/saga/progress.ts';
import type { SagaRecord, StepRecord } from '../../../protocols/transactions/saga/records.ts';
import { SagaTable } from '../../../protocols/transactions/saga/saga-table.ts';
import { StepTable } from '../../../protocols/transactions/saga/step-table.ts';

const id = (number: number) => formatId({ origin: 't1', incarnation: 1, number });
const upTo = (number: number, ...open: string[]): Horizon => ({ incarnation: 1, number, open });

describe('transaction ids', () => {
  test('contain their origin, its incarnation and a number', () => {
    expect(formatId({ origin: 'host-7', incarnation: 2, number: 31 })).toBe('host-7-2-31');
    expect(parseId('host-7-2-31')).toEqual({ origin: 'host-7', incarnation: 2, number: 31 });
    expect(parseId('whatever')).toBeNull();
  });

  test('are ordered across incarnations', () => {
    expect(isAfter({ incarnation: 2, number: 1 }, { incarnation: 1, number: 9 })).toBe(true);
    expect(isAfter({ incarnation: 1, number: 9 }, { incarnation: 1, number: 9 })).toBe(false);
    expect(isAfter({ incarnation: 1, number: 10 }, { incarnation: 1, number: 9 })).toBe(true);
  });
});

describe('a horizon', () => {
  test('declares all transactions up to a position finished, except the open ones', () => {
    const horizons = new Horizons();
    horizons.learn(id(9), upTo(5, id(3)));
    expect([2, 3, 5, 6].map((number) => horizons.isFinished(id(number)))).toEqual([true, false, true, false]);
    expect(horizons.isFinished('t2-1-2'), 'it applies to one origin').toBe(false);
    expect(horizons.isFinished('x')).toBe(false);
  });

  test('never moves back, even if messages are reordered', () => {
    const horizons = new Horizons();
    horizons.learn(id(9), upTo(5));
    horizons.learn(id(9), upTo(4));
    expect(horizons.isFinished(id(5))).toBe(true);
    horizons.learn(id(9), upTo(5, id(3)));
    expect(horizons.isFinished(id(3)), 'at the same position, the one with fewer open is later').toBe(true);
  });
});

test('only the latest outcomes are remembered, and which transactions may have had one', () => {
  const outcomes = new Outcomes<string>(2);
  for (const number of [1, 3, 4]) outcomes.add(id(number), `${number}`);
  expect(outcomes.of(id(3))).toBe('3');
  const forgotten = () => [1, 2, 3, 4, 5].filter((number) => outcomes.isForgotten(id(number)));
  expect(forgotten()).toEqual([1]);
  outcomes.add(id(5), '5');
  expect(forgotten()).toEqual([1, 2, 3]);
  expect(outcomes.forgottenUpTo).toEqual({ incarnation: 1, number: 3 });
});

describe('a coordinator', () => {
  const aborted = { decision: 'abort', reason: 'p1 voted no' } as const;
  const restored = (table: TransactionTable): TransactionTable => {
    const again = new TransactionTable(2);
    for (const record of table.records) again.restore(record);
    return again;
  };

  function commit(table: TransactionTable, number: number): void {
    table.beginVoting(id(number));
    table.apply({ kind: 'commit', transaction: id(number), participants: ['p1', 'p2'] });
    table.endVoting(id(number));
  }
  const end = (table: TransactionTable, number: number) =>
    table.apply({ kind: 'end', transaction: id(number) });

  test('R* §3.2 forgets an abort immediately, and a commit once it is acknowledged and its end record durable', () => {
    const table = new TransactionTable(1);
    table.beginVoting(id(1));
    table.abort(id(1), aborted);
    for (const number of [2, 3]) {
      commit(table, number);
      end(table, number);
    }
    expect(table.horizon).toEqual({ incarnation: 0, number: 0, open: [] });
    table.ended([id(2), id(3)]);
    expect(table.horizon).toEqual(upTo(2));
    expect(table.records.filter((record) => 'transaction' in record)).toEqual([
      { kind: 'end', transaction: id(3) },
    ]);
  });

  test('keeps transactions open while they are voted on or unacknowledged', () => {
    const table = new TransactionTable(1);
    for (const number of [1, 2, 3]) table.beginVoting(id(number));
    commit(table, 2);
    table.abort(id(3), aborted);
    commit(table, 4);
    end(table, 4);
    table.ended([id(4)]);
    expect(table.horizon).toEqual(upTo(3, id(1), id(2)));
  });

  test('knows the same after a compaction of its log', () => {
    const table = new TransactionTable(2);
    table.apply({ kind: 'incarnation', number: 2 });
    for (const number of [1, 2, 3, 5]) {
      commit(table, number);
      end(table, number);
    }
    table.ended([id(1), id(2), id(3)]);
    commit(table, 4);
    const again = restored(table);
    expect(again.incarnation).toBe(2);
    expect([...again.committed.values()]).toMatchObject([{ transaction: id(4), participants: ['p1', 'p2'] }]);
    expect([3, 4, 5, 6].map((number) => again.status(id(number)))).toEqual([
      'committed',
      'committed',
      'committed',
      'unknown',
    ]);
    expect(again.outcomes.isForgotten(id(1))).toBe(true);
    expect(restored(again).records).toEqual(again.records);
  });
});

test('a participant forgets the decisions of finished transactions, but no data and no doubts', () => {
  const prepared = (number: number) =>
    ({
      kind: 'prepared',
      transaction: id(number),
      coordinator: 't1',
      participants: ['p1', 'p2'],
      request: [{ account: `${number}`, amount: 1 }],
    }) as const;
  const accounts = () => new Accounts(['1', '2', '3', '4'], 10);
  const original = accounts();
  const table = new ParticipantTable(original);
  for (const number of [1, 2, 3]) {
    table.apply(prepared(number));
    table.apply({ kind: 'decided', transaction: id(number), decision: 'commit' });
  }
  table.apply(prepared(4));
  table.learn(id(4), upTo(2, id(1)));
  const copy = accounts();
  const restored = new ParticipantTable(copy);
  restored.apply(table.compact());
  for (const [instance, { balance, ...data }] of [
    [table, { balance: original.balance('1'), ...original.view() }],
    [restored, { balance: copy.balance('1'), ...copy.view() }],
  ] as const) {
    expect([balance, data, instance.inDoubt]).toMatchObject([11, { gained: 3, reserved: 0 }, [id(4)]]);
    expect([1, 2, 3].map((number) => instance.decisions.get(id(number)))).toEqual([
      'commit',
      undefined,
      'commit',
    ]);
    expect([1, 2, 3, 4, 5].filter((number) => instance.isForgotten(id(number)))).toEqual([2]);
  }
  expect(() => copy.prepare([{ account: '4', amount: 1 }]), 'it is still locked').toThrow();
  restored.apply({ kind: 'decided', transaction: id(4), decision: 'abort' });
  expect([copy.view(), restored.inDoubt]).toMatchObject([{ gained: 3, reserved: 0 }, []]);
});

const saga = (number: number) => formatId({ origin: 'o1', incarnation: 1, number });

describe('an orchestrator', () => {
  const steps = [
    { service: 's1', request: 1 },
    { service: 's2', request: 2 },
  ];
  const begin = (number: number) => ({ kind: 'begin', saga: saga(number), steps }) as const;

  test('knows the progress of each saga after a compaction of its log', () => {
    const table = new SagaTable(1);
    const records: SagaRecord[] = [
      { kind: 'incarnation', number: 1 },
      ...[1, 2, 3, 4, 5].map(begin),
      { kind: 'end', saga: saga(1), outcome: 'done' },
      { kind: 'end', saga: saga(2), outcome: 'compensated', reason: 'sold out' },
      { kind: 'done', saga: saga(3), step: 1, result: 7 },
      { kind: 'done', saga: saga(4), step: 1, result: 7 },
      { kind: 'abort', saga: saga(4), step: 2, reason: 'sold out' },
      { kind: 'compensated', saga: saga(4), step: 2 },
      { kind: 'abort', saga: saga(5), step: 1, reason: 'sold out' },
      { kind: 'parked', saga: saga(5), step: 1 },
    ];
    for (const record of records) table.restore(record);
    const restored = new SagaTable(1);
    for (const record of table.records) restored.restore(record);
    for (const instance of [table, restored]) {
      expect(instance.incarnation).toBe(1);
      expect([...instance.open.values()].map(nextOf)).toEqual([
        { kind: 'act', steps: [2] },
        { kind: 'compensate', step: 1 },
        { kind: 'end', outcome: 'parked' },
      ]);
      expect([instance.outcomes.of(saga(2)), instance.outcomes.isForgotten(saga(1))]).toEqual([
        { outcome: 'compensated', reason: 'sold out' },
        true,
      ]);
      expect(instance.open.get(saga(3))?.done).toEqual(new Map([[1, 7]]));
      expect(instance.open.get(saga(5))?.reason).toBe('sold out');
      expect(instance.horizon).toEqual({ incarnation: 1, number: 1, open: [] });
    }
  });

  test('a parked saga stays open without delaying the horizon of others', () => {
    const table = new SagaTable(1);
    for (const number of [1, 2, 3]) table.restore(begin(number));
    table.restore({ kind: 'parked', saga: saga(1), step: 1 });
    table.restore({ kind: 'end', saga: saga(2), outcome: 'done' });
    table.restore({ kind: 'end', saga: saga(3), outcome: 'done' });
    expect(table.horizon).toEqual({ incarnation: 1, number: 2, open: [saga(1)] });
  });

  test('a saga is only finished when its end record is durable', () => {
    const table = new SagaTable(1);
    table.apply(begin(1));
    table.apply({ kind: 'end', saga: saga(1), outcome: 'done' });
    expect(table.outcomes.of(saga(1))).toBeUndefined();
    expect(table.records).toContainEqual({ kind: 'end', saga: saga(1), outcome: 'done' });
  });
});

describe('a service', () => {
  const record = (number: number, state: StepRecord['state']): StepRecord => ({
    saga: saga(number),
    step: 1,
    request: state === 'cancelled' ? null : { item: number },
    results: {},
    state,
  });

  test('forgets the steps of finished sagas, but keeps its data', () => {
    const [items, copy] = [new Items(9), new Items(9)];
    const table = new StepTable(items);
    for (const number of [1, 2, 3]) table.apply(record(number, 'done'));
    table.apply(record(2, 'compensated'));
    table.apply(record(3, 'compensated'));
    table.apply(record(4, 'cancelled'));
    table.horizons.learn(saga(9), upTo(3, saga(3)));
    const restored = new StepTable(copy);
    restored.apply(table.compact());
    for (const [instance, data] of [
      [table, items],
      [restored, copy],
    ] as const) {
      const states = [1, 2, 3, 4].map((number) => instance.of(saga(number), 1)?.state);
      expect(states).toEqual([undefined, undefined, 'compensated', 'cancelled']);
      expect(data.view()).toEqual({ given: 1 });
      expect([1, 2, 3, 5].filter((number) => instance.isForgotten(saga(number), 1))).toEqual([1, 2]);
      expect(instance.effects).toMatchObject({ before: 0, latest: { length: 5 } });
    }
  });

  test('exposes a limited number of its latest effects, and counts all of them', () => {
    const table = new StepTable(new Items(1001));
    for (let number = 1; number <= 1000; number++) table.apply(record(number, 'done'));
    const { before, latest } = table.effects;
    expect(before + latest.length).toBe(1000);
    expect(latest.length).toBeLessThanOrEqual(128);
    expect(latest.at(-1)?.saga).toBe(saga(1000));
  });
});
