/** Sends and handles events again and again with a crash at every possible point. None may be lost or doubled. */
import { describe, expect, test } from 'vitest';
import type { EventView } from '../../../protocols/events/machine.ts';
import { eventLog, type Received } from '../../../protocols/events/main.ts';
import type { DepotView } from '../../../protocols/events/shipping/depot.ts';
import { shippingWith } from '../../../protocols/events/shipping/index.ts';
import type { ShopView } from '../../../protocols/events/shipping/shop.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { shippingChecks } from '../../../scenarios/events/shipping-invariants.ts';
import { type Crash, type Ending, endingOf, serversOf, storages, type Transaction } from '../lab.ts';

const isLong = process.env.SKERRY_LONG === '1';
const timing = { attemptTimeout: 60, requestTimeout: 5000, sessionTimeout: 300, partitions: 1 };

/** Crashes every host after every event; a short run takes one event in so many, and one host for each. */
async function endingsOf(transaction: Transaction, step: number): Promise<(Ending & { crash: Crash })[]> {
  const hosts = [...Object.keys(transaction.servers), 'c1'];
  const endings: (Ending & { crash: Crash })[] = [];
  const { events } = await endingOf(transaction);
  for (let at = 0; at < events.length; at += isLong ? 1 : step) {
    const turn = at / step;
    for (const host of isLong ? hosts : [hosts[turn % hosts.length]!]) {
      const crash = { host, after: { event: events[at]! }, storage: storages[turn % storages.length]! };
      endings.push({ ...(await endingOf(transaction, crash)), crash });
    }
  }
  return endings;
}

test('the event log keeps every event once and in order, whichever host crashes after any event', async () => {
  // Otherwise, the consumer would have to join again after an election.
  const options = { ...defaultsOf(eventLog.options), ...timing, sessionTimeout: 4000 };
  const servers = serversOf(eventLog, options, { node: 3 });
  const transaction: Transaction = {
    servers,
    checks: [],
    async execute(host) {
      const log = eventLog.clients.events(host as never, Object.keys(servers), options);
      const consumer = log.consumer('t', 'g');
      await consumer.join();
      const received: Received[] = [];
      for (const event of [1, 2, 3]) {
        await log.send('t/0', event);
        received.push(...(await consumer.poll()));
      }
      expect(received).toEqual([1, 2, 3].map((event, offset) => ['t/0', offset, event]));
    },
  };
  const endings = await endingsOf(transaction, 12);
  expect(endings.length).toBeGreaterThan(10);
  for (const { crash, result, states } of endings) {
    const where = JSON.stringify(crash);
    expect(result, where).toBe(crash.host === 'c1' && result === undefined ? undefined : 'done');
    const logs = Object.values(states).map((state) => (state as { machine: EventView }).machine.partitions);
    for (const partitions of logs) {
      const events = partitions.get('t/0')?.events ?? [];
      expect(events, where).toEqual([1, 2, 3].slice(0, result === 'done' ? 3 : events.length));
    }
  }
});

describe('an order that is shipped', () => {
  function shipping(replaced: Parameters<typeof shippingWith>[0] = {}): Transaction {
    const protocol = shippingWith(replaced);
    const options = { ...defaultsOf(protocol.options), ...timing };
    const servers = serversOf(protocol, options, { node: 3 });
    return {
      servers,
      checks: shippingChecks,
      async execute(host) {
        const shop = protocol.clients.orders(host as never, Object.keys(servers), options);
        await shop.place({ id: 1, hasAddress: true });
        // Until it has been announced and shipped.
        await host.clock.sleep(300);
      },
    };
  }

  test('has one event and one shipment, whichever host crashes after any event', async () => {
    const endings = await endingsOf(shipping(), 8);
    expect(endings.length).toBeGreaterThan(10);
    for (const { crash, result, violations, states } of endings) {
      const where = JSON.stringify(crash);
      expect(violations, where).toEqual([]);
      const { orders } = states.shop1 as ShopView;
      const { shipped } = states.depot1 as DepotView;
      expect([...shipped], where).toEqual([...orders.keys()].map((id) => [id, 1]));
      if (crash.host !== 'c1') expect([result, orders.size], where).toEqual(['done', 1]);
    }
  });

  test.each([
    ['a shop that forgets unannounced events', 'shop1', 'orders-announced', { remembersEvents: false }],
    ['a depot that repeats shipments', 'worker1', 'orders-shipped-once', { isHandled: () => false }],
  ] as const)('%s is caught by a crash after some effect', async (_, host, check, replaced) => {
    const transaction = shipping(replaced);
    for (let effects = 0; ; effects++) {
      const ending = await endingOf(transaction, { host, after: { effects }, storage: 'lose-unsynced' });
      expect(ending.crashed, 'no crash led to a violation').toBe(true);
      if (ending.violations.length === 0) continue;
      expect(ending.violations[0]!.check).toBe(check);
      return;
    }
  });
});
