import { expect, test } from 'vitest';
import { Refused, TimedOut } from '../../protocols/host.ts';
import type { Delivery } from '../../sim/http/client/exchange.ts';
import { retryPolicies, sendWithRetries } from '../../sim/http/client/retry-policies.ts';
import { deliveryOf } from './deliveries.ts';

const [refused, late] = [new Refused('ECONNREFUSED'), new TimedOut('no response in time')];

test.each([
  ['a set-up waits for a service that is not ready', 'setUp', [refused, 503, 429, 200], 200],
  ['a set-up reports the server error that came before a refusal', 'setUp', [refused, 500, 409], 500],
  ['a set-up reports the refusal of a service that has become available', 'setUp', [503, 401], 401],
  ['a set-up does not repeat a request that got no response', 'setUp', [500, late, 200], late],
  ['a late login is sent once', 'lateLogin', [429, 200], 429],
  ['a trial waits for a rate limit, but takes a server error as its answer', 'trial', [429, 500, 200], 500],
] as const)('%s', async (_, purpose, answers, expected) => {
  const deliveries = answers.map(
    (answer): Delivery =>
      typeof answer === 'number' ? deliveryOf(answer) : { response: undefined, error: answer },
  );
  const { response, error } = await sendWithRetries(retryPolicies[purpose], {
    send: async () => deliveries.shift()!,
    async sleep() {},
  });
  expect(response?.status ?? error).toBe(expected);
});
