/** The sides of a deadlock are found among the transactions that queue behind them. */
import { expect, test } from 'vitest';
import { requestTable } from '../../../reports/requests/table.ts';
import { deadlockIn } from '../../../sim/engine/explain/deadlock.ts';
import type { Counterexample, TraceEventOf } from '../../../sim/engine/index.ts';

/** `2 locks 7`: the connection, what happens on it, and the id of the row. */
const statementsOf = (lines: readonly string[]) =>
  lines.map((line, seq) => {
    const [connection, what, id] = line.split(' ') as [string, string, string];
    const isBegin = what === 'begins';
    return {
      ...{ type: 'statement', seq, atUs: seq, host: 'db', client: 'api', store: 'postgres' },
      connection: Number(connection),
      task: { name: `POST /${connection}`, operation: connection },
      text: isBegin ? 'begin' : `update account set n = 0 where id = ${id}`,
      syntax: { command: isBegin ? 'begin' : 'update' },
      stage: what === 'waits' ? 'wait' : 'done',
      reads: [],
      writes: isBegin ? [] : ['db/account'],
      values: isBegin ? [] : [{ column: 'id', value: id }],
      ...(what === 'fails' && { isError: true, errorCode: '40P01' }),
    } as unknown as TraceEventOf<'statement'>;
  });

function sidesIn(...lines: string[]): string[] {
  const steps = deadlockIn(statementsOf(lines), undefined)!.steps.map(({ step }) => step);
  const counterexample = {
    steps: steps.sort((left, right) => left.atUs - right.atUs),
  } as unknown as Counterexample;
  return requestTable({ counterexample })!.sides.map(({ title, holds, waitsFor }) =>
    `${title}: ${holds?.text}; ${waitsFor?.text}`.replaceAll('a lock on db/account ', ''),
  );
}

const locks = (connection: number, id: number) => [`${connection} begins`, `${connection} locks ${id}`];
const crowd = Array.from({ length: 14 }, (_, at) => [
  ...locks(10 + at, 10 + at),
  `${10 + at} waits 1`,
]).flat();
const two = ['POST /1: (id = 1); (id = 2), which B holds', 'POST /2: (id = 2); (id = 1), which A holds'];

test('of sixteen requests, two are shown with what they hold and wait for', () => {
  expect(sidesIn(...locks(1, 1), ...locks(2, 2), ...crowd, '1 waits 2', '2 waits 1', '2 fails 1')).toEqual(
    two,
  );
});

test('the transaction that is aborted may only have stood in the queue', () => {
  const queued = ['3 begins', '3 waits 1'];
  expect(sidesIn(...locks(1, 1), ...locks(2, 2), ...queued, '1 waits 2', '2 waits 1', '3 fails 1')).toEqual(
    two,
  );
});

test('a deadlock can have three sides', () => {
  const held = [1, 2, 3].flatMap((id) => locks(id, id));
  expect(sidesIn(...held, '1 waits 2', '2 waits 3', '3 waits 1', '1 fails 2')).toEqual([
    'POST /1: (id = 1); (id = 2), which B holds',
    'POST /2: (id = 2); (id = 3), which C holds',
    'POST /3: (id = 3); (id = 1), which A holds',
  ]);
});

test('single statements can wait for each other', () => {
  expect(sidesIn('1 waits 1', '2 waits 2', '1 fails 1').join()).toMatch(/which B holds.*which A holds/);
});
