/** The row that `skerry init` proposes after a lookup has found nothing. */

import { expect, test } from 'vitest';
import { plainStyle } from '../../../../reports/style.ts';
import type { ServiceKnowledge } from '../../../init/learn/knowledge.ts';
import type { Reaction } from '../../../init/learn/requests/reaction.ts';
import type { TrialSession } from '../../../init/learn/requests/session.ts';
import { writtenSignIn } from '../../../init/learn/scenario/written.ts';
import { MissingRows } from '../../../init/learn/sign-in/missing-rows.ts';
import { routeLines } from '../../../init/summary.ts';
import { routeNamed } from './fake-service.ts';

const columns = ['plan', 'billing.plan'].flatMap((relation) =>
  Object.entries({ owner: 'text', max_guests: 'integer' }).map(([name, type]) => ({
    store: 'postgres',
    table: 'plan',
    relation,
    name,
    type,
    isRequired: true,
    references: null,
    options: [],
    values: [],
  })),
);
const signIn = { ...writtenSignIn({}, {}), account: 'written', identity: { email: '{client}@example.com' } };
const knowledge = { requests: new Map(), origins: [], obstacles: new Map(), bugs: new Map(), signIn };
const missing = new MissingRows({
  inspector: { columns },
  signIn,
  knowledge,
  values: { client: 'c1' },
} as unknown as TrialSession);

const missIn = (relation: string, owner = 'shop') =>
  ({
    emptyLookup: {
      tables: ['plan'],
      key: { owner },
      statement: `select * from ${relation} where owner = $1`,
      isLast: true,
    },
  }) as unknown as Reaction;

test.each(['plan', 'billing.plan'])('a row that is missing from %s is inserted there', async (relation) => {
  expect((await missing.behind(missIn(relation)))[0]!.step.sql).toContain(`insert into ${relation} (`);
});

test('a row only belongs to the guest if its key names that user', async () => {
  const isOfGuest = async (owner: string) => (await missing.behind(missIn('plan', owner)))[0]!.isOfGuest;
  expect([await isOfGuest('guest house'), await isOfGuest('guest@example.com')]).toEqual([false, true]);
});

test('a login that the user wrote is left alone, and the step is printed instead', async () => {
  const [route, failure] = [routeNamed('POST /book'), missIn('billing.plan')];
  const rows = await missing.behind(failure);
  expect(await missing.add(rows, { request: 'POST /book' }, failure)).toBe(false);
  const setbacks = new Map([['POST /book', { missingRow: rows[0] }]]);
  const lines = routeLines(
    { ...knowledge, routes: [route], setbacks } as unknown as ServiceKnowledge,
    { working: [], unsent: [], leftOut: [{ kind: 'error', reason: 'it fails', routes: [route] }] },
    plainStyle.palette,
    String,
  );
  expect(lines.slice(-2).map((line) => line.trim())).toEqual([
    'a lookup in billing.plan by owner found no row. To insert one, adapt this step for "setup":',
    `- sql: ${rows[0]!.step.sql}`,
  ]);
});
