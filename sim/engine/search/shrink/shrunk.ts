/** The result of shrinking, as plain data. */
import type { Tape } from '../../kernel/choices.ts';
import { focusedOn } from '../../run/judging/causes.ts';
import type { Outcome } from '../../run/outcome.ts';
import type { PlanDifference } from '../../run/plan.ts';
import { serverCount } from '../../scenario/hosts.ts';
import { idle, type Scenario } from '../../scenario/scenario.ts';
import type { TimedFault } from '../../world/spec.ts';
import type { NeededSetting } from './needed-settings.ts';
import type { RareOrder } from './rare-order.ts';

export interface Shrunk {
  /** The smallest failure. It pins its seed and expects to pass, so it fails as long as the bug exists. */
  readonly scenario: Scenario;
  /**
   * The seed of the smallest failure. It may differ from the original one, because another seed may allow a smaller
   * scenario.
   */
  readonly seed: string;
  /** The run of the smallest failure, with its record. */
  readonly outcome: Outcome;
  /** The check that is violated, before and after. */
  readonly check: string;
  readonly before: Size;
  readonly after: Size;
  readonly runs: number;
  readonly wallMs: number;
  /** What each pass has cost and achieved, in the order in which they first ran. */
  readonly passes: readonly PassCount[];
  /** Present if the plan of the original run was another run. The workload then depends on something that plans do not record. */
  readonly planDifference?: PlanDifference;
  /**
   * Present if operations could not be removed: the check judges rates, the plan did not show the violation, the error comes from the
   * workload's `generate`, or many operations form one group.
   */
  readonly keptOperations?: (typeof reasonsToKeep)[number];
  /** Present if some of the smaller runs have ended with an error instead of a verdict. */
  readonly errors?: TrialErrors;
  /** Whether the budget ended the search. */
  readonly isCutShort: boolean;
  /** Whether real time ended the search, or a part of it. The result may then differ on another machine. */
  readonly ranOutOfTime: boolean;
  /** Set if the search has stopped early, because several slow runs in a row got it nowhere. */
  readonly hasGivenUp?: true | undefined;
  /** For each remaining fault, whether the check passes without it. */
  readonly necessity: readonly Necessity[];
  /** The settings without which the check passes; for a protocol, also with several other timings. Absent if none was found. */
  readonly neededSettings?: readonly NeededSetting[];
  /**
   * The random choices that matter: the check is also violated if all others are 0. Absent if the budget did not
   * suffice to find them.
   */
  readonly draws?: Tape;
  /** The arrivals of messages whose order is rare in passing runs, the rarest first. Absent if there is no such evidence. */
  readonly rareOrders?: readonly RareOrder[];
}

export const reasonsToKeep = ['needs-load', 'plan-differs', 'generator-throws', 'large-group'] as const;

export interface PassCount {
  readonly name: string;
  readonly runs: number;
  /** How often it has made the failure smaller. */
  readonly gains: number;
}

/** The errors that skerry, or a check of the user, has thrown in smaller runs. */
export interface TrialErrors {
  readonly count: number;
  /** The pass in which the first one happened. */
  readonly pass: string;
  /** The first one, with its stack. */
  readonly first: string;
}

export interface Necessity {
  readonly line: TimedFault;
  /** Whether the check passes without it; for a protocol, also with several other timings. False if that was not established. */
  readonly isNeeded: boolean;
}

interface Size {
  readonly faults: number;
  readonly operations: number;
  readonly nodes: number;
  readonly clients: number;
  readonly virtualUs: number;
}

/**
 * A script that has nothing to remove, as the result of shrinking. Undefined if it has not failed.
 * @param recorded its run
 * @param operationsBefore how many the original run had, if it was not a run of this script
 */
export function asShrunk(
  script: Scenario,
  original: Outcome,
  recorded: Outcome,
  operationsBefore?: number,
): Shrunk | undefined {
  const outcome = focusedOn(recorded, original.violations[0]);
  if (outcome.verdict !== 'failed' || outcome.record === undefined) return undefined;
  const after = sizeOf(script, outcome);
  const before = {
    ...after,
    operations: operationsBefore ?? after.operations,
  };
  const effort = { runs: 1, wallMs: outcome.wallMs, isCutShort: false, ranOutOfTime: false };
  return {
    scenario: script,
    seed: outcome.seed,
    outcome,
    check: outcome.violations[0]!.check,
    before,
    after,
    necessity: [],
    passes: [],
    ...effort,
  };
}

/** The errors so far, and one more. */
export const withError = (errors: TrialErrors | undefined, error: unknown, pass: string): TrialErrors =>
  errors === undefined
    ? { count: 1, pass, first: (error as Error | undefined)?.stack ?? String(error) }
    : { ...errors, count: errors.count + 1 };

export const sizeOf = (scenario: Scenario, { virtualUs }: Pick<Outcome, 'virtualUs'>): Size => ({
  faults: scenario.faults.length,
  operations: scenario.workload.script?.filter(({ f }) => f !== idle).length ?? 0,
  nodes: serverCount(scenario),
  clients: scenario.workload.clients,
  virtualUs,
});
