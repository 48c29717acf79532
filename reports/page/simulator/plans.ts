/** The scenarios behind a run that is changed by hand. The simulator in a page and the local server both use them. */

import type { Outcome } from '../../../sim/engine/run/outcome.ts';
import { firstDifference, planOf } from '../../../sim/engine/run/plan.ts';
import type { Catalogue } from '../../../sim/engine/scenario/catalogue/catalogue.ts';
import { lackOf } from '../../../sim/engine/scenario/catalogue/facts.ts';
import { withAskedReadBack } from '../../../sim/engine/scenario/notation/stages.ts';
import { nothingRequired } from '../../../sim/engine/scenario/regression.ts';
import {
  asScript,
  type CheckSpec,
  drawsReadBack,
  type Scenario,
} from '../../../sim/engine/scenario/scenario.ts';
import { planDifferenceTexts } from '../../words/plans.ts';
import { type TimedAction, withActions } from '../cluster/actions.ts';

/** Whether all faults and operations of a scenario have fixed times, so that it can be changed by hand as it is. */
const isEditable = ({ faults, nemesis, workload }: Scenario): boolean =>
  nemesis === undefined &&
  faults.every(({ atUs, when, every }) => atUs !== undefined && !when && !every) &&
  workload.script !== undefined;

/**
 * The plan of a run, in which faults can be ended and operations added.
 * @param original a run of the scenario, with its record
 */
export function editablePlanOf(scenario: Scenario, original: Outcome, catalogue: Catalogue): Scenario {
  if (isEditable(scenario)) return scenario;
  const plan = planOf(scenario, original);
  // In a script, a kind of fact that no machine reports looks like a violation.
  const hasItsFacts = ({ name }: CheckSpec) => {
    const { facts } = catalogue.checks.get(name)!;
    return facts === undefined || !lackOf(facts, new Set(original.reportedFacts))?.isPartial;
  };
  const script = asScript(drawsReadBack(scenario) ? withAskedReadBack(plan, catalogue) : plan);
  return {
    ...script,
    checks: plan.checks.filter(hasItsFacts),
    // The run may have ended as soon as it had recovered. After other faults, that may take longer.
    recoveryUs: Math.max(plan.recoveryUs, scenario.recoveryUs),
  };
}

/**
 * Like `editablePlanOf`, for a run that a page has already shown.
 * @param run records a scenario with the seed of that run, and goes on after an invariant is violated
 * @throws Error if the plan gives another run, so that the past would change with the first action
 */
export async function checkedPlanOf(
  scenario: Scenario,
  catalogue: Catalogue,
  run: (scenario: Scenario) => Promise<Outcome>,
): Promise<Scenario> {
  if (isEditable(scenario)) return scenario;
  const original = await run(scenario);
  const difference = firstDifference(original, await run(planOf(scenario, original)));
  if (difference !== undefined) throw new Error(planDifferenceTexts(difference).join(' '));
  return editablePlanOf(scenario, original, catalogue);
}

/** A plan with what was done by hand. Someone who breaks a cluster may well want to show that nothing succeeds. */
export const changedByHand = (plan: Scenario, actions: readonly TimedAction[]): Scenario => ({
  ...withActions(plan, actions),
  atLeast: nothingRequired,
});

/** The scenario that pins the seed of a run, and expects its result. */
export function repeating(scenario: Scenario, { seed, violations: [first] }: Outcome): Scenario {
  const expect = first ? ({ verdict: 'failed', by: first.check } as const) : ({ verdict: 'passed' } as const);
  return { ...scenario, seeds: [seed], expect };
}
