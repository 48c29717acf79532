import { expect, test } from 'vitest';
import { lockContract } from '../../protocols/contracts/index.ts';
import { createCatalogue } from '../../sim/engine/index.ts';
import { endsProperty, PropertyRuns } from '../../sim/testing/property-runs.ts';
import { scenarioOf } from '../engine/run/fixture.ts';
import { outcome } from '../engine/search/outcomes.ts';

test('after a busy run without a fact that a check needs, no run counts until one has reported it', () => {
  const { accepted } = lockContract.facts;
  const reason = { type: 'missing-facts', check: 'fencing', facts: [accepted], isCertain: true } as const;
  const lacking = outcome(1, { verdict: 'inconclusive', reasons: [reason] });
  expect(endsProperty(lacking)).toBe(false);
  expect(endsProperty({ ...lacking, reasons: [{ ...reason, hasSuspicion: true }] })).toBe(true);

  const [runs, searched] = [new PropertyRuns(), { scenario: scenarioOf({}), catalogue: createCatalogue() }];
  const outcomes = [lacking, outcome(2), outcome(3, { reportedFacts: [accepted.id] })];
  expect(outcomes.map((each) => runs.add(searched, each))).toEqual(['discarded', 'discarded', 'passed']);
});
