import { expect, test } from 'vitest';
import { lockContract } from '../../protocols/contracts/index.ts';
import { evidenceIn, isHopeless } from '../../sim/testing/generated-evidence.ts';
import { scenarioOf } from '../engine/run/fixture.ts';
import { outcome } from '../engine/search/outcomes.ts';

test('after a busy run without a fact that a check needs, no run counts until one has reported it', () => {
  const { accepted } = lockContract.facts;
  const reason = { type: 'missing-facts', check: 'fencing', facts: [accepted], isCertain: true } as const;
  const lacking = outcome(1, { verdict: 'inconclusive', reasons: [reason] });
  expect(isHopeless(lacking)).toBe(false);
  expect(isHopeless({ ...lacking, reasons: [{ ...reason, hasSuspicion: true }] })).toBe(true);

  const outcomes = [lacking, outcome(2), outcome(3, { reportedFacts: [accepted.id] })];
  const doubtsAfter = (count: number) => evidenceIn(scenarioOf({}), outcomes.slice(0, count), 1).doubts;
  expect([1, 2, 3].map((count) => doubtsAfter(count).length)).toEqual([1, 1, 0]);
});
