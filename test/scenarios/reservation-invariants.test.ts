import { expect, test } from 'vitest';
import { reservationChecks } from '../../scenarios/transactions/reservation-invariants.ts';

/** The verdict on what two participants have gained in the end. */
function verdictOf(gained: readonly [number, number], failure?: string) {
  const check = reservationChecks.find(({ name }) => name === 'confirmed-once')!;
  if (check.kind !== 'finally') throw new TypeError('not an invariant about the end');
  const invariant = check.start({});
  const ballots = [{ transaction: 't', ...(failure !== undefined && { failure }) }];
  for (const [at, amount] of gained.entries()) {
    const state = { role: 'participant', ballots, gained: amount };
    invariant.observe({ host: `p${at + 1}`, incarnation: 1, up: true, state, atUs: at, seq: at });
  }
  return invariant.judge().verdict;
}

test('money that appears was confirmed twice, unless part of a transaction is missing', () => {
  expect(verdictOf([5, -5])).toBe('passed');
  expect(verdictOf([10, -5])).toBe('failed');
  expect(verdictOf([0, -5], 'confirmed too late')).toBe('passed');
});
