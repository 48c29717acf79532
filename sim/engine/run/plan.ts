/**
 * The plan of a run is a scenario that lists the settings, faults and operations which the seed chose. With the same seed, it has the same
 * history and verdict as the run, because all other random choices keep their labels. Removing one entry changes no other.
 */

import type { History, Operation } from '../../check/index.ts';
import { same } from '../../check/plain.ts';
import { invariant } from '../kernel/invariant.ts';
import type { Scenario, ScriptedOperation } from '../scenario/index.ts';
import { withFixedLinux } from '../scenario/linux.ts';
import { drawsReadBack, type Plan, type WholePlan } from '../scenario/scenario.ts';
import { interruptionLabel } from './drivers/interruptions.ts';
import type { Outcome, RunRecord } from './outcome.ts';
import { isFinalFault } from './phases/final-faults.ts';
import { type ChosenSetting, withSettings } from './settings/chosen.ts';

/**
 * @param outcome a run of the scenario, with its record
 * @throws TypeError if the outcome has no record
 */
export function planOf(scenario: Scenario, outcome: Outcome): Plan | WholePlan {
  const { script } = recordOf(outcome);
  invariant(
    (script ?? []).every(({ atUs }) => Number.isInteger(atUs) && atUs >= 0),
    'each operation of a plan has a time',
  );
  const plan = { ...withScript(faultPlanOf(scenario, outcome), script), seeds: [outcome.seed] };
  return script === undefined ? plan : { ...plan, planned: { isReadBackDrawn: drawsReadBack(scenario) } };
}

/**
 * The plan without its operations, which the workload then generates again.
 * @param settings those that the run has chosen, or fewer
 */
export function faultPlanOf(
  scenario: Scenario,
  outcome: Outcome,
  settings: readonly ChosenSetting[] = recordOf(outcome).settings,
): Plan {
  const { phases, checks, core, faults, ending } = recordOf(outcome);
  invariant(
    faults.every(({ atUs }, index) => atUs >= (faults[index - 1]?.atUs ?? 0)),
    'the faults of a plan are in the order in which they started',
  );
  const { nemesis, shortRunEvents, killsOutsideCore, standbyChecks, ...rest } = withSettings(
    scenario,
    settings,
  );
  return {
    ...rest,
    ...phases,
    checks,
    core,
    faults: faults.filter(({ label }) => !isFinalFault(label) && label !== interruptionLabel),
    ...ending,
    ...(outcome.replicas && { replicas: outcome.replicas }),
    ...(outcome.study && { study: outcome.study }),
  };
}

/** The scenario with these operations, if there are any to give. Either way, its seed makes no more choices about Linux. */
export const withScript = <Kind extends Scenario>(scenario: Kind, script: RunRecord['script']): Kind =>
  script === undefined
    ? withFixedLinux(scenario)
    : { ...scenario, workload: { ...scenario.workload, script } };

export const scriptOf = ({ workload }: Scenario): readonly ScriptedOperation[] => workload.script ?? [];

/** When the last fault or operation of a plan begins. */
export const lastEntryUs = (plan: Scenario): number =>
  [...plan.faults, ...scriptOf(plan)].reduce((last, { atUs = 0 }) => Math.max(last, atUs), 0);

function recordOf({ record }: Outcome): RunRecord {
  if (record === undefined) throw new TypeError('only a recorded run has a plan');
  return record;
}

/** Where the run of a plan first departs from the run that it was made from. */
export type PlanDifference =
  /** The next call or result in each history. One of them is absent if its history has ended. */
  | { readonly type: 'history'; readonly original?: HistoryStep; readonly planned?: HistoryStep }
  /** The check that each run violates first, or else its verdict. */
  | { readonly type: 'verdict'; readonly original: string; readonly planned: string };

/** The call of an operation, or its end. */
export interface HistoryStep {
  readonly stage: 'call' | 'return';
  readonly operation: Operation;
}

/** Compares two recorded runs. Undefined if they have the same history and the same verdict. */
export function firstDifference(original: Outcome, planned: Outcome): PlanDifference | undefined {
  const [expected, found] = [stepsOf(recordOf(original).history), stepsOf(recordOf(planned).history)];
  for (let at = 0; at < Math.max(expected.length, found.length); at += 1) {
    const [left, right] = [expected[at], found[at]];
    if (left === undefined || right === undefined || !same(gistOf(left), gistOf(right)))
      return { type: 'history', ...(left && { original: left }), ...(right && { planned: right }) };
  }
  const [before, after] = [verdictOf(original), verdictOf(planned)];
  return before === after ? undefined : { type: 'verdict', original: before, planned: after };
}

function stepsOf(history: History): HistoryStep[] {
  const steps: HistoryStep[] = [];
  for (const operation of history) {
    invariant(steps[operation.call] === undefined, 'no two steps of a history have the same position');
    invariant(
      operation.return === null || operation.return > operation.call,
      'an operation returns after its call',
    );
    steps[operation.call] = { stage: 'call', operation };
    if (operation.return !== null) steps[operation.return] = { stage: 'return', operation };
  }
  return steps.flat();
}

const gistOf = ({
  stage,
  operation: { client, f, key, value, callUs, type, output, returnUs },
}: HistoryStep) =>
  stage === 'call' ? [stage, client, f, key, value, callUs] : [stage, client, callUs, type, output, returnUs];

const verdictOf = ({ verdict, violations: [first] }: Outcome): string => first?.check ?? verdict;
