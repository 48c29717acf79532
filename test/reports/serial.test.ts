/** The report of a race. */

import { expect, test } from 'vitest';
import { plainStyle } from '../../reports/style.ts';
import { counterexampleLines, violationText } from '../../reports/terminal/counterexample.ts';
import { omissionLines } from '../../reports/words/omissions.ts';
import { type Call, serialEquivalence } from '../../sim/check/index.ts';
import type { Failed } from '../../sim/check/verdict.ts';
import { buildCounterexample, type Outcome } from '../../sim/index.ts';

const booking = (client: number): Call => {
  const times = { call: client, return: 9 + client, callUs: 1_000, returnUs: 8_000 + 1_000 * client };
  const title = 'POST /bookings';
  return {
    isRead: false,
    id: `c${client}.1`,
    route: title,
    footprint: statements.flatMap(([connection, , , line], seq) => {
      const [atUs, writes] = [2_000 + 1_000 * seq, line === 13 ? ['db/booking'] : []];
      return connection === client
        ? { reads: ['db/booking'], writes, atUs, ...(line === 13 && { committedUs: atUs }) }
        : [];
    }),
    operation: {
      process: client,
      client: `c${client}`,
      f: 'book',
      title,
      id: `c${client}.1`,
      type: 'ok',
      answer: { kind: 'success', label: '201' },
      ...times,
    },
  };
};

const statements = [
  [1, 'select count(*) from booking', '(count: 0)', 12],
  [2, 'select count(*) from booking', '(count: 0)', 12],
  [2, 'insert into booking default values', 'INSERT 1', 13],
  [1, 'insert into booking default values', 'INSERT 1', 13],
] as const;

test('says who collided, with their statements side by side and the serial order', async () => {
  const calls = [booking(1), booking(2)];
  const run = {
    calls,
    finalReads: [],
    faults: [],
    consistency: 'relaxed',
    hasHarshConditions: false,
    endUs: 20_000,
  } as const;
  const { violations } = (await serialEquivalence(
    run,
    async () => [
      { type: 'ok', answer: { kind: 'success', label: '201' } },
      { type: 'ok', answer: { kind: 'conflict', label: '409' } },
    ],
    9,
  )) as Failed;
  const trace = statements.map(([connection, text, result, line], seq) => ({
    ...{ seq, event: seq, cause: -1, atUs: 2_000 + 1_000 * seq, type: 'statement', stage: 'done' },
    ...{ host: 'db', client: 'api', connection, text, result, where: { file: 'api.ts', line } },
    ...{ store: 'postgres', syntax: { command: line === 13 ? 'insert' : 'select' } },
    ...{ reads: ['db/booking'], writes: line === 13 ? ['db/booking'] : [] },
    task: { name: 'POST /bookings', operation: `c${connection}.1` },
    request: { client: `c${connection}`, name: 'book' },
  }));
  const record = {
    trace,
    history: calls.map(({ operation }) => operation),
    tape: new Map(),
    faults: [],
    hits: [],
    states: [],
    hosts: [],
  };
  const counterexample = buildCounterexample({
    violations,
    record,
    virtualUs: 20_000,
  } as unknown as Outcome)!;
  const lines = counterexampleLines({ counterexample }, violations[0], { ...plainStyle, columns: 90 });
  expect([violationText(violations[0]!), ...lines].join('\n')).toMatchInlineSnapshot(`
    "Race condition: two POST /bookings both got 201; one at a time, the second gets 409

              A: POST /bookings                      │ B: POST /bookings
              c1 → api → db#1                        │ c2 → api → db#2
      0.002s  <1> select count(*) from booking →     │
                (count: 0) (api.ts:12)               │
      0.003s                                         │ select count(*) from booking → (count:
                                                     │   0) (api.ts:12)
      0.004s                                         │ <2> insert into booking default values
                                                     │   → INSERT 1 (api.ts:13)
      0.005s  <3> insert into booking default values │
                → INSERT 1 (api.ts:13)               │
      0.009s  responds 201                           │
      0.010s                                         │ responds 201

      One at a time, in the order that comes closest:
        B: POST /bookings → 201
      ≠ A: POST /bookings → 409, where this run got 201

      <1> A reads data that is about to change: api.ts:12
      <2> B changes that data: api.ts:13
      <3> A acts on what it read, which is now stale: api.ts:13

      Pattern: check-then-act. A request checks something and then acts on it, but another
      request changes it in between.
      Usual fix: Let the database decide: use a unique constraint with ON CONFLICT, or put the
      condition in the WHERE clause of the write and check its row count. If the check counts
      or sums rows, lock their parent row first, with SELECT … FOR UPDATE in a transaction."
  `);
});

test('lists what the runs of a sweep have not compared, each part once', () => {
  const first = [
    { reason: 'unrecorded', path: ['headers'] },
    { reason: 'time', path: ['list', '*', 'at'] },
  ] as const;
  const second = [
    ...first,
    { reason: 'time', path: ['book', 'at'] },
    { reason: 'overlap', path: ['list'] },
    { reason: 'token', path: ['GET /carts/*', 'tag'] },
  ] as const;
  expect(omissionLines([{ notCompared: first }, {}, { notCompared: second }])).toEqual([
    'times: book.at, list.*.at',
    'tokens: GET /carts/* → tag',
    'reads during a write: list',
    'headers',
  ]);
});
