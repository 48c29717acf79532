/** The race finder and the faults of mocks. */

import { describe, expect, test } from 'vitest';
import { firstViolation } from '../../../test/first-violation.ts';
import { sweepOf } from '../../../test/http/servers/scenarios.ts';
import { routes, shop } from '../../../test/http/servers/shop.ts';

describe.each<[string, object]>([
  ['no-key', { requests: { order: 'POST http://shop:8080/orders/{value}' } }],
  [
    'last-wins',
    {
      consistency: 'eventual',
      requests: { change: 'PUT http://payments/plan/{value}' },
      observe: ['GET http://shop:8080/plan'],
    },
  ],
])('a shop that is its own model, with the bug %s', (bug, workload) => {
  const scenario = (BUG: string) => ({
    machines: { shop: { run: shop, env: { BUG } }, payments: { routes } },
    duration: '3s',
    workload: { model: 'self', ...workload },
  });

  test('fails with the default faults of the mock', async () => {
    expect(await firstViolation(scenario(bug), 100)).toMatchObject({ check: 'serial-equivalence' });
  });

  test('passes without the bug', async () => {
    expect((await sweepOf(scenario(''), 3)).verdict).toBe('passed');
  });
});
