/** The pattern and the advice for a race follow from what the parser has found, however the SQL is written. */

import { expect, test } from 'vitest';
import { listingsOf, requestTable } from '../../../reports/requests/table.ts';
import { duplicateFix } from '../../../reports/words/patterns.ts';
import type { Counterexample, CounterexampleStep, Violation } from '../../../sim/engine/index.ts';
import { loadParser, readWriteSetOf } from '../../../sim/programs/databases/postgres/read-write-set.ts';
import { patternOf } from '../../explain/patterns.ts';
import { reportPlugin } from '../../reports/plugin.ts';
import { remedies } from '../../reports/remedies.ts';

await loadParser();

const violation = {
  cause: { kind: 'race condition' },
  evidence: {
    type: 'web/serial',
    rows: [],
    culprits: [],
    changes: [],
    differences: [{ field: ['n'], observed: 1, serial: 2 }],
  },
} as unknown as Violation;

/** A reads, B changes row 1, and A writes the row `id`. Both requests run the same code. */
const race = (write: string, id: string, facts: object = {}) =>
  [
    ['A', 'stale read', '/* read */ select n from stock'],
    ['B', 'change', write, '1'],
    ['A', 'stale write', write, id],
  ].map(([operation, role, text, parameter = ''], at) => {
    const event = {
      ...{ type: 'statement', stage: 'done', host: 'db', client: 'api', connection: 1 },
      ...{ text, parameters: [parameter], task: { name: 'POST /stock', operation } },
      where: { file: 'routes/:id/api.ts', line: 10 + at },
      ...readWriteSetOf(text!),
      ...facts,
    };
    return { type: 'event', atUs: at, role, event } as unknown as CounterexampleStep;
  });

const tableOf = (steps: CounterexampleStep[], sources = {}) =>
  requestTable({ counterexample: { steps, pattern: 'lost update' } as unknown as Counterexample, sources }, [
    reportPlugin,
  ])!;

test.each([
  ['update stock set n = 0 where id = $1', '1', 'lost update'],
  ['update stock set n = 0 where id = $1', '2', 'write skew'],
  ['/* SetStock */ UPDATE stock SET n = 0 WHERE id = $1', '2', 'write skew'],
  ['with gone as (delete from stock where id = $1 returning n) select * from gone', '2', 'write skew'],
  ['update stock set n = (select n from limits where id = $1)', '2', 'lost update'],
  ['/* AddStock */ insert into stock values ($1)', '2', 'check-then-act'],
])('%s with the id %s is named: %s', (write, id, pattern) => {
  expect(patternOf(violation, race(write, id))).toBe(pattern);
});

test('a serialization failure is recognised by its code, and not by a message that mentions it', () => {
  const failed = (errorCode: string) =>
    patternOf(
      violation,
      race('delete from stock', '1', { isError: true, errorCode, result: 'order 40001: no' }),
    );
  expect([failed('40001'), failed('P0001')]).toEqual(['serialization failure', 'lost update']);
});

test.each([
  ['postgres', remedies['lost update'].fix],
  ['sqlite', remedies['lost update'].fix],
  ['redis', remedies['lost update'].elsewhere!.redis],
  ['call', remedies['lost update'].elsewhere!.call],
  ['file', remedies['lost update'].elsewhere!.file],
])('a race in %s gets the fix for that store', (store, fix) => {
  expect(tableOf(race('delete from stock', '1', { store })).advice!.fix).toBe(fix);
});

test('a request that a unique constraint has stopped is not advised to add one', () => {
  const steps = race('insert into stock values ($1)', '1', { isError: true, errorCode: '23505' });
  expect(tableOf(steps).advice!.fix).toBe(duplicateFix);
});

test('the code is listed even if the path of its file has a colon', () => {
  const { marks } = tableOf(race('delete from stock', '1'), {
    'routes/:id/api.ts:11': { firstLine: 11, lines: ['await remove();'] },
  });
  expect(listingsOf(marks, 0, 0)).toMatchObject([
    { file: 'routes/:id/api.ts', lines: [{ number: 11, text: 'await remove();', marks: [marks[1]] }] },
  ]);
});
