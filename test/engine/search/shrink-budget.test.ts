import { expect, test } from 'vitest';
import type { Outcome } from '../../../sim/engine/index.ts';
import { Spending, shrinkBudgetDefault } from '../../../sim/engine/search/shrink/budget.ts';

/** Makes runs until `isOver`, and counts them. */
function runsUntil(outcome: Partial<Outcome>, isOver: (spending: Spending) => boolean): number {
  const spending = new Spending(shrinkBudgetDefault, () => 0);
  while (!isOver(spending)) {
    spending.runs += 1;
    spending.add(outcome as Outcome);
  }
  return spending.runs;
}

test('runs that start processes use up the budget sooner, however short they are', () => {
  const isSpent = (spending: Spending) => spending.isSpent(1);
  expect(runsUntil({ events: 20 }, isSpent)).toBe(shrinkBudgetDefault.runs);
  expect(runsUntil({ events: 20, processes: 4 }, isSpent)).toBeLessThan(shrinkBudgetDefault.runs / 10);
});

test('a search stalls long before its budget is spent, unless it keeps gaining', () => {
  const stalled = runsUntil({ events: 10_000 }, (spending) => spending.isStalled(1));
  expect(stalled).toBe(200);
  const gaining = runsUntil({ events: 10_000 }, (spending) => {
    if (spending.runs % 100 === 0) spending.noteProgress();
    return spending.isStalled(1) || spending.isSpent(1);
  });
  expect(gaining).toBe(1000);
});

test.each([
  [4000, 8],
  [500, undefined],
])('with runs of %i ms that gain nothing, a search gives up after %s', (runMs, expected) => {
  let runs = 0;
  const spending = new Spending(shrinkBudgetDefault, () => runs * runMs);
  for (; runs < 50 && !spending.isSpent(1); spending.giveUpIfSlow()) spending.runs = ++runs;
  expect(spending.hasGivenUp ? runs : undefined).toBe(expected);
});
