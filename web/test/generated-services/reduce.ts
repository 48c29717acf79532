/** Finds the smallest combination that still gets a wrong verdict. */
import type { Outcome } from './outcome.ts';
import { labelOf, type Spec } from './spec.ts';

/** Drops one entry at a time for as long as the label and the outcome stay the same. */
export async function reduce(spec: Spec, outcomeOf: (spec: Spec) => Promise<Outcome>): Promise<Spec> {
  const outcome = await outcomeOf(spec);
  for (const smaller of withOneEntryLess(spec)) {
    const hasSameLabel = labelOf(smaller).defect?.feature === labelOf(spec).defect?.feature;
    if (hasSameLabel && (await outcomeOf(smaller)) === outcome) return reduce(smaller, outcomeOf);
  }
  return spec;
}

/** The entries that cost the most time go first, which makes the remaining sweeps cheaper. */
function withOneEntryLess(spec: Spec): Spec[] {
  const shortened = <T>(list: readonly T[]) => list.map((_, index) => list.toSpliced(index, 1));
  return [
    ...(spec.parts.length > 1 ? shortened(spec.parts) : []).map((parts) => ({ ...spec, parts })),
    ...shortened(spec.deployments).map((deployments) => ({ ...spec, deployments })),
    ...shortened(spec.noise).map((noise) => ({ ...spec, noise })),
  ];
}
