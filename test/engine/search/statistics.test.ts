import { expect, test } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { combinedAvailability } from '../../../sim/engine/search/statistics.ts';

test('the clients of a sweep are listed in numerical order', () => {
  const clients = ['c2', 'c10', 'c1', 'c11', 'c9'].map((client) => ({ client }));
  const availability = { withinUs: 1, overall: {}, clients, outages: [], longestGap: { fromUs: 0, toUs: 1 } };
  const combined = combinedAvailability([{ seed: '1', availability } as unknown as Outcome]);
  expect(combined?.clients.map(({ client }) => client)).toEqual(['c1', 'c2', 'c9', 'c10', 'c11']);
});

test('the outages of attacks are left out, because they end as soon as a client is served', () => {
  const outages = [{ affected: { type: 'one' }, state: 'down' }];
  const availability = { withinUs: 1, overall: {}, clients: [], outages, longestGap: { fromUs: 0, toUs: 1 } };
  const outagesOf = (more: object) =>
    combinedAvailability([{ seed: '1', availability, ...more } as unknown as Outcome])!.outages;
  expect([outagesOf({}).length, outagesOf({ attacks: {} }).length]).toEqual([1, 0]);
});
