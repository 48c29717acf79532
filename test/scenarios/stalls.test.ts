/** The built-in workloads tell a system that is stuck from one that has good reasons to refuse. */
import { expect, test } from 'vitest';
import { type Host, Refused } from '../../protocols/host.ts';
import { order, shopClients } from '../../protocols/transactions/main.ts';
import { runBuiltIn } from './built-in.ts';

const shop =
  'protocol: transactions/order\nduration: 2s\nrecovery: 1s\nfaults: []\nchecks: [progress: { within: 5s }]';

test('a shop that has stopped taking orders fails its probe', async () => {
  const closing = (host: Host<never>, servers: readonly string[], options: never) => {
    const client = shopClients.of(order)!(host, servers, options);
    const place: typeof client.place = (placed) =>
      host.clock.elapsed() < 1000 ? client.place(placed) : Promise.reject(new Refused('closed'));
    return { ...client, place };
  };
  const { violations } = await runBuiltIn(shop, '1', { ...order, clients: { shop: closing } });
  expect(violations).toMatchObject([{ check: 'progress' }]);
});

test('a shop that is sold out passes', async () => {
  expect((await runBuiltIn(`${shop}\noptions: { stock: 2, products: 1 }`)).verdict).toBe('passed');
});

test('consumers whose pauses outlast their sessions do not look like a stall', async () => {
  const { violations } = await runBuiltIn(`protocol: events/log
options: { sessionTimeout: 200ms }
workload: { clients: 10, rate: 2 }
duration: 1s
recovery: 30s
faults: []
checks: [progress: { within: 10s }]`);
  expect(violations).toEqual([]);
});

test('a cas counts as a write when the last reads are judged', async () => {
  const text =
    '{ protocol: raft, duration: 1s, recovery: 1s, faults: [], checks: [writes-kept, fresh-at-rest], workload: { cas: 9 } }';
  expect((await runBuiltIn(text)).verdict).toBe('passed');
});
