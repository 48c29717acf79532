/** Published messages in the table of a race. */

import { expect, test } from 'vitest';
import type { Violation } from '../../../sim/engine/index.ts';
import { publish, push, report } from '../../../test/reports/store-events.ts';
import { counterexampleOf } from '../counterexample.ts';

test('the table of a race has the messages of its requests, and no others', () => {
  const operation = {
    call: 1,
    id: 'c1.1',
    client: 'c1',
    title: 'PUT /prices',
    type: 'ok',
    callUs: 5000,
    returnUs: 12_000,
  };
  const evidence = {
    type: 'web/serial',
    rows: [{ operation }],
    culprits: [1],
    conflicts: [],
    changes: [],
    differences: [],
  };
  expect(
    report(
      [
        [1, push('sent', 'app2', 'a', 1)],
        [2, push('received', 'app2', 'a', 1)],
        [10, publish('b', '1', { task: { name: 'PUT /prices', operation: 'c1.1' } })],
        [10, push('sent', 'app2', 'b', 10)],
        [300, push('received', 'app2', 'b', 10)],
      ],
      { evidence } as unknown as Violation,
      [operation],
      counterexampleOf,
    ),
  ).toMatchInlineSnapshot(`
    "
              A: PUT /prices
              c1 → app1 → cache#1
      0.010s  PUBLISH news b → 1
      0.012s  succeeds
      0.300s  a message on news reached app2 after 290 ms: b"
  `);
});
