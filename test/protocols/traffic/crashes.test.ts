/** Requests with a crash at every possible point. */
import { expect, test } from 'vitest';
import { defaultsOf } from '../../../protocols/options.ts';
import { traffic } from '../../../protocols/traffic/main.ts';
import { endingOf, serversOf, storages, type Transaction } from '../lab.ts';

const options = {
  ...defaultsOf(traffic.options),
  attemptTimeout: 60,
  requestTimeout: 1000,
  hedgeAfter: 30,
  rateLimit: 100,
  sharedLimit: true,
};

test('requests succeed, whichever host crashes after any event', async () => {
  const servers = serversOf(traffic, options, { node: 3 });
  const transaction: Transaction = {
    servers,
    checks: [],
    async execute(host) {
      const service = traffic.clients.work(host as never, Object.keys(servers), options);
      for (const key of ['a', 'b', 'c', 'd']) await service.work(key);
    },
  };
  const { events, result: faultFree } = await endingOf(transaction);
  expect(faultFree).toBe('done');
  expect(events.length).toBeGreaterThan(20);
  for (const event of events) {
    for (const [at, host] of [...Object.keys(servers), 'c1'].entries()) {
      const crash = { host, after: { event }, storage: storages[at % storages.length]! };
      const { result, violations, crashed } = await endingOf(transaction, crash);
      const where = JSON.stringify(crash);
      expect({ crashed, violations }, where).toEqual({ crashed: true, violations: [] });
      if (host !== 'c1') expect(result, where).toBe('done');
    }
  }
});
