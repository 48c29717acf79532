/** The report of a race. */

import { expect, test } from 'vitest';
import { plainStyle } from '../../../reports/style.ts';
import { counterexampleLines } from '../../../reports/terminal/counterexample.ts';
import { violationText } from '../../../reports/words/anomalies/violation.ts';
import type { Outcome } from '../../../sim/engine/index.ts';
import type { Change } from '../../../sim/engine/world/programs/store.ts';
import { violationOf } from '../../races/judge/violation.ts';
import type { Call } from '../../races/observation.ts';
import type { RaceResults } from '../../races/results.ts';
import { omissionLines } from '../../reports/omissions.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { counterexampleOf } from '../counterexample.ts';
import { added } from '../races/behaviours.ts';
import { access, call, judged, row, seen } from '../races/observations.ts';

const booking = (client: number): Call => {
  const times = { call: client, return: 9 + client, callUs: 1_000, returnUs: 8_000 + 1_000 * client };
  const title = 'POST /bookings';
  return {
    isRead: false,
    route: { name: title },
    readWriteSet: statements.flatMap(([connection, , , line], seq) => {
      return connection === client
        ? access(`${line === 13 ? 'w' : 'r'} db/booking`, 2_000 + 1_000 * seq, { reads: ['db/booking'] })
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

/** The report of two bookings that have made some changes, where one at a time they make others. */
async function reportOf(observed: Change[], serial: Change[]): Promise<string> {
  const calls = [booking(1), booking(2)];
  const collision = seen(calls, observed);
  const violations = [
    {
      ...violationOf(
        collision,
        await judged(collision, () => seen([call(201), call(409)], serial)),
        new Map(),
      ),
      atUs: 20_000,
    },
  ];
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
  const counterexample = counterexampleOf({
    violations,
    record,
    virtualUs: 20_000,
  } as unknown as Outcome)!;
  const lines = counterexampleLines({ counterexample }, violations[0], {
    ...plainStyle,
    columns: 90,
    plugins: [reportPlugin],
  });
  return [violationText(violations[0]!, [reportPlugin]), ...lines].join('\n');
}

test.each([
  [[1, 2], [1], /one at a time +1 new row\n +in this run +2 new rows, including/],
  [[1], [1, 2], /one at a time +2 new rows, including .*\n +in this run +1 new row\n/],
  [[1], [], /one at a time +\(none\)/],
])(
  'with the new rows %j in place of %j, only a side without any shows none',
  async (observed, serial, expected) => {
    expect(await reportOf(added('booking', ...observed), added('booking', ...serial))).toMatch(expected);
  },
);

test('says who collided, with their statements side by side, the serial order, and the rows before and after', async () => {
  const sold = (count: number) => [row('show', { id: 4, sold: 0 }, { id: 4, sold: count })];
  expect(await reportOf(sold(2), sold(1))).toMatchInlineSnapshot(`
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
        A: POST /bookings → 201
      ≠ B: POST /bookings → 409, where this run got 201

      db/show where id = 4
        before         {"sold":0}
        one at a time  {"sold":1}
        in this run    {"sold":2}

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
    { reason: 'varying', path: ['list', '*', 'at'] },
  ] as const;
  const second = [
    ...first,
    { reason: 'varying', path: ['book', 'at'] },
    { reason: 'overlap', path: ['list'] },
    { reason: 'varying', path: ['GET /carts/*', 'tag'] },
  ] as const;
  expect(
    omissionLines([
      { methodResults: { notCompared: first } as RaceResults },
      {},
      { methodResults: { notCompared: second } as RaceResults },
    ]),
  ).toEqual([
    'values that also vary one at a time, such as new ids and times: GET /carts/* → tag, book.at, list.*.at',
    'reads during a write: list',
    'headers',
  ]);
});
