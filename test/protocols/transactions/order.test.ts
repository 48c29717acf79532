/** Orders: the decisions of the services, parked orders, and duplicates. */
import { describe, expect, test } from 'vitest';
import type { EventView } from '../../../protocols/events/machine.ts';
import { type Host, Refused, TimedOut } from '../../../protocols/host.ts';
import { defaultsOf, type OptionsOf } from '../../../protocols/options.ts';
import type { RaftView } from '../../../protocols/raft/index.ts';
import { type Order, order, shop, shopClients } from '../../../protocols/transactions/main.ts';
import { Holdings } from '../../../protocols/transactions/order/holdings.ts';
import { stepsOf } from '../../../protocols/transactions/order/order.ts';
import { admits, rulesOf } from '../../../protocols/transactions/order/services.ts';
import { sagaClient } from '../../../protocols/transactions/saga/client.ts';
import type { LooseHost } from '../../contract/lab.ts';
import { noDuplicates, simulatedLab } from '../../contract/simulated.ts';
import { loadedNamed, recorded } from '../../determinism/runs.ts';
import { simulation } from '../../results.ts';

const placed: Order = { customer: 1, number: 7, product: 2, quantity: 3 };
const options = defaultsOf(order.options) as OptionsOf<typeof order.options>;
const holdingsOf = (name: 'inventory' | 'payments', more: object) =>
  new Holdings(name, rulesOf({ ...options, ...more }, { admits })[name]);

describe('a service', () => {
  test('refuses orders beyond its stock, which compensation restores', () => {
    const stock = holdingsOf('inventory', { stock: 4 });
    expect(() => stock.take('x', { ...placed, quantity: 5 })).toThrow(Refused);
    expect(() => stock.take('x', { ...placed, product: 4 })).toThrow(Refused);
    stock.take('x', placed);
    expect(stock.view()).toMatchObject({ account: { opening: 16, left: 13, perUnit: 1 } });
    expect(() => stock.take('y', { ...placed, quantity: 2 })).toThrow(Refused);
    const restored = holdingsOf('inventory', { stock: 4 });
    restored.load(stock.save());
    expect(restored.view()).toEqual(stock.view());
    stock.release('x');
    stock.release('z');
    expect(stock.view()).toMatchObject({ account: { left: 16 } });
  });

  test('refuses orders beyond the balance of a customer', () => {
    const till = holdingsOf('payments', { openingBalance: 20, price: 5 });
    till.take('x', placed);
    expect(() => till.take('y', { ...placed, quantity: 2 })).toThrow(Refused);
    till.take('y', { ...placed, quantity: 1 });
    till.take('each customer has an account', { ...placed, customer: 2, quantity: 4 });
  });

  test('holds a reservation for a limited time, and then makes it again if it can', () => {
    const stock = holdingsOf('inventory', { stock: 4 });
    stock.reserve('x', placed, 100);
    expect(stock.dueMs).toBe(100);
    expect(() => stock.reserve('y', { ...placed, quantity: 2 }, 150)).toThrow(Refused);
    stock.expire(99);
    expect(stock.dueMs).toBe(100);
    stock.expire(100);
    stock.take('x', placed);
    expect([stock.dueMs, stock.view().held.size]).toEqual([null, 1]);
    stock.reserve('y', { ...placed, quantity: 1 }, 200);
    stock.expire(200);
    stock.take('z', { ...placed, quantity: 1 });
    expect(() => stock.take('y', { ...placed, quantity: 1 }), 'it is sold out').toThrow(Refused);
  });

  test('lets nobody else use an account that a transaction has locked', () => {
    const rules = { ...rulesOf(options, { admits }).inventory, isExclusive: true };
    const stock = new Holdings('inventory', rules);
    stock.reserve('x', placed);
    expect(() => stock.reserve('y', placed)).toThrow(Refused);
    stock.reserve('y', { ...placed, product: 1 });
    stock.take('x', placed);
    stock.reserve('z', placed);
    expect([...stock.view().locking]).toEqual(['y', 'z']);
  });

  test('creates only one order per customer and number, whatever its content', () => {
    const held = [placed];
    expect(admits({ ...placed, product: 0, quantity: 1 }, held)).toBe(false);
    expect(admits({ ...placed, number: 8 }, held)).toBe(true);
    expect(admits({ ...placed, customer: 2 }, held)).toBe(true);
  });
});

test('the message is sent last, because it cannot be undone', () => {
  const services = { inventory: 'i', payments: 'p', orders: 'd', notifications: 'm' };
  expect(stepsOf(placed, services).map(({ service, kind }) => [service, kind ?? 'compensatable'])).toEqual([
    ['d', 'query'],
    ['i', 'compensatable'],
    ['p', 'compensatable'],
    ['i', 'compensatable'],
    ['d', 'compensatable'],
    ['m', 'retriable'],
  ]);
});

test('an order that cannot be undone is parked; after an operator has mended it, it can be placed once', async () => {
  const loaded = await loadedNamed('presets/order-undone');
  const { verdict, record, sometimes } = await recorded(loaded, '1');
  expect({ verdict, sometimes }).toEqual({ verdict: 'passed', sometimes: { 'order-parked': true } });
  const ends = record!.history.map(({ f, type, output }) => [f, type, f === 'mend' ? output : null]);
  expect(ends).toEqual([
    ['place', 'info', null],
    ['mend', 'ok', 1],
    ['place', 'ok', null],
    ['place', 'fail', null],
  ]);
});

test('orders are mended at all orchestrators that are up', async () => {
  const unparked: string[] = [];
  const o2 = (orchestrator: LooseHost) => {
    orchestrator.on('parked', () => ({ sagas: ['x'] }));
    orchestrator.on('unpark', ({ saga }) => {
      unparked.push(saga);
      return { outcome: 'done' };
    });
  };
  const ids = ['o1', 'o2', 'inventory1', 'payments1', 'desk1', 'messenger1', 'lock1'];
  await simulatedLab('mend', noDuplicates).play({ o1: () => {}, o2 }, async (host) => {
    const shop = order.clients.shop(host as unknown as Host<never>, ids, options);
    await expect(shop.mend(), 'the other orchestrator is reported').rejects.toThrow();
    expect(unparked).toEqual(['x']);
  });
});

test('a client gives up when the remaining time is shorter than any timer', async () => {
  let nowMs = 0;
  const host = {
    clock: { elapsed: () => nowMs, sleep: async () => {} },
    random: { below: () => 0 },
    // Clocks drift, so the call ends slightly early.
    call: async (_to: string, kind: string, _ask: unknown, { timeoutMs }: { timeoutMs: number }) => {
      if (kind === 'begin') return { saga: 'x' };
      nowMs += timeoutMs < 0.001 ? 0 : timeoutMs - 0.0004;
      throw new TimedOut();
    },
  } as unknown as Host<never>;
  const options = { attemptTimeout: 500, requestTimeout: 1000 };
  await expect(sagaClient(host, ['o1'], options).run([])).rejects.toThrow(TimedOut);
});

simulation(
  'an event announces each order, and the storefront then shows what is left',
  { protocol: shop, options: { cacheTtl: '60s' }, seeds: 3, checks: ['saga-order'] },
  async (sim) => {
    await sim.use(shopClients, async (client) => {
      const stock = async () => client.stock!(placed.product).catch(() => undefined);
      while ((await stock()) === undefined) await sim.sleep('50ms');
      expect(await stock()).toBe(100);
      await client.place(placed);
      await expect(client.place(placed)).rejects.toThrow('step 1, validate');
      while ((await stock()) !== 97) await sim.sleep('50ms');
    });
    const [log] = sim.nodes.filter((id) => sim.exposed<RaftView>(id)?.role === 'leader');
    const { partitions } = sim.exposed<RaftView>(log!)!.machine as EventView;
    expect([...partitions.values()].flatMap(({ events }) => events)).toEqual([placed]);
  },
);
