/** Entries of `ignore` that name a table with its schema, as a table of end states does. */

import { expect, test } from 'vitest';
import { isAccessIgnored, sidesOf } from '../../races/judge/result.ts';
import { access, row } from './observations.ts';

const inSchema = (schema: string) => ({ ...row('checks', undefined, { id: 1, count: 2 }), schema });

test.each([
  ['update "billing"."checks" set count = 2', true, []],
  ['update shipping.checks set count = 2', false, []],
  ['update checks set count = 2', true, []],
  ['update checks set count = 2', true, ['billing']],
  ['update checks set count = 2', false, ['shipping']],
])('db/billing.checks covers the step %s: %s, given changes in %j', (summary, isCovered, schemas) => {
  const step = access('w db/checks', 0, { remote: { server: 'db', summary, changed: ['db/checks'] } });
  expect(isAccessIgnored(step, ['db/billing.checks'], schemas.map(inSchema))).toBe(isCovered);
});

test('a column that is named with its schema is only ignored there', () => {
  const afterIn = (schema: string) => sidesOf(inSchema(schema), ['billing.checks.count'])[1];
  expect(['billing', 'shipping'].map(afterIn)).toEqual([{ id: 1 }, { id: 1, count: 2 }]);
});
