/** What a row in a table of end states shows. */

import { expect, test } from 'vitest';
import type { Result } from '../../../reports/result.ts';
import { plainStyle } from '../../../reports/style.ts';
import type { EndState, ShownEffect } from '../../end-states.ts';
import { gridLines } from '../../reports/end-state-tables.ts';
import { endStateSummaries, gridOf } from '../../reports/end-states.ts';

const added = (
  place: string,
  fields: ShownEffect['fields'],
  noun: ShownEffect['noun'] = 'row',
): ShownEffect => ({ place, noun, change: 'added', count: 1, fields });
const stateWith = (...effects: ShownEffect[]): EndState => ({
  told: ['success'],
  verdict: 'lost',
  faults: [],
  effects,
});
const cellOf = (...effects: ShownEffect[]) => gridOf([stateWith(...effects)]).rows[0]!.cells[1]!.lines;

test('a narrow table still shows the payment for goods that never came', () => {
  const payment = added('db/payment', { amount: '10' });
  const grid = gridOf([
    stateWith(payment, added('db/parcels_of_the_main_warehouse', {})),
    stateWith(payment),
  ]);
  expect(
    gridLines(grid, { ...plainStyle, columns: 70 })
      .slice(-3, -1)
      .map((line) => line.trim()),
  ).toEqual(['db/parcels_of_the_main_warehouse: none', 'db/payment: amount 10 (as usual)']);
});

test('a stream is summarised by the kinds of its entries', () => {
  const entries = ['created', 'charged', 'charged', 'shipped'].map((type, at) =>
    added('cache/events', { id: '#', source: 'shop', type, number: `${at}` }, 'entry'),
  );
  expect(cellOf(...entries)).toEqual(['4 entries (created, 2 × charged, shipped)']);
});

test('a history in JSON is summarised by its steps and their results', () => {
  const fields = {
    ...{ 'log.0.step': 'reserve', 'log.0.result': 'done', 'log.0.at': '#' },
    ...{ 'log.1.step': 'charge', 'log.1.result': 'failed', 'log.1.at': '#' },
  };
  expect(cellOf(added('db/saga', fields))).toEqual(['log 2 items (reserve done, charge failed)']);
});

const events = (amount: string) =>
  ['refund', ...'abcdefgh'].map((type) => ({ type, amount: type === 'refund' ? amount : '5' }));

test.each<[string, (amount: string) => ShownEffect[]]>([
  ['a stream', (amount) => events(amount).map((fields) => added('cache/events', fields, 'entry'))],
  [
    'a history in JSON',
    (amount) => {
      const fields = events(amount).flatMap((event, at) =>
        Object.entries(event).map(([name, value]) => [`log.${at}.${name}`, value]),
      );
      return [added('db/saga', Object.fromEntries(fields))];
    },
  ],
  [
    'a wide row',
    (amount) => {
      const flags = [...'abcdefghi'].map((name) => [name, `${amount !== '0'}`]);
      return [added('db/saga', { ...Object.fromEntries(flags), amount })];
    },
  ],
])('the summary of %s shows the amount in which two states differ', (_, effectsWith) => {
  const { rows } = gridOf(['0', '10', '100'].map((amount) => stateWith(...effectsWith(amount))));
  expect(rows.slice(1).map(({ cells }) => /amount \d+/.exec(cells[1]!.lines[0]!)?.[0])).toEqual([
    'amount 10',
    'amount 100',
  ]);
});

test('a link to a column of the same name is only shown if it tells two states apart', () => {
  const reserving = (user: string, units: string) => stateWith(added('db/hold', { user, units }));
  const cellsBeside = (other: EndState) =>
    gridOf([reserving('<orders.user>', '1'), other]).rows.flatMap(({ cells }) => cells[1]!.lines);
  expect(cellsBeside(reserving('#', '2'))).toEqual(['units 1', 'units 2']);
  expect(cellsBeside(reserving('#', '1'))).toEqual(['user <orders.user>', 'user set']);
});

test('the row of a finding says how to replay it', () => {
  const endStates = [{ states: [{ ...stateWith(), finding: 'lost' }], runs: { once: 1 }, restUs: 0 }];
  const [summary] = endStateSummaries({
    sweep: { outcomes: [{ violations: [], methodResults: { endStates } }] },
    findings: [{ cause: { name: 'lost' }, replay: 'skerry replay lost.json' }],
    scenario: { workload: { model: 'self' } },
  } as unknown as Result);
  expect(gridLines(summary!, plainStyle).at(-1)!.trim()).toBe('replay: skerry replay lost.json');
});

test('the usual state is not called done if its job has failed', () => {
  const states = [{ ...stateWith(), verdict: 'complete', hasFailedJob: true }];
  const outcomes = [{ violations: [], methodResults: { endStates: [{ states, runs: {}, restUs: 0 }] } }];
  expect(
    endStateSummaries({ sweep: { outcomes }, findings: [], scenario: { workload: {} } } as unknown as Result),
  ).toMatchObject([{ rows: [{ standing: 'unjudged', verdict: 'failed job' }] }]);
});

test('two seeds whose writes come in different orders share a table and its rows', () => {
  const effects = [added('db/order', {}), added('db/payment', {})];
  const causeOf = (name: string) => ({ name, identity: { kind: 'end state', details: ['nothing is done'] } });
  const outcomes = [effects, effects.toReversed()].map((usual, at) => {
    const states = [
      { ...stateWith(...usual), verdict: 'complete' },
      { ...stateWith(), finding: `name ${at}` },
    ];
    const endStates = [{ states, runs: { once: 1 }, restUs: 0 }];
    return { violations: [{ cause: causeOf(`name ${at}`) }], methodResults: { endStates } };
  });
  const findings = [{ cause: causeOf('name 1'), replay: 'again' }];
  expect(
    endStateSummaries({ sweep: { outcomes }, findings, scenario: { workload: {} } } as unknown as Result),
  ).toMatchObject([{ rows: [{ verdict: 'done' }, { replay: 'again' }] }]);
});

test('the note above a narrow table is not aligned with the cells of its first row', () => {
  const [note] = gridLines(gridOf([stateWith(added('db/payment', {}))]), { ...plainStyle, columns: 40 });
  expect(note).toMatch(/^ {2}\(Each state/);
});
