/** Shows which faults and conditions of a scenario matter, by removing them one at a time. */

import type { Outcome } from '../run/outcome.ts';
import { type Condition, conditions } from '../scenario/conditions.ts';
import type { Scenario } from '../scenario/index.ts';
import type { FaultKind } from '../world/spec.ts';
import { createVariant, kindsOf, type Variant } from './variants.ts';

/** The effects of removing each kind of fault and condition from a scenario. */
export interface Ablation {
  readonly scenario: string;
  readonly seeds: number;
  /** The seeds that fail with all faults. */
  readonly failed: readonly string[];
  /** The violated checks, most frequent first. */
  readonly checks: readonly string[];
  readonly rows: readonly AblationRow[];
}

/** The effect of removing something. */
export interface AblationRow {
  /** A kind of fault, a condition such as `network loss`, or `everything`. */
  readonly without: string;
  /** The number of seeds that fail once it is removed. */
  readonly failed: number;
  /** The seeds that fail in the full scenario, but not after the removal. */
  readonly needed: readonly string[];
  /** The seeds that fail only after the removal. */
  readonly masked: readonly string[];
}

/**
 * The variants to compare: the scenario as it is, then without each of its kinds of faults and conditions, and without
 * all of them.
 */
export function withoutEach(scenario: Scenario): Variant[] {
  const parts = [...kindsOf(scenario).map(faultsOf), ...conditions];
  const variants = parts.flatMap(({ name, remove }) => {
    const changed = remove(scenario);
    return changed === undefined ? [] : [createVariant(name, changed)];
  });
  const faultFree = parts.reduce((reduced, { remove }) => remove(reduced) ?? reduced, scenario);
  if (variants.length > 0) variants.push(createVariant('everything', faultFree));
  return [{ name: 'nothing', scenario }, ...variants];
}

/** Compares sweeps of variants with that of the whole scenario, over the same seeds. */
export function ablationOf(
  scenario: string,
  baseline: readonly Outcome[],
  sweeps: readonly { readonly name: string; readonly outcomes: readonly Outcome[] }[],
): Ablation {
  const failedIn = (outcomes: readonly Outcome[]) =>
    new Set(outcomes.filter(({ verdict }) => verdict === 'failed').map(({ seed }) => seed));
  const before = failedIn(baseline);
  const rows = sweeps.map(({ name, outcomes }) => {
    const after = failedIn(outcomes);
    return {
      without: name,
      failed: after.size,
      needed: outcomes.map(({ seed }) => seed).filter((seed) => before.has(seed) && !after.has(seed)),
      masked: [...after].filter((seed) => !before.has(seed)),
    };
  });
  const counts = new Map<string, number>();
  for (const { check } of baseline.flatMap(({ violations }) => violations)) {
    counts.set(check, (counts.get(check) ?? 0) + 1);
  }
  const checks = [...counts].sort(([, left], [, right]) => right - left).map(([check]) => check);
  return { scenario, seeds: baseline.length, failed: [...before], checks, rows };
}

const faultsOf = (kind: FaultKind): Condition => ({
  name: kind,
  remove: (scenario) => ({ ...scenario, without: [...(scenario.without ?? []), kind] }),
});
