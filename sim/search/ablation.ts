/** Shows which faults and conditions of a scenario matter, by removing them one at a time. */

import type { Outcome } from '../run/outcome.ts';
import { type Condition, conditions } from '../scenario/conditions.ts';
import type { Scenario } from '../scenario/index.ts';
import type { FaultKind } from '../world/spec.ts';

/** A scenario without a kind of fault or a condition. All other random choices stay the same. */
export interface Variant {
  /** What was removed: a kind of fault, a condition such as `network loss`, or `everything`. */
  readonly without: string;
  readonly scenario: Scenario;
}

/** The effect of removing something. */
export interface AblationRow {
  readonly without: string;
  /** The number of seeds that fail without it. */
  readonly broken: number;
  /** The seeds that fail only with it. */
  readonly needed: readonly string[];
  /** The seeds that fail only without it. */
  readonly masked: readonly string[];
}

/** One variant for each kind of fault and condition, and one without any. Empty if the scenario has none. */
export function variantsOf(scenario: Scenario): Variant[] {
  const parts = [...kindsOf(scenario).map(faultsOf), ...conditions];
  const variants = parts.flatMap(({ name, remove }) => {
    const changed = remove(scenario);
    return changed === undefined ? [] : [{ without: name, scenario: changed }];
  });
  if (variants.length === 0) return [];
  const faultFree = parts.reduce((reduced, { remove }) => remove(reduced) ?? reduced, scenario);
  return [...variants, { without: 'everything', scenario: faultFree }].map((variant) => ({
    ...variant,
    // Otherwise a run would be unknown because of the missing faults.
    scenario: { ...variant.scenario, atLeast: { ...scenario.atLeast, faults: 0 } },
  }));
}

/** Compares two sweeps over the same seeds. */
export function ablationRow(
  without: string,
  baseline: readonly Outcome[],
  outcomes: readonly Outcome[],
): AblationRow {
  const brokenIn = (swept: readonly Outcome[]) =>
    new Set(swept.filter(({ verdict }) => verdict === 'failed').map(({ seed }) => seed));
  const [before, after] = [brokenIn(baseline), brokenIn(outcomes)];
  return {
    without,
    broken: after.size,
    needed: outcomes.map(({ seed }) => seed).filter((seed) => before.has(seed) && !after.has(seed)),
    masked: [...after].filter((seed) => !before.has(seed)),
  };
}

/** The kinds of faults that can happen in a scenario. */
export const kindsOf = ({ faults, nemesis }: Scenario): FaultKind[] => [
  ...new Set([...faults.map(({ fault }) => fault.kind), ...(nemesis?.faults ?? []).map(({ kind }) => kind)]),
];

const faultsOf = (kind: FaultKind): Condition => ({
  name: kind,
  // `without` keeps the random choices of the nemesis, so that all other faults stay the same.
  remove: (scenario) => ({ ...scenario, without: [...(scenario.without ?? []), kind] }),
});
