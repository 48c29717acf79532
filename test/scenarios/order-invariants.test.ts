import { expect, test } from 'vitest';
import { eventView } from '../../protocols/events/machine.ts';
import { raftView } from '../../protocols/raft/view.ts';
import { holdingsView } from '../../protocols/transactions/order/holdings.ts';
import { orchestratorView } from '../../protocols/transactions/saga/orchestrator.ts';
import { orderChecks } from '../../scenarios/transactions/order-invariants.ts';
import { shopChecks } from '../../scenarios/transactions/shop-invariants.ts';
import type { Observation } from '../../sim/engine/index.ts';
import { partialView } from './partial-view.ts';

const order = { customer: 1, number: 7, product: 2, quantity: 3 };
const names = ['inventory', 'payments', 'orders', 'notifications'] as const;
type Part = (typeof names)[number];

let seq = 0;
const shown = (host: string, state: object | undefined): Observation => {
  seq += 1;
  return { seq, atUs: 1_000_000, host, incarnation: 1, up: state !== undefined, state };
};
const part = (service: Part, sagas: Record<string, object>, more: object = {}) =>
  shown(service, partialView(holdingsView, { service, held: new Map(Object.entries(sagas)), ...more }));

/** The ids of the first violation, or its hosts if it has none; without a violation, the verdict. */
function verdictOf(
  name: string,
  observations: readonly Observation[],
): readonly string[] | string | undefined {
  const check = [...orderChecks, ...shopChecks].find((candidate) => candidate.name === name)!;
  if (check.kind === 'finally') {
    const fold = check.start({});
    for (const observation of observations) fold.observe(observation);
    const verdict = fold.judge();
    return verdict.verdict === 'failed' ? verdict.violations[0]?.about.ids : verdict.verdict;
  }
  if (check.kind !== 'always') throw new Error(`${name} is judged otherwise`);
  const fold = check.start({});
  for (const observation of observations) {
    const violation = fold.observe(observation);
    if (violation !== undefined) return violation.about.ids ?? violation.about.hosts;
  }
  return undefined;
}

test('orders-whole: all services did their part, or none did, or the order is reported', () => {
  const all = names.map((name) => part(name, { x: order }));
  const none = names.map((name) => part(name, {}));
  expect(verdictOf('orders-whole', all)).toBe('passed');
  expect(verdictOf('orders-whole', none)).toBe('inconclusive');
  const half = [...all.slice(0, 2), ...none.slice(2)];
  expect(verdictOf('orders-whole', half)).toEqual(['x']);
  expect(
    verdictOf('orders-whole', [...half, shown('o1', partialView(orchestratorView, { parked: ['y'] }))]),
  ).toEqual(['x']);
  expect(
    verdictOf('orders-whole', [...half, shown('o1', partialView(orchestratorView, { parked: ['x'] }))]),
  ).toBe('passed');
  const mended = [
    ...half,
    shown('o1', partialView(orchestratorView, { parked: ['x'] })),
    shown('o1', partialView(orchestratorView, { parked: [] })),
  ];
  expect(verdictOf('orders-whole', mended), 'it is not reported any more').toEqual(['x']);
  expect(verdictOf('orders-whole', [...all, shown('payments', undefined)]), 'its disk keeps it').toBe(
    'passed',
  );
});

test('no-double-order: one customer and number, one order and one message', () => {
  expect(
    verdictOf('no-double-order', [part('orders', { x: order, y: { ...order, number: 8 } })]),
  ).toBeUndefined();
  expect(verdictOf('no-double-order', [part('orders', { x: order, y: { ...order, quantity: 1 } })])).toEqual([
    'x',
    'y',
  ]);
  expect(verdictOf('no-double-order', [part('notifications', { x: order, y: order })])).toEqual(['x', 'y']);
  expect(verdictOf('no-double-order', [part('inventory', { x: order, y: order })]), 'one is undone yet').toBe(
    undefined,
  );
});

test('stock-and-money-conserved: what is left plus what orders took equals the initial amounts', () => {
  const account = { opening: 100, left: 85, perUnit: 5 };
  expect(
    verdictOf('stock-and-money-conserved', [part('payments', { x: order }, { account })]),
  ).toBeUndefined();
  const undoneTwice = { ...account, left: 115 };
  expect(verdictOf('stock-and-money-conserved', [part('payments', {}, { account: undoneTwice })])).toEqual([
    'payments',
  ]);
});

test.each([
  ['an order is announced once', { x: order }, [], 1],
  ['a parked order is not announced', { x: order }, ['x'], 0],
  ['an order is announced although another one is parked', { x: order }, ['y'], 1],
  ['an order that does not exist is not announced', {}, [], 0],
])('order-events: %s', (_, held, parked, due) => {
  const other = { ...order, number: 8 };
  for (const count of [0, 1, 2]) {
    const partitions = new Map([['order.created/0', { events: [other, ...Array(count).fill(order)] }]]);
    const verdict = verdictOf('order-events', [
      part('orders', { other, ...held }),
      shown('o1', partialView(orchestratorView, { parked })),
      shown('n1', partialView(raftView, { machine: partialView(eventView, { partitions }) })),
    ]);
    expect(verdict).toEqual(count === due ? 'passed' : ['1/7']);
  }
});
