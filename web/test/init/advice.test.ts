/** Advice is only given if the facts bear it out. */
import { expect, test } from 'vitest';
import type { Problem } from '../../../sim/engine/scenario/problem.ts';
import { refusalHint } from '../../../sim/http/workload/set-up.ts';
import { missedAmong } from '../../../sim/init/reading/environment.ts';
import { budgetAdvice, hasFailedMigration, isEmptyUpdate, rateLimitAdvice } from '../../init/advice.ts';
import { writtenSignIn } from '../../init/learn/scenario/written.ts';
import { accountLines } from '../../init/summary.ts';
import { routeNamed } from './learn/fake-service.ts';

test('a rate limit is not to be raised under env without a variable, nor to be accepted in a login', () => {
  expect(rateLimitAdvice(['PORT'])).not.toContain('"env"');
  expect([409, 429].map((status) => refusalHint(status).includes('status:'))).toEqual([true, false]);
});

test('a missing package is no reason to doubt the migrations', () => {
  const blames = (rest: Partial<Pick<Problem, 'file' | 'notes'>>) =>
    hasFailedMigration([{ file: 'npm run up', code: 'invalid-file', message: '', ...rest }], ['npm run up']);
  expect([{}, { file: 'server.js' }, { notes: ["Cannot find module 'pg'"] }].map(blames)).toEqual([
    true,
    false,
    false,
  ]);
});

test('a variable with a default is only missed if the program complains about it', () => {
  const unset = ['A', 'B', 'C'].map((name) => ({ name, isMentioned: name === 'C' }));
  expect(missedAmong(unset, 'const { A, B = 1, C = 1 } = process.env').map(({ name }) => name)).toEqual([
    'A',
    'C',
  ]);
});

test('an update does not count if its body is empty and it changes nothing', () => {
  const route = routeNamed('PATCH /me');
  const isEmpty = (json: Record<string, number>, ...changed: string[]) =>
    isEmptyUpdate(route, [{ route, changed, step: { request: 'PATCH /me', json } }]);
  expect([isEmpty({}), isEmpty({ age: 1 }), isEmpty({}, 'users')]).toEqual([true, false, false]);
});

test('a budget that has ended before the first request is to be raised, and not tried again', () => {
  expect(budgetAdvice(0)).toMatch(/^raise --budget/);
  expect(budgetAdvice(1)).toContain('again to go on');
});

test('an administrator is only mentioned if a request is sent as one', () => {
  const adminHeaders = { authorization: 'Bearer {admin_token}' };
  const signIn = {
    ...writtenSignIn({}, {}),
    account: 'own',
    admin: { headers: adminHeaders, steps: [] },
  } as const;
  const textWith = (headers: Record<string, string>) =>
    accountLines(signIn, [{ step: { request: 'PUT /stock', headers } }]).join();
  expect(textWith(adminHeaders)).toContain('administrator');
  expect(textWith({})).not.toContain('administrator');
});
