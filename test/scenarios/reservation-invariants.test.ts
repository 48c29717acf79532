import { expect, test } from 'vitest';
import { accountsView } from '../../protocols/transactions/bank/accounts.ts';
import { commitmentView } from '../../protocols/transactions/commitment/view.ts';
import { reservationChecks } from '../../scenarios/transactions/reservation-invariants.ts';
import { partialView } from './partial-view.ts';

/** The verdict on what two participants have gained in the end. */
function verdictOf(gained: readonly [number, number], committedInPart: string[] = []) {
  const check = reservationChecks.find(({ name }) => name === 'confirmed-once')!;
  if (check.kind !== 'finally') throw new TypeError('not an invariant about the end');
  const invariant = check.start({});
  const coordinator = partialView(commitmentView, { committedInPart });
  invariant.observe({ host: 't1', incarnation: 1, up: true, state: coordinator, atUs: 0, seq: 0 });
  for (const [at, amount] of gained.entries()) {
    const state = partialView(accountsView, { gained: amount });
    invariant.observe({ host: `p${at + 1}`, incarnation: 1, up: true, state, atUs: at, seq: at });
  }
  return invariant.judge().verdict;
}

test('money that appears was confirmed twice, unless part of a transaction is missing', () => {
  expect(verdictOf([5, -5])).toBe('passed');
  expect(verdictOf([10, -5])).toBe('failed');
  expect(verdictOf([0, -5], ['t'])).toBe('passed');
});
