/**
 * Scenarios with fewer faults, for comparisons and ablations. A kind of fault in `without` is still drawn but has no effect,
 * so that all other faults stay the same.
 */
import type { Scenario } from '../scenario/index.ts';
import type { FaultKind } from '../world/spec.ts';

/** A scenario with fewer faults, named after what was kept or removed. */
export interface Variant {
  readonly name: string;
  readonly scenario: Scenario;
}

/** The variant drops the scenario's minimum number of faults, which would make its runs inconclusive. */
export const createVariant = (name: string, scenario: Scenario): Variant => ({
  name,
  scenario: { ...scenario, atLeast: { ...scenario.atLeast, faults: 0 } },
});

/** The kinds of faults that can happen in a scenario. */
export const kindsOf = ({ faults, nemesis }: Scenario): FaultKind[] => [
  ...new Set([...faults.map(({ fault }) => fault.kind), ...(nemesis?.faults ?? []).map(({ kind }) => kind)]),
];
