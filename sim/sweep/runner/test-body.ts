/** Shrinks and explains the failures of test bodies. A body is code, so only the world around it can become smaller. */
import {
  type CounterexampleStep,
  type Finding,
  type Operation,
  type Outcome,
  type Scenario,
  shrink,
  type Trial,
} from '../../engine/index.ts';
import { testCheck } from '../../engine/run/driver.ts';
import { isInjectedByBody } from '../test-body/test-faults.ts';

/** Shrinks random and scripted faults, random choices, settings and servers, as long as the body throws the same message. */
export const shrinkAroundBody: typeof shrink = async (scenario, outcome, trial, options) => {
  const {
    record,
    violations: [violation],
  } = outcome;
  if (record === undefined || violation === undefined) return undefined;
  // The body injects its own faults again in every run.
  const faults = record.faults.filter((line) => !isInjectedByBody(line));
  const hasOwnFaults = faults.length < record.faults.length;
  // The body may ask for the verdict of any of its checks.
  const withChecks = (variant: Scenario): Scenario => ({ ...variant, checks: scenario.checks });
  let nodes: string | undefined;
  const attempt: Trial = async (variant, ...rest) => {
    const other = await trial(withChecks(variant), ...rest);
    nodes ??= JSON.stringify(variant.nodes);
    // A body that kills one server of three fails with a single server, too, but not because of the bug.
    const isOtherCluster = hasOwnFaults && JSON.stringify(variant.nodes) !== nodes;
    return isOtherCluster || !hasSameError(other, outcome) ? { ...other, violations: [] } : other;
  };
  const shrunk = await shrink(scenario, { ...outcome, record: { ...record, faults } }, attempt, options);
  return shrunk && { ...shrunk, scenario: withChecks(shrunk.scenario) };
};

/** Every error of a body violates the same check, so only the message tells them apart. */
const hasSameError = ({ violations: [left] }: Outcome, { violations: [right] }: Outcome): boolean =>
  left?.check !== testCheck || left.message === right?.message;

/** The counterexample of a body contains its last operations, up to this many. */
const operationsMax = 6;

/** Adds the last operations of the body to the counterexample: its error does not say which of them matter. */
export function withLastOperations(finding: Finding): Finding {
  const { counterexample, run } = finding;
  if (counterexample === undefined) return finding;
  const isShown = ({ client, callUs }: Operation) =>
    counterexample.steps.some(
      (step) =>
        step.type === 'operation' && step.operation.client === client && step.operation.callUs === callUs,
    );
  const operations = (run?.outcome.record?.history ?? [])
    .slice(-operationsMax)
    .filter((operation) => !isShown(operation))
    .map((operation): CounterexampleStep => {
      const { returnUs, callUs = 0 } = operation;
      return { type: 'operation', atUs: returnUs ?? callUs, operation };
    });
  // A body takes its next step at the moment at which the previous one ends: operations come first.
  const steps = [...operations, ...counterexample.steps.slice(0, -1)].sort(
    (left, right) => left.atUs - right.atUs,
  );
  return {
    ...finding,
    counterexample: { ...counterexample, steps: [...steps, ...counterexample.steps.slice(-1)] },
  };
}
