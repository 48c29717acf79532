/** The same programs over sockets and files. */
import { expect, test } from 'vitest';
import { eventLog, shipping } from '../../../protocols/events/main.ts';
import type { AnyProgram, Host } from '../../../protocols/host.ts';
import { defaultsOf } from '../../../protocols/options.ts';
import { until } from '../../contract/lab.ts';
import { nodeLab } from '../../contract/node.ts';

test('a consumer continues where it committed, although the leader is lost', {
  timeout: 30_000,
}, async () => {
  const options = defaultsOf(eventLog.options);
  const node: AnyProgram = eventLog.roles.node.program(options);
  const servers = { n1: node, n2: node, n3: node };
  await nodeLab().play(servers, async (host, control) => {
    const log = eventLog.clients.events(host as unknown as Host<never>, Object.keys(servers), options);
    const consumer = log.consumer('orders', 'shipping');
    await consumer.join();
    expect(await log.send('orders/1', 'first')).toBe(0);
    expect(await consumer.poll()).toEqual([['orders/1', 0, 'first']]);
    const leader = ['n1', 'n2', 'n3'].find((id) => (control.view(id) as { role: string }).role === 'leader')!;
    control.kill(leader);
    expect(await log.send('orders/1', 'second')).toBe(1);
    expect(await consumer.poll()).toEqual([['orders/1', 1, 'second']]);
    await consumer.leave();
    expect(await log.read('orders/1', 0)).toHaveLength(2);
  });
});

test('an order is shipped once, although the shop is killed after storing it', {
  timeout: 30_000,
}, async () => {
  const options = defaultsOf(shipping.options);
  const { node, shop, worker, depot } = shipping.roles;
  const [n, w] = [
    node.program({ ...options, delivery: 'at-least-once' }),
    worker.program(options),
  ] as AnyProgram[];
  const servers = {
    n1: n!,
    n2: n!,
    n3: n!,
    worker1: w!,
    worker2: w!,
    shop1: shop.program(options) as AnyProgram,
    depot1: depot.program() as AnyProgram,
  };
  await nodeLab().play(servers, async (host, control) => {
    const customer = shipping.clients.orders(host as unknown as Host<never>, Object.keys(servers), options);
    await customer.place({ id: 7, hasAddress: true });
    control.kill('shop1');
    control.restart('shop1');
    const { shipped } = control.view('depot1') as { shipped: ReadonlyMap<number, number> };
    await until(host, 'the shipment', () => shipped.has(7));
    expect([...shipped]).toEqual([[7, 1]]);
  });
});
